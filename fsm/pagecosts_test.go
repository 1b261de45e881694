//go:build !race

package fsm

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore"
	"tidemark/testbed/crashfs"
	"tidemark/testbed/depth"
)

// room writes the timeline tagged.
type room struct {
	*bench
	ids int
}

func newRoom(t testing.TB, level uint32) *room {
	r := &room{bench: newBench(t, crashfs.New())}
	r.makeRoom()
	r.next(RaiseLevel{Level: level}.Encode())
	return r
}

func (r *room) draft(sender string, silent bool, tags ...string) tidemark.Draft {
	r.ids++
	d := taggedDraft(sender, r.ids, silent, tags...)
	d.Payload = []byte("a text of the usual length")
	return d
}

func (r *room) post(sender string, tags ...string) []byte {
	return Append{Draft: r.draft(sender, false, tags...)}.Encode()
}

func (r *room) react(sender string) []byte {
	return Append{Draft: r.draft(sender, true, "react/1/x")}.Encode()
}

func (r *room) edit(sender string) []byte {
	return Revise{SeqID: 1, Draft: r.draft(sender, false)}.Encode()
}

func (r *room) repeat(n int, command func() []byte) {
	for ; n > 0; n -= 500 {
		commands := make([][]byte, min(n, 500))
		for i := range commands {
			commands[i] = command()
		}
		for _, result := range r.next(commands...) {
			r.succeed(refusalIn(result))
		}
	}
}

// sparsePages each have 50 messages of "rare", with many entries that the range leaves out in their middle.
var sparsePages = []struct {
	name    string
	between func(*room) []byte
	query.Range
	// most bounds the seeks and steps. Replies are counted by blocks, and two blocks are walked in part.
	most uint64
}{
	{"nothing", nil, query.Range{MessagesOnly: true}, 100},
	{"senders", func(r *room) []byte { return r.post(fmt.Sprint("u", r.ids%9)) }, query.Range{Sender: "rare"}, 300},
	{"edits", func(r *room) []byte { return r.edit("bob") }, query.Range{MessagesOnly: true}, 300},
	{"reactions", func(r *room) []byte { return r.react("bob") }, query.Range{MessagesOnly: true}, 300},
	{
		"reactions in the log", func(r *room) []byte { return r.react("bob") },
		query.Range{Tags: &tidemark.TagOptions{WithoutReactions: true}}, 300,
	},
	{
		"reactions and senders", func(r *room) []byte { return r.react("bob") },
		query.Range{Sender: "rare", MessagesOnly: true}, 300,
	},
	{
		"senders of a tag", func(r *room) []byte { return r.post("bob", "topic") },
		query.Range{Sender: "rare", Tags: &tidemark.TagOptions{Tags: []string{"topic"}}}, 300,
	},
	{
		"replies", func(r *room) []byte { return r.post("bob", "thread/1") },
		query.Range{Tags: &tidemark.TagOptions{WithoutReplies: true}}, 2500,
	},
}

func newSparseRoom(t testing.TB, n int, between func(*room) []byte) *room {
	r := newRoom(t, Level)
	r.next(SetParticipants{Timeline: tagged, Change: tidemark.ParticipantChange{
		Add: []tidemark.Join{{User: "rare"}, {User: "bob"}}, QuietReactions: new(true), AlwaysFanOut: new(false),
	}}.Encode())
	r.repeat(25, func() []byte { return r.post("rare", "topic") })
	if between != nil {
		r.repeat(n, func() []byte { return between(r) })
	}
	r.repeat(25, func() []byte { return r.post("rare", "topic") })
	r.succeed(r.store.Sync())
	return r
}

func (r *room) read50(q query.Range, start query.Start) {
	q.Timeline, q.Start, q.Limit, q.MaxBytes = tagged, start, 50, 1<<20
	if page, err := r.store.Read(q); err != nil || len(page.Messages) != 50 || page.More {
		r.t.Fatalf("the page has %d messages, and more is %v: %v", len(page.Messages), page.More, err)
	}
}

func TestAPageCostsWhatItHolds(t *testing.T) {
	t.Parallel()
	for _, p := range sparsePages {
		t.Run(p.name, func(t *testing.T) {
			r := newSparseRoom(t, depth.Pick(3100, 60_000), p.between)
			for _, start := range []query.Start{query.StartNewest, query.StartSeq} {
				before := r.store.Metrics()
				r.read50(p.Range, start)
				after := r.store.Metrics()
				seeks, steps := after.TableSeeks-before.TableSeeks, after.TableSteps-before.TableSteps
				if t.Logf("%d seeks and %d steps", seeks, steps); steps == 0 || seeks+steps > p.most {
					t.Errorf("want some steps, and at most %d of both", p.most)
				}
			}
		})
	}
}

