package rpc_test

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// stampedRoom writes a conversation as a chat server does that has its own ids and times.
type stampedRoom struct {
	*secureCluster
	r *rand.Rand
	// ids has those of all messages, and posts those that can still be revised.
	ids, posts []tidemark.MessageID
	redacted   map[tidemark.MessageID]bool
	clock      time.Time
}

// stamp returns a time that is often equal to another one or out of order, and sometimes missing or years off.
func (s *stampedRoom) stamp() time.Time {
	s.clock = s.clock.Add(time.Duration(s.r.IntN(3)) * 100 * time.Millisecond)
	switch kind := s.r.IntN(20); {
	case kind < 2:
		return time.Time{}
	case kind < 4:
		return s.clock.AddDate(6*kind-15, 0, 0)
	case kind < 10:
		return s.clock.Add(-time.Duration(s.r.Int64N(int64(time.Second))))
	}
	return s.clock
}

func (s *stampedRoom) write(rounds int) {
	ctx := within(s.t)
	for range rounds {
		drafts := make([]client.Draft, 1+s.r.IntN(12))
		for i := range drafts {
			id := tidemark.MessageID(fmt.Sprintf("%x-%d", s.r.Uint32(), len(s.ids)))
			drafts[i] = client.Draft{Timeline: screenRoom, ID: id, Sender: "ann", Payload: []byte("text"), ClientTime: s.stamp()}
			s.ids, s.posts = append(s.ids, id), append(s.posts, id)
		}
		must(s.admin.AppendBatch(ctx, drafts))(s.t)
		for range s.r.IntN(4) {
			if at := s.r.IntN(len(s.posts)); s.r.IntN(2) == 0 || len(s.posts) == 1 {
				must(s.admin.ReviseByID(ctx, screenRoom, s.posts[at], saying("new")))(s.t)
			} else {
				must(s.admin.RedactByID(ctx, screenRoom, s.posts[at]))(s.t)
				s.redacted[s.posts[at]] = true
				s.posts = slices.Delete(s.posts, at, at+1)
			}
		}
		time.Sleep(time.Duration(s.r.IntN(3)) * time.Millisecond) // so that some server times differ
	}
}

// archive moves all entries so far to the archive. Later revisions leave them there.
func (s *stampedRoom) archive() {
	ctx, entries := within(s.t), uint64(len(readAllOf(s.t, s.admin, screenRoom)))
	s.append(screenRoom, "ann") // the last entry stays
	must(0, s.admin.SetPolicy(ctx, tidemark.Policy{Prefix: "conv/", ArchiveAfter: time.Second, KeepHot: 1}))(s.t)
	wait.Until(s.t, 20*time.Second, "all is archived", func() bool {
		return must(s.admin.Cluster().Archive().Status(ctx))(s.t).GetEntries() == entries
	})
	must(0, s.admin.SetPolicy(ctx, tidemark.Policy{Prefix: "conv/"}))(s.t)
	s.posts = nil
}

// Each read by id, by client time, with exclusive bounds or without redacted messages gives what its caller would pick
// from all entries. Bob has joined late, and the oldest entries that he sees are archived.
func TestBoundsSelectAsTheCallerWould(t *testing.T) {
	for seed := range uint64(depth.Pick(2, 20)) {
		bubble.Subtest(t, fmt.Sprint(seed), func(t *testing.T) {
			c := startSecureWith(t, 1, rpctest.Options{
				Round: time.Second, Archive: archive.Config{Bucket: buckettest.Memory(), Grace: time.Hour},
			})
			everyone := tidemark.Everyone.Subject()
			c.grant(tidemark.Grant{Subject: everyone, Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true})
			s := &stampedRoom{secureCluster: c, r: rand.New(rand.NewPCG(seed, 2)), clock: time.Now().Add(-time.Hour)}
			s.redacted = map[tidemark.MessageID]bool{}
			c.join(screenRoom, "ann")
			s.write(25)
			c.join(screenRoom, "bob")
			s.write(20)
			must(c.admin.Trim(within(t), screenRoom, tidemark.SeqID(2+s.r.IntN(90))))(t)
			s.archive()
			s.write(20)
			for _, reader := range []*client.Client{c.admin, c.asUser("bob")} {
				s.compareReads(reader, screenRoom)
			}
			s.compareReads(c.admin, "inbox/ann")
		})
	}
}

