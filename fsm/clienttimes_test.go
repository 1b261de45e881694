//go:build !race

package fsm

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore"
	"tidemark/testbed/crashfs"
	"tidemark/testbed/depth"
)

const (
	clientTimesFixture = "testdata/level-22-times.snapshot"
	// A stamping writes a message each stampGap from stampsBegin on.
	stampsBegin = tidemark.Time(1.7e18)
	stampGap    = tidemark.Time(10 * time.Millisecond)
	aYear       = tidemark.Time(365 * 24 * time.Hour)
)

var writeClientTimes = flag.Bool("write-client-times", false, "write "+clientTimesFixture+" if it is missing")

// A clock returns the client time of the nth message, which was sent at a time.
type clock func(n int, sent tidemark.Time) tidemark.Time

func rightClock(_ int, sent tidemark.Time) tidemark.Time { return sent }

func noClock(int, tidemark.Time) tidemark.Time { return tidemark.NoTime }

// lateClock puts times up to a second out of order.
func lateClock(n int, sent tidemark.Time) tidemark.Time {
	return sent - tidemark.Time(uint64(n)*0x9e3779b97f4a7c15>>20%1e9)
}

// wrongClocks is lateClock, except that each offset moves one of ten messages.
func wrongClocks(offsets ...tidemark.Time) clock {
	return func(n int, sent tidemark.Time) tidemark.Time {
		if n%10 < len(offsets) {
			return sent + offsets[n%10]
		}
		return lateClock(n, sent)
	}
}

func sentAt(n int) tidemark.Time { return stampsBegin + tidemark.Time(n)*stampGap }

// stamping writes and reads the timeline log. It holds all runs, and counts those that reads ask for.
type stamping struct {
	*archiveBench
	sent   int
	fanOut tidemark.FanOut
	opened map[query.Object]*query.RunContent
}

func newStamping(t *testing.T, level uint32) *stamping {
	s := &stamping{archiveBench: newArchiveBench(t), opened: map[query.Object]*query.RunContent{}}
	s.makeRoom()
	s.raiseTo(level)
	return s
}

func (s *stamping) draft(c clock) tidemark.Draft {
	s.sent++
	d := draft("log", fmt.Sprintf("m%07d", s.sent), "text")
	d.ClientTime = c(s.sent, sentAt(s.sent))
	return d
}

func (s *stamping) send(n int, c clock) {
	for ; n > 0; n -= 500 {
		commands := make([][]byte, min(n, 500))
		for i := range commands {
			commands[i] = Append{Draft: s.draft(c), FanOut: s.fanOut}.Encode()
		}
		s.succeed(refusalIn(s.do(commands...)))
	}
}

func (s *stamping) Content(run *query.Run) *query.RunContent {
	if s.opened[run.Object] == nil {
		content, err := pebblestore.ParseRun(run, s.contents[run.Object])
		s.succeed(err)
		s.opened[run.Object] = content
	}
	return s.opened[run.Object]
}

func (s *stamping) Short() bool { return false }

func (s *stamping) page(q query.Range) query.Page {
	q.MaxBytes = 1 << 20
	page, err := s.store.Archive().Reads(nil, s).Read(q)
	s.succeed(err)
	return page
}

// pages returns the entries of a range that selects in ascending order, and how many pages had them.
func (s *stamping) pages(q query.Range) (all []tidemark.Message, pages int) {
	for ; q.Seq != 0; pages++ {
		page := s.page(q)
		all, q.Seq = append(all, page.Messages...), page.Next
	}
	slices.SortFunc(all, func(a, b tidemark.Message) int { return int(a.SeqID) - int(b.SeqID) })
	return all, pages
}

// compare reads some intervals of client times, and filters the whole timeline by the same.
func (s *stamping) compare(id tidemark.TimelineID, random *rand.Rand, intervals int) {
	s.t.Helper()
	all, _ := s.pages(query.Range{Timeline: id, Seq: 1, Limit: 1000, Tags: &tidemark.TagOptions{}})
	for i := 0; i < intervals && len(all) > 0; i++ {
		some := func() *tidemark.Message { return &all[random.IntN(len(all))] }
		first := max(some().ClientTime, tidemark.NoTime+2) + tidemark.Time(random.IntN(3)-1)
		times := &query.Times{First: first, Last: first + tidemark.Time(random.Int64N(1<<random.IntN(36)))}
		q := query.Range{Timeline: id, Seq: 1, Limit: []int{20, 1000}[random.IntN(2)], ClientTimes: times}
		if random.IntN(2) == 0 {
			q.Seq, q.Direction = math.MaxUint64, query.Backward
		}
		if random.IntN(3) == 0 {
			q.Seq = some().SeqID
		}
		var want []tidemark.Digest
		for i := range all {
			m := &all[i]
			reached := m.SeqID == q.Seq || (m.SeqID > q.Seq) == (q.Direction == query.Forward)
			if reached && m.ClientTime >= times.First && m.ClientTime <= times.Last {
				want = append(want, m.Digest)
			}
		}
		got, _ := s.pages(q)
		if !slices.EqualFunc(got, want, func(m tidemark.Message, d tidemark.Digest) bool { return m.Digest == d }) {
			s.t.Fatalf("%+v with %+v has %d entries, want %d", q, *times, len(got), len(want))
		}
	}
}

