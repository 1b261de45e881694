package archive_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/internal/testbed/must"
)

var seeds = flag.Uint64("archive.seeds", 2, "how many seeds the model test runs")

// Two stores get the same commands, and only one archives. Results and reads are the same, to the last field.
func TestSameAnswersAsWithoutAnArchive(t *testing.T) {
	t.Parallel()
	for seed := range *seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { newTwins(t, seed).run() })
		})
	}
}

var (
	conversations = []tidemark.TimelineID{"conv/1", "conv/2", "conv/age/1", "conv/count/1"}
	inboxes       = []tidemark.TimelineID{"inbox/ann", "inbox/bob"}
	users         = []string{"ann", "bob", "cy"}
)

type twins struct {
	*rand.Rand
	t               *testing.T
	archived, plain *node
	// sent are commands that may be retried at any time.
	sent []command
	ids  []tidemark.MessageID
}

func newTwins(t *testing.T, seed uint64) *twins {
	w := &twins{Rand: rand.New(rand.NewPCG(seed, 7)), t: t}
	w.archived, w.plain = newNode(t, buckettest.Memory()), newNode(t, nil)
	for _, p := range []tidemark.Policy{
		{Prefix: "conv/"}, {Prefix: "conv/age/", MaxAge: 6 * age}, {Prefix: "conv/count/", MaxMessages: 1300},
	} {
		w.plain.do(fsm.SetPolicy{Policy: p})
		p.ArchiveAfter, p.KeepHot = age, 1+w.Uint64N(5)
		w.archived.do(fsm.SetPolicy{Policy: p})
	}
	return w
}

func (w *twins) run() {
	for range 120 {
		id := pick(w, conversations)
		w.write(id)
		if w.IntN(3) == 0 {
			pass(time.Duration(w.IntN(40))*round + time.Duration(w.IntN(1000))*time.Millisecond)
		}
		w.compare(id)
		w.compare(pick(w, append(inboxes, conversations...)))
	}
	must.Get(w.archived.store.Check(nil))
	status := must.Get(w.archived.archive.Status())
	if status.Moved == 0 || status.Thawed == 0 || status.Deletes == 0 || status.Gets < 2*status.Moved {
		w.t.Errorf("the archive was hardly used: %+v", status)
	}
	pass(8*age + 2*grace)
	w.archived.wantTidy()
}

func pick[T any](w *twins, among []T) T { return among[w.IntN(len(among))] }

// both applies a command at the same index on both sides: some ids are made of it.
func (w *twins) both(c command) any {
	w.t.Helper()
	w.archived.index = w.plain.store.Applied().Index + 1
	got := w.archived.do(c)
	w.plain.index = w.archived.store.Applied().Index
	want := w.plain.do(c)
	switch c.(type) {
	case fsm.Trim: // it may stop at a run
	case fsm.DeleteTimeline: // it may leave references to the next round
		pass(round)
	default:
		w.same(fmt.Sprintf("%T", c), got, want)
	}
	return got
}

