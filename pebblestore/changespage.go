package pebblestore

import (
	"strings"

	"tidemark"
	"tidemark/internal/planted"
	"tidemark/internal/query"
	"tidemark/pebblestore/engine"
)

// These limit the entries that one page reads, and the entries that one look at the retention reads. They
// bound how long an iterator lives, and its memory.
const (
	maxChangeRecords     = 4096
	maxChangeTrimRecords = 1 << 18
)

// Changes returns a page of the change feed. A position before the start of the feed returns a
// *tidemark.ChangesTrimmedError, one of another feed a *tidemark.HistoryError, and one that the feed does not have
// an *tidemark.InvalidError. The page after the last applied change is empty. A message that no longer exists is
// listed without its content. ErrUpgradeIncomplete means that there is no feed.
//
// It looks at about MaxChanges changes, whatever their prefix, in up to 4,096 log entries. So a page can be empty
// although there are more changes. The cost is a step for each entry, and a lookup for each timeline and for each run
// of messages.
func (s *Store) Changes(q query.ChangesQuery) (query.ChangesPage, error) {
	page, err := s.Feed(q)
	return page.ChangesPage, err
}

// Feed is Changes, and also says which messages were imported.
func (s sight) Feed(q query.ChangesQuery) (page query.FeedPage, err error) {
	v, err := s.view()
	if err != nil {
		return page, err
	}
	defer v.close()
	page.Applied = v.index
	f, err := v.mustFeed()
	if err != nil {
		return page, err
	}
	page.Next = tidemark.ChangePosition{Feed: f.id, Index: f.first}
	if !q.From.IsZero() {
		page.Next = f.adopt(q.From)
	}
	switch {
	case page.Next.Feed != f.id:
		return page, &tidemark.HistoryError{Present: s.store.Applied().History}
	case page.Next.Index < f.first:
		return page, &tidemark.ChangesTrimmedError{First: tidemark.ChangePosition{Feed: f.id, Index: f.first}}
	case page.Next.Index > page.Applied:
		return page, nil
	}
	listed, err := v.changesFrom(page.Next, &q, page.Applied)
	if err != nil {
		return page, err
	}
	r := changeReader{view: v, query: &q, page: &page, timelines: map[uint64]changedTimeline{}, ids: &s.store.feedIDs}
	for i := range listed.runs {
		run := &listed.runs[i]
		if full, err := r.read(run); err != nil || full {
			page.More = true
			if len(page.Changes) > 0 && v.shortens(err) {
				return page, nil
			}
			return page, err
		}
		page.Next = run.behind
	}
	// There are no changes between the last run and listed.next.
	page.Next.Index, page.Next.Offset = listed.next, 0
	page.More = listed.next <= page.Applied
	return page, nil
}

// listedRun is a run of the feed with its position.
type listedRun struct {
	query.ChangeRun
	// at is the position before its first change, and behind is the one after its last change.
	at, behind tidemark.ChangePosition
	// last reports that the run is the last one of its entry.
	last bool
	// time is the leader's time of its entry.
	time tidemark.Time
}

// listedRuns has the runs of consecutive entries, up to the entry before next.
type listedRuns struct {
	runs []listedRun
	next uint64
}

// changesFrom reads the runs from a position on, and at least those of one entry if there is one.
func (v *view) changesFrom(
	from tidemark.ChangePosition, q *query.ChangesQuery, applied uint64,
) (listed listedRuns, err error) {
	listed.next = applied + 1
	var scratch []query.ChangeRun
	found, records, changes := from.Offset == 0, 0, uint64(0)
	err = v.scanSeries(appendChangeKey(nil, from.Index), func(key, record []byte) (bool, error) {
		index, ok := splitChangeKey(key)
		if !ok || index > applied {
			return false, damaged(key, "key is malformed, or of an entry that was not applied")
		}
		if records == maxChangeRecords || changes >= uint64(q.MaxChanges) {
			listed.next = index
			return false, nil
		}
		records++
		now, runs, err := decodeChanges(key, record, scratch[:0])
		if err != nil {
			return false, err
		}
		scratch = runs
		skip := uint64(0)
		if index == from.Index {
			skip = from.Offset
		}
		added := listed.add(tidemark.ChangePosition{Feed: from.Feed, Index: index}, now, runs, skip)
		found = found || index == from.Index && added > 0
		changes += added
		return true, nil
	})
	if err == nil && !found {
		err = tidemark.Invalid("position", "is no place in the change feed")
	}
	return listed, err
}