// importAt imports messages into an empty timeline, after a gap. They cross the end of a block of some tier.
func (s *stamping) importAt(random *rand.Rand, after tidemark.SeqID) {
	c := Import{Timeline: "log", First: (after + 200) | (64<<(4*random.IntN(7)) - 1) - 63, Previous: tidemark.Digest{1}}
	for range 150 {
		item := ImportItem{Draft: s.draft(wrongClocks(-aYear)), ServerTime: tidemark.Time(len(s.log)+1) * 1e9}
		c.Items = append(c.Items, item)
	}
	s.succeed(s.do(c.Encode()).(ImportResult).Err)
}

// step does one of all things that add, change, move or remove entries.
func (s *stamping) step(random *rand.Rand) {
	clocks := []clock{rightClock, noClock, lateClock, wrongClocks(aYear), wrongClocks(aYear, -aYear, 9*aYear, 5e9)}
	head, _ := s.store.Head("log")
	some := head.First + tidemark.SeqID(random.Uint64N(head.Entries()+1))
	switch kind := random.IntN(20); {
	case kind < 2:
		s.archive("log")
	case kind < 5:
		redact := Revise{Draft: draft("log", fmt.Sprint("r", len(s.log)), ""), SeqID: some, Redact: true}
		s.thawing(editInLog(fmt.Sprint("e", len(s.log)), some))
		s.thawing(redact.Encode())
		s.thawing(Tidy{Timeline: "log", First: some, Last: min(head.Last, some+999), Compact: true}.Encode())
	case kind < 7:
		s.thawing(Trim{Timeline: []tidemark.TimelineID{"log", "inbox"}[kind%2], First: some}.Encode())
	case kind < 8:
		for ; head.Entries() > 0; head, _ = s.store.Head("log") {
			s.thawing([][]byte{
				Trim{Timeline: "log", First: head.Last + 1}.Encode(), DeleteTimeline{Timeline: "log"}.Encode(),
			}[random.IntN(2)])
			if _, err := s.store.Head("log"); err != nil {
				break
			}
		}
		s.importAt(random, head.Last)
	default:
		s.send(1+random.IntN(1<<random.IntN(12)), clocks[random.IntN(len(clocks))])
		return
	}
	s.succeed(s.store.Sync()) // in a memtable, each lookup of a removed entry would pass all the others
}

// The timeline begins before the index. A replica that gets the same log in other batches ends with the same bytes.
func TestClientTimesAgreeWithAPlainFilter(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(20) {
		s, random := newStamping(t, pebblestore.ClientTimeLevel-1), rand.New(rand.NewPCG(seed, 5))
		s.fanOut.Inboxes = []tidemark.TimelineID{"inbox"}
		s.send(100+random.IntN(300), lateClock)
		s.archive("log")
		s.do(RaiseLevel{Level}.Encode())
		for i := range depth.Pick(49, 100) {
			if s.step(random); i%8 == 0 {
				s.compare("log", random, 30)
				s.compare("inbox", random, 5)
				s.check()
			}
		}
		follower := newBench(t, crashfs.New())
		follower.makeRoom()
		for applied := 0; applied < len(s.log); applied = int(follower.machine.Applied().Index) {
			follower.mustApply(s.log[applied:min(applied+1+random.IntN(20), len(s.log))]...)
			if random.IntN(3) == 0 {
				follower.reopen()
			}
		}
		if follower.dump() != s.dump() {
			t.Errorf("seed %d: the replicas differ", seed)
		}
	}
}

// tenSecondsAt reads 50 messages of the ten seconds that begin or end with the nth one.
func tenSecondsAt(n int, direction query.Direction) query.Range {
	q := query.Range{Timeline: "log", Seq: 1, Limit: 50, ClientTimes: &query.Times{First: sentAt(n), Last: sentAt(n + 1000)}}
	if q.Direction = direction; direction == query.Backward {
		q.Seq, q.ClientTimes = math.MaxUint64, &query.Times{First: sentAt(n - 1000), Last: sentAt(n)}
	}
	return q
}

