package fsm

import (
	"errors"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore"
)

// Apply never reads the archive. The commands below bring all that it needs, and any other command that would need
// an archived entry has an ArchivedResult.

// ArchivedResult takes the place of the result of a command that needs the content of a run. The command has changed
// nothing. It can be proposed again after a Thaw.
type ArchivedResult struct{ Run query.Run }

// Archive replaces some entries of a timeline by a run, whose object has been written and read back. It needs
// LevelArchive. Its result is an ArchiveResult.
type Archive struct {
	// Object is the name of the object, which says which timeline it is of, and the last entry.
	Object string
	First  tidemark.SeqID
	// Hash is the SHA-256 of the run's content. Each replica computes it from its own records.
	Hash [32]byte
	// Stored is the size of the object.
	Stored uint64
	// Referenced says that inboxes still refer to some of the entries.
	Referenced bool
}

// Thaw puts the entries of a run back, and makes its object garbage. It needs LevelArchive. Its result is an
// ArchiveResult.
type Thaw struct {
	Object  string
	Content []byte
	// Lost takes the place of Content: the entries read as lost from now on. It needs LevelLostRuns.
	Lost bool
}

// TendArchive keeps track of the objects that no run has. Its fields take effect in their order. It needs
// LevelArchive. Its result is an ArchiveResult.
type TendArchive struct {
	// Begin begins a new generation, and makes the cluster an owner. No object from before can become a run.
	Begin bool
	// Adopt names an owner, by the prefix of its objects, whose garbage this cluster collects from now on.
	Adopt string
	// Orphans become garbage, but for those that a run has or may still get, and those that other clusters own.
	Orphans []string
	// Swept is the first generation that may still have orphans, or 0. SweptOwner is an adopted owner that has none.
	Swept      uint64
	SweptOwner string
	// Collected is garbage that was deleted.
	Collected []string

	// The fields below need LevelArchiveClaims. Claim, Homes and Intend take effect before Begin.

	// Claim is the owner as which this history writes from now on. It ends the adoptions that others have made.
	Claim string
	// Homes replace those of the state, unless there are none. Grace does the same in the applied record.
	Homes []string
	Grace time.Duration
	// Intend is the seal of the next generation, unless that has one.
	Intend uint64
	// Seal and Location go with Begin. The command is stale unless the seal is the intended one.
	Seal, Location uint64
	// Foreign goes with Adopt. It allows an owner that this cluster does not descend from.
	Foreign bool
	// Listed is the generation whose sweep is complete, or 0.
	Listed uint64
	// ComparedIn, unless it is 0, is a location that was compared with all runs. It lacks the objects of Missing ones.
	ComparedIn, Missing uint64
	// Remove names a foreign owner that has no objects left.
	Remove string
}

// ArchiveResult is the outcome of an Archive, a Thaw or a TendArchive.
type ArchiveResult struct {
	// Stale says that nothing changed: the entries, the run or the generation are no longer those of the command.
	Stale bool
	// Err is nil, or wraps tidemark.ErrInvalid; then nothing changed.
	Err error
}

// archiving applies the commands of the archive.
type archiving struct {
	*transition
	store pebblestore.ArchiveBatch
}

func (t *transition) archiving() archiving { return archiving{t, t.batch.Archive()} }

func parseObjects(field string, names ...string) ([]query.Object, error) {
	if len(names) > rule14Objects {
		return nil, invalid(field, "has %d objects; limit is %d", len(names), rule14Objects)
	}
	objects := make([]query.Object, len(names))
	for i, name := range names {
		var ok bool
		if objects[i], ok = query.ParseObject(name); !ok {
			return nil, invalid(field, "is not the name of an object")
		}
	}
	return objects, nil
}

// archive applies one Archive.
func (a archiving) archive(c *Archive) (ArchiveResult, error) {
	objects, err := parseObjects("object", c.Object)
	if err != nil {
		return ArchiveResult{}, err
	}
	run := query.Run{Object: objects[0], First: c.First, Hash: c.Hash, Stored: c.Stored}
	state, err := a.store.State()
	if err != nil || !a.mayBecomeRun(&state, run.Object) {
		return ArchiveResult{Stale: true}, err
	}
	// A command that is proposed twice must not bring back an object that has become garbage in between.
	done, err := a.store.IsOrphan(run.Object)
	if done && err == nil {
		done, err = a.store.PutRun(&run, c.Referenced)
		a.delivered += runWrites
	}
	return ArchiveResult{Stale: !done}, err
}

func (a archiving) mayBecomeRun(state *query.ArchiveState, o query.Object) bool {
	return o.Owner == state.Own(a.applied.History) && o.Generation == state.Generation && state.Owner(o.Owner) != nil
}

// thaw applies one Thaw.
func (a archiving) thaw(c *Thaw) (ArchiveResult, error) {
	objects, err := parseObjects("object", c.Object)
	if err != nil {
		return ArchiveResult{}, err
	}
	a.delivered += runWrites
	if c.Lost {
		return a.giveUp(objects[0])
	}
	done, err := a.store.Thaw(objects[0], c.Content)
	if errors.Is(err, pebblestore.ErrOtherContent) {
		return ArchiveResult{}, invalid("content", "is not that of the run")
	}
	return ArchiveResult{Stale: !done}, err
}

// giveUp applies a Thaw without a content. The delivery lists are lost with the entries, so only a search of all
// inboxes finds the references to them.
func (a archiving) giveUp(o query.Object) (ArchiveResult, error) {
	done, referenced, err := a.store.GiveUp(o)
	if err == nil && referenced {
		err = a.unsettle()
	}
	return ArchiveResult{Stale: !done}, err
}

// tend applies one TendArchive.
func (a archiving) tend(c *TendArchive) (ArchiveResult, error) {
	state, err := a.store.State()
	if err != nil {
		return ArchiveResult{}, err
	}
	if c.Seal != 0 && c.Seal != state.NextSeal {
		return ArchiveResult{Stale: true}, nil
	}
	orphans, badOrphans := parseObjects("orphans", c.Orphans...)
	collected, badCollected := parseObjects("collected", c.Collected...)
	if err := errors.Join(badOrphans, badCollected, a.changeState(&state, c)); err != nil {
		return ArchiveResult{}, err
	}
	a.store.SetState(&state)
	if c.Grace > 0 {
		a.applied.ArchiveGrace = c.Grace
	}
	for _, o := range orphans {
		owner := state.Owner(o.Owner)
		closed := o.Owner == state.Own(a.applied.History) && o.Generation < state.Generation
		if err == nil && (closed || owner != nil && owner.Adopted != 0) {
			err = a.store.Discard(o)
		}
	}
	for i := 0; i < len(collected) && err == nil; i++ {
		err = a.store.Forget(collected[i])
	}
	a.delivered += len(orphans) + len(collected)
	return ArchiveResult{}, err
}
