package service

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
)

const (
	// drainTime bounds the time over which DrainMember ends streams. It is below the SDK's patience with a call.
	drainTime = 2 * time.Second
	// drainedLook is how soon a drained node that was elected hands leadership over again.
	drainedLook = time.Second
)

// drainedError is tidemark.ErrStopping in the words of a drained node.
type drainedError struct{}

func (drainedError) Error() string { return "this node is drained; use another one" }
func (drainedError) Unwrap() error { return tidemark.ErrStopping }

// standbyError is tidemark.ErrStopping in the words of a standby. Every SDK answers that by turning to another node.
type standbyError struct{}

func (standbyError) Error() string {
	return "this node is a standby, and serves no clients; use a voter"
}
func (standbyError) Unwrap() error { return tidemark.ErrStopping }

// drainage keeps clients and leadership away from a node that an operator has drained, and clients from a standby.
type drainage struct {
	nodeID    string
	node      Node
	followers *followers
	logger    *slog.Logger
	stopping  <-chan struct{}
	// standby is Options.Standby.
	standby func() bool

	drained atomic.Bool
	// mu lets one step run at a time, so that none of a drain follows its undoing.
	mu sync.Mutex
	// watch starts stayDrained.
	watch sync.Once
}

// Drained returns an error that wraps tidemark.ErrStopping while an operator has drained this node. A leader serves
// even so: no other node can take its writes. A standby always returns such an error.
func (s *Service) Drained() error { return s.drainage.refuseClients() }

func (d *drainage) refuseClients() error {
	if d.standby != nil && d.standby() {
		return standbyError{}
	}
	if d.drained.Load() && !d.node.IsLeader() {
		return drainedError{}
	}
	return nil
}

// turnAway refuses the call of an application at a drained node.
func (d *drainage) turnAway(c Call) error {
	if c.Operating {
		return nil
	}
	return d.refuseClients()
}

// DrainRequest asks the node with an id to drain, or to resume.
type DrainRequest struct {
	NodeID string
	Resume bool
}

// DrainMember has this node give up leadership and send its clients away, or undoes that. It returns how many
// streams it has ended. If it fails, the node is not drained. The error wraps tidemark.ErrMemberNotReady if the
// other voters could not go on without it.
func (s *Service) DrainMember(ctx context.Context, r DrainRequest) (streams int, err error) {
	if err := s.guard.authorize(ctx, onCluster(tidemark.VerbMember)); err != nil {
		return 0, err
	}
	if r.NodeID != s.nodeID {
		return 0, tidemark.Invalid("node_id", "must be that of the node that is asked, which is %s", s.nodeID)
	}
	s.drainage.mu.Lock()
	defer s.drainage.mu.Unlock()
	if r.Resume {
		return 0, s.trail.recorded(ctx, "member.resume", s.nodeID, func() error { s.drainage.set(false); return nil })
	}
	err = s.trail.recorded(ctx, "member.drain", s.nodeID, func() error {
		if s.drainage.drained.Load() {
			return nil
		}
		if err := s.drainage.yield(ctx); err != nil {
			return err
		}
		s.drainage.set(true)
		s.drainage.watch.Do(func() { go s.drainage.stayDrained() })
		return nil
	})
	if err != nil || s.node.IsLeader() {
		return 0, err
	}
	return s.followers.sendAway(ctx, drainTime, drainedError{}), nil
}

func (d *drainage) set(drained bool) {
	d.drained.Store(drained)
	d.node.SetDrained(drained)
	d.logger.Info("an operator has changed whether this node serves clients", "drained", drained)
}

// yield hands leadership over if this node leads. It fails unless this node could be stopped: the other voters that
// answer and keep up must be a majority. Those that are drained do not count, because they are about to be
// stopped too.
func (d *drainage) yield(ctx context.Context) error {
	voters, others, reasons := 0, 0, ""
	for _, m := range d.node.Status(ctx).Members {
		if m.Voter {
			voters++
		}
		switch {
		case !m.Voter || m.ID == d.nodeID:
		case !m.Reachable:
			reasons += "; " + m.ID + " does not answer"
		case m.Drained:
			reasons += "; " + m.ID + " is drained"
		case m.Behind != "":
			reasons += "; " + m.ID + " does not keep up: " + m.Behind
		case m.Stalled:
			reasons += "; " + m.ID + " commits nothing"
		default:
			others++
		}
	}
	if others <= voters/2 {
		return fmt.Errorf("%w: %d other voters answer, keep up and are not drained, and a majority is %d%s",
			tidemark.ErrMemberNotReady, others, voters/2+1, reasons)
	}
	if !d.node.IsLeader() {
		return nil
	}
	_, err := d.node.TransferLeadership(ctx, "")
	return err
}

// stayDrained runs until the service stops. A drained node can win an election, and takes streams while it leads.
func (d *drainage) stayDrained() {
	ctx, end := context.WithCancel(context.Background())
	go func() {
		<-d.stopping
		end()
	}()
	for pause.For(ctx, drainedLook) {
		d.mu.Lock()
		if d.drained.Load() && (!d.node.IsLeader() || d.yield(ctx) == nil) {
			d.followers.sendAway(ctx, drainTime, drainedError{})
		}
		d.mu.Unlock()
	}
}
