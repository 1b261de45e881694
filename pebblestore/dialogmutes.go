package pebblestore

import (
	"encoding/binary"
	"strings"
	"time"

	"tidemark"
)

// A device may mute a conversation by a message in settings/USER, also before a join and beyond a removal. That
// message therefore stays the only way to mute, and the table of mutes has the newest one for each conversation.

const (
	// muteUntilKey is the attribute with the end of a mute, in RFC 3339.
	muteUntilKey = "tidemark.until"
	// muteTimelineKey is the attribute with the id of a timeline that is too long for the type.
	muteTimelineKey = "tidemark.timeline"
	muteTypeBytes   = 255
)

// Mute is a user's setting for one timeline.
type Mute struct {
	User     tidemark.Principal
	Timeline tidemark.TimelineID
	Muted    bool
	// Until is 0 for a mute without an end.
	Until tidemark.Time
	// Level is 0 unless it is above tidemark.NotifyMentions, which needs ThreadLevel.
	Level tidemark.NotificationLevel
}

// Draft returns the message that makes the setting, without an id.
func (m *Mute) Draft() tidemark.Draft {
	d := tidemark.Draft{
		Timeline: settingsOf(m.User), Sender: string(m.User), Type: tidemark.MuteTypePrefix + string(m.Timeline),
		Payload: []byte("false"),
	}
	if m.Muted {
		d.Payload = []byte("true")
	}
	if m.Level != 0 {
		d.Attributes = tidemark.Attributes{{Key: tidemark.NotifyAttribute, Value: m.Level.String()}}
	}
	if len(d.Type) > muteTypeBytes {
		d.Type = tidemark.MuteTypePrefix
		d.Attributes = append(d.Attributes, tidemark.Attribute{Key: muteTimelineKey, Value: string(m.Timeline)})
	}
	if m.Until != 0 {
		until := m.Until.Go().Format(time.RFC3339Nano)
		d.Attributes = append(d.Attributes, tidemark.Attribute{Key: muteUntilKey, Value: until})
	}
	return d
}

// muteOf is the inverse of Draft. It returns false for any other message. An end that is no time is no end, as it is
// to a device.
func muteOf(settings tidemark.TimelineID, d *tidemark.Draft) (m Mute, ok bool) {
	id, ok := strings.CutPrefix(d.Type, tidemark.MuteTypePrefix)
	if !ok {
		return m, false
	}
	m.User, ok = ownerOfSettings(settings)
	m.Muted = string(d.Payload) == "true"
	for _, attribute := range d.Attributes {
		switch {
		case attribute.Key == muteTimelineKey && id == "":
			id = attribute.Value
		case attribute.Key == tidemark.NotifyAttribute && m.Muted:
			if level, _ := tidemark.ParseNotificationLevel("", attribute.Value); level > tidemark.NotifyMentions {
				m.Level = level
			}
		case attribute.Key == muteUntilKey && m.Muted:
			if t, err := time.Parse(time.RFC3339, attribute.Value); err == nil && !t.After(tidemark.MaxTime) {
				m.Until = tidemark.Time(max(t.Sub(time.Unix(0, 0)), 1))
			}
		}
	}
	m.Timeline = tidemark.TimelineID(id)
	return m, ok && m.Timeline.Validate("") == nil
}

func settingsOf(user tidemark.Principal) tidemark.TimelineID {
	return tidemark.TimelineID(tidemark.SettingsPrefix + user)
}

func ownerOfSettings(id tidemark.TimelineID) (tidemark.Principal, bool) {
	user, ok := strings.CutPrefix(string(id), tidemark.SettingsPrefix)
	return tidemark.Principal(user), ok && user != "" && len(user) <= tidemark.MaxReaderIDBytes
}

// muteRecord is zero if there is no setting.
type muteRecord struct {
	// seq is that of the message.
	seq   tidemark.SeqID
	muted bool
	until tidemark.Time
	// stricter is Mute.Level.
	stricter tidemark.NotificationLevel
}

// level returns Dialog.Notify.
func (m *muteRecord) level() tidemark.NotificationLevel {
	if !m.muted {
		return 0
	}
	return max(m.stricter, tidemark.NotifyMentions)
}

