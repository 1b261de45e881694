package notify

import (
	"encoding/binary"
	"encoding/json"

	"tidemark"
	"tidemark/client"
)

// The types of the journal's messages.
const (
	// ledgerType has a header, and then rows. Numbers are uvarints, and a text follows its length.
	ledgerType = "tidemark.hooks.ledger"
	// mentionsType is ledgerType with the mentions after each row. It is written only if a row has any.
	mentionsType = "tidemark.hooks.ledger.mentions"
	// linesType is mentionsType with the line after each row. It too is written only if a row needs it.
	linesType = "tidemark.hooks.ledger.lines"
	// doubtType has a JSON list of users who have got an event out of turn.
	doubtType = "tidemark.hooks.doubt"
	// noticeType has one notice as JSON. Stored journals have it, and nothing writes it.
	noticeType = "tidemark.hooks.notice"
)

// header is the state of a whole ledger. For each user, that of its owner's last record counts.
type header struct {
	// base is the first record that any worker needs, and copied the first that this ledger needs.
	base, copied tidemark.SeqID
	// partial says that users without an account may have been notified too.
	partial bool
	// sweep says that all users must be compared, because the feed has not shown every change.
	sweep bool
	// scope identifies the timelines that the badges have counted.
	scope string
	// newest is the latest server time of a message that an event has shown, in Unix microseconds.
	newest int64
}

// row is the state of an account, and of one of its places unless that is zero.
type row struct {
	account account
	notice  notice
}

// record is a decoded message of the journal.
type record struct {
	// header is nil unless the type is ledgerType, mentionsType or linesType.
	header *header
	rows   []row
}

