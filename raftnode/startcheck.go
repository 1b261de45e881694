package raftnode

import (
	"errors"
	"fmt"

	"tidemark"
	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/membership"
)

// startLog is the part of Logs that checkStart needs.
type startLog interface {
	FirstIndex() uint64
	LastIndex() uint64
	Term(index uint64) (term uint64, ok bool, err error)
	SnapshotInstalled(index, term uint64) (conflict bool, err error)
}

// checkStart returns an error if the log and the state machine are inconsistent. Raft trusts the
// state machine's record without checking it, and would continue with a gap in the log.
//
// The log is synced before an entry is applied, so it reaches at least as far as the state machine.
// There is one exception: the process ended between installing a snapshot and adapting the log to
// it. The Applied record shows that, and checkStart then adapts the log.
func checkStart(log startLog, machine StateMachine) error {
	a := machine.Applied()
	first, last := log.FirstIndex(), log.LastIndex()
	if a.Index == 0 {
		if first > 1 {
			return fmt.Errorf("%w: the state machine is empty, but the log begins at entry %d: %s",
				tidemark.ErrCorrupt, first, rebuild)
		}
		return nil
	}
	if _, err := membership.Decode(a.Membership); err != nil {
		return err
	}
	if a.Index == a.InstalledIndex {
		if _, err := log.SnapshotInstalled(a.Index, a.Term); err != nil {
			return fmt.Errorf("adapt the log to the installed snapshot at %d: %w", a.Index, err)
		}
		return nil
	}
	if a.Index > last {
		return fmt.Errorf("%w: the state machine has applied entry %d, but the log ends at %d "+
			"and no snapshot explains it: %s",
			tidemark.ErrCorrupt, a.Index, last, rebuild)
	}
	if first > a.Index+1 {
		return fmt.Errorf("%w: the state machine has applied entry %d, but the log begins at %d: %s",
			tidemark.ErrCorrupt, a.Index, first, rebuild)
	}
	term, ok, err := log.Term(a.Index)
	if err != nil {
		return fmt.Errorf("read log entry %d, the last applied one: %w", a.Index, err)
	}
	if ok && term != a.Term {
		return fmt.Errorf("%w: the state machine has applied entry %d of term %d, but in the log it has term %d: %s",
			tidemark.ErrCorrupt, a.Index, a.Term, term, rebuild)
	}
	return nil
}

const rebuild = "keep the data directory; if other members hold the data, `tidemark rebuild` lets this node join again"

// hasTakenPart reports whether the directory was ever in use. A missing log was then lost.
func hasTakenPart(machine StateMachine, dir *Directory) (bool, error) {
	if machine.Applied().Index > 0 {
		return true, nil
	}
	return datadir.Registered(dir)
}

// fitLog adapts the log to a snapshot that was just installed.
func fitLog(log startLog, index, term uint64) error {
	conflict, err := log.SnapshotInstalled(index, term)
	if err != nil {
		return fmt.Errorf("adapt the log to the snapshot at %d: %w", index, err)
	}
	if conflict {
		return fmt.Errorf("%w: the log after the snapshot at %d differed from the cluster's, and was emptied",
			ErrRestart, index)
	}
	return nil
}

// ErrRestart is passed to Config.Fatal if the data is intact, but Raft remembers entries that no
// longer exist (hashicorp/raft #697). The process must restart.
var ErrRestart = errors.New("the node must be started again")
