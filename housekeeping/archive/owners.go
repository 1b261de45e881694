package archive

import (
	"context"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
)

// Names begin with the cluster that wrote them. A cluster reads the objects of the owners that it descends from, and
// deletes no object of another owner before an operator has adopted that one in this very cluster.

// Neighbor is an owner that has objects in the location.
type Neighbor struct {
	History tidemark.History
	// Written is the time of its marker, or zero. Silent says that it would have written another one if it were alive.
	Written time.Time
	Silent  bool
	// reads is marker.Reads.
	reads []string
}

// census is one listing of the owners.
type census struct {
	owners []Neighbor
	taken  time.Time
}

// listOwners returns the owners in the location, without this cluster, and keeps them for the status.
func (a *Archive) listOwners(ctx context.Context) (owners []Neighbor, err error) {
	state, err := a.state()
	if err != nil {
		return nil, err
	}
	var folders []string
	err = a.objects.request(ctx, &a.objects.lists, func(ctx context.Context) (err error) {
		if folders, err = a.Bucket.Folders(ctx); isAbsent(err) {
			return nil
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, folder := range folders {
		owner, ok := query.ParseOwner(folder)
		if !ok || owner == state.Name && state.NamedIn == a.history() {
			continue
		}
		if n, err := a.neighbor(ctx, owner); err != nil {
			return nil, err
		} else if n != nil {
			owners = append(owners, *n)
		}
	}
	a.neighbors.Store(&census{owners: owners, taken: time.Now()})
	return owners, nil
}

// neighbor returns nil for an owner without objects.
func (a *Archive) neighbor(ctx context.Context, owner tidemark.History) (*Neighbor, error) {
	m, err := a.readMarker(ctx, owner)
	if err == nil {
		now, err := a.node.AgreedTime()
		if err != nil {
			return nil, errClocks
		}
		return &Neighbor{History: owner, Written: m.Written, Silent: now.After(m.Expires), reads: m.Reads}, nil
	}
	if !isAbsent(err) {
		return nil, err
	}
	for _, err := range a.list(ctx, query.OwnerPrefix(owner)) {
		return &Neighbor{History: owner, Silent: true}, err
	}
	return nil, nil
}

// Adopt has the cluster delete the objects of another owner that it does not need. It includes Allow. The owner is
// named as in the status. Given the cluster itself, it takes the node's location for the right one, whatever its marker
// says.
func (a *Archive) Adopt(ctx context.Context, name string) error {
	owner, ok := query.ParseOwner(name)
	if !ok {
		return tidemark.Invalid("owner", "is %q; want one that the status of the archive lists", name)
	}
	return a.failures.outcome(ctx, tending, a.exclusively(ctx, func(ctx context.Context) error {
		state, err := a.state()
		if err != nil {
			return err
		}
		known := state.Owner(owner) != nil
		if owner == a.own(&state) || owner == a.history() && !known {
			if err := a.allow(ctx); err != errStale && err != errOtherPlace && !isAbsent(err) {
				return err
			}
			return a.begin(ctx)
		}
		if !known {
			err = a.refuseLiving(ctx, owner)
		}
		if err == nil {
			err = a.allow(ctx)
		}
		if err != nil {
			return err
		}
		return a.record(ctx, fsm.TendArchive{Adopt: name, Foreign: !known})
	}))
}

// refuseLiving returns an error unless the location has an owner, and that one is silent.
func (a *Archive) refuseLiving(ctx context.Context, owner tidemark.History) error {
	n, err := a.neighbor(ctx, owner)
	switch {
	case err != nil:
		return err
	case n == nil:
		return tidemark.Invalid("owner", "has no objects in the location, and this cluster does not descend from it")
	case !n.Silent:
		return tidemark.Invalid("owner",
			"has written at %s, and may be alive; adopt it when the status calls it silent",
			n.Written.UTC().Format(time.RFC3339))
	}
	return nil
}

// isGone reports whether the objects of an adopted owner may be deleted: it is silent, and so is each other cluster
// that reads them. It returns an error if only an operator can bring that about.
func (a *Archive) isGone(ctx context.Context, state *query.ArchiveState, owner *query.ArchiveOwner) (bool, error) {
	neighbors, err := a.listOwners(ctx)
	if err != nil {
		return false, err
	}
	gone := true
	for _, n := range neighbors {
		known := state.Owner(n.History)
		switch {
		case n.History == owner.History && n.Written.After(owner.Adopted.Go()):
			return false, unavailable(fmt.Sprintf(
				"cluster %s has used it since it was adopted, so none of its objects is deleted", owner.History))
		case n.Silent || n.History != owner.History && !n.readsFrom(owner, state):
		case known == nil || known.Adopted == 0:
			return false, unavailable(fmt.Sprintf("the owner %s is alive and may need the objects of %s, "+
				"so none of them is deleted", query.OwnerName(n.History), query.OwnerName(owner.History)))
		default:
			gone = false
		}
	}
	return gone, nil
}

// readsFrom reports whether a neighbor descends from an owner. A marker without a seal does not say so, but the state
// has this cluster's own ancestors in their order.
func (n *Neighbor) readsFrom(owner *query.ArchiveOwner, state *query.ArchiveState) bool {
	place := func(h tidemark.History) int {
		return slices.IndexFunc(state.Owners, func(o query.ArchiveOwner) bool { return o.History == h })
	}
	return slices.Contains(n.reads, query.OwnerName(owner.History)) ||
		!owner.Foreign && place(n.History) > place(owner.History)
}

// remove deletes the markers of a foreign owner whose garbage is gone, and forgets the owner.
func (a *Archive) remove(ctx context.Context, owner tidemark.History) error {
	for listed, err := range a.list(ctx, query.OwnerPrefix(owner)) {
		if err == nil && isMarker(listed.Name) {
			err = a.deleteObject(ctx, listed.Name)
		}
		if err != nil {
			return err
		}
	}
	if err := a.record(ctx, fsm.TendArchive{Remove: query.OwnerName(owner)}); err != nil {
		return err
	}
	_, err := a.listOwners(ctx)
	return err
}
