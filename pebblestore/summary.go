package pebblestore

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"strings"

	"tidemark"
)

// An append needs three facts of its timeline: the head, that its id is new, and the ordinal of its sender's last
// message. The last two are in tables that grow with the messages, where a lookup costs more the older the store is.
// So the record of a head also has a summary that nearly always answers both, and a cold append is one lookup in a
// table that only grows with the timelines.

// SummaryLevel is the feature level from which heads get summaries. Nodes of lower levels cannot read them.
const SummaryLevel uint32 = 12

// summary is a part of the replicated state: it must follow from the log alone. The zero value knows nothing.
type summary struct {
	// ceiling is at least the beginning of each id that the timeline has, if hasCeiling. Most kinds of id rise with
	// time, so a new one is above it.
	ceiling    idPrefix
	hasCeiling bool
	// allSenders says that no other user has ever sent a message.
	allSenders bool
	// archived says that the timeline has or had runs, and until is the latest of their times of that name.
	// shadowed says that a thaw has brought back a message whose id was taken; see appendShadow.
	archived, shadowed bool
	// conversation says that the timeline has that record. It is set from DialogLevel on.
	conversation bool
	// delivers says that a plain append goes to the recipient set. A conversation has a setting for that instead.
	delivers bool
	// quiet counts the quiet reactions in which the timeline ends; see tagreactiongaps.go.
	quiet uint32
	until tidemark.Time
	// stamp is the log index at which the head or the attributes have changed last, or 0 if there never was a dialog.
	stamp uint64
	// leanFrom is the first entry that was added at LeanLevel, or 0. Only with it, nonMessages is Head.NonMessages.
	leanFrom    tidemark.SeqID
	nonMessages uint64
	// redacted has the marks that the head counts; see inboxmarks.go.
	redacted openMarks
	// senders are the users who sent the last messages, the newest first. An unused one has the ordinal 0.
	senders [2]recentSender
	// times is the open end of the index of client times; see clienttimes.go.
	times clientTimes
}

// idPrefix is the beginning of a message id, filled with zeros. It has room for the time in a UUIDv7, a ULID or a
// Snowflake id, after a short fixed word.
type idPrefix [20]byte

func prefixOf[T ~string | ~[]byte](id T) (p idPrefix) {
	copy(p[:], id)
	return p
}

func (p *idPrefix) above(other *idPrefix) bool { return bytes.Compare(p[:], other[:]) > 0 }

type recentSender struct {
	user userKey
	// span has the ordinal of the last message, and the lean entries that the index of spans lacks so far.
	span
}

// userKey is a length and a short user's name, or hashedUser and the beginning of the SHA-256 of a long one.
type userKey [16]byte

const hashedUser = 0xff

func keyOfUser(user string) (key userKey) {
	if len(user) < len(key) {
		key[0] = byte(len(user))
		copy(key[1:], user)
		return key
	}
	var name [tidemark.MaxSenderBytes]byte
	hash := sha256.Sum256(append(name[:0], user...))
	key[0] = hashedUser
	copy(key[1:], hash[:])
	return key
}

// append leaves out the zeros after a short name.
func (k userKey) append(b []byte) []byte { return append(b, k[:min(1+int(k[0]), len(k))]...) }

func (d *decoder) userKey() (key userKey) {
	size := d.u8()
	key[0] = size
	copy(key[1:], d.take(min(int(size), len(key)-1)))
	d.bad = d.bad || size == 0 || int(size) >= len(key) && size != hashedUser
	return key
}

// lastUser remembers the key of one user. A fan-out needs the same one for each inbox. The zero value is ready.
type lastUser struct {
	user string
	key  userKey
}

func (l *lastUser) keyOf(user string) userKey {
	if len(user) < len(l.key) { // it needs no hash
		return keyOfUser(user)
	}
	if user != l.user {
		*l = lastUser{strings.Clone(user), keyOfUser(user)}
	}
	return l.key
}