func (w *twins) same(what string, got, want any) {
	w.t.Helper()
	if !reflect.DeepEqual(got, want) {
		w.t.Fatalf("%s:\n%.3000s\nwant\n%.3000s", what, fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", want))
	}
}

func (w *twins) draft(id tidemark.TimelineID) tidemark.Draft {
	d := draft(id, len(w.ids))
	d.ID, d.Sender = tidemark.MessageID(fmt.Sprintf("%x", w.Uint64())), pick(w, users)
	if len(w.ids)%2 == 0 {
		d.ID = d.ID[:8] + "-0000-4000-8000-" + d.ID[len(d.ID)-12:]
	}
	w.ids = append(w.ids, d.ID)
	return d
}

func (w *twins) append(id tidemark.TimelineID) fsm.Append {
	a := fsm.Append{Draft: w.draft(id)}
	a.Draft.ClientTime = tidemark.Time(time.Now().UnixNano())
	switch w.IntN(200) / 20 {
	case 0:
		a.Draft.Attributes = tidemark.Attributes{{Key: tidemark.SilentAttribute}}
	case 1:
		a.FanOut.Inboxes = inboxes[:1+w.IntN(2)]
	}
	if w.IntN(500) == 0 {
		a.Draft.Payload = []byte(strings.Repeat("x", tidemark.MaxPayloadBytes))
	}
	return a
}

func (w *twins) seq(h *tidemark.Head) tidemark.SeqID {
	return h.First - 1 + tidemark.SeqID(w.Uint64N(h.Entries()+2))
}

func (w *twins) write(id tidemark.TimelineID) {
	h, err := w.plain.store.Head(id)
	switch kind := w.IntN(20); {
	case err != nil || kind < 7:
		var batch fsm.AppendBatch
		for range pick(w, []int{1, 3, 20, 150, 700}) {
			batch.Items = append(batch.Items, w.append(id))
		}
		w.both(batch)
		w.sent = append(w.sent, pick(w, batch.Items))
	case kind < 11:
		w.revise(&h)
	case kind < 13:
		w.both(pick(w, w.sent))
	case kind < 15:
		w.trim(pick(w, []tidemark.TimelineID{id, pick(w, inboxes)}))
	case kind < 17:
		read := min(w.seq(&h), h.Last)
		w.both(fsm.Ack{Reader: tidemark.ReaderID(pick(w, users)), Items: []fsm.AckItem{{Timeline: id, Read: &read}}})
	case kind < 19:
		join := tidemark.Join{User: tidemark.Principal(pick(w, users)), Role: tidemark.Reader, First: w.seq(&h)}
		join.Role += tidemark.ParticipantRole(w.IntN(3))
		w.both(fsm.SetParticipants{Timeline: id, Change: tidemark.ParticipantChange{Add: []tidemark.Join{join}}})
	case w.IntN(3) == 0:
		w.both(fsm.DeleteTimeline{Timeline: id})
	}
}

// revise revises one message several times, and may compact the entries that this has made.
func (w *twins) revise(h *tidemark.Head) {
	seq, times := w.seq(h), 1+w.IntN(4)
	for i := range times {
		c := fsm.Revise{Draft: w.draft(h.Timeline), SeqID: seq, Redact: i == times-1 && w.IntN(2) == 0}
		if c.Redact {
			c.Draft.Payload = nil
		}
		w.both(c)
		w.sent = append(w.sent, c)
	}
	if w.IntN(2) == 0 {
		w.both(fsm.Tidy{Timeline: h.Timeline, First: h.Last + 1, Last: h.Last + 4, Compact: true})
	}
}

func (w *twins) trim(id tidemark.TimelineID) {
	h, err := w.plain.store.Head(id)
	if err != nil {
		return
	}
	first := max(1, w.seq(&h))
	if runs := w.archived.runs(); len(runs) > 0 && w.IntN(2) == 0 {
		run := pick(w, runs)
		id, first = run.Timeline, run.Object.Last+1
	}
	for w.both(fsm.Trim{Timeline: id, First: first}).(fsm.TrimResult).Head.First < first {
	}
}

// ask compares one read. Log indexes differ, so read leaves them out.
func (w *twins) ask(what any, viewer *query.Viewer, read func(query.Reads) (any, error)) {
	w.t.Helper()
	got, gotErr := read(w.archived.archive.Reads(w.t.Context(), viewer))
	want, wantErr := read(w.plain.archive.Reads(w.t.Context(), viewer))
	w.same(fmt.Sprintf("error of %+v", what), gotErr, wantErr)
	w.same(fmt.Sprintf("%+v", what), got, want)
}

func (w *twins) compare(id tidemark.TimelineID) {
	h, err := w.plain.store.Head(id)
	if err != nil {
		return
	}
	user := pick(w, users)
	var viewer *query.Viewer
	if w.IntN(4) == 0 {
		viewer = &query.Viewer{User: tidemark.Principal(user), Limited: func(tidemark.TimelineID) bool { return true }}
	}
	for range 3 {
		w.comparePage(&h, viewer)
	}
	seq, message := w.seq(&h), pick(w, w.ids)
	w.ask([]any{id, seq, message}, viewer, func(r query.Reads) (any, error) {
		e, err := r.Explain(id, seq, "", 10)
		e.Applied = 0
		byID, _, notFound := r.GetByID(id, message)
		again, _, _ := r.GetByID(id, e.Message.ID)
		c, _, _, _ := r.Compare(id, []query.Point{{SeqID: seq, Digest: e.Message.Digest}})
		return []any{e, byID, notFound, again, c}, err
	})
	sync := query.SyncQuery{Reader: tidemark.ReaderID(user), MaxBytes: 1 << 20, MaxMessages: 5, SkipHidden: true}
	for _, id := range conversations {
		at := query.SyncPosition{Timeline: id, After: seq, FromCursor: w.IntN(2) == 0}
		sync.Positions = append(sync.Positions, at)
	}
	w.ask(sync, viewer, func(r query.Reads) (any, error) {
		page, err := r.ReadSync(sync)
		return page.Timelines, err
	})
	w.ask("list of "+user, viewer, func(r query.Reads) (any, error) {
		page := must.Get(r.Conversations(tidemark.ReaderID(user), nil, 10))
		page.Applied = 0
		previews, err := r.Previews(&page, 1<<20)
		return []any{page, previews}, err
	})
	if w.IntN(20) == 0 {
		w.ask("traces of "+user, nil, func(r query.Reads) (any, error) { return sentBy(r, user), nil })
	}
}

func sentBy(r query.Reads, user string) map[tidemark.TimelineID][]tidemark.SeqID {
	sent := make(map[tidemark.TimelineID][]tidemark.SeqID)
	for page := (query.TracePage{More: true}); page.More; {
		page = must.Get(r.Traces(tidemark.Principal(user), page.Next))
		for _, trace := range page.Traces {
			sent[trace.Timeline] = append(sent[trace.Timeline], trace.Sent...)
		}
	}
	return sent
}

func (w *twins) comparePage(h *tidemark.Head, viewer *query.Viewer) {
	q := query.Range{
		Timeline: h.Timeline, Seq: w.seq(h), Limit: pick(w, []int{1, 7, 100}), MaxBytes: 1 << 19, Count: true,
		Start:     pick(w, []query.Start{query.StartSeq, query.StartBefore, query.StartNewest, query.StartTime}),
		Direction: pick(w, []query.Direction{query.Forward, query.Backward}),
		Time:      h.CreatedTime + tidemark.Time(w.Int64N(int64(h.LastTime-h.CreatedTime)+1)),
	}
	if runs := w.archived.runs(); len(runs) > 0 && w.IntN(2) == 0 {
		run := pick(w, runs)
		q.Timeline, q.Time = run.Timeline, pick(w, []tidemark.Time{run.FirstTime, run.LastTime})
		q.Seq = pick(w, []tidemark.SeqID{run.First, run.Object.Last}) + tidemark.SeqID(w.IntN(3)) - 1
	}
	// A page ends early after many runs, so the plain store is asked for as much as it had.
	page, err := w.archived.archive.Reads(w.t.Context(), viewer).Read(q)
	if err == nil && page.More && len(page.Messages) >= 16 {
		q.Limit = len(page.Messages)
	}
	want, wantErr := w.plain.archive.Reads(w.t.Context(), viewer).Read(q)
	page.Applied, want.Applied = 0, 0
	w.same(fmt.Sprintf("%+v", q), []any{page, err}, []any{want, wantErr})
}
