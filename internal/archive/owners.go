package archive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/archive/bucket"
	"tidemark/internal/query"
)

// Names begin with the cluster that wrote them. A restore or a recovery makes another owner, which reads the objects of
// the former ones, and deletes none of them before an operator has said that their cluster is gone.

// marker is the content of the object by which an owner says that this is its bucket, and that it is alive.
type marker struct {
	Generation uint64    `json:"generation"`
	Written    time.Time `json:"written"`
	// Expires is well after the owner would have written the next one.
	Expires time.Time `json:"expires"`
}

const maxMarkerBytes = 1 << 10

func markerName(owner tidemark.History) string { return query.OwnerPrefix(owner) + "owner.json" }

func (a *Archive) readMarker(ctx context.Context, owner tidemark.History) (m marker, err error) {
	data, err := a.objects.get(ctx, markerName(owner), maxMarkerBytes)
	if err == nil && json.Unmarshal(data, &m) != nil {
		return marker{}, bucketError{fmt.Errorf("%s is malformed: %w", markerName(owner), bucket.ErrNotFound)}
	}
	return m, err
}

// begin writes the marker, and then begins the generation that it names.
func (a *Archive) begin(ctx context.Context) error {
	now, err := a.node.AgreedTime()
	if err != nil {
		return errClocks
	}
	state, err := a.store.Archive().State()
	if err != nil {
		return err
	}
	m := marker{Generation: state.Generation + 1, Written: now.UTC(), Expires: now.Add(2 * a.sweepEvery()).UTC()}
	data, err := json.Marshal(m)
	if err == nil {
		err = a.objects.put(ctx, markerName(a.history()), data)
	}
	if err == nil {
		m, err = a.readMarker(ctx, a.history())
	}
	if err == nil && m.Generation <= state.Generation {
		err = bucketError{errors.New("the object store has not kept what was written")}
	}
	if err == nil {
		_, err = propose(ctx, a.node, fsm.TendArchive{Begin: true}.Encode())
	}
	return err
}

// find returns errOtherPlace unless the bucket is the one that the cluster has used last. A node with another bucket
// would call objects lost, put new ones where no other node looks, and forget garbage that still exists.
func (a *Archive) find(ctx context.Context) error {
	if a.found.Load() {
		return nil
	}
	state, err := a.store.Archive().State()
	if err != nil || len(state.Owners) == 0 {
		return cmp.Or(err, errOtherPlace)
	}
	m, err := a.readMarker(ctx, state.Owners[len(state.Owners)-1].History)
	if errors.Is(err, bucket.ErrNotFound) || err == nil && m.Generation < state.Generation {
		err = a.findObject(ctx, &state)
	}
	// While nothing is archived, the next leader may still take another bucket.
	a.found.Store(err == nil && state.Runs+state.Garbage > 0)
	return err
}

// findObject is find by the first few runs, and the oldest garbage.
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

// Watch is called now and then on every node. It makes a request only until the bucket is found, and after a failure,
// so that the status of a node is right although nobody reads old messages from it.
func (a *Archive) Watch(ctx context.Context) {
	if !a.node.IsLeader() {
		a.failures.clear(tending)
	}
	switch state, err := a.store.Archive().State(); {
	case err != nil:
	case state.Runs == 0:
		a.failures.clear(reading)
	case !a.found.Load():
		a.failures.outcome(ctx, reading, a.find(ctx))
	case a.failures.has(reading):
		if err = a.findObject(ctx, &state); err == errOtherPlace {
			err = nil // the bucket answers, and has lost those
		}
		a.failures.outcome(ctx, reading, err)
	}
}

// Claim makes sure that the leader may write to the bucket, and makes the cluster an owner.
func (a *Archive) Claim(ctx context.Context) error {
	if err := a.claim(ctx); err != nil {
		return a.failures.outcome(ctx, moving, err)
	}
	return nil
}

func (a *Archive) claim(ctx context.Context) error {
	if err := a.usable(); err != nil {
		return err
	}
	if !take(ctx, a.claiming) {
		return ctx.Err()
	}
	defer func() { <-a.claiming }()
	if !a.checked {
		if err := a.objects.request(ctx, &a.objects.gets, a.Bucket.Check); err != nil {
			return err
		}
		a.checked = true
	}
	state, err := a.store.Archive().State()
	if err != nil {
		return err
	}
	switch err := a.find(ctx); {
	case err != nil && (err != errOtherPlace || state.Runs+state.Garbage > 0):
		return err
	case err != nil || state.Owner(a.history()) == nil:
		return a.begin(ctx)
	}
	return nil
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

func (a *Archive) usable() error {
	switch {
	case !a.Configured():
		return ErrNotConfigured
	case a.store.Level() < fsm.LevelArchive || a.history().Cluster.IsZero():
		return tidemark.ErrUpgradeIncomplete
	}
	return nil
}

// Adopt has the cluster collect the garbage of a former owner, which is named as in the status. Given the cluster
// itself, it takes the node's bucket for the right one although the marker is missing.
func (a *Archive) Adopt(ctx context.Context, owner string) error {
	if err := a.usable(); err != nil {
		return err
	}
	history, ok := query.ParseOwner(owner)
	if !ok {
		return tidemark.Invalid("owner", "is %q; want one that the status of the archive lists", owner)
	}
	if history != a.history() {
		_, err := propose(ctx, a.node, fsm.TendArchive{Adopt: owner}.Encode())
		return err
	}
	return a.failures.outcome(ctx, tending, a.begin(ctx))
}

// isGone reports whether an adopted owner has been silent for longer than it would be if it were alive. It returns an
// error if the owner has written since its adoption.
func (a *Archive) isGone(ctx context.Context, owner *query.ArchiveOwner, now time.Time) (bool, error) {
	m, err := a.readMarker(ctx, owner.History)
	if errors.Is(err, bucket.ErrNotFound) {
		return true, nil
	}
	if err == nil && m.Written.UnixNano() > int64(owner.Adopted) {
		err = unavailable(fmt.Sprintf("cluster %s has used it since it was adopted, so none of its objects is deleted",
			owner.History))
	}
	if err != nil {
		return false, err
	}
	return now.After(m.Expires), nil
}
