package service

import (
	"context"

	"tidemark/housekeeping/archive"
	"tidemark/internal/query"
)

// wholeHistory reads the store together with the archive, if there is one.
type wholeHistory struct {
	store   Store
	archive *archive.Archive
	expiry  *expiryWatch
}

// reads returns the reads of everything, also of expired content, so no message of them may leave the node. They wait
// for the archive, so their caller must hold no page.
func (h wholeHistory) reads(ctx context.Context) query.Reads {
	if h.archive == nil {
		return h.store
	}
	return h.archive.Reads(ctx, nil)
}

// sight is reads for a call and its viewer, who may be nil.
func (h wholeHistory) sight(ctx context.Context, viewer *query.Viewer) query.Sight {
	return h.seenBy(ctx, h.expiry.limit(ctx, viewer))
}

// seenBy is sight with expired content, so no message of it may leave the node.
func (h wholeHistory) seenBy(ctx context.Context, viewer *query.Viewer) query.Sight {
	if h.archive == nil {
		return h.stored(viewer)
	}
	return h.archive.Reads(ctx, viewer)
}

// stored returns what the store itself has, as a viewer sees it.
func (h wholeHistory) stored(viewer *query.Viewer) query.Sight {
	if viewer == nil {
		return h.store
	}
	return h.store.SeenBy(*viewer)
}

// mayRefuse reports whether a read may need the archive, or meet content that is withheld.
func (h wholeHistory) mayRefuse() bool {
	return h.archive != nil && h.archive.HasRuns() || h.expiry.isLate()
}

// hold returns a holding without runs.
func (h wholeHistory) hold(o archive.HoldOptions) holding {
	if h.archive == nil {
		return holding{history: h}
	}
	return holding{h, h.archive.Hold(o)}
}

// holding has the runs of one call that takes room of the admission for each attempt, and none while it waits.
type holding struct {
	history wholeHistory
	// runs is nil without an archive.
	runs *archive.Holding
}

// again calls read until it has the runs that it needs. Its sight never waits.
func (h holding) again(ctx context.Context, viewer *query.Viewer, read func(query.Sight) error) error {
	viewer = h.history.expiry.limit(ctx, viewer)
	if h.runs == nil {
		return read(h.history.stored(viewer))
	}
	return h.runs.Again(ctx, viewer, func(r query.Reads) error { return read(r) })
}

// atHand is for streams, which fetch by themselves. A page ends before the first run that is neither held nor cached.
// If it would be empty, the read returns a *query.ArchivedError.
func (h holding) atHand(ctx context.Context, viewer *query.Viewer) query.Sight {
	viewer = h.history.expiry.limit(ctx, viewer)
	if h.runs == nil {
		return h.history.stored(viewer)
	}
	return h.runs.Reads(viewer, true)
}

// feed reads the change feed as atHand reads timelines.
func (h holding) feed(ctx context.Context, q query.ChangesQuery) (query.FeedPage, error) {
	return h.atHand(ctx, nil).Feed(q)
}

// fetch adds a run, unless it is gone.
func (h holding) fetch(ctx context.Context, run *query.Run) error {
	if h.runs == nil {
		return run.Blame(archive.ErrNotConfigured)
	}
	return h.runs.Fetch(ctx, run)
}

// waited reports whether again has waited for the archive.
func (h holding) waited() bool { return h.runs != nil && h.runs.Waited() }

// forget drops the runs that are held.
func (h holding) forget() {
	if h.runs != nil {
		h.runs.Forget()
	}
}