// emptySummary is that of a timeline without messages.
var emptySummary = summary{hasCeiling: true, allSenders: true}

// excludes reports whether the timeline certainly has no message with the id.
func (s *summary) excludes(id tidemark.MessageID) bool {
	prefix := prefixOf(id)
	return s.hasCeiling && prefix.above(&s.ceiling)
}

// lastSent returns the ordinal of a user's last message, or false if the summary does not know it.
func (s *summary) lastSent(key userKey) (ordinal uint64, known bool) {
	if key == keyOfUser(revisions) {
		return 0, false
	}
	ordinal = s.sender(key).ordinal
	return ordinal, ordinal > 0 || s.allSenders
}

// sender returns the span of a user, which is zero unless that is one of the last two senders.
func (s *summary) sender(key userKey) span {
	for i := range s.senders {
		if s.senders[i].user == key {
			return s.senders[i].span
		}
	}
	return span{}
}

// sent notes the last message of a user, and returns the span that thereby leaves the summary, or an empty one.
func (s *summary) sent(key userKey, ordinal uint64, seq tidemark.SeqID) (closed recentSender) {
	newest := &s.senders[0]
	if newest.user != key {
		s.senders[0], s.senders[1] = s.senders[1], s.senders[0]
	}
	if newest.user != key {
		closed = *newest
		s.allSenders = s.allSenders && closed.ordinal == 0
		*newest = recentSender{user: key}
	}
	if s.isLean(seq) {
		if full := newest.add(seq); full.last != 0 {
			closed = recentSender{key, full}
		}
	}
	newest.ordinal = ordinal
	return closed
}

const (
	flagCeiling      byte = 1 << 2
	flagAllSenders   byte = 1 << 3
	flagArchived     byte = 1 << 4
	flagShadowed     byte = 1 << 5
	flagStamp        byte = 1 << 6
	flagConversation byte = 1 << 7
)

func (s *summary) flags() (flags byte) {
	if s.hasCeiling {
		flags |= flagCeiling
	}
	if s.allSenders {
		flags |= flagAllSenders
	}
	if s.archived {
		flags |= flagArchived
	}
	if s.shadowed {
		flags |= flagShadowed
	}
	return flags | flagIf(s.stamp != 0, flagStamp) | flagIf(s.conversation, flagConversation)
}

func (s *summary) append(b []byte) []byte {
	if s.times.from != 0 {
		b = s.times.append(b)
	}
	if s.redacted.count != 0 || s.delivers {
		b = binary.AppendUvarint(binary.AppendUvarint(b, s.redacted.block), s.redacted.count)
		b = binary.AppendUvarint(b, uint64(s.quiet))
	} else if s.quiet != 0 {
		b = binary.BigEndian.AppendUint32(b, s.quiet)
	}
	if s.leanFrom != 0 || s.delivers {
		b = binary.AppendUvarint(b, uint64(s.leanFrom))
		b = binary.AppendUvarint(b, s.nonMessages)
	}
	if s.archived {
		b = appendTime(b, s.until)
	}
	if s.stamp != 0 {
		b = binary.AppendUvarint(b, s.stamp)
	}
	if s.hasCeiling {
		b = appendText(b, bytes.TrimRight(s.ceiling[:], "\x00"))
	}
	for i := range s.senders {
		sender := &s.senders[i]
		if sender.ordinal == 0 {
			break
		}
		b = binary.AppendUvarint(sender.user.append(b), sender.ordinal)
		if s.leanFrom != 0 {
			b = binary.AppendUvarint(b, uint64(sender.last))
		}
		if sender.last != 0 {
			b = sender.appendEntries(b)
		}
	}
	return b
}

