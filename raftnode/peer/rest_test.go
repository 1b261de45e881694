package peer

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/testbed/bubble"
)

func TestAFollowerThatKnowsEverythingRests(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const rest = 400 * time.Millisecond
		leader := openTransport(t, "n1", func(c *TransportConfig) { c.Rest = rest })
		follower := openTransport(t, "n2", nil)
		var received atomic.Int64
		follower.answerWith(t, func(rpc raft.RPC) {
			received.Add(1)
			rpc.Respond(&raft.AppendEntriesResponse{Term: rpc.Command.(*raft.AppendEntriesRequest).Term, Success: true}, nil)
		})
		send := func(what string, term, last, commit uint64, wantTime time.Duration, wantSent int64) {
			t.Helper()
			request := &raft.AppendEntriesRequest{
				RPCHeader: leader.header(), Term: term, PrevLogEntry: last, PrevLogTerm: 1, LeaderCommitIndex: commit,
			}
			began, before, answer := time.Now(), received.Load(), &raft.AppendEntriesResponse{}
			err := leader.AppendEntries("n2", follower.LocalAddr(), request, answer)
			took, sent := time.Since(began).Round(100*time.Millisecond), received.Load()-before
			if err != nil || !answer.Success || took != wantTime || sent != wantSent {
				t.Errorf("%s: %v, %+v after %v and %d requests", what, err, answer, took, sent)
			}
		}
		leader.LogGrew(5)
		send("before the commit", 1, 5, 4, 0, 1)
		send("again, since the commit may come at any time", 1, 5, 4, 0, 1)
		send("the commit", 1, 5, 5, 0, 1)
		send("a repetition", 1, 5, 5, rest, 1)
		send("another term", 2, 5, 5, 0, 1)
		time.AfterFunc(rest/4, func() { leader.LogGrew(6) })
		send("a repetition while an entry comes", 2, 5, 5, rest/4, 0)
		send("one that is behind the log", 2, 5, 5, 0, 1)
		send("and again", 2, 5, 5, 0, 1)
	})
}
