package direct

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tidemark/internal/api/problem"
	"tidemark/rpc"
)

func TestReasonsAreThoseOfTheNodes(t *testing.T) {
	for _, r := range reasons {
		got, want := problem.Of(statusOf(r.err), 0, nil), problem.Of(rpc.StatusOf(r.err, nil), 0, nil)
		if !proto.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