func appendMuteKey(b []byte, settings uint64, id tidemark.TimelineID) []byte {
	return append(appendNumberPrefix(b, tableMute, settings), id...)
}

func appendMuteEndKey(b []byte, until tidemark.Time, settings uint64, id tidemark.TimelineID) []byte {
	return append(binary.BigEndian.AppendUint64(appendTime(append(b, tableMuteEnd), until), settings), id...)
}

// muteEnd is a key of the queue of mutes that end.
type muteEnd struct {
	until    tidemark.Time
	settings uint64
	timeline tidemark.TimelineID
}

func decodeMuteEnd(key []byte) (muteEnd, error) {
	d := decoder{rest: key[1:]}
	end := muteEnd{until: d.time(), settings: d.u64()}
	end.timeline = tidemark.TimelineID(d.take(len(d.rest)))
	d.bad = d.bad || end.until <= 0 || end.timeline == ""
	return end, d.finish(key)
}

func decodeMute(key, record []byte) (m muteRecord, err error) {
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return m, err
	}
	m = muteRecord{seq: tidemark.SeqID(d.uvarint()), muted: d.boolean(), until: tidemark.Time(d.uvarint())}
	if len(d.rest) > 0 {
		m.stricter = tidemark.NotificationLevel(d.u8())
		d.bad = d.bad || m.level() <= tidemark.NotifyMentions || m.stricter > tidemark.NotifyNothing
	}
	d.bad = d.bad || m.seq == 0 || m.until != 0 && !m.muted
	return m, d.finish(key)
}

// mute takes the number of a user's settings, which is 0 if there are none.
func (v *rows) mute(settings uint64, id tidemark.TimelineID) (muteRecord, error) {
	if settings == 0 {
		return muteRecord{}, nil
	}
	v.key = appendMuteKey(v.key[:0], settings, id)
	record, found, err := v.find(v.key)
	if !found {
		return muteRecord{}, err
	}
	return decodeMute(v.key, record)
}

// muteEnds returns the first ones up to a time.
func (v *rows) muteEnds(upTo tidemark.Time, limit int) (ends []muteEnd, err error) {
	err = v.scanQueue([]byte{tableMuteEnd}, func(key, _ []byte) (bool, error) {
		end, err := decodeMuteEnd(key)
		if err != nil || end.until > upTo {
			return false, err
		}
		ends = append(ends, end)
		return len(ends) < limit, nil
	})
	return ends, err
}

// HasMute reports whether a setting is in force already, and the user's settings still have its message.
func (d DialogBatch) HasMute(m *Mute) (bool, error) {
	settings, _, err := d.batch.Head(settingsOf(m.User))
	if err != nil {
		return false, err
	}
	record, err := d.batch.view.mute(settings.Number, m.Timeline)
	return record == muteRecord{record.seq, m.Muted, m.Until, m.Level} && record.seq >= settings.First, err
}

// takeNewSetting is called with each message that the timeline with a number gets.
func (d DialogBatch) takeNewSetting(number uint64, message *tidemark.Message) error {
	if !strings.HasPrefix(message.Type, tidemark.MuteTypePrefix) || d.batch.Level() < DialogLevel {
		return nil
	}
	h, err := d.batch.headOf(number)
	if err != nil {
		return err
	}
	return d.TakeSetting(&h, message)
}

// TakeSetting is called with the new content of a revised message. PutMessage calls it by itself, and a second call
// changes nothing.
func (d DialogBatch) TakeSetting(h *tidemark.Head, message *tidemark.Message) error {
	m, ok := muteOf(h.Timeline, &message.Draft)
	if !ok {
		return nil
	}
	if d.batch.Level() < ThreadLevel {
		m.Level = 0
	}
	return d.putMute(h.Number, &m, message.SeqID, muteRecord{message.SeqID, m.Muted, m.Until, m.Level})
}

// DropSetting is called with the former content of a revised message.
func (d DialogBatch) DropSetting(h *tidemark.Head, message *tidemark.Message) error {
	m, ok := muteOf(h.Timeline, &message.Draft)
	if !ok {
		return nil
	}
	return d.putMute(h.Number, &m, message.SeqID, muteRecord{})
}