// add lists the runs of an entry without the changes before skip, and returns the number of listed changes.
func (l *listedRuns) add(
	at tidemark.ChangePosition, now tidemark.Time, runs []query.ChangeRun, skip uint64,
) (added uint64) {
	for i, run := range runs {
		end := at
		end.Offset += run.Count
		if skip >= end.Offset {
			at = end
			continue
		}
		if skip > at.Offset {
			gone := skip - at.Offset
			run.Seq, run.Count, at.Offset = run.Seq+tidemark.SeqID(gone), run.Count-gone, skip
		}
		listed := listedRun{ChangeRun: run, at: at, behind: end, last: i == len(runs)-1, time: now}
		if listed.last {
			listed.behind = tidemark.ChangePosition{Feed: at.Feed, Index: at.Index + 1}
		}
		l.runs = append(l.runs, listed)
		added += run.Count
		at = end
	}
	if planted.Is(planted.ChangesSkip) && skip > 0 && added > 0 {
		l.runs = l.runs[:0] // who goes on amid an entry does not get the rest of it
	}
	return added
}

// changedTimeline is what a page needs to know of a timeline.
type changedTimeline struct {
	id    tidemark.TimelineID
	first tidemark.SeqID
}

// changeReader fills a page with the changes of runs.
type changeReader struct {
	view      *view
	query     *query.ChangesQuery
	page      *query.FeedPage
	timelines map[uint64]changedTimeline
	ids       *feedIDs
	size      int
}

func (r *changeReader) timeline(number uint64) (t changedTimeline, err error) {
	if t, known := r.timelines[number]; known {
		return t, nil
	}
	if t.id, err = r.ids.find(r.view, r.page.Next.Feed, number); err != nil {
		return t, err
	}
	if strings.HasPrefix(string(t.id), r.query.Prefix) {
		h, found, err := r.view.anyHead(t.id)
		if err == nil && !found {
			err = damaged(appendHeadKey(nil, t.id), "record is missing")
		}
		if err != nil {
			return t, err
		}
		t.first = h.First
	}
	r.timelines[number] = t
	return t, nil
}

// changeBytes is the size of a change in a reply, without its names and its message.
const changeBytes = 80

// read adds the changes of a run to the page, or reports that the page is full. Next is then the position after the
// last added change.
func (r *changeReader) read(run *listedRun) (full bool, err error) {
	if run.Kind == tidemark.ChangeDialog && !r.query.WithDialogs {
		return false, nil
	}
	t, err := r.timeline(run.Timeline)
	if err != nil || !strings.HasPrefix(string(t.id), r.query.Prefix) && !query.IsPersonal(run.Kind, t.id) {
		return false, err
	}
	v, positioned := r.view, false
	for i := range run.Count {
		if len(r.page.Changes) >= r.query.MaxChanges {
			return true, nil
		}
		change := query.Change{
			Kind: run.Kind, Timeline: t.id, Seq: run.Seq + tidemark.SeqID(i), Position: run.at,
			User: run.User, Role: run.Role, Actor: run.Actor,
		}
		if run.Kind == tidemark.ChangeParticipant || run.Kind == tidemark.ChangeDialog {
			change.Time = run.time
		}
		if change.Position.Offset += i + 1; i == run.Count-1 {
			change.Position = run.behind
		}
		cost := changeBytes + len(t.id) + len(run.User) + len(run.Actor)
		if run.Kind == tidemark.ChangeAppended && change.Seq >= t.first {
			record, err := r.record(run, change.Seq, &positioned)
			if err != nil {
				return false, err
			}
			message, err := v.decode(t.id, v.key, record)
			if err != nil {
				return false, err
			}
			change.Message = &message
			cost += message.ReplyBytes()
		}
		if change.Message != nil && r.query.WithInboxes {
			bytes, err := r.addInboxes(run.Timeline, &change)
			if err != nil {
				return false, err
			}
			cost += bytes
			positioned = false
		}
		if r.size += cost; r.size > r.query.MaxBytes && len(r.page.Changes) > 0 {
			return true, nil
		}
		r.page.Changes = append(r.page.Changes, change)
		r.page.Next = change.Position
		// No append or revision has a server time before that of its entry.
		if change.Message != nil && change.Message.ServerTime < run.time {
			r.page.MarkImported(change.Position)
		}
	}
	return false, nil
}

