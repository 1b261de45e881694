package archive

import (
	"context"
	"errors"
	"slices"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
)

// This file decides whether the cluster may write and delete. A restored, recovered or copied cluster has the state of
// its original, and perhaps its location. It only reads there until an operator allows more.

var (
	errUnclaimed = unavailable("this cluster was restored or recovered, so it only reads the archive; " +
		"unless it is a copy for a test, run tidemark archive claim")
	errCopied = unavailable("the data directories are copies, so this cluster only reads the archive; " +
		"if it replaces the original, run tidemark archive claim")
	errDisputed = unavailable("a clone of this cluster has used its name, so nothing is deleted: " +
		"stop the clone, and run tidemark archive claim in the cluster that stays")
)

// clearedFor is how long writes and deletions rely on one inspection.
const clearedFor = 10 * time.Second

// Claim makes sure that the leader may write to the bucket, and makes the cluster an owner.
func (a *Archive) Claim(ctx context.Context) error {
	err := a.exclusively(ctx, a.clear)
	if err == nil || err == errUnclaimed {
		return err
	}
	return a.failures.outcome(ctx, moving, err)
}

// exclusively calls a function while it holds claiming, if the node can use the archive at all.
func (a *Archive) exclusively(ctx context.Context, do func(context.Context) error) error {
	switch {
	case !a.Configured():
		return ErrNotConfigured
	case a.store.Level() < fsm.LevelArchiveClaims || a.history().Cluster.IsZero():
		return tidemark.ErrUpgradeIncomplete
	case !take(ctx, a.claiming):
		return ctx.Err()
	}
	defer func() { <-a.claiming }()
	return do(ctx)
}

// take takes a lock that is a channel with room for one, unless ctx ends first.
func take(ctx context.Context, lock chan struct{}) bool {
	select {
	case lock <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// clear is inspect, unless that has just succeeded.
func (a *Archive) clear(ctx context.Context) error {
	if time.Since(a.cleared) < clearedFor {
		return nil
	}
	return a.inspect(ctx)
}

// inspect returns nil if the leader may write: the cluster is no copy, the bucket keeps no deleted objects, and the
// location is the current one. It begins a generation in a location that is new to the cluster.
func (a *Archive) inspect(ctx context.Context) error {
	a.cleared = time.Time{}
	if err := a.checkRights(ctx); err != nil {
		return err
	}
	if err := a.objects.request(ctx, &a.objects.gets, a.Bucket.Check); err != nil {
		return err
	}
	state, err := a.state()
	if err != nil {
		return err
	}
	current, err := a.mayWriteHere(ctx, &state)
	switch {
	case err == errTwin:
		return a.dispute(ctx, a.own(&state))
	case err != nil:
	case !current || state.Owner(a.own(&state)) == nil || state.Location != a.location() ||
		a.store.Applied().ArchiveGrace != a.PresentGrace():
		err = a.begin(ctx)
	}
	if err == nil {
		a.cleared = time.Now()
	}
	return err
}

// inherited reports whether a state has its archive from another history, and was not claimed since. A history that
// became an owner before there were claims needs none.
func (a *Archive) inherited(state *query.ArchiveState) bool {
	return state.NamedIn != a.history() && len(state.Owners) > 0 && state.Owner(a.history()) == nil
}

// checkRights returns errUnclaimed or errCopied if the cluster needs an operator's word. Otherwise it records the
// cluster's name and the homes of its voters.
func (a *Archive) checkRights(ctx context.Context) error {
	state, err := a.state()
	if err != nil {
		return err
	}
	if a.inherited(&state) {
		return errUnclaimed
	}
	homes, err := a.homes(ctx)
	switch {
	case err != nil:
		return err
	case state.NamedIn != a.history() && len(state.Owners) > 0:
		return a.record(ctx, fsm.TendArchive{Claim: query.OwnerName(a.history()), Homes: homes})
	case state.NamedIn != a.history():
		if err := a.refuseAncestors(ctx); err != nil {
			return err
		}
		return a.takeName(ctx)
	case areCopies(homes, state.Homes):
		return errCopied
	case slices.ContainsFunc(homes, func(home string) bool { return !slices.Contains(state.Homes, home) }):
		return a.record(ctx, fsm.TendArchive{Homes: homes})
	}
	return nil
}

// refuseAncestors returns errUnclaimed if the cluster's original has begun to use the location since they parted.
func (a *Archive) refuseAncestors(ctx context.Context) error {
	applied := a.store.Applied()
	owners, err := a.listOwners(ctx)
	if err != nil {
		return err
	}
	a.beside.Store(slices.ContainsFunc(owners, func(n Neighbor) bool {
		return n.History.Cluster == applied.History.Cluster || n.History.Cluster == applied.Parent.History.Cluster
	}))
	if a.beside.Load() {
		return errUnclaimed
	}
	return nil
}

// takeName gives the cluster a name that no other has. A new or restored cluster has a random id, which is enough.
// Recoveries and copies share their history with others, so they take a random number in place of the epoch.
func (a *Archive) takeName(ctx context.Context) error {
	state, err := a.state()
	if err != nil {
		return err
	}
	homes, err := a.homes(ctx)
	if err != nil {
		return err
	}
	name := a.history()
	taken := name.Epoch > 1 || state.NamedIn == name || state.Owner(name) != nil
	if !taken {
		if _, err = a.readMarker(ctx, name); err != nil && !isAbsent(err) {
			return err
		}
		taken = err == nil
	}
	if taken {
		const least = 1_000_000_000
		name.Epoch = uint32(least + random64()%least)
	}
	return a.record(ctx, fsm.TendArchive{Claim: query.OwnerName(name), Homes: homes})
}

// dispute returns errTwin. It first tells the twin, which would take this cluster's objects for orphans. Neither of
// the two can know which one is the original.
func (a *Archive) dispute(ctx context.Context, own tidemark.History) error {
	err := a.refuseDisputed(ctx, own)
	if err == nil {
		err = a.objects.put(ctx, disputeName(own), []byte("{}"))
	}
	if err == nil || err == errDisputed {
		return errTwin
	}
	return err
}

// refuseDisputed returns errDisputed if a twin has left word.
func (a *Archive) refuseDisputed(ctx context.Context, own tidemark.History) error {
	_, err := a.objects.get(ctx, disputeName(own), maxMarkerBytes)
	switch {
	case err == nil:
		return errDisputed
	case isAbsent(err):
		return nil
	}
	return err
}

// Allow is an operator's word that this cluster may write to its location, on the leader. A cluster that needed it
// takes a name of its own, and deletes only below that. It returns the name. It is idempotent.
func (a *Archive) Allow(ctx context.Context) (name tidemark.History, err error) {
	err = a.exclusively(ctx, a.allow)
	state, unread := a.state()
	return a.own(&state), errors.Join(a.failures.outcome(ctx, tending, err), unread)
}

func (a *Archive) allow(ctx context.Context) error {
	err := a.inspect(ctx)
	if err == nil {
		var state query.ArchiveState
		if state, err = a.state(); err == nil {
			err = a.refuseDisputed(ctx, a.own(&state))
		}
	}
	if err != errUnclaimed && err != errCopied && err != errTwin && err != errDisputed {
		return err
	}
	if err := a.takeName(ctx); err != nil {
		return err
	}
	return a.inspect(ctx)
}
