package service

import (
	"context"
	"errors"
	"iter"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
)

// Listings show what their caller may read, and no sign of anything else.

// visibleTimelines lists the timelines that one caller may read. It reads only the ranges that the caller's
// grants name, and the timelines in which the caller is a participant.
type visibleTimelines struct {
	store       Store
	sight       query.Sight
	permissions *access.Permissions
	// verbs are those of which the caller needs one.
	verbs  tidemark.Verbs
	prefix string
}

func (v visibleTimelines) shows(id tidemark.TimelineID) bool {
	return id.SelectedBy(v.prefix) && mayHave(v.permissions, id)&v.verbs != 0
}

// isAbsent reports whether an error says that a listed timeline was deleted meanwhile, or that the caller has left it.
func isAbsent(err error) bool {
	return errors.Is(err, tidemark.ErrTimelineNotFound) || errors.Is(err, tidemark.ErrPermissionDenied)
}

// ranges yields where the timelines after one of them are that the caller may read, in byte order and without overlap.
func (v visibleTimelines) ranges(after tidemark.TimelineID) iter.Seq2[access.Range, error] {
	return func(yield func(access.Range, error) bool) {
		p := v.permissions
		granted := p.Ranges(v.verbs, v.prefix)
		for more := p.MayParticipate(); more; {
			page, err := v.store.Participations(p.Principal(), v.prefix, after, tidemark.DefaultListItems)
			if err != nil {
				yield(access.Range{}, err)
				return
			}
			more = page.More
			for i := range page.Participants {
				after = page.Participants[i].Timeline
				if p.On(after)&v.verbs != 0 || !v.shows(after) {
					continue // a granted range has it, or a grant denies it
				}
				for ; len(granted) > 0 && granted[0].Start < string(after); granted = granted[1:] {
					if !yield(granted[0], nil) {
						return
					}
				}
				if !yield(access.Range{Start: string(after), Exact: true}, nil) {
					return
				}
			}
		}
		for _, r := range granted {
			if !yield(r, nil) {
				return
			}
		}
	}
}

// lister is Store.Timelines or Store.Heads.
type lister func(prefix string, after tidemark.TimelineID, limit int) (query.TimelinePage, error)

// page returns up to limit timelines after one of them.
func (v visibleTimelines) page(
	ctx context.Context, after tidemark.TimelineID, limit int,
) (page query.TimelinePage, err error) {
	page.Applied, err = v.each(ctx, v.store.Timelines, after, limit+1, func(t *query.TimelineInfo) bool {
		if page.More = len(page.Timelines) == limit; !page.More {
			page.Timelines = append(page.Timelines, *t)
		}
		return !page.More
	})
	return page, err
}

// count returns how many there are.
func (v visibleTimelines) count(ctx context.Context) (count, applied uint64, err error) {
	allowed, exceptions := v.permissions.Below(v.prefix)
	if (allowed&^exceptions)&v.verbs == 0 || tidemark.TimelineID(v.prefix).Reserved() {
		applied, err = v.each(ctx, v.store.Heads, "", tidemark.MaxListItems,
			func(*query.TimelineInfo) bool { count++; return true })
		return count, applied, err
	}
	// The store counts much faster than it lists. The trails are looked for first, because they are never deleted.
	hidden := uint64(0)
	for _, trail := range []tidemark.TimelineID{tidemark.AuditTrail, tidemark.RemovalTrail} {
		if v.prefix != "" {
			break
		}
		if _, _, err := v.store.GetHead(trail); err == nil {
			hidden++
		} else if !errors.Is(err, tidemark.ErrTimelineNotFound) {
			return 0, 0, err
		}
	}
	count, applied, err = v.store.CountTimelines(v.prefix)
	return count - min(count, hidden), applied, err
}

// each visits the timelines after one of them, in byte order, until visit returns false. It reads step of them
// at a time, and returns an applied index that covers all.
func (v visibleTimelines) each(
	ctx context.Context, list lister, after tidemark.TimelineID, step int, visit func(*query.TimelineInfo) bool,
) (applied uint64, err error) {
	applied = v.store.Applied().Index
	for r, err := range v.ranges(after) {
		if err != nil {
			return 0, err
		}
		for from, more := after, true; more; step = tidemark.MaxListItems {
			page, err := v.read(list, r, from, step)
			if err = errors.Join(err, ctx.Err()); err != nil {
				return 0, err
			}
			applied, more = max(applied, page.Applied), page.More
			for i := range page.Timelines {
				if from = page.Timelines[i].Head.Timeline; v.shows(from) && !visit(&page.Timelines[i]) {
					return applied, nil
				}
			}
		}
	}
	return applied, nil
}

func (v visibleTimelines) read(
	list lister, r access.Range, after tidemark.TimelineID, limit int,
) (query.TimelinePage, error) {
	if !r.Exact {
		return list(r.Start, after, limit)
	}
	if r.Start <= string(after) {
		return query.TimelinePage{}, nil
	}
	info, applied, err := v.sight.Describe(tidemark.TimelineID(r.Start))
	if isAbsent(err) {
		return query.TimelinePage{}, nil
	}
	return query.TimelinePage{Timelines: []query.TimelineInfo{info}, Applied: applied}, err
}

// visibleCursors returns up to limit cursors of a reader that the caller may see. The page ends with one of them,
// so its token tells nothing of the others.
func visibleCursors(
	ctx context.Context, p *access.Permissions, reader tidemark.ReaderID, limit int, read cursorReader,
) (page query.CursorPage, err error) {
	var after *tidemark.Head
	for step := limit + 1; ; step = max(step, tidemark.MaxListItems) {
		part, err := read(after, step)
		if err = errors.Join(err, ctx.Err()); err != nil {
			return page, err
		}
		if n := len(part.Heads); n > 0 {
			after = new(part.Heads[n-1])
		}
		hideCursors(&part, p, reader)
		page.Cursors, page.Heads = append(page.Cursors, part.Cursors...), append(page.Heads, part.Heads...)
		page.Unread, page.Applied = append(page.Unread, part.Unread...), part.Applied
		if page.More = len(page.Cursors) > limit; page.More {
			page.Cursors, page.Heads = page.Cursors[:limit], page.Heads[:limit]
			page.Unread = page.Unread[:min(limit, len(page.Unread))]
		}
		if page.More || !part.More {
			return page, nil
		}
	}
}

// hideCursors takes the cursors of a reader out of a page that are in timelines which the caller may not read.
func hideCursors(page *query.CursorPage, p *access.Permissions, reader tidemark.ReaderID) {
	kept := 0
	for i := range page.Cursors {
		hidden := page.Hidden != nil && page.Hidden[i]
		if hidden || !mayHaveFor(p, reader, page.Heads[i].Timeline).Has(toRead(p, reader)) {
			continue
		}
		page.Cursors[kept], page.Heads[kept] = page.Cursors[i], page.Heads[i]
		if page.Unread != nil {
			page.Unread[kept] = page.Unread[i]
		}
		kept++
	}
	page.Cursors, page.Heads = page.Cursors[:kept], page.Heads[:kept]
	page.Hidden = nil
	if page.Unread != nil {
		page.Unread = page.Unread[:kept]
	}
}