func appendText[T ~string](b []byte, text T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

func appendBool(b []byte, value bool) []byte {
	if value {
		return append(b, 1)
	}
	return append(b, 0)
}

func (h header) encode() []byte {
	b := binary.AppendUvarint(nil, uint64(h.base))
	b = appendText(appendBool(appendBool(b, h.partial), h.sweep), h.scope)
	return binary.AppendUvarint(b, uint64(h.newest))
}

func appendRow(b []byte, a *account, p place) []byte {
	b = appendText(b, a.user)
	for _, number := range [...]uint64{uint64(a.certainty), a.badge, a.noticeBadge + 1, uint64(a.stamp)} {
		b = binary.AppendUvarint(b, number) // unknownBadge wraps to 0
	}
	if b = appendText(b, p.timeline); p.timeline == "" {
		return b
	}
	n := a.find(p)
	if n == nil {
		n = &notice{}
	}
	b = appendText(b, p.inbox[len(tidemark.InboxPrefix)+len(a.user):])
	b = binary.AppendUvarint(appendBool(b, n.guest), uint64(n.covered))
	b = binary.AppendUvarint(b, uint64(len(n.shown)))
	var before shown
	for _, m := range n.shown {
		b = binary.AppendUvarint(b, uint64(m.seq-before.seq))
		b = binary.AppendUvarint(b, uint64(m.inboxSeq-before.inboxSeq))
		before = m
	}
	return b
}

// mentionsOf returns what mentionsType adds to a row: two totals, and two bits for each shown message.
func mentionsOf(key rowKey) [3]uint64 {
	var bits uint64
	if n := key.account.find(key.place); n != nil {
		for i, m := range n.shown {
			if m.mention {
				bits |= 1 << i
			}
			if m.ofAll {
				bits |= 1 << (maxShown + i)
			}
		}
	}
	return [...]uint64{key.account.mentions, key.account.mutedMentions, bits}
}

// typeFor returns the type of a record that can hold the rows.
func typeFor(rows map[rowKey]struct{}) string {
	kind := ledgerType
	for key := range rows {
		if key.place.line != (line{}) {
			return linesType
		}
		if mentionsOf(key) != [3]uint64{} {
			kind = mentionsType
		}
	}
	return kind
}

// appendRowAs is appendRow for a record of any of these types.
func appendRowAs(kind string, b []byte, key rowKey) []byte {
	b = appendRow(b, key.account, key.place)
	if kind != ledgerType {
		for _, number := range mentionsOf(key) {
			b = binary.AppendUvarint(b, number)
		}
	}
	if kind == linesType {
		b = appendLine(b, key)
	}
	return b
}

// appendLine adds the two SeqIDs of a line, and for reactions the id of each that is shown.
func appendLine(b []byte, key rowKey) []byte {
	b = binary.AppendUvarint(b, uint64(key.place.thread))
	b = binary.AppendUvarint(b, uint64(key.place.reacted))
	if n := key.account.find(key.place); n != nil && n.reacted != 0 {
		for _, m := range n.shown {
			b = binary.AppendUvarint(b, uint64(m.reaction))
		}
	}
	return b
}

// decodeRecord reports false for a message that was redacted, or is no record.
func decodeRecord(m *client.Message) (r record, ok bool) {
	switch m.Type {
	case ledgerType, mentionsType, linesType:
		d := decoder{rest: m.Payload}
		r.header = &header{
			base: d.seq(), partial: d.number() > 0, sweep: d.number() > 0, scope: d.text(), newest: int64(d.number()),
		}
		for len(d.rest) > 0 && !d.bad {
			r.rows = append(r.rows, d.row())
			if m.Type != ledgerType {
				d.mentions(&r.rows[len(r.rows)-1])
			}
			if m.Type == linesType {
				d.line(&r.rows[len(r.rows)-1].notice)
			}
		}
		ok = !d.bad
	case doubtType:
		var users []string
		ok = json.Unmarshal(m.Payload, &users) == nil
		for _, user := range users {
			r.rows = append(r.rows, doubtedRow(user))
		}
	case noticeType:
		r.rows = make([]row, 1)
		r.rows[0], ok = decodeNotice(m.Payload)
	}
	for i := range r.rows {
		ok = ok && r.rows[i].isValid()
	}
	return r, ok
}

func (r *row) isValid() bool {
	p := r.notice.place
	owner, _ := ownerOf(p.inbox)
	return isUser(r.account.user) && (p == place{} ||
		owner == r.account.user && p.inbox.Validate("inbox") == nil && p.timeline.Validate("timeline") == nil)
}

func doubtedRow(user string) (r row) {
	r.account.user = user
	r.account.doubt()
	return r
}

func decodeNotice(payload []byte) (row, bool) {
	var stored struct {
		Inbox, Timeline tidemark.TimelineID
		Covered         tidemark.SeqID
		Shown           []struct {
			Seq      tidemark.SeqID `json:"seq_id"`
			InboxSeq tidemark.SeqID `json:"inbox_seq_id"`
		}
	}
	err := json.Unmarshal(payload, &stored)
	user, _ := ownerOf(stored.Inbox)
	r := doubtedRow(user)
	r.notice.place = mainLine(stored.Inbox, stored.Timeline)
	for _, m := range stored.Shown {
		r.notice.show(shown{seq: m.Seq, inboxSeq: m.InboxSeq})
	}
	if len(stored.Shown) > 0 {
		r.notice.covered = stored.Covered
	}
	return r, err == nil
}

type decoder struct {
	rest []byte
	bad  bool
}

func (d *decoder) number() uint64 {
	value, n := binary.Uvarint(d.rest)
	d.bad = d.bad || n <= 0
	d.rest = d.rest[max(n, 0):]
	return value
}

func (d *decoder) seq() tidemark.SeqID { return tidemark.SeqID(d.number()) }

func (d *decoder) text() string {
	n := d.number()
	if n > uint64(len(d.rest)) {
		d.bad = true
		return ""
	}
	text := string(d.rest[:n])
	d.rest = d.rest[n:]
	return text
}

func (d *decoder) row() (r row) {
	r.account = account{
		user: d.text(), certainty: certainty(d.number()), totals: totals{badge: d.number()},
		noticeBadge: d.number() - 1, stamp: d.seq(),
	}
	n := &r.notice
	if n.timeline = tidemark.TimelineID(d.text()); n.timeline == "" {
		return r
	}
	n.inbox = tidemark.TimelineID(tidemark.InboxPrefix + r.account.user + d.text())
	n.guest = d.number() > 0
	n.covered = d.seq()
	var m shown
	for left := d.number(); left > 0 && !d.bad; left-- {
		m.seq += d.seq()
		m.inboxSeq += d.seq()
		n.shown = append(n.shown, m)
	}
	return r
}

func (d *decoder) mentions(r *row) {
	r.account.mentions = d.number()
	r.account.mutedMentions = d.number()
	bits := d.number()
	for i := range r.notice.shown {
		r.notice.shown[i].mention = bits>>i&1 == 1
		r.notice.shown[i].ofAll = bits>>(maxShown+i)&1 == 1
	}
}

func (d *decoder) line(n *notice) {
	n.line = line{d.seq(), d.seq()}
	for i := 0; n.reacted != 0 && i < len(n.shown); i++ {
		n.shown[i].reaction = reactionID(d.number())
	}
}
