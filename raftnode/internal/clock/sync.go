package clock

import (
	"context"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// Sync keeps a Clock in step with the other members. All fields must be set, and not be changed afterwards.
type Sync struct {
	// Context ends when the node stops.
	Context context.Context
	Clock   *Clock
	Clients *peer.Clients
	// PeerTimeout limits one request, beside its round trip.
	PeerTimeout time.Duration
	Logger      *slog.Logger
	// Members returns the latest configuration.
	Members func() raft.Configuration
	// LeaderID returns the known leader, or "". IsLeader reports whether this node accepts proposals.
	LeaderID func() string
	IsLeader func() bool
	// Answered is called for each answer of a member.
	Answered func(id string)
}

// clockInterval is how often a node asks the other members for their clocks.
const clockInterval = time.Second

// Run asks the other members for their clocks until the node stops.
func (s *Sync) Run() {
	wrong := false
	for settled := false; ; {
		s.Ask()
		if s.Clock.Started() {
			wrong = s.report(wrong)
		}
		if !settled && s.Clock.hasSettled() {
			settled = true
			// If the file remains, the next start only waits needlessly.
			_ = os.Remove(s.Clock.unsettled)
		}
		if !pause.For(s.Context, clockInterval) {
			return
		}
	}
}

// report logs when this machine's wall clock becomes wrong, and when it is right again.
func (s *Sync) report(was bool) (wrong bool) {
	limit := tidemark.MaxClockSkew
	if was {
		limit /= 2 // a clock that is off by about the limit is logged once
	}
	ahead, _, _ := s.Clock.Offset(s.Clock.self)
	wrong = ahead.Abs() > limit
	switch {
	case wrong && !was:
		s.Logger.Warn("this machine's clock differs from the cluster clock; check the time service of every member",
			"ahead", ahead)
	case was && !wrong:
		s.Logger.Info("this machine's clock agrees with the cluster clock again", "ahead", ahead)
	}
	return wrong
}

// Ask asks all other members for their clocks, and adjusts the cluster clock if this node
// leads. It returns when all have answered, or their time is over.
func (s *Sync) Ask() {
	c := s.Members()
	var asking sync.WaitGroup
	for _, server := range c.Servers {
		if string(server.ID) != s.Clock.self {
			asking.Go(func() { s.askOne(string(server.ID), string(server.Address)) })
		}
	}
	asking.Wait()
	if s.IsLeader() {
		s.Clock.steer(membership.VoterIDs(c))
	}
}

// askOne asks one member. The clock of a member stays unknown if it does not answer or runs a
// version without clocks.
func (s *Sync) askOne(id, address string) {
	ctx, cancel := s.Clients.Within(s.Context, s.PeerTimeout, 1)
	defer cancel()
	client, err := s.Clients.Get(id, address)
	if err != nil {
		return
	}
	asked := s.Clock.elapsed()
	clocks, err := client.Clock(ctx)
	if err != nil {
		return
	}
	s.Answered(id)
	leader := s.LeaderID()
	s.Clock.hear(id, clocks, asked, s.Clock.elapsed(), leader == id && !s.IsLeader())
}

// Reset sets the clock to the median of the voters' wall clocks at once, and returns how far that moved it. Only the
// leader calls it, for an operator who vouches for those clocks.
func (s *Sync) Reset() (moved time.Duration) {
	s.Ask()
	moved = s.Clock.reset(membership.VoterIDs(s.Members()))
	s.Logger.Warn("the cluster clock was reset by an operator", "moved", moved)
	return moved
}