func TestAPageLeapsOverRedactedSpam(t *testing.T) {
	t.Parallel()
	const spam, spared = 6000, 3000
	r := newRoom(t, Level)
	r.repeat(25+spam, func() []byte { return r.post("bob") })
	seq := tidemark.SeqID(24)
	r.repeat(spam, func() []byte {
		if seq++; seq == spared {
			seq++
		}
		r.ids++
		return Revise{SeqID: seq, Redact: true, Draft: taggedDraft("bob", r.ids, false)}.Encode()
	})
	r.repeat(25, func() []byte { return r.post("bob") })
	r.succeed(r.store.Sync())
	for _, start := range []query.Start{query.StartNewest, query.StartSeq} {
		before := r.store.Metrics().TableSteps
		r.read50(query.Range{MessagesOnly: true, WithoutRedacted: true}, start) // 50 only with the spared one
		if steps := r.store.Metrics().TableSteps - before; steps > 3500 {
			t.Errorf("%d steps; only the three blocks that are redacted in part need any", steps)
		}
	}
}

func BenchmarkSparsePage(b *testing.B) {
	for _, n := range []int{20_000, 200_000} {
		for _, p := range sparsePages {
			b.Run(fmt.Sprint(n, "/", p.name), func(b *testing.B) {
				r := newSparseRoom(b, n, p.between)
				for b.Loop() {
					r.read50(p.Range, query.StartNewest)
				}
			})
		}
	}
}

var runSenders = []string{"ann", "ann#phone", "bob", "a-user-with-a-very-long-name"}

// addRuns adds runs of one kind of entry each, of which some are long enough for a leap.
func (r *room) addRuns(random *rand.Rand, kinds int) {
	for range 25 {
		kind, n := random.IntN(kinds), 1+random.IntN(1<<random.IntN(9))
		r.repeat(n, func() []byte {
			sender := runSenders[random.IntN(len(runSenders))]
			switch kind {
			case 0:
				return r.post(sender)
			case 1:
				return r.edit(sender)
			case 2:
				return Append{Draft: r.draft(sender, true)}.Encode()
			case 3:
				return r.post(sender, "topic")
			case 4:
				return r.post(sender, "topic", "thread/1")
			}
			return r.react(sender)
		})
		last := r.last()
		switch some := last - tidemark.SeqID(random.IntN(n)); {
		case random.IntN(3) > 0 || some == 1:
		case kind == 1:
			r.next(Tidy{Timeline: tagged, First: last + 1 - tidemark.SeqID(n), Last: some, Compact: true}.Encode())
		default:
			r.ids++
			r.repeat(1, Revise{SeqID: some, Redact: true, Draft: taggedDraft("bob", r.ids, false)}.Encode)
		}
	}
}

func (r *room) last() tidemark.SeqID {
	h, err := r.store.Head(tagged)
	r.succeed(err)
	return h.Last
}

// readAll returns the entries of all pages in ascending order.
func (r *room) readAll(q query.Range) (all []tidemark.Message) {
	for q.Timeline, q.MaxBytes = tagged, 1<<20; q.Seq != 0; {
		page, err := r.store.Read(q)
		r.succeed(err)
		all, q.Seq = append(all, page.Messages...), page.Next
	}
	slices.SortFunc(all, func(a, b tidemark.Message) int { return int(a.SeqID) - int(b.SeqID) })
	return all
}

// selects is the plain filter.
func selects(q *query.Range, m *tidemark.Message) bool {
	tags, _ := m.Tags()
	o, redacted := q.Tags, m.Revision != nil && m.Revision.Redacted
	switch first, last := min(q.Seq, q.ToSeq), max(q.Seq, q.ToSeq); {
	case m.SeqID < first || m.SeqID > last,
		q.Sender != "" && m.Sender != q.Sender && tidemark.UserOf(m.Sender) != q.Sender,
		q.MessagesOnly && (m.Revises != nil || tags.IsReaction() || (redacted && m.Silent)),
		o.WithoutReactions && tags.IsReaction(), o.WithoutReplies && m.Thread != 0:
		return false
	}
	return len(o.Tags) == 0 || (m.Revises == nil && (tags.Has("topic") || (len(o.Tags) > 1 && m.Thread == 1)))
}

