package archive

import (
	"cmp"
	"context"
	"errors"

	"tidemark/housekeeping/archive/bucket"
	"tidemark/internal/query"
)

// This file decides whether the node's location is the one that the cluster has used last. A node with another one
// would call objects lost, put new ones where no other node looks, and forget garbage that still exists.

var (
	errStale = unavailable("the node's --archive lacks the cluster's newest marker, as an old copy does, " +
		"so it is only read: give the node the right location, or copy what is missing; " +
		"if the location is right, give the cluster's own name to tidemark archive adopt")
	errTwin = unavailable("another cluster writes under this one's name, as a clone of its disks does, " +
		"so the archive is only read: stop the clone, and run tidemark archive claim in the cluster that stays")
)

// judgeMarker returns nil if the latest marker in a location is the one that a state expects, errStale if it is older,
// and errTwin if the state's history has not written it.
func judgeMarker(m *marker, state *query.ArchiveState) error {
	switch {
	case m.Seal != 0 && (m.Seal == state.Seal || m.Seal == state.NextSeal):
		return nil
	case m.Seal == 0 && state.Seal == 0 && m.Generation-state.Generation <= 1:
		return nil
	case m.Generation < state.Generation || m.Seal == 0 && m.Generation == state.Generation:
		return errStale
	}
	return errTwin
}

// locate reads the marker of the owner that has begun the present generation. It returns that marker with the verdict
// of judgeMarker, or errOtherPlace if there is none.
func (a *Archive) locate(ctx context.Context, state *query.ArchiveState) (m marker, err error) {
	if len(state.Owners) == 0 {
		return m, errOtherPlace
	}
	last := state.Owners[len(state.Owners)-1].History
	verdict := errOtherPlace
	if m, err = a.readMarker(ctx, last); err == nil {
		verdict = judgeMarker(&m, state)
	} else if !isAbsent(err) {
		return m, err
	}
	if verdict == nil || verdict == errTwin {
		return m, verdict
	}
	switch copied, err := a.readMarkerAt(ctx, generationMarkerName(last, state.Generation)); {
	case err == nil && copied.Seal == state.Seal:
		return copied, nil
	case err != nil && !isAbsent(err):
		return m, err
	}
	return m, verdict
}

// find returns an error unless an object that the location lacks is lost. A marker that is ahead of the state is as
// good as the expected one: the node may lag, or belong to a restored cluster.
func (a *Archive) find(ctx context.Context) error {
	state, err := a.state()
	if err != nil {
		return err
	}
	switch _, err = a.locate(ctx, &state); err {
	case errTwin:
		return nil
	case errOtherPlace:
		return a.findObject(ctx, &state)
	}
	return err
}

// findObject returns errOtherPlace unless the location has one of the first few runs, or of the oldest garbage.
func (a *Archive) findObject(ctx context.Context, state *query.ArchiveState) error {
	var some []query.Object
	runs, err := Sample(a.store)
	for _, run := range runs {
		some = append(some, run.Object)
	}
	for i := 0; i < len(state.Owners) && err == nil; i++ {
		var garbage []query.Garbage
		garbage, err = a.store.Archive().Garbage(state.Owners[i].History, parallelRequests)
		for _, g := range garbage {
			some = append(some, g.Object)
		}
	}
	if err != nil {
		return err
	}
	for _, object := range some {
		if _, err := a.objects.get(ctx, object.String(), 0); !errors.Is(err, bucket.ErrNotFound) {
			return err
		}
	}
	return errOtherPlace
}

// mayWriteHere returns an error unless the location is the current one. While nothing is archived, the cluster may
// also take another one.
func (a *Archive) mayWriteHere(ctx context.Context, state *query.ArchiveState) (current bool, err error) {
	m, err := a.locate(ctx, state)
	if err == errTwin {
		err = a.confirmTwin(ctx, &m)
	}
	switch {
	case err != errStale && err != errOtherPlace:
		return err == nil, err
	case state.Runs+state.Garbage == 0:
		return false, nil
	case err == errOtherPlace:
		return false, cmp.Or(a.findObject(ctx, state), errStale)
	}
	return false, err
}

// confirmTwin judges a marker again by the newest state. This node may have lagged behind the leader that wrote it.
func (a *Archive) confirmTwin(ctx context.Context, m *marker) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	index, err := a.node.ReadIndex(ctx)
	if err == nil {
		err = a.node.WaitApplied(ctx, index)
	}
	if err != nil {
		return err
	}
	state, err := a.state()
	if err != nil || state.Owner(a.own(&state)) == nil { // the marker is that of a former owner, which may live on
		return err
	}
	return judgeMarker(m, &state)
}

// Watch is called now and then on every node. It makes a request once in each generation, and after a failure, so
// that the status of a node is right although nobody reads old messages from it.
func (a *Archive) Watch(ctx context.Context) {
	if !a.node.IsLeader() {
		a.failures.clear(tending)
		a.neighbors.Store(nil)
	}
	switch state, err := a.state(); {
	case err != nil:
	case state.Runs == 0:
		a.failures.clear(reading)
		a.failures.clear(finding)
	case a.found.Load() != state.Generation || a.failures.has(finding) || a.failures.has(reading):
		if a.failures.outcome(ctx, finding, a.find(ctx)) != nil {
			return
		}
		a.found.Store(state.Generation)
		if a.failures.has(reading) {
			if err = a.findObject(ctx, &state); err == errOtherPlace {
				err = nil // the bucket answers, and has lost those
			}
			a.failures.outcome(ctx, reading, err)
		}
	}
}
