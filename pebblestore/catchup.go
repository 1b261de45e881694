package pebblestore

import (
	"cmp"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/query"
)

const (
	// maxCatchUpSteps bounds the entries that one sync looks at to leave them out, and again those that it looks at to
	// count messages.
	maxCatchUpSteps = 20_000
	// listedAtOnce is how many SeqIDs are taken from an index in one scan.
	listedAtOnce = 256
)

// catchingUp serves one position with a query.CatchUp, through all rounds of a sync.
type catchingUp struct {
	*pulling
	asked *query.CatchUp
	kinds entryKinds
	// next is the first entry that was neither sent nor left out, and last the end of the interval.
	next, last tidemark.SeqID
	skips      bool
	// listed has the next entries that an answer which skips may have.
	listed []tidemark.SeqID
	// passed has the entries of each source that were left out of an inbox since its last one in the answer.
	passed map[uint64]passedEntries
	// begun has the sources of which the answer has an entry.
	begun map[tidemark.TimelineID]bool
}

// passedEntries are the entries after a gap's After, up to last.
type passedEntries struct {
	tidemark.Gap
	last tidemark.SeqID
}

// catchUp is read for a position with a query.CatchUp.
func (p *pulling) catchUp(i, part int) (err error) {
	t := &p.served[i]
	c := p.catching[i]
	if c == nil {
		if c, err = p.beginCatchUp(t); err != nil {
			return err
		}
		if p.catching == nil {
			p.catching = make(map[int]*catchingUp)
		}
		p.catching[i] = c
	}
	before := c.next
	p.refused[i], err = c.fill(t, part)
	t.More = c.next <= c.last
	if err != nil || c.next == before || c.next-1 == t.CaughtUp.SeqID {
		return err
	}
	digest := t.Head.Digest
	if c.next <= t.Head.Last {
		digest, err = p.view.digestBefore(&t.Head, c.next)
	}
	if err == nil {
		t.CaughtUp.Point = query.Point{SeqID: c.next - 1, Digest: digest}
	}
	return err
}

func (p *pulling) beginCatchUp(t *query.SyncTimeline) (c *catchingUp, err error) {
	h := &t.Head
	c = &catchingUp{
		pulling: p, asked: t.CatchUp,
		passed: make(map[uint64]passedEntries), begun: make(map[tidemark.TimelineID]bool),
		next: max(t.After+1, h.First, t.Cursor.Floor), last: min(cmp.Or(t.CatchUp.Last, h.Last), h.Last),
	}
	c.kinds.inbox = strings.HasPrefix(string(h.Timeline), tidemark.InboxPrefix)
	user := p.pull.Reader.User()
	if user == "" && c.kinds.inbox {
		user = query.OwnerOf(h.Timeline)
	} else if user == "" && p.view.viewer != nil {
		user = string(p.view.viewer.User)
	}
	c.kinds.user = keyOfUser(user)
	if c.kinds.counter, err = p.view.counter(h); err != nil {
		return nil, err
	}
	if limit := c.asked.SkipAbove; limit != nil && c.next <= c.last {
		if c.skips = *limit == 0; !c.skips {
			c.skips, err = c.kinds.exceed(c.next, c.last, *limit, &p.counted)
		}
	}
	t.CaughtUp.Skipped = c.skips
	return c, err
}

// fill adds entries of at most part bytes. It returns the cost of the one that did not fit, if there is any.
func (c *catchingUp) fill(t *query.SyncTimeline, part int) (refused int, err error) {
	for ; c.next <= c.last && len(t.Messages) < c.pull.MaxMessages; c.next++ {
		if c.leftOut >= maxCatchUpSteps {
			return never, nil
		}
		if err := c.jump(); err != nil || c.next > c.last {
			return 0, err
		}
		m, wanted, err := c.entry(&t.Head)
		if err != nil {
			return 0, err
		}
		if !wanted {
			c.leftOut++
			if c.kinds.decoded.SeqID == c.next { // the answer ends here if the next run is not at hand
				t.CaughtUp.Point = c.kinds.decoded
			}
			continue
		}
		cost := m.ReplyBytes() + 2 + digestBytes
		if !c.fits(t, cost, part) {
			return cost, nil
		}
		if err := c.add(t, &m); err != nil {
			return 0, err
		}
		part -= cost
		c.left -= cost
		c.messages++
	}
	return 0, nil
}

// jump moves an answer that skips to the next entry that it may have, so that it reads no message.
func (c *catchingUp) jump() (err error) {
	if !c.skips {
		return nil
	}
	done, _ := slices.BinarySearch(c.listed, c.next)
	if c.listed = c.listed[done:]; len(c.listed) == 0 {
		if c.listed, err = c.kinds.listUnskipped(c.next); err != nil {
			return err
		}
	}
	if c.next = c.last + 1; len(c.listed) > 0 {
		c.next = min(c.next, c.listed[0])
	}
	return nil
}

