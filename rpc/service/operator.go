package service

import (
	"cmp"
	"context"
	"net"
	"strings"
	"time"
	"unicode/utf8"

	"tidemark"
	"tidemark/internal/raftlog/cluster"
)

// maxAddressBytes is enough for a host name and a port.
const maxAddressBytes = 255 + 1 + 5

// Status describes the node and its cluster. It answers even when the node cannot serve, and says
// why. saving says why the node takes only commands that free room; nil if it takes all.
func (s *Service) Status(ctx context.Context) (status cluster.Status, saving error) {
	if s.options.Full != nil {
		saving = s.options.Full()
	}
	status = s.node.Status(ctx)
	status.NotServing = cmp.Or(status.NotServing, s.Drained())
	return status, saving
}

// NewMember names a node that is to become a member.
type NewMember struct{ ID, RaftAddress string }

// AddMember adds a node that only receives the log, and returns the members.
func (s *Service) AddMember(ctx context.Context, m NewMember) ([]cluster.Member, error) {
	if err := validateNodeID(m.ID); err != nil {
		return nil, err
	}
	if err := validateAddress(m.RaftAddress); err != nil {
		return nil, err
	}
	if err := s.guard.authorizeMember(ctx, m.ID); err != nil {
		return nil, err
	}
	return s.changeMembers(ctx, "member.add", m.ID+" at "+m.RaftAddress,
		func(ctx context.Context) error { return s.node.AddMember(ctx, m.ID, m.RaftAddress) })
}

// RemoveMember removes a member, and returns the others.
func (s *Service) RemoveMember(ctx context.Context, id string) ([]cluster.Member, error) {
	if err := validateNodeID(id); err != nil {
		return nil, err
	}
	if err := s.guard.authorize(ctx, onCluster(tidemark.VerbMember)); err != nil {
		return nil, err
	}
	return s.changeMembers(ctx, "member.remove", id, func(ctx context.Context) error {
		s.trail.record(ctx, "member.remove", id, outcomeBegun) // a leader that has removed itself can record nothing
		return s.node.RemoveMember(ctx, id)
	})
}

// PromoteMember makes a member a voter, and returns the members.
func (s *Service) PromoteMember(ctx context.Context, id string) ([]cluster.Member, error) {
	if err := validateNodeID(id); err != nil {
		return nil, err
	}
	if err := s.guard.authorizeMember(ctx, id); err != nil {
		return nil, err
	}
	return s.changeMembers(ctx, "member.promote", id,
		func(ctx context.Context) error { return s.node.PromoteMember(ctx, id) })
}

func (s *Service) changeMembers(
	ctx context.Context, action, detail string, change func(context.Context) error,
) ([]cluster.Member, error) {
	return onLeader(ctx, s.leader, func(ctx context.Context) ([]cluster.Member, error) {
		if err := s.trail.recorded(ctx, action, detail, func() error { return change(ctx) }); err != nil {
			return nil, err
		}
		return s.node.Status(ctx).Members, nil
	})
}

// TransferLeadership hands over to the voter with the id, or to the best one if the id is empty, and
// returns who leads afterwards.
func (s *Service) TransferLeadership(ctx context.Context, id string) (leader string, err error) {
	if id != "" {
		if err := validateNodeID(id); err != nil {
			return "", err
		}
	}
	if err := s.guard.authorize(ctx, onCluster(tidemark.VerbMember)); err != nil {
		return "", err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (leader string, err error) {
		err = s.trail.recorded(ctx, "leader.transfer", "to "+cmp.Or(id, "any voter"), func() (err error) {
			leader, err = s.node.TransferLeadership(ctx, id)
			return err
		})
		return leader, err
	})
}

// ClockReset is the outcome of ResetClock.
type ClockReset struct {
	// Moved is how far the cluster clock was moved, and Now what it shows.
	Moved time.Duration
	Now   time.Time
	// Doubt says why nothing may be deleted by age yet; nil if it may.
	Doubt error
}

// ResetClock sets the cluster clock to the median of the voters' wall clocks.
func (s *Service) ResetClock(ctx context.Context) (ClockReset, error) {
	if err := s.guard.authorize(ctx, onCluster(tidemark.VerbAdmin)); err != nil {
		return ClockReset{}, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (r ClockReset, err error) {
		err = s.trail.recorded(ctx, "clock.reset", "the cluster clock", func() (err error) {
			r.Moved, err = s.node.ResetClock(ctx)
			return err
		})
		if err == nil {
			r.Now, r.Doubt = s.node.AgreedTime()
		}
		return r, err
	})
}

// TakeSnapshot makes this node's state durable and shortens its log.
func (s *Service) TakeSnapshot(ctx context.Context) (index, term uint64, err error) {
	if err := s.guard.authorize(ctx, onCluster(tidemark.VerbMember)); err != nil {
		return 0, 0, err
	}
	return s.node.TakeSnapshot(ctx)
}

func validateNodeID(id string) error {
	switch {
	case id == "":
		return tidemark.Invalid("node_id", "must not be empty; limit is 1 to %d bytes", cluster.MaxNodeIDBytes)
	case len(id) > cluster.MaxNodeIDBytes:
		return tidemark.Invalid("node_id", "has %d bytes; limit is %d bytes", len(id), cluster.MaxNodeIDBytes)
	case strings.ContainsFunc(id, func(r rune) bool { return r < 0x20 || r == 0x7f || r == utf8.RuneError }):
		return tidemark.Invalid("node_id", "must be UTF-8 without control characters")
	}
	return nil
}

func validateAddress(address string) error {
	if len(address) > maxAddressBytes {
		return tidemark.Invalid("raft_address", "has %d bytes; limit is %d bytes", len(address), maxAddressBytes)
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" || port == "" {
		return tidemark.Invalid("raft_address", "must be HOST:PORT; it is %q", address)
	}
	if _, err := net.LookupPort("tcp", port); err != nil || port == "0" {
		return tidemark.Invalid("raft_address", "must be HOST:PORT with a port of 1 to 65535; it is %q", address)
	}
	return nil
}
