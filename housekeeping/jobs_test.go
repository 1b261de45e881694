package housekeeping

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
)

// unreadableStore cannot say what a policy lets go of one timeline, and notes the others as it is asked.
type unreadableStore struct {
	*pebblestore.Store
	bad   tidemark.TimelineID
	asked []tidemark.TimelineID
}

func (s *unreadableStore) TrimPoint(
	id tidemark.TimelineID, p *tidemark.Policy, now tidemark.Time,
) (query.TrimPoint, error) {
	if id == s.bad {
		return query.TrimPoint{}, errors.New("unreadable")
	}
	s.asked = append(s.asked, id)
	return s.Store.TrimPoint(id, p, now)
}

func TestNoTimelineHoldsUpTheRetentionOfAnother(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := newSoleNode(t, storetest.Open(t, nil))
		commands := [][]byte{fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "log/", MaxMessages: 1}}.Encode()}
		for id, messages := range map[string]int{"log/bad": 2, "log/long": raftlog.MaxTrimMessages + 2, "log/short": 2} {
			for i := range messages {
				commands = append(commands, appendTo(id, i))
			}
		}
		n.apply(commands...)
		store := &unreadableStore{Store: n.store, bad: "log/bad"}
		k := New(Options{Node: n, Store: store})
		k.doRound(t.Context())
		n.wantEntries(t, "log/long", 1)
		n.wantEntries(t, "log/short", 1)
		if got := fmt.Sprint(store.asked); got != "[log/long log/short log/long]" {
			t.Errorf("the turns are %s", got)
		}
		time.Sleep(time.Minute)
		if job := k.statusOf("retention"); job.Backlog != 1 || job.Age != time.Minute || job.Failure == "" {
			t.Errorf("the job is %+v", job)
		}
		store.bad = ""
		k.doRound(t.Context())
		n.wantEntries(t, "log/bad", 1)
	})
}

func TestAMuteEndsWhileTheClockIsInDoubt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := withLifetimes(t, storetest.Open(t, nil), 100)
		n.fillGroup("conv/muted", 1, 1)
		mute := tidemark.DialogUpdate{Timeline: "conv/muted", Muted: new(true), MutedUntil: timeOf(n.now.Add(time.Minute))}
		n.apply(fsm.UpdateDialogs{User: "p0", Items: []fsm.DialogItem{{DialogUpdate: mute}}}.Encode())
		n.now = n.now.Add(time.Hour)
		k := New(Options{Node: doubtingNode{n}, Store: n.store})
		if job := k.statusOf("mutes"); job.Backlog != 1 || job.Age != 59*time.Minute || job.Held != "" {
			t.Errorf("before, the job is %+v", job)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		<-k.Start(ctx)
		if job := k.statusOf("mutes"); job.Backlog != 0 {
			t.Errorf("afterwards, the job is %+v", job)
		}
		if job := k.statusOf("expiry"); job.Backlog != 100 || !strings.Contains(job.Held, "clocks disagree") {
			t.Errorf("expiry is %+v", job)
		}
	})
}

func TestADroppedRunThatHangsHoldsUpNoOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := newSoleNode(t, roomyStore(t))
		deletedWithARun(t, n)
		k, _ := n.newLeader(time.Hour)
		k.cleaner.fetch = func(ctx context.Context, _ *query.Run) (*query.RunContent, error) {
			defer jobs.Waiting(ctx)()
			<-ctx.Done()
			return nil, ctx.Err()
		}
		k.doRound(t.Context())
		n.apply(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "log/", MaxMessages: 1}}.Encode(),
			appendTo("log/1", 1), appendTo("log/1", 2))
		k.doRound(t.Context())
		n.wantEntries(t, "log/1", 1)
		if job := k.statusOf("clean-up"); job.Backlog != 1 {
			t.Errorf("the job is %+v", job)
		}
	})
}