func TestAPageByClientTimeCostsWhatItHolds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]clock{
		"late": lateClock, "ahead": wrongClocks(3 * aYear), "behind": wrongClocks(-3 * aYear),
		"both": wrongClocks(aYear, -20*aYear), "a minute behind": wrongClocks(-60e9),
	} {
		t.Run(name, func(t *testing.T) {
			s, n := newStamping(t, Level), depth.Pick(20_000, 300_000)
			most := uint64(450) // seeks and steps: the page, a second of disorder, a block, and the sets of each tier
			if name == "a minute behind" {
				most += 500 // a backward page has only the messages of that clock, which are one of ten
			}
			s.send(n/4, noClock)
			s.send(n, c)
			s.send(n/4, noClock)
			s.succeed(s.store.Sync())
			cost := func(q query.Range, messages int) {
				before := s.store.Metrics()
				page := s.page(q)
				after := s.store.Metrics()
				cost := after.TableSeeks - before.TableSeeks + after.TableSteps - before.TableSteps
				if len(page.Messages) != messages || page.More != (messages > 0) || cost == 0 || cost > most {
					t.Errorf("%+v has %d messages and more %v, for %d seeks and steps", *q.ClientTimes, len(page.Messages), page.More, cost)
				}
			}
			for _, direction := range []query.Direction{query.Forward, query.Backward} {
				for at := n/4 + 1000; at < n; at += n / 7 {
					cost(tenSecondsAt(at, direction), 50)
				}
				cost(tenSecondsAt(2*n, direction), 0)
			}
		})
	}
}

func TestAPageByClientTimeNeedsOnlyTheRunsThatHaveIt(t *testing.T) {
	t.Parallel()
	s := newStamping(t, Level)
	s.send(6001, wrongClocks(aYear))
	s.succeed(s.store.Sync())
	for range 6 {
		s.archive("log")
	}
	for _, direction := range []query.Direction{query.Forward, query.Backward} {
		clear(s.opened)
		if page := s.page(tenSecondsAt(3500, direction)); len(page.Messages) != 50 || len(s.opened) != 1 || len(s.contents) != 6 {
			t.Errorf("%d messages have needed %d of %d runs", len(page.Messages), len(s.opened), len(s.contents))
		}
	}
}

// shortHold has no run but the first ones that a read asks for, as a call that has fetched enough.
type shortHold struct{ *stamping }

func (h shortHold) Content(run *query.Run) *query.RunContent {
	if len(h.opened) == 2 && h.opened[run.Object] == nil {
		return nil
	}
	return h.stamping.Content(run)
}

func (shortHold) Short() bool { return true }

func TestOlderEntriesAreScannedInBoundedPages(t *testing.T) {
	t.Parallel()
	s := newStamping(t, pebblestore.ClientTimeLevel-1)
	s.send(60_000, rightClock)
	s.do(RaiseLevel{Level}.Encode())
	s.send(100, rightClock)
	s.succeed(s.store.Sync())
	q := query.Range{Timeline: "log", Seq: 1, Limit: 50, MaxBytes: 1 << 20}
	q.ClientTimes = &query.Times{First: sentAt(59_991), Last: sentAt(60_010)}
	if page := s.page(q); len(page.Messages) != 0 || !page.More || page.Next < 10_000 {
		t.Errorf("the first page has %d messages, and goes on at %d", len(page.Messages), page.Next)
	}
	if all, pages := s.pages(q); len(all) != 20 || pages != 2 {
		t.Errorf("%d pages have %d messages", pages, len(all))
	}
	for range 3 {
		s.archive("log")
	}
	page, err := s.store.Archive().Reads(nil, shortHold{s}).Read(q)
	if err != nil || len(page.Messages) != 0 || !page.More || page.Next != 2001 {
		t.Errorf("with two runs, the page has %d messages, and goes on at %d: %v", len(page.Messages), page.Next, err)
	}
}

// What was stored opens, its open blocks are closed later, and the same log still makes the same records.
func TestClientTimesFixture(t *testing.T) {
	t.Parallel()
	today := newStamping(t, pebblestore.ClientTimeLevel-1)
	today.send(10, lateClock)
	today.do(RaiseLevel{Level}.Encode())
	today.send(900, noClock)
	today.do(Trim{Timeline: "log", First: 5}.Encode())
	today.send(200, wrongClocks(aYear, -aYear, 2*aYear))
	today.fanOut.Inboxes = []tidemark.TimelineID{"inbox"}
	today.send(3, rightClock)
	stored := &stamping{archiveBench: &archiveBench{}, sent: today.sent}
	stored.bench = storedIn(t, clientTimesFixture, *writeClientTimes, today.bench)
	index := regexp.MustCompile(`(?m)^(03|3b).*`)
	got, want := index.FindAllString(stored.dump(), -1), index.FindAllString(today.dump(), -1)
	if !slices.Equal(got, want) || len(got) != 2+4 {
		t.Errorf("the fixture has\n%s\nand the same log now makes\n%s", got, want)
	}
	stored.send(1000, lateClock)
	random := rand.New(rand.NewPCG(1, 2))
	stored.compare("log", random, 100)
	stored.compare("inbox", random, 10)
}