// putMute writes a record, unless the present one is of a message after seq.
func (d DialogBatch) putMute(settings uint64, m *Mute, seq tidemark.SeqID, after muteRecord) error {
	b := d.batch
	if b.err != nil || b.Level() < DialogLevel {
		return b.err
	}
	before, err := b.view.mute(settings, m.Timeline)
	if err != nil || before.seq > seq {
		return err
	}
	key := appendMuteKey(nil, settings, m.Timeline)
	if after.seq == 0 {
		b.engine.Delete(key)
		b.engine.Purge(key)
	} else {
		record := appendBool(binary.AppendUvarint([]byte{recordVersion}, uint64(after.seq)), after.muted)
		record = binary.AppendUvarint(record, uint64(after.until))
		if after.stricter != 0 {
			record = append(record, byte(after.stricter))
		}
		b.engine.Set(key, record)
	}
	if before.until != 0 {
		b.engine.Delete(appendMuteEndKey(nil, before.until, settings, m.Timeline))
	}
	if after.until != 0 {
		b.enqueue(1, appendMuteEndKey(nil, after.until, settings, m.Timeline), nil)
	}
	b.changesUpkeep = b.changesUpkeep || before.until != after.until
	if before.level() == after.level() && before.until == after.until {
		return nil
	}
	ranOut := before.until != 0 && before.until <= b.now && !after.muted
	return d.muteChanged(m, ranOut)
}

// muteChanged gives the dialog a new version. A mute that ran out is no choice of the user, and outdates none.
func (d DialogBatch) muteChanged(m *Mute, ranOut bool) error {
	h, exists, err := d.batch.Head(m.Timeline)
	if !exists {
		return err
	}
	user := tidemark.ReaderID(m.User)
	switch _, found, err := d.batch.storedCursor(h.Number, user); {
	case err != nil:
		return err
	case found && isUser(user):
		return d.edit(h.Number, user, func(c *cursorRecord) bool {
			if !ranOut {
				d.countSetting(h.Number, c)
			}
			return true
		})
	}
	return d.announce(h.Number, user)
}

// TakeEndedMutes takes up to limit mutes out of the queue that end by a time, and returns the settings that end them.
func (d DialogBatch) TakeEndedMutes(now tidemark.Time, limit int) (ended []Mute, err error) {
	b := d.batch
	if b.err != nil {
		return nil, b.err
	}
	ends, err := b.view.muteEnds(now, limit)
	if err != nil {
		return nil, err
	}
	b.changesUpkeep = true
	for _, end := range ends {
		b.engine.Delete(appendMuteEndKey(nil, end.until, end.settings, end.timeline))
		record, err := b.view.mute(end.settings, end.timeline)
		if err != nil {
			return nil, err
		}
		id, err := b.view.timelineID(end.settings)
		if err != nil {
			return nil, err
		}
		if user, _ := ownerOfSettings(id); record.until == end.until { // otherwise the settings were deleted
			ended = append(ended, Mute{User: user, Timeline: end.timeline})
		}
	}
	return ended, nil
}

// deleting is called before a timeline is deleted, and has its dialogs tell of that even if they become remains. If it
// has a user's settings, any number of mutes go with it, and that user's devices list anew.
func (d DialogBatch) deleting(h *tidemark.Head) error {
	b := d.batch
	user, ok := ownerOfSettings(h.Timeline)
	if !ok || b.Level() < DialogLevel {
		return d.Touch(h.Timeline)
	}
	d.tellWatcher(h.Timeline, user)
	if err := d.announce(h.Number, tidemark.ReaderID(user)); err != nil {
		return err
	}
	return b.editJournal(tidemark.ReaderID(user), func(j *journal) {
		j.removed = recentTimelines{forgotten: b.entry.index}
	})
}

// CountEndedMutes counts the mutes that are in force although their end has come, up to a limit.
func (s *Store) CountEndedMutes(now tidemark.Time, limit int) (int, error) {
	ends, err := viewed(s, func(v *view) ([]muteEnd, error) { return v.muteEnds(now, limit) })
	return len(ends), err
}