func (s *stampedRoom) compareReads(c *client.Client, id tidemark.TimelineID) {
	all := readAllOf(s.t, c, id)
	for range 150 {
		q := &boundedRead{stampedRoom: s, c: c, id: id, all: all, want: slices.Clone(all), asked: string(id)}
		if q.byID = id == screenRoom; q.byID && s.r.IntN(4) == 0 {
			q.compareAround()
		} else {
			q.compareRange()
		}
	}
	for _, hidden := range s.ids {
		if id != screenRoom || hidden == all[slices.IndexFunc(all, isPost)].ID {
			break
		}
		option := []client.ReadOption{client.FromID(hidden), client.ToID(hidden), client.Around(hidden)}[s.r.IntN(3)]
		if _, err := c.Read(within(s.t), id, option); !errors.Is(err, tidemark.ErrMessageNotFound) {
			s.t.Fatalf("a read at %s, which is before %d, gets %v", hidden, all[0].SeqID, err)
		}
	}
}

func isPost(m client.Message) bool { return m.Sender == "ann" && m.Revises == nil }

// boundedRead draws the options of one read, and filters all entries as each option says.
type boundedRead struct {
	*stampedRoom
	c              *client.Client
	id             tidemark.TimelineID
	all, want      []client.Message
	byID, backward bool
	opts           []client.ReadOption
	asked          string
}

func (q *boundedRead) add(what string, option client.ReadOption, keeps func(client.Message) bool) {
	q.asked, q.opts = q.asked+", "+what, append(q.opts, option)
	q.keep(keeps)
}

func (q *boundedRead) keep(keeps func(client.Message) bool) {
	q.want = slices.DeleteFunc(q.want, func(m client.Message) bool { return !keeps(m) })
}

// side is the start or the end of a read.
type side struct {
	name string
	// inward is the sign of a comparison with the bound that lies within the range.
	inward   int
	excluded bool
}

func (s side) has(order int) bool { return order == s.inward || (order == 0 && !s.excluded) }

// sides draws whether each bound is exclusive.
func (q *boundedRead) sides() (from, to side) {
	from, to = side{"from", 1, q.r.IntN(2) == 0}, side{"to", -1, q.r.IntN(2) == 0}
	if q.backward {
		from.inward, to.inward = -1, 1
	}
	if from.excluded {
		q.asked, q.opts = q.asked+", exclude from", append(q.opts, client.ExcludeFrom())
	}
	if to.excluded {
		q.asked, q.opts = q.asked+", exclude to", append(q.opts, client.ExcludeTo())
	}
	return from, to
}

// bound draws how a side is given, if at all.
func (q *boundedRead) bound(
	s side, at client.Message, bySeq func(tidemark.SeqID) client.ReadOption,
	byID func(tidemark.MessageID) client.ReadOption, byTime func(time.Time) client.ReadOption,
) (given bool) {
	reaches := func(m client.Message) bool { return s.has(cmp.Compare(m.SeqID, at.SeqID)) }
	switch kind := q.r.IntN(6); {
	case kind == 0:
		s.excluded = false
		q.add(fmt.Sprint(s.name, " ", at.SeqID), bySeq(at.SeqID), reaches)
	case kind == 1:
		q.add(fmt.Sprint(s.name, " ", at.ServerTime), byTime(at.ServerTime), func(m client.Message) bool {
			return s.has(m.ServerTime.Compare(at.ServerTime))
		})
	case kind < 4 && q.byID:
		q.add(fmt.Sprint(s.name, " the id of ", at.SeqID), byID(at.ID), reaches)
	default:
		return false
	}
	return true
}

