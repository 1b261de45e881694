package sim

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
	"tidemark/rpc/service"
)

// CheckEntryWeight is that no log entry of several commands writes more than raftlog.MaxEntryWeight records.
const CheckEntryWeight = "entry-weight"

// checkWeight judges the entries that a state machine has applied. Call it when the machine is done.
func (c *Cluster) checkWeight(p *instance) {
	if p == nil || p.machine == nil {
		return
	}
	writes := p.machine.HeaviestEntry()
	if writes > raftlog.MaxEntryWeight {
		c.found(CheckEntryWeight, "%s applied an entry of several commands that wrote %d records; the bound is %d",
			p.name, writes, raftlog.MaxEntryWeight)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.heaviest = max(c.heaviest, writes)
}

const (
	channelID tidemark.TimelineID = "channel/all"
	// channelInboxes is the size of its recipient set. Many commands of this size fit into one entry.
	channelInboxes = 200
	// stormCalls together write more than an entry may, even if the first ones go ahead in small entries.
	stormCalls = 15 + raftlog.MaxEntryWeight/channelInboxes
	stormPause = 10 * time.Second
)

// storms counts the waves of heavy commands of which all were acknowledged.
type storms struct{ fanOuts, recalls, trims int }

// storm has posts to a large channel sent, recalled and trimmed, each in one wave, until stop is closed.
func (c *Cluster) storm(stop <-chan struct{}) (done storms) {
	ready := false
	for round, pause := 0, time.Second; sleepUnless(stop, pause); round++ {
		pause = time.Second
		if ready = ready || c.wave(1, openChannel); !ready {
			continue
		}
		seqs := make([]tidemark.SeqID, stormCalls)
		draft := func(kind string, i int) tidemark.Draft {
			id := tidemark.MessageID(fmt.Sprintf("%s-%d-%d", kind, round, i))
			return tidemark.Draft{Timeline: channelID, ID: id, ClientTime: tidemark.NoTime}
		}
		if !c.wave(stormCalls, func(ctx context.Context, s *service.Service, i int) error {
			w, err := s.Append(ctx, &fsm.Append{Draft: draft("post", i), FanOut: tidemark.FanOut{Recipients: true}})
			seqs[i] = w.Result.SeqID
			return err
		}) {
			continue
		}
		done.fanOuts++
		// A recall writes twice as much as its post.
		if c.wave(stormCalls*5/8, func(ctx context.Context, s *service.Service, i int) error {
			_, err := s.Revise(ctx, &fsm.Revise{Draft: draft("recall", i), SeqID: seqs[i], Redact: true})
			return err
		}) {
			done.recalls++
		}
		if c.wave(stormCalls, func(ctx context.Context, s *service.Service, i int) error {
			_, err := s.Trim(ctx, &service.TrimRequest{Timeline: channelID, First: seqs[i] + 1})
			return err
		}) {
			done.trims++
			pause = stormPause
		}
	}
	return done
}

func openChannel(ctx context.Context, s *service.Service, _ int) error {
	change := tidemark.RecipientChange{Replace: true}
	for i := range channelInboxes {
		change.Add = append(change.Add, tidemark.TimelineID(fmt.Sprintf("channel-inbox/%03d", i)))
	}
	_, err := s.SetRecipients(ctx, &fsm.SetRecipients{Timeline: channelID, Change: change})
	return err
}

// wave makes some calls at the leader at the same instant, and reports whether all have succeeded.
func (c *Cluster) wave(calls int, call func(ctx context.Context, s *service.Service, i int) error) bool {
	leader := c.leader()
	if leader == nil {
		return false
	}
	errs := make([]error, calls)
	var callers sync.WaitGroup
	for i := range calls {
		callers.Go(func() {
			errs[i] = leader.do(func(ctx context.Context, s *service.Service) error { return call(ctx, s, i) })
		})
	}
	callers.Wait()
	return errors.Join(errs...) == nil
}
