package fsm

import (
	"maps"
	"slices"

	"tidemark"
)

// model is the reference for the state machine: maps and slices, and each rule in its shortest
// form.
type model struct {
	level     uint32
	timelines map[tidemark.TimelineID]*modelTimeline
	// now is the time of the entry that is applied.
	now tidemark.Time
}

type modelTimeline struct {
	messages   []modelMessage
	cursors    map[tidemark.ReaderID]tidemark.Cursor
	recipients map[tidemark.TimelineID]bool
	delivers   bool
	version    uint64
	time       tidemark.Time
	attributes map[string]string
	// trimmed is the number of trimmed messages.
	trimmed int
	deleted bool
	// kept has the ids of young entries that were trimmed or compacted.
	kept map[tidemark.MessageID]tidemark.SeqID
}

// modelMessage is a message, a revision entry or a reference.
type modelMessage struct {
	draft  tidemark.Draft
	time   tidemark.Time
	source *tidemark.Source
	// content is the payload of the newest revision, and draft the original.
	content  string
	revision tidemark.Revision
	// revises and request are set for a revision entry.
	revises *tidemark.Revises
	request Revise
	// uncounted marks revision entries and redacted messages. gone marks a reference whose message
	// is known to be gone.
	uncounted, gone bool
	// compacted entries all have the time of the last one of their run.
	compacted bool
	// delivered is the delivery list of the message, if the store keeps it.
	delivered []tidemark.Source
	// routed marks a list that says which inboxes only the append named, and whether any was in the set.
	routed, toSet bool
	listed        map[tidemark.TimelineID]bool
	// told has the inboxes that got the newest revision.
	told map[tidemark.TimelineID]bool
}

func newModel() *model { return &model{level: 1, timelines: map[tidemark.TimelineID]*modelTimeline{}} }

func (m *model) clone() *model {
	c := newModel()
	c.level, c.now = m.level, m.now
	for id, line := range m.timelines {
		copied := *line
		copied.messages, copied.cursors, copied.recipients = slices.Clone(line.messages), maps.Clone(line.cursors), maps.Clone(line.recipients)
		copied.attributes, copied.kept = maps.Clone(line.attributes), maps.Clone(line.kept)
		c.timelines[id] = &copied
	}
	return c
}

func (m *model) timeline(id tidemark.TimelineID, now tidemark.Time) *modelTimeline {
	line := m.timelines[id]
	if line == nil {
		line = &modelTimeline{cursors: map[tidemark.ReaderID]tidemark.Cursor{}, recipients: map[tidemark.TimelineID]bool{}, time: now, attributes: map[string]string{}}
		m.timelines[id] = line
	}
	if line.deleted {
		line.deleted, line.time = false, max(line.time, now)
	}
	return line
}

// there returns a timeline, or nil if it does not exist.
func (m *model) there(id tidemark.TimelineID) *modelTimeline {
	if line := m.timelines[id]; line != nil && !line.deleted {
		return line
	}
	return nil
}

func (m *model) trim(c *Trim) (trimmed int, err error) {
	line := m.there(c.Timeline)
	if line == nil {
		return 0, tidemark.ErrTimelineNotFound
	}
	if c.First == 0 || int(c.First) > len(line.messages)+1 {
		return 0, tidemark.ErrInvalid
	}
	trimmed = max(int(c.First)-1-line.trimmed, 0)
	m.letGo(line, line.trimmed+trimmed)
	return trimmed, nil
}

// keepID is called before the entry with an index is trimmed or compacted.
func (m *model) keepID(line *modelTimeline, i int) {
	const week = 7 * 24 * 3600e9
	if e := &line.messages[i]; m.level >= LevelKeptIDs && e.source == nil && !e.compacted && e.time+week >= m.now {
		if line.kept == nil {
			line.kept = map[tidemark.MessageID]tidemark.SeqID{}
		}
		line.kept[e.draft.ID] = tidemark.SeqID(i + 1)
	}
}

