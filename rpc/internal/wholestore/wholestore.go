// Package wholestore says what the API needs of a store beyond service.Store. That interface takes no new method,
// because programs of earlier releases wrap it. A new method goes into Store here, and into partial.
package wholestore

import (
	"errors"
	"fmt"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/erasure"
	"tidemark/internal/query"
)

// ErrPartial is the error of a question that only a whole store can answer.
var ErrPartial = fmt.Errorf("%w: it needs a *pebblestore.Store, or a Store that embeds one", errors.ErrUnsupported)

// Base is the part of service.Store that stands in for the newer methods.
type Base interface {
	Level() uint32
	SeenBy(query.Viewer) query.Sight
	SyncDialogs(q *query.DialogQuery, has query.DialogSync) (query.DialogPage, error)
	DialogUsers(id tidemark.TimelineID, after tidemark.Principal, limit int) ([]tidemark.Principal, error)
}

// Store has the methods that came after service.Store; a *pebblestore.Store is one.
type Store interface {
	Base
	blockLister
	HasBlocked(user tidemark.Principal, sender string) (bool, error)

	Expiries(after query.Expiry, now tidemark.Time, limit int) ([]query.Expiry, error)
	DueTimers(after query.Expiry, now tidemark.Time, limit int) ([]query.Expiry, error)

	Erasure(tidemark.Principal) (job *erasure.Job, applied uint64, err error)
	RunningErasures(from []byte, limit int) (erasure.Page, error)

	IsQuietReaction(d *tidemark.Draft) (bool, error)
	ThreadReach(id tidemark.TimelineID, reply tidemark.SeqID, roots ...tidemark.SeqID) (query.ThreadReach, error)

	JournaledUsers(id tidemark.TimelineID, after tidemark.Principal, limit int) ([]tidemark.Principal, error)
	PolledTimelines(user tidemark.Principal) ([]uint64, error)
}

type blockLister interface {
	Blocks(tidemark.Principal) (blocks tidemark.Blocks, applied uint64, err error)
}

// Of returns the store itself if it has all methods, and nil for nil. For a wrapper it returns the wrapped store. For
// any other store it returns ErrPartial, and a stand-in that is good to use.
func Of(store Base) (Store, error) {
	if whole, ok := store.(Store); ok || store == nil {
		return whole, nil
	}
	source := sourceOf(store)
	if source == nil {
		return partial{store}, ErrPartial
	}
	if own, lists := store.(blockLister); lists {
		return withOwnBlocks{source, own}, nil
	}
	return source, nil
}

// sourceOf returns the store behind a wrapper, or nil. Other modules cannot name the types of SeenBy, so their wrappers
// pass that method on unchanged.
func sourceOf(wrapper Base) (source Store) {
	// A test double may embed a nil interface for the methods that it does not expect. Only a call can tell.
	defer func() { _ = recover() }()
	if sight, ok := wrapper.SeenBy(query.Viewer{}).(interface{ Source() any }); ok {
		source, _ = sight.Source().(Store)
	}
	return source
}

// withOwnBlocks keeps the method Blocks of a wrapper, which release 0.5 has called.
type withOwnBlocks struct {
	Store
	own blockLister
}

func (w withOwnBlocks) Blocks(user tidemark.Principal) (tidemark.Blocks, uint64, error) {
	return w.own.Blocks(user)
}

// partial stands in for the methods that a store lacks. It does without what only saves work. It never claims that
// there is nothing to hide: where it cannot tell, it returns ErrPartial, and its caller hides.
type partial struct{ Base }

// Blocks answers for a user who has never blocked anybody, which the dialogs tell. A wrapper of release 0.5 may also
// forward this one method, to make ListBlocks work.
func (p partial) Blocks(user tidemark.Principal) (blocks tidemark.Blocks, applied uint64, err error) {
	if own, lists := p.Base.(blockLister); lists {
		return own.Blocks(user)
	}
	if p.Level() < fsm.LevelBlocks {
		return blocks, 0, nil
	}
	none := query.DialogScope{User: user, Rights: "none", Binding: query.Never.In}
	page, err := p.SyncDialogs(&query.DialogQuery{DialogScope: none, Limit: 1}, query.DialogSync{})
	if err != nil || page.Blocks != 0 {
		return blocks, 0, errors.Join(ErrPartial, err)
	}
	return blocks, page.Applied, nil
}

// HasBlocked takes unknown blocks for blocks of all other users.
func (p partial) HasBlocked(user tidemark.Principal, sender string) (bool, error) {
	blocks, _, err := p.Blocks(user)
	if errors.Is(err, ErrPartial) {
		return !user.Owns(sender), nil
	}
	return blocks.Has(sender), err
}

// Expiries and DueTimers fail, which the service takes for a late removal.
func (partial) Expiries(query.Expiry, tidemark.Time, int) ([]query.Expiry, error) {
	return nil, ErrPartial
}

func (partial) DueTimers(query.Expiry, tidemark.Time, int) ([]query.Expiry, error) {
	return nil, ErrPartial
}

func (partial) Erasure(tidemark.Principal) (*erasure.Job, uint64, error) { return nil, 0, ErrPartial }

func (partial) RunningErasures([]byte, int) (erasure.Page, error) { return erasure.Page{}, ErrPartial }

// IsQuietReaction has a quiet reaction admitted as a message to all recipients.
func (partial) IsQuietReaction(*tidemark.Draft) (bool, error) { return false, nil }

// ThreadReach has a reply admitted as any other message. The proposer still weighs it by its followers.
func (partial) ThreadReach(tidemark.TimelineID, tidemark.SeqID, ...tidemark.SeqID) (query.ThreadReach, error) {
	return query.ThreadReach{}, nil
}

// JournaledUsers lists all users of a timeline, so nobody has to poll one.
func (p partial) JournaledUsers(
	id tidemark.TimelineID, after tidemark.Principal, limit int,
) ([]tidemark.Principal, error) {
	return p.DialogUsers(id, after, limit)
}

func (partial) PolledTimelines(tidemark.Principal) ([]uint64, error) { return nil, nil }