// addInboxes notes where the message of a change went, and returns the size of that in a reply.
func (r *changeReader) addInboxes(number uint64, c *query.Change) (bytes int, err error) {
	const entryBytes = 18
	list, err := r.view.deliveries(number, c.Seq)
	if err != nil || len(list) == 0 {
		return 0, err
	}
	delivered := query.Delivered{Count: len(list)}
	for _, d := range list {
		inbox, err := r.ids.find(r.view, r.page.Next.Feed, d.Inbox)
		if err != nil {
			return 0, err
		}
		if bytes += entryBytes + len(inbox); bytes > maxDeliveredBytes {
			break
		}
		delivered.Inboxes = append(delivered.Inboxes, tidemark.InboxEntry{Inbox: inbox, SeqID: d.SeqID})
	}
	if r.page.Delivered == nil {
		r.page.Delivered = make(map[tidemark.ChangePosition]query.Delivered)
	}
	r.page.Delivered[c.Position] = delivered
	return bytes, nil
}

// maxDeliveredBytes keeps a change below the 4 MiB that clients accept. Only a redaction can have more inboxes.
const maxDeliveredBytes = tidemark.MaxPageBytes - tidemark.MaxPayloadBytes - 64<<10

// record returns that of a message of a run. positioned says that the iterator stands on the message before it.
func (r *changeReader) record(run *listedRun, seq tidemark.SeqID, positioned *bool) ([]byte, error) {
	v := r.view
	v.key = appendMessageKey(v.key[:0], run.Timeline, seq)
	switch {
	case run.Count == 1: // a seek would also ask the disk for a message that is still in memory
		record, err := v.recordOf(run.Timeline, seq)
		if err == nil && record == nil {
			err = damaged(v.key, "record is missing")
		}
		return record, err
	case *positioned:
		*positioned = v.toNext(seq)
	default:
		*positioned = v.iter.SeekGE(v.key, engine.SameSeries)
	}
	return v.recordHere(*positioned, run.Timeline, seq)
}

// ChangesEnd returns the position after all applied changes, or ErrUpgradeIncomplete.
func (s *Store) ChangesEnd() (tidemark.ChangePosition, error) {
	v, err := s.view()
	if err != nil {
		return tidemark.ChangePosition{}, err
	}
	defer v.close()
	f, err := v.mustFeed()
	if err != nil {
		return tidemark.ChangePosition{}, err
	}
	return tidemark.ChangePosition{Feed: f.id, Index: v.index + 1}, nil
}

// ChangesTrimPoint returns the first log entry whose changes must be kept: those of the last maxEntries entries that
// count (0 for no limit) whose leader's time is at least oldest. It returns 0 if there are no changes before that
// entry. A trim is itself an entry, and therefore never causes another trim. At most 262,144 records are read for
// their time; more reports that there may be more to trim afterwards.
func (s *Store) ChangesTrimPoint(maxEntries uint64, oldest tidemark.Time) (keep uint64, more bool, err error) {
	v, err := s.view()
	if err != nil {
		return 0, false, err
	}
	defer v.close()
	f, err := v.mustFeed()
	if err != nil {
		return 0, false, err
	}
	applied := v.index
	if keep, err = v.firstWithRoom(f.first, maxEntries); err != nil {
		return 0, false, err
	}
	records := 0
	err = v.scanSeries(appendChangeKey(nil, keep), func(key, record []byte) (bool, error) {
		index, ok := splitChangeKey(key)
		if !ok {
			return false, damaged(key, "key is malformed")
		}
		t, err := changesTime(key, record)
		if err != nil || t >= oldest {
			return false, err
		}
		if more = records == maxChangeTrimRecords; more {
			return false, nil
		}
		records++
		keep = index + 1
		return true, nil
	})
	if err != nil {
		return 0, false, err
	}
	some := false
	err = v.scan([]byte{tableChange}, []byte{tableChange}, func(key, _ []byte) (bool, error) {
		index, ok := splitChangeKey(key)
		if !ok {
			return false, damaged(key, "key is malformed")
		}
		some = index < keep
		return false, nil
	})
	if err != nil || !some {
		return 0, false, err
	}
	return min(keep, applied+1), more, nil
}

// changesTime reads only the time of a record of changes.
func changesTime(key, record []byte) (tidemark.Time, error) {
	t, _, err := (&decoder{rest: record}).changesHeader(key)
	return t, err
}
