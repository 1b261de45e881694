package web

import (
	"net/http"
	"testing"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func TestKeptDeletionsAreListed(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, got := tagged(t, "a"), &pb.ListParticipantsResponse{}
		s.call("UpdateDialogs",
			`{"user": "bob", "updates": [{"timeline": "conv/1", "floor_seq_id": 2, "removed_before_seq_id": 2}]}`)
		s.do("GET /v1/participants?timeline=conv/1&kept_deletions=true", "").want(http.StatusOK, got)
		if kept := got.GetKeptDeletions(); len(kept) != 1 || kept[0].GetUser() != "bob" || kept[0].GetFloorSeqId() != 2 {
			t.Errorf("got %v", got)
		}
	})
}