// letGo removes the messages up to a SeqID, and marks the references to them as gone.
func (m *model) letGo(line *modelTimeline, last int) {
	for i := line.trimmed; i < last; i++ {
		m.keepID(line, i)
		message := &line.messages[i]
		if m.level < LevelMessageCounts || message.revises != nil {
			continue
		}
		for _, delivery := range message.delivered {
			if inbox := m.there(delivery.Timeline); inbox != nil && int(delivery.SeqID) > inbox.trimmed {
				inbox.messages[delivery.SeqID-1].gone = true
			}
		}
	}
	line.trimmed = last
}

// isRevision reports whether an entry is a revision entry or a reference to one.
func (m *model) isRevision(message *modelMessage) bool {
	return message.revises != nil || message.source != nil && m.timelines[message.source.Timeline].messages[message.source.SeqID-1].revises != nil
}

// superseded reports whether a newer revision replaces a revision entry, or the one that a
// reference points to.
func (m *model) superseded(line *modelTimeline, message *modelMessage) bool {
	if source := message.source; source != nil {
		if line = m.timelines[source.Timeline]; int(source.SeqID) <= line.trimmed {
			return true
		}
		message = &line.messages[source.SeqID-1]
	}
	target := message.revises.SeqID
	return !message.revises.Redacted && (int(target) <= line.trimmed || line.messages[target-1].revision.Number > message.revises.Number)
}

func (m *model) tidy(c *Tidy) error {
	line := m.there(c.Timeline)
	if line == nil {
		return tidemark.ErrTimelineNotFound
	}
	if c.Last < c.First {
		return tidemark.ErrInvalid
	}
	var run []*modelMessage
	for i := max(int(c.First)-1, line.trimmed); i < min(int(c.Last), len(line.messages)); i++ {
		message := &line.messages[i]
		if m.isRevision(message) && c.Compact && !message.compacted && m.superseded(line, message) {
			m.keepID(line, i)
			run = append(run, message)
			for _, before := range run {
				before.compacted, before.time = true, message.time
			}
			continue
		}
		run = nil
		if source := message.source; source != nil && !m.isRevision(message) && int(source.SeqID) <= m.timelines[source.Timeline].trimmed {
			message.gone = true
		}
	}
	return nil
}

func (m *model) delete(id tidemark.TimelineID) error {
	line := m.there(id)
	if line == nil {
		return tidemark.ErrTimelineNotFound
	}
	m.letGo(line, len(line.messages))
	line.deleted, line.version = true, 0
	clear(line.cursors)
	clear(line.kept)
	clear(line.attributes)
	line.recipients, line.delivers = map[tidemark.TimelineID]bool{}, false
	return nil
}

func (m *model) update(c *UpdateTimeline, now tidemark.Time) {
	line := m.timeline(c.Timeline, now)
	for _, key := range c.Remove {
		delete(line.attributes, key)
	}
	for _, attribute := range c.Set {
		line.attributes[attribute.Key] = attribute.Value
	}
}

