package archive

import (
	"context"
	"errors"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// GivenUp is the outcome of GiveUp.
type GivenUp struct {
	Run query.Run
	// Recovered says that the node had the content in its cache. The run is thawed, and nothing is lost.
	Recovered bool
}

// GiveUp makes the entries of a run read as lost, on the leader. It refuses a run whose object can be read, and does
// nothing during an outage. It is idempotent.
func (a *Archive) GiveUp(ctx context.Context, object query.Object) (GivenUp, error) {
	run, lost, err := a.store.Archive().RunOf(object)
	switch {
	case err != nil:
		return GivenUp{}, err
	case run == nil:
		return GivenUp{}, errNoRun
	case lost:
		return GivenUp{Run: *run}, nil
	}
	switch _, err := a.load(ctx, run); {
	case err == nil:
		return GivenUp{}, tidemark.Invalid("object", "is intact, so %s are not given up", run)
	case err == errGone:
		return GivenUp{}, errNoRun
	case BadRun(err) == nil:
		return GivenUp{}, err
	}
	command := fsm.Thaw{Object: object.String(), Lost: true}
	if content := a.fetcher.peek(object); content != nil {
		command = fsm.Thaw{Object: object.String(), Content: content.Encoded}
	}
	done, err := propose(ctx, a.node, command.Encode())
	if err == nil && !done {
		err = errNoRun
	}
	return GivenUp{Run: *run, Recovered: !command.Lost}, err
}

var errNoRun = tidemark.Invalid("object", "is not that of a run; tidemark archive verify lists the damaged ones")

// ClearForTrim takes the error of a trim to a first entry. If the trim would remove all of a damaged run, it gives the
// run up and returns nil, and the caller tries again. It returns any other error as it is.
func (a *Archive) ClearForTrim(ctx context.Context, through raftlog.Proposer, first tidemark.SeqID, err error) error {
	run := BadRun(err)
	if run == nil || !errors.Is(err, tidemark.ErrArchiveDamaged) || run.Object.Last >= first ||
		a.store.Level() < fsm.LevelLostRuns {
		return err
	}
	_, err = propose(ctx, through, fsm.Thaw{Object: run.Object.String(), Lost: true}.Encode())
	return err
}

// TrimStep returns how far one command trims a timeline on the way to a first entry. It thaws what that needs, or
// fails if it must not. The step ends before a run that cannot be read, unless that is the oldest.
func (a *Archive) TrimStep(
	ctx context.Context, id tidemark.TimelineID, first tidemark.SeqID, thaw bool,
) (tidemark.SeqID, error) {
	for {
		step, err := a.store.Archive().TrimStep(id, first)
		needed, ok := errors.AsType[*query.ArchivedError](err)
		if !ok || !thaw {
			return step, err
		}
		if err = a.ClearForTrim(ctx, a.node, first, a.Thaw(ctx, a.node, &needed.Run)); err == nil {
			continue
		}
		if head, _ := a.store.Head(id); BadRun(err) == nil || needed.Run.First <= head.First {
			return 0, err
		}
		first = needed.Run.First
	}
}