// entry returns the next entry, or false if it is left out.
func (c *catchingUp) entry(h *tidemark.Head) (m tidemark.Message, wanted bool, err error) {
	kind, r, err := c.kinds.of(c.next)
	switch {
	case err != nil || c.skips && kind != revisionEntry && kind != participationEvent:
		return m, false, err
	case kind == othersReaction:
		return m, false, c.passReaction(h, r)
	}
	if m, err = c.view.message(h.Timeline, h.Number, c.next); err != nil {
		return m, false, err
	}
	if isSuperseded(m.Revises) {
		c.pass(r, m.Gap)
		return m, false, nil
	}
	if c.skips {
		wanted, err = c.mayConcernStore(cmp.Or(r.number, h.Number), m.Revises)
		return m, wanted, err
	}
	m.Gap = c.gapBefore(r, m.Gap)
	if m.Source != nil && !m.Source.Gone && !c.begun[m.Source.Timeline] {
		err = c.reachBack(h, r, &m)
	}
	return m, true, err
}

// mayConcernStore reports false for the revision of a message that is newer than all that the reader has.
func (c *catchingUp) mayConcernStore(number uint64, r *tidemark.Revises) (bool, error) {
	if r == nil || r.Gone || r.SeqID == 0 || c.asked.NewestStored == tidemark.NoTime {
		return true, nil
	}
	sent, err := c.view.timeOf(number, r.SeqID, func(run *query.Run) (tidemark.Time, bool) {
		return run.FirstTime, true
	})
	return sent <= c.asked.NewestStored, err
}

// passReaction reads a reaction only for its gap, if the inbox lacks the entry before it. That is not worth a fetch.
func (c *catchingUp) passReaction(h *tidemark.Head, r reference) (err error) {
	var m tidemark.Message
	if r.number != 0 && c.passed[r.number].last+1 != r.seq {
		m, err = c.view.message(h.Timeline, h.Number, c.next)
	}
	c.pass(r, m.Gap)
	if isRefusedAsWithheld(err) {
		return nil
	}
	return unlessArchived(err)
}

// pass notes a reference that is left out, with the gap of its source.
func (c *catchingUp) pass(r reference, gap *tidemark.Gap) {
	if r.number == 0 {
		return
	}
	after := r.seq - 1
	if gap = c.gapBefore(r, gap); gap != nil {
		after = gap.After
	}
	c.passed[r.number] = passedEntries{tidemark.Gap{After: after, Digest: r.digest}, r.seq}
}

// gapBefore widens the gap of a reference by what was left out before it. Otherwise the reader would ask the
// conversation for those entries, which it cannot if it has left.
func (c *catchingUp) gapBefore(r reference, gap *tidemark.Gap) *tidemark.Gap {
	switch passed, some := c.passed[r.number]; {
	case some && gap == nil && passed.last+1 == r.seq:
		return &passed.Gap
	case some && gap != nil && passed.last >= gap.After:
		return &tidemark.Gap{After: min(passed.After, gap.After), Digest: gap.Digest}
	}
	return gap
}

// reachBack widens the gap of a source's first entry by what earlier answers may have left out. Only a user who has
// left needs that, since a participant can ask the conversation.
func (c *catchingUp) reachBack(inbox *tidemark.Head, r reference, m *tidemark.Message) error {
	if p, err := c.view.participantOfInbox(r.number, inbox.Timeline); err != nil || p.Role != 0 {
		return err
	}
	source, _, found, err := c.view.summarizedHead(m.Source.Timeline)
	if err != nil || !found || source.Number != r.number {
		return err
	}
	whole := tidemark.Message{SeqID: r.seq, Gap: &tidemark.Gap{After: source.First - 1}}
	widest, err := c.view.openSources().gapIn(inbox.Timeline, inboxIn{inbox.Number, r.number}, &whole)
	if err != nil || widest == nil {
		return err
	}
	gap := *cmp.Or(m.Gap, &tidemark.Gap{After: r.seq - 1})
	if gap.After, err = c.lastSent(&source, widest.After, gap.After); err != nil || gap.After == r.seq-1 {
		return err
	}
	gap.Digest, err = c.view.digestBefore(&source, r.seq)
	m.Gap = &gap
	return err
}

// lastSent goes back in a source from a SeqID, over the entries that are left out, and at most to lowest.
func (c *catchingUp) lastSent(source *tidemark.Head, lowest, seq tidemark.SeqID) (tidemark.SeqID, error) {
	kinds := entryKinds{counter: counter{view: c.view, number: source.Number}, user: c.kinds.user}
	for end := max(lowest, seq-min(seq, maxCatchUpSteps)); seq > end; seq-- {
		var m tidemark.Message
		kind, _, err := kinds.of(seq)
		if err == nil && kind == revisionEntry {
			m, err = c.view.message(source.Timeline, source.Number, seq)
		}
		if unlessArchived(err) != nil && !isRefusedAsWithheld(err) { // a hint is not worth a fetch
			return 0, err
		}
		if err != nil || kind != othersReaction && !isSuperseded(m.Revises) {
			break
		}
		c.leftOut++
	}
	return seq, nil
}

func isSuperseded(r *tidemark.Revises) bool {
	return r != nil && r.Superseded && !r.Redacted && !r.Lost
}

