package server

import (
	"strings"
	"testing"

	"tidemark/raftnode"
)

// The other standby may be the live cluster by now. To stop it and go on would split the data.
func TestARefusedPromotionTellsAStandbyFromTheOldSite(t *testing.T) {
	voter, standby := raftnode.Peer{ID: "n1"}, raftnode.Peer{ID: "far1", NonVoter: true}
	for want, answering := range map[string][]raftnode.Peer{
		"the old site still answers, at the address of n1": {standby, voter},
		"If it was promoted already, leave it running":     {standby},
	} {
		err := RefuseAnswering(raftnode.Promotion{Answering: answering})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("while %v answer: %v", answering, err)
		}
	}
}
