package notify

import (
	"reflect"
	"testing"

	"tidemark/client"
)

func TestRecordFormat(t *testing.T) {
	const stored = "\x07\x01\x00\x01s\x2a" + "\x03bob\x01\xac\x02\x00\x09" + "\x06conv/1\x06/phone\x01\x04\x02\x04\x0a\x01\x02"
	h := header{base: 7, partial: true, scope: "s", newest: 42}
	a := account{user: "bob", certainty: sending, totals: totals{badge: 300}, noticeBadge: unknownBadge, stamp: 9}
	n := notice{mainLine("inbox/bob/phone", "conv/1"), []shown{{seq: 4, inboxSeq: 10}, {seq: 5, inboxSeq: 12}}, 4, true, nil}
	decode := func(text string) (record, bool) {
		return decodeRecord(&client.Message{Draft: client.Draft{Type: ledgerType, Payload: []byte(text)}})
	}
	if r, ok := decode(stored); !ok || !reflect.DeepEqual(r, record{&h, []row{{a, n}}}) {
		t.Errorf("it is read as %+v", r)
	}
	a.notices = []*notice{&n}
	if got := appendRow(h.encode(), &a, n.place); string(got) != stored {
		t.Errorf("it is written as %q", got)
	}
	for cut := range len(stored) {
		if _, ok := decode(stored[:cut]); ok && cut != len(h.encode()) {
			t.Errorf("the first %d bytes are taken for a record", cut)
		}
	}
}

func TestRecordFormatWithMentions(t *testing.T) {
	const stored = "\x07\x00\x00\x00\x00" + "\x03bob\x00\x01\x01\x09" + "\x06conv/1\x00\x00\x04\x02\x04\x0a\x01\x02" + "\x05\x03\x02"
	h, a := header{base: 7}, account{user: "bob", totals: totals{1, 5, 3}, stamp: 9}
	n := notice{mainLine("inbox/bob", "conv/1"), []shown{{seq: 4, inboxSeq: 10}, {seq: 5, inboxSeq: 12, mention: true}}, 4, false, nil}
	m := client.Message{Draft: client.Draft{Type: "tidemark.hooks.ledger.mentions", Payload: []byte(stored)}}
	if r, ok := decodeRecord(&m); !ok || !reflect.DeepEqual(r, record{&h, []row{{a, n}}}) {
		t.Errorf("it is read as %+v", r)
	}
	a.notices = []*notice{&n}
	key := rowKey{&a, n.place}
	if got := appendRowAs(typeFor(map[rowKey]struct{}{key: {}}), h.encode(), key); string(got) != stored {
		t.Errorf("it is written as %q", got)
	}
	if got := typeFor(map[rowKey]struct{}{{account: &account{}}: {}}); got != ledgerType {
		t.Errorf("a record without mentions has the type %s, which releases cannot read", got)
	}
}

func TestFormatOfLines(t *testing.T) {
	const row = "\x01\x00\x00\x00\x00" + "\x03bob\x00\x00\x01\x00\x01c\x00\x00\x00\x01\x04\x0a" + "\x00\x00"
	p := mainLine("inbox/bob", "c")
	for stored, n := range map[string]notice{
		row + "\x81\x80\x80\x80\x10\x02\x00": {
			place: p.on(line{thread: 2}), shown: []shown{{seq: 4, inboxSeq: 10, mention: true, ofAll: true}},
		},
		row + "\x00\x00\x03\x07": {place: p.on(line{reacted: 3}), shown: []shown{{seq: 4, inboxSeq: 10, reaction: 7}}},
	} {
		m := client.Message{Draft: client.Draft{Type: "tidemark.hooks.ledger.lines", Payload: []byte(stored)}}
		if r, ok := decodeRecord(&m); !ok || !reflect.DeepEqual(r.rows[0].notice, n) {
			t.Errorf("%q decodes to %+v", stored, r)
		}
		key := rowKey{&account{user: "bob", notices: []*notice{&n}}, n.place}
		got := appendRowAs(typeFor(map[rowKey]struct{}{key: {}}), header{base: 1}.encode(), key)
		if string(got) != stored {
			t.Errorf("%+v encodes to %q", n, got)
		}
	}
}