func (c *catchingUp) add(t *query.SyncTimeline, m *tidemark.Message) (err error) {
	var previous tidemark.Digest
	n := len(t.Messages)
	if n == 0 || t.Messages[n-1].SeqID+1 != m.SeqID {
		if previous, err = c.view.digestBefore(&t.Head, m.SeqID); err != nil {
			return err
		}
	}
	if n == 0 {
		t.PreviousDigest = previous
	}
	if m.Source != nil {
		c.begun[m.Source.Timeline] = true
	}
	t.Messages = append(t.Messages, *m)
	t.CaughtUp.PreviousDigests = append(t.CaughtUp.PreviousDigests, previous)
	t.CaughtUp.Point = query.Point{SeqID: m.SeqID, Digest: m.Digest}
	return nil
}

// entryKind says what an entry is to a reader that catches up.
type entryKind uint8

const (
	plainMessage entryKind = iota
	ownReaction
	othersReaction
	// revisionEntry is also one that was compacted or lost, and a reference to one that is gone.
	revisionEntry
	participationEvent
)

// entryKinds tells the entries of one timeline apart, by the indexes wherever they know.
type entryKinds struct {
	counter
	inbox bool
	// user is that of the reader.
	user userKey
	// decoded is the last entry that only its record could tell.
	decoded query.Point
}

// of returns the kind of an entry, and its source if it is a reference. It reads neither a reaction nor a source.
func (k *entryKinds) of(seq tidemark.SeqID) (kind entryKind, r reference, err error) {
	if kind, err = k.byTags(k.number, seq); err != nil || kind != plainMessage {
		return kind, r, err
	}
	record, err := k.view.record(k.number, seq)
	if err != nil {
		return kind, r, err
	}
	if len(record) > 1 && record[1]&(flagReference|flagRevision|flagCompacted) == 0 && !k.inbox {
		return plainMessage, r, nil
	}
	m, r, err := decodeRecord("", k.view.key, record)
	k.decoded = query.Point{SeqID: seq, Digest: m.Digest}
	switch {
	case err != nil:
	case r.revision || m.Revises != nil:
		kind = revisionEntry
	case r.user == silentUser:
		kind, err = k.byTags(r.number, r.seq)
	case m.Type == tidemark.ParticipationType:
		kind = participationEvent
	}
	return kind, r, err
}

func (k *entryKinds) byTags(number uint64, seq tidemark.SeqID) (entryKind, error) {
	switch entry, err := k.view.tagged(number, seq); {
	case entry.flags&classReaction == 0:
		return plainMessage, err
	case entry.sender == k.user:
		return ownReaction, err
	default:
		return othersReaction, err
	}
}

// listUnskipped returns the first entries from a SeqID on that may be revision entries or participation events.
func (k *entryKinds) listUnskipped(from tidemark.SeqID) (seqs []tidemark.SeqID, err error) {
	err = k.view.scanSeries(appendSenderKey(nil, k.number, revisions, from), func(key, _ []byte) (bool, error) {
		seqs = append(seqs, seqOfKey(key))
		return len(seqs) < listedAtOnce, nil
	})
	if err != nil || !k.inbox {
		return seqs, err
	}
	silent, err := k.listSent(silentUser, from, listedAtOnce)
	seqs = append(seqs, silent...)
	slices.Sort(seqs)
	return seqs[:min(len(seqs), listedAtOnce)], err
}

// exceed reports whether an interval has more than limit plain messages. Counts decide that, unless it depends on the
// silent entries. It looks at those until steps reaches its bound, and takes the rest for reactions.
func (k *entryKinds) exceed(first, last tidemark.SeqID, limit uint64, steps *int) (bool, error) {
	if uint64(last-first) < limit {
		return false, nil
	}
	revised, silent, err := k.countFrom(first)
	if err != nil {
		return false, err
	}
	revisedLater, silentLater, err := k.countFrom(last + 1)
	if err != nil {
		return false, err
	}
	most := uint64(last+1-first) - (revised - revisedLater)
	least := most - (silent - silentLater)
	var seqs []tidemark.SeqID
	for ; least <= limit && limit < most && *steps < maxCatchUpSteps; seqs = seqs[1:] {
		if len(seqs) == 0 {
			if seqs, err = k.listSent(silentUser, first, listedAtOnce); err != nil || len(seqs) == 0 {
				return false, err
			}
		}
		kind, _, err := k.of(seqs[0])
		switch {
		case err != nil && !isArchived(err): // a count is not worth a fetch
			return false, err
		case kind == plainMessage:
			least++
		default:
			most--
		}
		first = seqs[0] + 1
		*steps++
	}
	return least > limit, nil
}

// countFrom counts the revision entries and the silent ones from a SeqID on.
func (k *entryKinds) countFrom(seq tidemark.SeqID) (revised, silent uint64, err error) {
	if revised, err = k.view.keyedFrom(k.number, revisions, seq); err == nil {
		silent, err = k.sentFrom(silentUser, seq)
	}
	return revised, silent, err
}
