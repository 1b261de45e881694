package service

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/internal/raftlog/cluster"
)

// Kind is a kind of read consistency; see docs/concepts/guarantees.md.
type Kind uint8

const (
	// Linearizable shows every write that was acknowledged before the read began.
	Linearizable Kind = iota
	// Session shows at least what the client has seen.
	Session
	// Local shows what the node has applied.
	Local
)

// Consistency says what a read may show. The zero value is linearizable.
type Consistency struct {
	Kind Kind
	// Position is what a session has seen.
	Position tidemark.Position
	// MaxStaleness bounds a local read if Bounded is set.
	MaxStaleness time.Duration
	Bounded      bool

	// listed is the history that a page token belongs to; zero if there is none.
	listed tidemark.History
}

// Shown is what every answer to a read says of the node.
type Shown struct {
	// Position is where a session read shows at least as much; never less than was asked for.
	Position tidemark.Position
	// AppliedIndex covers what the answer shows.
	AppliedIndex uint64
	// Staleness is how old the answer may be; 0 for linearizable reads.
	Staleness time.Duration
}

// readGate holds a read back until this node may answer it, and says which history and position the answer shows.
type readGate struct {
	node        Node
	commits     raftlog.CommitSeeker
	store       Store
	admission   *admission
	sessionWait time.Duration
}

// shown describes an answer that was read at an applied index.
func (g *readGate) shown(c *Consistency, applied uint64, age time.Duration) Shown {
	return Shown{
		Position:     tidemark.Position{History: g.store.Applied().History, Index: max(c.Position.Index, applied)},
		AppliedIndex: applied, Staleness: age,
	}
}

// await returns when this node may answer a read of the consistency, and how old the answer may
// be.
func (g *readGate) await(ctx context.Context, c *Consistency) (age time.Duration, err error) {
	if err := g.refuseHistory(c); err != nil {
		return 0, err
	}
	switch c.Kind {
	case Session:
		age := g.node.Staleness()
		if err := g.awaitPosition(ctx, c.Position); err != nil {
			return 0, err
		}
		return age, g.refuseHistory(c) // the node may have learnt the cluster's name while it waited
	case Local:
		if age := g.node.Staleness(); !c.Bounded || age <= c.MaxStaleness {
			return age, nil
		}
		return 0, g.refresh(ctx, c.MaxStaleness)
	default:
		if err := g.awaitReadIndex(ctx); err != nil {
			return 0, err
		}
		return 0, g.refuseHistory(c)
	}
}

// refresh has a leader run a round, because its staleness has passed the bound of a local read. Any other node refuses
// the read.
func (g *readGate) refresh(ctx context.Context, bound time.Duration) error {
	if g.node.IsLeader() {
		waiting, cancel := context.WithTimeout(ctx, patienceOf(ctx, refreshWait))
		defer cancel()
		if err := g.awaitNewReadIndex(waiting); err == nil || errors.Is(err, tidemark.ErrOverloaded) {
			return err
		}
	}
	return fmt.Errorf("%w: its data may be %v old; the bound is %v", tidemark.ErrStale,
		g.node.Staleness().Round(time.Millisecond), bound)
}

// refreshWait is longer than a round between continents. A leader that is cut off refuses the read after it.
const refreshWait = time.Second

// patienceOf returns the longest wait that leaves a tenth of the caller's time, so that a refusal still reaches it.
func patienceOf(ctx context.Context, most time.Duration) time.Duration {
	if deadline, bounded := ctx.Deadline(); bounded {
		return min(most, time.Until(deadline)*9/10)
	}
	return most
}

// Witness is a Node whose clients can confirm reads themselves. raftnode/internal/reads/unconfirmed.go has the proof.
type Witness interface {
	// UnconfirmedIndex returns a read index that holds only if a majority confirms the view, or a nil view.
	UnconfirmedIndex() (uint64, *cluster.View)
	// View is this node's part of such a majority.
	View() cluster.View
}

// Unconfirmed lets a call that writes nothing skip the round for its read index. It is for one goroutine.
type Unconfirmed struct {
	Node Witness
	// View is set if the call has skipped the round. Its answer or its error then holds only if a majority confirms it.
	View  *cluster.View
	index uint64
}

type unconfirmedKey struct{}

// WithUnconfirmed returns the context of such a call.
func WithUnconfirmed(ctx context.Context, u *Unconfirmed) context.Context {
	return context.WithValue(ctx, unconfirmedKey{}, u)
}

// awaitOwn is await for the consistency of the call's own answer. Only that wait may stay unconfirmed, because a client
// cannot undo what the node has done after any other.
func (g *readGate) awaitOwn(ctx context.Context, c *Consistency) (age time.Duration, err error) {
	u, _ := ctx.Value(unconfirmedKey{}).(*Unconfirmed)
	if u == nil || c.Kind != Linearizable {
		return g.await(ctx, c)
	}
	if u.View == nil {
		if u.index, u.View = u.Node.UnconfirmedIndex(); u.View == nil {
			return g.await(ctx, c)
		}
	}
	if g.store.Applied().Index < u.index {
		if err := g.admission.queue(ctx, g.admission.readIndexes, 1); err != nil {
			return 0, err
		}
		defer g.admission.readIndexes.release(ctx, 1)
		if err := g.node.WaitApplied(ctx, u.index); err != nil {
			return 0, err
		}
	}
	return 0, g.refuseHistory(c)
}

type oneReadIndexKey struct{}

// oneReadIndex is the outcome of the first wait for a read index.
type oneReadIndex struct {
	once sync.Once
	err  error
}

// WithOneReadIndex returns the context of reads that their caller has asked for at the same time, before this call.
// One read index makes them all linearizable.
func WithOneReadIndex(ctx context.Context) context.Context {
	return context.WithValue(ctx, oneReadIndexKey{}, &oneReadIndex{})
}

// awaitReadIndex waits until this node has applied all that was acknowledged before the call.
func (g *readGate) awaitReadIndex(ctx context.Context) error {
	if shared, ok := ctx.Value(oneReadIndexKey{}).(*oneReadIndex); ok {
		shared.once.Do(func() { shared.err = g.awaitNewReadIndex(ctx) })
		return shared.err
	}
	return g.awaitNewReadIndex(ctx)
}

func (g *readGate) awaitNewReadIndex(ctx context.Context) error {
	if err := g.admission.queue(ctx, g.admission.readIndexes, 1); err != nil {
		return err
	}
	defer g.admission.readIndexes.release(ctx, 1)
	index, err := g.node.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return g.node.WaitApplied(ctx, index)
}

// awaitPosition waits until this node has applied the position, up to SessionWait.
func (g *readGate) awaitPosition(ctx context.Context, position tidemark.Position) error {
	if plantedSessionForgets() {
		return nil
	}
	wait := patienceOf(ctx, g.sessionWait)
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	err := g.refuseBeyond(waiting, position)
	if err == nil {
		g.commits.SeekCommit(position.Index)
		err = g.node.WaitApplied(waiting, position.Index)
	}
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case waiting.Err() != nil:
		return fmt.Errorf("%w: waited %v", tidemark.ErrNotCaughtUp, wait.Round(time.Millisecond))
	default:
		return err
	}
}