func (m *model) importHistory(c *Import) (duplicates int, err error) {
	line, exists := m.timelines[c.Timeline], m.there(c.Timeline) != nil
	if line == nil {
		line = &modelTimeline{cursors: map[tidemark.ReaderID]tidemark.Cursor{}, recipients: map[tidemark.TimelineID]bool{}, attributes: map[string]string{}}
	}
	last, at, below := len(line.messages), line.time, 0
	if last == 0 {
		// The messages may be older than the timeline, and start at any SeqID.
		at, below = tidemark.Time(tidemark.MinTime.UnixNano()), int(c.First)-1
		last = below
	}
	var added []modelMessage
	for i, item := range c.Items {
		seq := c.First + tidemark.SeqID(i)
		known := tidemark.SeqID(0)
		if exists {
			known = line.find(item.Draft.ID)
		}
		again := slices.ContainsFunc(added, func(m modelMessage) bool { return m.draft.ID == item.Draft.ID })
		switch {
		case item.Draft.Sender == "\xff":
			return 0, tidemark.ErrInvalid
		case again || known > 0 && (known != seq || line.messages[seq-1].revises != nil || line.messages[seq-1].draft.Sender != item.Draft.Sender || string(line.messages[seq-1].draft.Payload) != string(item.Draft.Payload)):
			return 0, tidemark.ErrMessageIDConflict
		case known > 0 && line.messages[seq-1].time != item.ServerTime:
			return 0, tidemark.ErrInvalid
		case known > 0 || exists && int(seq) <= line.trimmed:
			duplicates++
		case int(seq) != last+len(added)+1:
			return 0, tidemark.ErrSequenceConflict
		case item.ServerTime < at:
			return 0, tidemark.ErrInvalid
		default:
			at = item.ServerTime
			added = append(added, modelMessage{draft: item.Draft, time: at, content: string(item.Draft.Payload)})
		}
	}
	for i := range added {
		delete(line.kept, added[i].draft.ID)
	}
	if len(added) > 0 {
		line.messages, line.trimmed = append(line.messages, make([]modelMessage, below)...), line.trimmed+below
		line.messages, line.time, line.deleted = append(line.messages, added...), at, false
		m.timelines[c.Timeline] = line
	}
	return duplicates, nil
}

func (l *modelTimeline) add(d tidemark.Draft, now tidemark.Time, source *tidemark.Source) tidemark.SeqID {
	l.time = max(l.time, now)
	l.messages = append(l.messages, modelMessage{draft: d, time: l.time, source: source, content: string(d.Payload)})
	return tidemark.SeqID(len(l.messages))
}

// find returns the index of a message id among the entries that are not references.
func (l *modelTimeline) find(id tidemark.MessageID) tidemark.SeqID {
	for i, message := range l.messages {
		if i >= l.trimmed && message.source == nil && !message.compacted && message.draft.ID == id {
			return tidemark.SeqID(i + 1)
		}
	}
	return 0
}

func (m *model) append(a *Append, now tidemark.Time) (tidemark.SeqID, error) {
	if a.Draft.Sender == "\xff" || slices.Contains(a.FanOut.Inboxes, a.Draft.Timeline) || a.AdvanceSender && a.Draft.Sender == "" {
		return 0, tidemark.ErrInvalid
	}
	last := tidemark.SeqID(0)
	if line := m.there(a.Draft.Timeline); line != nil {
		last = tidemark.SeqID(len(line.messages))
		if at := line.kept[a.Draft.ID]; at > 0 {
			return at, nil
		}
		if at := line.find(a.Draft.ID); at > 0 {
			if known := &line.messages[at-1].draft; line.messages[at-1].revises != nil || known.Sender != a.Draft.Sender || string(known.Payload) != string(a.Draft.Payload) {
				return 0, tidemark.ErrMessageIDConflict
			}
			return at, nil
		}
	}
	if a.Expected != nil && *a.Expected != last {
		return 0, tidemark.ErrSequenceConflict
	}
	line := m.timeline(a.Draft.Timeline, now)
	seq := line.add(a.Draft, now, nil)
	targets := map[tidemark.TimelineID]bool{}
	if a.FanOut.Recipients || (line.delivers && a.FanOut.None() && !a.SkipSet) {
		maps.Copy(targets, line.recipients)
	}
	sent := &line.messages[seq-1]
	sent.routed = m.level >= LevelPresentRecipients
	sent.toSet = sent.routed && len(targets) > 0
	sent.listed = map[tidemark.TimelineID]bool{}
	for _, inbox := range a.FanOut.Inboxes {
		sent.listed[inbox] = sent.listed[inbox] || !targets[inbox]
		targets[inbox] = true
	}
	for inbox := range targets {
		at := m.timeline(inbox, now).add(a.Draft, now, &tidemark.Source{Timeline: a.Draft.Timeline, SeqID: seq})
		if m.level >= LevelRevisions {
			message := &line.messages[seq-1]
			message.delivered = append(message.delivered, tidemark.Source{Timeline: inbox, SeqID: at})
		}
	}
	if a.AdvanceSender {
		line.move(a.Draft.Timeline, tidemark.ReaderID(a.Draft.Sender), AckItem{Read: &seq}, false)
	}
	return seq, nil
}