// The timeline begins before spans and tags. It has reactions with and without gaps, and is trimmed midway.
func TestLeapingPagesAgreeWithAPlainFilter(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(20) {
		r, random := newRoom(t, pebblestore.LeanLevel-1), rand.New(rand.NewPCG(seed, 4))
		r.next(r.post("ann"))
		r.addRuns(random, 3)
		r.next(RaiseLevel{Level: Level}.Encode())
		r.addRuns(random, 6)
		r.next(joinOf(tagged, "ann", "bob"))
		r.succeed(r.store.Sync())
		r.addRuns(random, 8)
		r.repeat(2100, func() []byte { return r.post("bob", "thread/1") })
		r.addRuns(random, 8)
		for range 2 {
			all := r.readAll(query.Range{Seq: 1, Limit: 1000, Tags: &tidemark.TagOptions{}})
			for range 150 {
				r.compareSomeRange(random, all)
			}
			r.next(Trim{Timeline: tagged, First: all[random.IntN(len(all)/2)].SeqID}.Encode())
		}
	}
}

func (r *room) compareSomeRange(random *rand.Rand, all []tidemark.Message) {
	q := query.Range{
		Seq: all[random.IntN(len(all))].SeqID, ToSeq: all[random.IntN(len(all))].SeqID,
		Limit: []int{7, 50, 1000}[random.IntN(3)], MessagesOnly: random.IntN(2) == 0,
		Tags: &tidemark.TagOptions{WithoutReactions: random.IntN(2) == 0, WithoutReplies: random.IntN(2) == 0},
	}
	if q.ToSeq < q.Seq {
		q.Direction = query.Backward
	}
	if random.IntN(2) == 0 {
		q.Sender = append(runSenders, "nobody")[random.IntN(len(runSenders)+1)]
	}
	if random.IntN(4) == 0 {
		q.Tags = &tidemark.TagOptions{Tags: []string{"topic", "thread/1"}[:1+random.IntN(2)]}
	}
	var got, want []tidemark.Digest
	for _, m := range r.readAll(q) {
		got = append(got, m.Digest)
	}
	for i := range all {
		if selects(&q, &all[i]) {
			want = append(want, all[i].Digest)
		}
	}
	if !slices.Equal(got, want) {
		r.t.Fatalf("%+v with %+v has %d entries, want %d", q, *q.Tags, len(got), len(want))
	}
}

func TestDialogsOfANarrowPrefixCostWhatTheyAre(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, Level)
	for i := range 400 {
		id := tidemark.TimelineID(fmt.Sprint("conv/", i))
		b.next(joinOf(id, "ann"), fanOutTo(id, "m"))
	}
	b.next(joinOf("conv/39/other", "bob"), removalOf("conv/391", "ann"), appendOf("conv/39/plain", "m", "text"))
	b.reopen()
	for _, prefix := range []string{"conv/39", "conv/"} {
		q, before := dialogsOf("ann", 1000), b.store.Metrics().TableSeeks
		q.Prefix = prefix
		page, err := b.store.Dialogs(q, nil, false)
		seeks, want := b.store.Metrics().TableSeeks-before, map[string]int{"conv/39": 10, "conv/": 399}[prefix]
		if err != nil || len(page.Dialogs) != want || page.Totals.Unread != uint64(want) || seeks > 30*uint64(want) {
			t.Errorf("%s has %d dialogs and %+v, after %d seeks: %v", prefix, len(page.Dialogs), page.Totals, seeks, err)
		}
	}
}

func TestASyncOfFreshNewsReadsNoTable(t *testing.T) {
	t.Parallel()
	r := newSparseRoom(t, 0, nil)
	r.repeat(3, func() []byte { return r.post("bob") })
	all := r.readAll(query.Range{Seq: 1, Limit: 100, Tags: &tidemark.TagOptions{}})
	for after, want := range map[tidemark.SeqID]uint64{49: 1, 50: 1, 51: 0} { // the first 50 are in a table
		before := r.store.Metrics().TableSeeks
		page, err := r.store.ReadSync(query.SyncQuery{
			Positions: []query.SyncPosition{{Timeline: tagged, After: after}}, MaxBytes: 1 << 20, MaxMessages: 100,
		})
		r.succeed(err)
		got, seeks := page.Timelines[0], r.store.Metrics().TableSeeks-before
		if !reflect.DeepEqual(got.Messages, all[after:]) || got.PreviousDigest != all[after-1].Digest || seeks != want {
			t.Errorf("after %d come %d messages, by %d seeks; want %d seeks", after, len(got.Messages), seeks, want)
		}
	}
}
