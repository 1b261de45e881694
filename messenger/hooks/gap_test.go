package hooks

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// backUp returns what restores the cluster to its present state, after an outage.
func (w *world) backUp() (restore func(outage time.Duration)) {
	node := w.cluster.Nodes()[0]
	replace := node.KeepState()
	return func(outage time.Duration) {
		replace()
		time.Sleep(outage)
		node.Start()
		w.cluster.WaitReady()
	}
}

func TestRestoreSendsAGap(t *testing.T) {
	for name, c := range map[string]struct {
		outage           time.Duration
		restart, younger bool
	}{
		"restarted server":         {restart: true},
		"short outage":             {},
		"long outage":              {outage: time.Minute},
		"hook younger than backup": {outage: time.Minute, younger: true},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newWorld(t, 1, rpctest.Options{})
			var s *running
			if !c.younger {
				s = w.serve()
			}
			w.say("conv/1", "alice", "kept")
			if !c.younger {
				w.expect("message conv/1 1 kept")
			}
			restore := w.backUp()
			if c.younger {
				s = w.serve()
			}
			parent := must(w.Cluster().Status(w.ctx)).GetClusterId()
			var gaps []string
			for range 2 { // the same backup, twice
				lost := w.say("conv/2", "alice", "lost")
				w.expect(fmt.Sprint("message conv/2 ", lost, " lost"))
				if c.restart {
					s.stop()
				}
				restore(c.outage)
				w.say("conv/2", "bob", "new")
				if c.restart {
					s = w.serve()
				}
				w.eventually("the gap has come", func() bool { return len(w.backend.events()) > 0 })
				gap := w.backend.events()[0]
				if c.younger && len(gaps) == 1 { // its position is not of the parent, so the whole feed follows
					w.expect("gap history_changed", "message conv/1 1 kept", "message conv/2 1 new")
				} else {
					w.expect("gap history_changed", "message conv/2 1 new")
				}
				if gap.Restored == nil || gap.Restored.ClusterID != parent || slices.Contains(gaps, gap.ID) {
					t.Fatalf("the gap is %+v, restored at %+v; earlier ones are %q", gap, gap.Restored, gaps)
				}
				gaps = append(gaps, gap.ID)
				fork := must(tidemark.ParseChangePositionText("position", gap.Restored.Position))
				feed := must(w.Changes(client.ChangesFrom(fork), client.ChangesOf("conv/")))
				if after := must(feed.Next(w.ctx)).Changes; len(after) != 1 || after[0].Message.Sender != "bob" {
					t.Errorf("after the restored point come %+v", after)
				}
				feed.Close()
			}
			s.stop()
			w.serve()
			w.expect()
			if n := w.status().Gaps; n != 1 {
				t.Errorf("the status has %d gaps", n)
			}
		})
	}
}

// The stored state has only a position, which is empty until the server has sent something.
func TestRestoreOfAStateWithoutAFeedSendsAGap(t *testing.T) {
	for _, empty := range []bool{false, true} {
		bubble.Subtest(t, fmt.Sprint("empty ", empty), func(t *testing.T) {
			w := newWorld(t, 1, rpctest.Options{})
			var position tidemark.ChangePosition
			if !empty {
				feed := must(w.Changes(client.ChangesFromNow()))
				position = must(feed.Next(w.ctx)).Position
				feed.Close()
			}
			state := fmt.Sprintf(`{"term":"1","events":["message"],"streams":{"changes":{"position":"%s"}}}`, position)
			must(w.UpdateTimeline(w.ctx, "hooks/test", map[string]string{hook.StateAttribute: state}))
			w.say("conv/1", "alice", "pending")
			restore := w.backUp()
			s := w.serve()
			w.expect("message conv/1 1 pending")
			s.stop()
			restore(0)
			w.backend.answerAll(http.StatusBadGateway)
			s = w.serve()
			time.Sleep(5 * time.Second)
			s.stop() // the next server still owes the gap
			w.backend.answerBy(nil)
			w.serve()
			w.expect("gap history_changed", "message conv/1 1 pending")
		})
	}
}

// The notice of a lost message must not cover the one that has its SeqID now.
func TestNotificationsAfterARestore(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.options.Events = []string{hook.TypeUndelivered}
		w.join("conv/1", "alice", "bob")
		w.serve()
		restore := w.backUp()
		notifyAndRead := func(text string) (withdrawal string) {
			w.say("conv/1", "alice", text, client.FanOut())
			w.expect("undelivered bob conv/1 from 1 1 " + text + " 1/1")
			must(w.Ack(w.ctx, "bob", client.AckItem{Timeline: "conv/1", Read: 1}))
			w.expect("withdrawn bob conv/1 read 1 0/0")
			tried := w.backend.tried()
			return tried[len(tried)-1].events[0].ID
		}
		before := notifyAndRead("lost")
		restore(0)
		w.expect("gap history_changed", "badge alice 0", "badge bob 0")
		if after := notifyAndRead("new"); after == before {
			t.Error("a backend would take the second withdrawal for a repeat of the first")
		}
	})
}

func TestOtherSelectionDropsNothingInSilence(t *testing.T) {
	const pending, later, gap = "message conv/1 1 pending", "message conv/1 2 later", "gap selection_changed"
	for name, c := range map[string]struct {
		change func(*hook.Options)
		// meanwhile comes with the other selection, and afterwards with the first one again.
		meanwhile, afterwards []string
	}{
		"other stream":   {func(o *hook.Options) { o.Events = []string{hook.TypeUndelivered} }, nil, []string{pending, later}},
		"fewer types":    {func(o *hook.Options) { o.Events = []string{hook.TypeDeleted} }, []string{gap}, []string{later}},
		"other prefix":   {func(o *hook.Options) { o.Prefix = "conv/2" }, []string{gap}, []string{later}},
		"without import": {func(o *hook.Options) { o.Imported = false }, []string{gap, pending}, []string{later}},
		"shorter prefix": {func(o *hook.Options) { o.Prefix = "" }, []string{pending}, []string{gap, later}},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newWorld(t, 1, rpctest.Options{})
			w.options.Prefix = "conv/"
			w.options.Imported = true
			first := w.options
			w.serve().stop()
			w.say("conv/1", "alice", "pending")
			c.change(&w.options)
			w.backend.answerAll(http.StatusServiceUnavailable)
			w.serve().stop()
			w.backend.answerBy(nil)
			s := w.serve()
			w.expect(c.meanwhile...)
			s.stop()
			w.options = first
			w.serve()
			w.say("conv/1", "alice", "later")
			w.expect(c.afterwards...)
		})
	}
}