func (m *model) revise(c *Revise, now tidemark.Time) (result ReviseResult) {
	line := m.there(c.Draft.Timeline)
	switch {
	case c.SeqID == 0 || c.Redact && len(c.Draft.Payload) > 0:
		return ReviseResult{Err: tidemark.ErrInvalid}
	case line == nil:
		return ReviseResult{Err: tidemark.ErrTimelineNotFound}
	}
	if at := line.kept[c.Draft.ID]; at > c.SeqID {
		return ReviseResult{SeqID: at, Duplicate: true}
	} else if at > 0 {
		return ReviseResult{Err: tidemark.ErrMessageIDConflict}
	}
	if at := line.find(c.Draft.ID); at > 0 {
		known := &line.messages[at-1]
		same := known.revises != nil && known.request.SeqID == c.SeqID && known.request.Redact == c.Redact &&
			known.draft.Sender == c.Draft.Sender && string(known.request.Draft.Payload) == string(c.Draft.Payload)
		if !same {
			return ReviseResult{Err: tidemark.ErrMessageIDConflict}
		}
		return ReviseResult{Revision: known.revises.Number, SeqID: at, Duplicate: true}
	}
	if int(c.SeqID) <= line.trimmed || int(c.SeqID) > len(line.messages) {
		return ReviseResult{Err: tidemark.ErrMessageNotFound}
	}
	target := &line.messages[c.SeqID-1]
	switch {
	case target.source != nil || target.revises != nil:
		return ReviseResult{Err: tidemark.ErrInvalid}
	case target.revision.Redacted:
		return ReviseResult{Err: tidemark.ErrRedacted}
	case c.Expected != nil && *c.Expected != target.revision.Number:
		return ReviseResult{Err: tidemark.ErrRevisionConflict}
	}
	number := target.revision.Number + 1
	entry := tidemark.Draft{ID: c.Draft.ID, Sender: c.Draft.Sender}
	result = ReviseResult{Revision: number, SeqID: line.addRevision(entry, now, nil)}
	target = &line.messages[c.SeqID-1] // add may have moved the slice
	at := &line.messages[result.SeqID-1]
	at.revises, at.request = &tidemark.Revises{SeqID: c.SeqID, Number: number, Redacted: c.Redact}, *c
	target.revision = tidemark.Revision{Number: number, Time: at.time, SeqID: result.SeqID, Redacted: c.Redact}
	target.content, target.uncounted = string(c.Draft.Payload), c.Redact
	target.told = m.toTell(line, target, c.Redact)
	for _, delivery := range target.delivered {
		if inbox := m.there(delivery.Timeline); inbox != nil && int(delivery.SeqID) > inbox.trimmed {
			reference := &inbox.messages[delivery.SeqID-1]
			reference.uncounted = c.Redact
			reference.gone = m.level >= LevelRecallReach && !target.told[delivery.Timeline]
		}
	}
	for inbox := range target.told {
		source := &tidemark.Source{Timeline: c.Draft.Timeline, SeqID: result.SeqID}
		m.timeline(inbox, now).addRevision(entry, now, source)
		result.Inboxes++
	}
	return result
}

// toTell returns the inboxes that get a revision of a message.
func (m *model) toTell(line *modelTimeline, message *modelMessage, redact bool) map[tidemark.TimelineID]bool {
	told := map[tidemark.TimelineID]bool{}
	if message.toSet {
		maps.Copy(told, line.recipients)
	}
	for _, delivery := range message.delivered {
		id := delivery.Timeline
		listed := message.routed && message.listed[id] || !message.routed && line.version == 0
		if m.there(id) != nil && (m.level < LevelPresentRecipients || redact || listed || line.recipients[id]) {
			told[id] = true
		}
	}
	return told
}

