package web

import (
	"net/http"
	"strings"
	"testing"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func TestANodeSaysWhereToSearch(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		got := tagged(t, "a").do("POST "+pb.SearchService_Search_FullMethodName, "{}", asJSON)
		if got.want(http.StatusNotImplemented, nil); !strings.Contains(got.body, "gateway with --search") {
			t.Errorf("got %s", got.body)
		}
	})
}