// filter draws the bounds by client time, and whether redacted messages are left out.
func (q *boundedRead) filter(from, to side) (byClientTime bool) {
	var times []time.Time
	for len(times) < 2 {
		if t := q.all[q.r.IntN(len(q.all))].ClientTime; !t.IsZero() {
			times = append(times, t.Add([]time.Duration{0, 0, 0, 1, -1}[q.r.IntN(5)]))
		}
	}
	slices.SortFunc(times, func(a, b time.Time) int { return from.inward * a.Compare(b) })
	for i, option := range []func(time.Time) client.ReadOption{client.FromClientTime, client.ToClientTime} {
		if s := []side{from, to}[i]; q.r.IntN(2) == 0 {
			byClientTime = true
			q.add(fmt.Sprint(s.name, " the client time ", times[i]), option(times[i]), func(m client.Message) bool {
				return !m.ClientTime.IsZero() && s.has(m.ClientTime.Compare(times[i]))
			})
		}
	}
	if q.r.IntN(2) == 0 {
		q.add("without redacted", client.WithoutRedacted(), func(m client.Message) bool { return !q.redacted[m.ID] })
	}
	return byClientTime
}

func (q *boundedRead) compareRange() {
	q.opts = append(q.opts, client.PageSize([]int{7, 50, 1000}[q.r.IntN(3)]))
	i, j := q.r.IntN(len(q.all)), q.r.IntN(len(q.all))
	first, last := q.all[min(i, j)], q.all[max(i, j)]
	if q.backward = q.r.IntN(2) == 0; q.backward {
		first, last = last, first
		slices.Reverse(q.want)
		q.add("backward", client.Backward(), isDrawn)
	}
	from, to := q.sides()
	starts := q.bound(from, first, client.From, client.FromID, client.FromTime)
	q.bound(to, last, client.To, client.ToID, client.ToTime)
	if !q.filter(from, to) && !starts && q.backward {
		q.opts = append(q.opts, client.Newest(0))
	}
	q.wantAll(readAllOf(q.t, q.c, q.id, q.opts...), q.want)
}

// compareAround also follows the page to both ends of the timeline.
func (q *boundedRead) compareAround() {
	at, limit := q.all[q.r.IntN(len(q.all))], 1+q.r.IntN(1<<q.r.IntN(10))
	from, to := q.sides()
	q.filter(from, to)
	q.keep(func(m client.Message) bool { return isDrawn(m) && (m.SeqID != at.SeqID || !from.excluded) })
	q.asked += fmt.Sprint(", ", limit, " around ", at.SeqID)
	page, err := q.c.Read(within(q.t), q.id, append(slices.Clip(q.opts), client.Around(at.ID), client.Limit(limit))...)
	if err != nil {
		q.t.Fatalf("%s: %v", q.asked, err)
	}
	middle, _ := slices.BinarySearch(seqsOf(q.want), at.SeqID)
	begin := max(0, min(middle-limit/2, len(q.want)-limit))
	end := min(begin+limit, len(q.want))
	q.wantAll(page.Messages, q.want[begin:end])

	var newer []client.Message
	if page.More {
		newer = readAllOf(q.t, q.c, q.id, append(slices.Clip(q.opts), client.From(page.Next), client.MessagesOnly())...)
	}
	q.wantAll(newer, q.want[end:])
	if begin > 0 && (page.Older < q.want[begin-1].SeqID || page.Older >= min(q.want[begin].SeqID, at.SeqID)) {
		q.t.Fatalf("%s goes back from %d, and the next older message is %d", q.asked, page.Older, q.want[begin-1].SeqID)
	}
}

func (q *boundedRead) wantAll(got, want []client.Message) {
	q.t.Helper()
	same := func(a, b client.Message) bool { return a.Digest == b.Digest && string(a.Payload) == string(b.Payload) }
	if !slices.EqualFunc(got, want, same) {
		q.t.Fatalf("%s has\n%v, want\n%v", q.asked, seqsOf(got), seqsOf(want))
	}
}