// isGone reports whether an inbox is shown nothing of the message that it refers to.
func (m *model) isGone(inbox tidemark.TimelineID, source *tidemark.Source) bool {
	line := m.timelines[source.Timeline]
	at := &line.messages[source.SeqID-1]
	withheld := at.revision.Number > 0 && !at.revision.Redacted && len(at.delivered) > 0 && !at.told[inbox]
	return withheld || int(source.SeqID) <= line.trimmed
}

func (l *modelTimeline) addRevision(d tidemark.Draft, now tidemark.Time, source *tidemark.Source) tidemark.SeqID {
	at := l.add(d, now, source)
	l.messages[at-1].uncounted = true
	return at
}

func (l *modelTimeline) move(id tidemark.TimelineID, reader tidemark.ReaderID, item AckItem, rewind bool) {
	c := l.cursors[reader]
	before := c
	c.Timeline, c.Reader = id, reader
	set := func(mark *tidemark.SeqID, to *tidemark.SeqID) {
		if to != nil && (rewind || *to > *mark) {
			*mark = *to
		}
	}
	set(&c.Delivered, item.Delivered)
	if rewind && item.Delivered != nil {
		c.Read = min(c.Read, c.Delivered)
	}
	set(&c.Read, item.Read)
	c.Delivered = max(c.Delivered, c.Read)
	set(&c.Floor, item.Floor)
	if c.Delivered != before.Delivered || c.Read != before.Read || c.Floor != before.Floor {
		l.cursors[reader] = c
	}
}

// ack returns the timelines whose items fail, or the error of the whole Ack.
func (m *model) ack(a *Ack) (failed []tidemark.TimelineID, err error) {
	var sound []AckItem
	for _, item := range a.Items {
		switch err := m.acknowledgeable(&item); {
		case err == nil:
			sound = append(sound, item)
		case !a.Partial:
			return nil, err
		default:
			failed = append(failed, item.Timeline)
		}
	}
	for _, item := range sound {
		m.timelines[item.Timeline].move(item.Timeline, a.Reader, item, a.Rewind)
	}
	return failed, nil
}

func (m *model) acknowledgeable(item *AckItem) error {
	line := m.there(item.Timeline)
	if line == nil {
		return tidemark.ErrTimelineNotFound
	}
	last := tidemark.SeqID(len(line.messages))
	for _, mark := range []*tidemark.SeqID{item.Delivered, item.Read} {
		if mark != nil && *mark > last {
			return tidemark.ErrInvalid
		}
	}
	if item.Floor != nil && *item.Floor > last+1 {
		return tidemark.ErrInvalid
	}
	return nil
}

func (m *model) setRecipients(c *SetRecipients, now tidemark.Time) (version uint64, err error) {
	if slices.Contains(c.Change.Add, c.Timeline) || slices.Contains(c.Change.Remove, c.Timeline) {
		return 0, tidemark.ErrInvalid
	}
	before := &modelTimeline{}
	if line := m.there(c.Timeline); line != nil {
		before = line
	}
	if c.Change.ExpectedVersion != nil && *c.Change.ExpectedVersion != before.version {
		return 0, tidemark.ErrRecipientsConflict
	}
	after := map[tidemark.TimelineID]bool{}
	if !c.Change.Replace {
		maps.Copy(after, before.recipients)
	}
	for _, inbox := range c.Change.Remove {
		delete(after, inbox)
	}
	for _, inbox := range c.Change.Add {
		after[inbox] = true
	}
	if before.version > 0 && maps.Equal(after, before.recipients) {
		return before.version, nil
	}
	line := m.timeline(c.Timeline, now)
	line.recipients, line.delivers = after, m.level >= LevelDelivery
	line.version++
	return line.version, nil
}
