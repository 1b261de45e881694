package hooks

import (
	"fmt"
	"reflect"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/bubble"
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

func TestNoticeOfAnOlderServerIsWithdrawn(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.serve().stop()
		w.chat("conv/1", "shown before")
		w.chat("conv/2", "pending")
		must(w.Append(w.ctx, client.Draft{Timeline: noticesOf("test"), Type: noticeType, Payload: []byte(
			`{"inbox":"inbox/bob","timeline":"conv/1","shown":[{"seq_id":1,"inbox_seq_id":3}],"covered":1,` +
				`"shown_at":"2025-01-01T00:00:00Z"}`)}))
		w.serve()
		w.expect("badge bob 2", "undelivered bob conv/2 from 1 1 pending 1/2")
		w.chat("conv/1", "unread")
		w.read("bob", "conv/1", 1)
		w.expect("withdrawn bob conv/1 read 1 1/2", "undelivered bob conv/1 from 2 2 unread 1/2")
	})
}

func TestForgottenUserGetsItsWithdrawal(t *testing.T) {
	for name, limit := range map[string]int{"too many": 1, "journal trimmed": 100} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newChat(t)
			w.options.MaxNotices = limit
			s := w.notified()
			if limit == 1 && (s.metric("notices") != 0 || s.metric("notices_forgotten_total") != 1) {
				t.Error("the notice was not forgotten")
			}
			s.stop()
			if limit > 1 {
				must(w.TrimToNewest(w.ctx, noticesOf("test"), 0))
			}
			w.serve()
			w.read("bob", "conv/1", 2)
			w.expect("withdrawn bob conv/1 read 2 0/0")
		})
	}
}

func TestCompactionKeepsTheLedger(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		s := must(New(w.options))
		defer s.Close()
		j := must(loadJournal(w.ctx, s))
		const users, rounds = 1500, 40
		for seq := range tidemark.SeqID(rounds) {
			for i := min(int(seq), 1) * users / 2; i < users; i++ { // half of them are in the first record only
				a := j.account(fmt.Sprint("user", i))
				n := j.notice(a, mainLine(tidemark.TimelineID("inbox/"+a.user), "conv/1"))
				n.show(shown{seq: seq + 1, inboxSeq: seq + 1})
				j.intend(a, totals{badge: uint64(seq)}, j.last+1, n.place)
			}
			check(j.save(w.ctx))
			check(j.compact(w.ctx))
		}
		loaded := must(loadJournal(w.ctx, s))
		if !reflect.DeepEqual(loaded.accounts, j.accounts) || loaded.partial || loaded.rows > users*rounds/3 {
			t.Errorf("%d accounts are loaded from %d rows, with %+v", len(loaded.accounts), loaded.rows, loaded.header)
		}
		if got := j.accounts["user1000"].notices[0].shown; len(got) != maxShown || got[maxShown-1].seq != rounds {
			t.Errorf("a notice has %v", got)
		}
	})
}

func TestBadgeOfAReplacedServerIsCorrected(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		replaced := must(loadJournal(w.ctx, w.notified().Server))
		replaced.intend(replaced.account("bob"), totals{badge: 7}, replaced.last+1, place{})
		check(replaced.save(w.ctx))
		w.expect("badge bob 2")
	})
}
