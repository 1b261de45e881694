package pebblestore

import (
	"cmp"
	"strings"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// Each object costs requests and a record, so entries wait for each other, and small runs grow.
const (
	// A run that is not full waits for more entries for one of waitShare parts of the policy's age.
	waitShare = 4
	// Fewer than leastRunEntries wait until nothing has been appended for that long.
	leastRunEntries = 16
	// A run below both of these is thawed to take the next entries. A page of 100 then meets two runs at most.
	smallRunEntries, smallRunBytes = 128, maxRunBytes / 4
)

// Plan returns the next run that a policy asks for in a timeline, from a SeqID on, at a time of the cluster clock.
// The last entry of a timeline, inboxes, trails and timelines with a lifetime are never archived.
func (a Archive) Plan(
	id tidemark.TimelineID, p *tidemark.Policy, now tidemark.Time, from tidemark.SeqID,
) (query.RunPlan, error) {
	return viewed(a.store, func(v *view) (query.RunPlan, error) {
		h, _, err := v.anyHead(id)
		if err != nil || h.Deleted || h.Last <= h.First || id.IsTrail() || p.ArchiveAfter == 0 {
			return query.RunPlan{}, err
		}
		// A user's inbox may end with a join or a removal. Any other inbox is known by its last entry.
		if strings.HasPrefix(string(id), tidemark.InboxPrefix) {
			return query.RunPlan{}, nil
		}
		if last, err := v.record(h.Number, h.Last); err != nil || isReference(last) {
			return query.RunPlan{}, err
		}
		if r, err := v.lifetime(h.Number); err != nil || r.lifetime != 0 {
			return query.RunPlan{}, err
		}
		pl := planner{view: v, head: &h, policy: p, now: now}
		err = pl.plan(from)
		return pl.result, err
	})
}

type planner struct {
	view   *view
	head   *tidemark.Head
	policy *tidemark.Policy
	now    tidemark.Time
	// The entries from oldest on, and before hot, may be archived.
	oldest, hot tidemark.SeqID
	result      query.RunPlan
}

func (p *planner) plan(from tidemark.SeqID) error {
	if err := p.findHot(); err != nil || p.hot <= p.head.First {
		return err
	}
	if err := p.findOldest(); err != nil {
		return err
	}
	gaps, err := p.view.gaps(p.head)
	for i := 0; i < len(gaps) && err == nil && p.result.Content == nil; i++ {
		err = p.planGap(&gaps[i], max(gaps[i].first, p.oldest, from))
	}
	return err
}

func (p *planner) wait() time.Duration { return p.policy.ArchiveAfter / waitShare }

// ripe returns when an entry with a time is archived although its run is not full.
func (p *planner) ripe(t tidemark.Time) tidemark.Time {
	return later(later(t, p.policy.ArchiveAfter), p.wait())
}

// waits reports whether a time is still to come, and then has the timeline looked at again.
func (p *planner) waits(due tidemark.Time) bool {
	if due < p.now {
		return false
	}
	p.result.Due = min(cmp.Or(p.result.Due, due), due)
	return true
}

// findHot finds the first entry that stays: it is young, among the newest, or what a list of conversations shows.
func (p *planner) findHot() error {
	v, h := p.view, p.head
	newest, err := v.newest(h, cmp.Or(p.policy.KeepHot, tidemark.DefaultKeepHot))
	p.hot = min(newest, h.Last)
	if err != nil || p.hot <= h.First {
		return err
	}
	preview, err := v.featuresKeepHot(h)
	if err != nil {
		return err
	}
	p.hot = min(p.hot, cmp.Or(preview, h.Last))
	young, err := v.firstSince(h, p.now-tidemark.Time(p.policy.ArchiveAfter))
	if err != nil || young >= p.hot {
		return err
	}
	p.hot = young
	t, err := v.timeOf(h.Number, young, atLatest)
	p.waits(p.ripe(t))
	return err
}

// findOldest leaves out what the policy trims next. Otherwise each trim would thaw a run that is then written again.
func (p *planner) findOldest() (err error) {
	h, policy := p.head, p.policy
	p.oldest = h.First
	switch {
	case policy.MaxAge > 0:
		soon := min(policy.ArchiveAfter, max(0, policy.MaxAge-policy.ArchiveAfter)/2)
		p.oldest, err = p.view.firstSince(h, p.now-tidemark.Time(policy.MaxAge-soon))
	case policy.Trims() && h.First > 1:
		p.oldest += maxRunEntries
	}
	return err
}

// gap is some consecutive entries that are in no run.
type gap struct {
	first, last tidemark.SeqID
	// before is the run that ends directly before, or nil.
	before *runRecord
}

// gaps returns all of a timeline. It reads no runs after the last gap between two of them.
func (v *rows) gaps(h *tidemark.Head) (gaps []gap, err error) {
	left, err := v.archivedEntries(h.Number)
	if err != nil || left == 0 {
		return []gap{{first: h.First, last: h.Last}}, err
	}
	last, _, err := v.runBefore(h.Number, h.Last)
	if err != nil {
		return nil, err
	}
	next := gap{first: h.First}
	err = v.scanRuns(h.Number, 0, func(run *runRecord) bool {
		next.last = run.First - 1
		if next.last >= next.first {
			gaps = append(gaps, next)
		}
		next = gap{first: run.Object.Last + 1, before: run}
		left -= run.Entries()
		return left != uint64(last.Object.Last-run.Object.Last)
	})
	return append(gaps, gap{first: last.Object.Last + 1, last: h.Last, before: &last}), err
}

// planGap looks for a run in a gap, from a SeqID on.
func (p *planner) planGap(g *gap, first tidemark.SeqID) error {
	for last := min(g.last, p.hot-1); first <= last; {
		s, err := p.view.seal(p.head, first, last)
		if err != nil || s.reference {
			return err
		}
		if s.empty() { // it is one of several compacted entries
			first++
			continue
		}
		whole := s.full || s.Object.Last == g.last
		switch staying := p.firstStaying(&s); {
		case staying != 0 && whole:
			first = s.Object.Last + 1
		case staying != 0:
			last = staying - 1
		case !whole && (p.waits(p.ripe(s.FirstTime)) ||
			s.Entries() < leastRunEntries && p.waits(later(p.head.LastTime, p.wait()))):
			return nil
		default:
			return p.take(g, &s)
		}
	}
	return nil
}

// firstStaying returns the first message of a run that will expire, or whose newest edit stays in the store, or 0. The
// entry of the edit shows the message's content, and neither recent pages nor an expiry must need the archive.
func (p *planner) firstStaying(s *sealed) tidemark.SeqID {
	for _, m := range s.messages {
		if m.expiry != 0 {
			p.waits(m.expiry)
			return m.seq
		}
		if m.edit != nil && m.edit.SeqID >= p.hot {
			p.waits(p.ripe(m.edit.Time))
			return m.seq
		}
	}
	return 0
}

// take makes a run the result.
func (p *planner) take(g *gap, s *sealed) error {
	p.result.Run, p.result.Content = s.Run, s.content
	if b := g.before; b != nil && !b.lost && s.First == g.first && b.First >= p.oldest &&
		b.Entries() < smallRunEntries && b.Entries()+s.firstEntries <= maxRunEntries &&
		b.Size < smallRunBytes && b.Size+s.firstBytes <= maxRunBytes {
		b.Timeline = s.Timeline
		p.result.Small = &b.Run
	}
	newest := make(map[uint64]tidemark.SeqID) // the last reference in each inbox
	for seq, record := range s.deliveries {
		if seq > s.Object.Last {
			continue
		}
		list, err := decodeDeliveries(appendDeliveryKey(nil, p.head.Number, seq), record)
		if err != nil {
			return err
		}
		for _, d := range list {
			newest[d.Inbox] = max(newest[d.Inbox], d.SeqID)
		}
	}
	for number, seq := range newest {
		id, err := p.view.timelineID(number)
		if err != nil {
			return err
		}
		inbox, _, err := p.view.anyHead(id)
		if p.result.Referenced = seq >= inbox.First; err != nil || p.result.Referenced {
			return err
		}
	}
	return nil
}