// summary reads the rest of the record.
func (d *decoder) summary(flags, version byte) (s summary) {
	if version > headVersion {
		s.times = d.clientTimes()
		version -= timesStep
	}
	switch version {
	case markedHeadVersion, headVersion:
		s.delivers = version == headVersion
		s.redacted = openMarks{block: d.uvarint(), count: d.uvarint()}
		quiet := d.uvarint()
		s.quiet = uint32(quiet)
		d.bad = d.bad || (s.redacted.count == 0 && !s.delivers) || quiet != uint64(s.quiet)
	case quietHeadVersion:
		s.quiet = d.u32()
		d.bad = d.bad || s.quiet == 0
	}
	if version >= leanHeadVersion {
		s.leanFrom = tidemark.SeqID(d.uvarint())
		s.nonMessages = d.uvarint()
		d.bad = d.bad || (s.leanFrom == 0 && !s.delivers)
	}
	s.hasCeiling = flags&flagCeiling != 0
	s.allSenders = flags&flagAllSenders != 0
	s.shadowed = flags&flagShadowed != 0
	if s.archived = flags&flagArchived != 0; s.archived {
		s.until = d.time()
	}
	s.conversation = flags&flagConversation != 0
	if flags&flagStamp != 0 {
		s.stamp = d.uvarint()
	}
	if s.hasCeiling {
		ceiling := d.text()
		s.ceiling = prefixOf(ceiling)
		d.bad = d.bad || len(ceiling) > len(s.ceiling) || bytes.HasSuffix(ceiling, []byte{0})
	}
	for i := 0; i < len(s.senders) && len(d.rest) > 0; i++ {
		sender := &s.senders[i]
		sender.user = d.userKey()
		sender.ordinal = d.uvarint()
		d.bad = d.bad || sender.ordinal == 0
		if s.leanFrom != 0 {
			sender.last = tidemark.SeqID(d.uvarint())
		}
		if sender.last != 0 {
			d.spanEntries(&sender.span)
		}
	}
	d.bad = d.bad || s == summary{}
	return s
}

// summarized returns the row of a timeline whose summary a write has to change, or nil if the level has no summaries.
func (b *Batch) summarized(number uint64) (*headRow, error) {
	if b.Level() < SummaryLevel {
		return nil, nil
	}
	h, err := b.residentOf(number)
	if err != nil {
		return nil, err
	}
	b.changeHead(h)
	return h.row, nil
}

// resetSummary is called for a timeline that has no ids and no senders.
func (b *Batch) resetSummary(number uint64) {
	row, err := b.summarized(number)
	if row != nil {
		stamp := row.summary.stamp // dialogs may be among the remains
		row.summary = emptySummary
		row.summary.stamp = stamp
	}
	b.fail(err)
}

// raiseCeiling is called before a message id is written.
func (b *Batch) raiseCeiling(number uint64, m *tidemark.Message) error {
	row, err := b.summarized(number)
	if row == nil {
		return err
	}
	s := &row.summary
	if !s.hasCeiling {
		greatest, err := b.greatestID(row, m.SeqID)
		if err != nil {
			return err
		}
		s.ceiling, s.hasCeiling = prefixOf(greatest), true
	}
	if prefix := prefixOf(m.ID); prefix.above(&s.ceiling) {
		s.ceiling = prefix
	}
	return nil
}

// greatestID searches the ids of a timeline from before SummaryLevel. That happens once for each.
func (b *stage) greatestID(row *headRow, next tidemark.SeqID) (id []byte, err error) {
	ids := tableRange(tableDedupe, row.number)
	var key []byte
	// A search of the memtable sorts all of its ids. It has none of a timeline whose last message is not there.
	// The caller may have put the head with the next message already.
	buffered := func(seq tidemark.SeqID) bool { return b.engine.Buffered(appendMessageKey(nil, row.number, seq)) }
	if !buffered(row.last) && !buffered(next-1) {
		key, err = b.engine.LastFlushed(ids)
	} else if b.view.iter.SeekLT(ids.End, 1) && bytes.HasPrefix(b.view.iter.Key(), ids.Start) {
		key = b.view.iter.Key()
	} else {
		err = b.view.iter.Err()
	}
	if err != nil {
		return nil, wrap(ids.Start, err)
	}
	return bytes.TrimPrefix(key, ids.Start), nil
}
