package tail

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
)

// say returns an append of a text that fans out.
func (b *bench) say(timeline tidemark.TimelineID, text string, inboxes ...tidemark.TimelineID) []byte {
	draft := b.draft(timeline)
	draft.Payload = []byte(text)
	return fsm.Append{Draft: draft, FanOut: tidemark.FanOut{Inboxes: inboxes}}.Encode()
}

func (b *bench) draft(timeline tidemark.TimelineID) tidemark.Draft {
	b.sent++
	id := tidemark.MessageID(fmt.Sprintf("00000000-0000-4000-8000-%012d", b.sent))
	return tidemark.Draft{Timeline: timeline, ID: id, Sender: "ann", ClientTime: tidemark.NoTime}
}

// revise returns an edit, or without a text a redaction.
func (b *bench) revise(timeline tidemark.TimelineID, seq tidemark.SeqID, text string) []byte {
	draft := b.draft(timeline)
	draft.Payload = []byte(text)
	return fsm.Revise{Draft: draft, SeqID: seq, Redact: text == ""}.Encode()
}

// subscribeTo gives the timelines the tags from 1 on.
func subscribeTo(timelines ...tidemark.TimelineID) (r TailRequest) {
	for i, id := range timelines {
		r.Subscribe = append(r.Subscribe, TailSubscription{Tag: uint64(i + 1), Timeline: id})
	}
	return r
}

// caughtUp follows "conv", "inbox" and "other", which have one entry each.
func (b *bench) caughtUp() *follower {
	b.server.MaxSubscriptions = 10
	b.apply(b.say("conv", "first", "inbox"), b.say("other", "first"))
	f := b.follow(subscribeTo("conv", "inbox", "other"))
	f.read()
	b.reads.Store(0)
	return f
}

// stall leaves the sender of caughtUp waiting with the event "3:2-2".
func (b *bench) stall() {
	b.append("other", 1)
	synctest.Wait()
}

func (b *bench) wantReads(want int64) {
	b.t.Helper()
	if got := b.reads.Swap(0); got != want {
		b.t.Fatalf("the store was read %d times, want %d", got, want)
	}
}

func TestLiveMessagesNeedNoReadAndInboxesComeFirst(t *testing.T) {
	onBench(t, func(_ *testing.T, b *bench) {
		f := b.caughtUp()
		b.apply(b.say("conv", "a", "inbox"), b.say("conv", "b", "inbox"))
		f.want("2:2-3 1:2-3")
		b.wantReads(0)
		b.apply(b.revise("conv", 2, "edited"), b.say("other", "c"))
		f.want("2:4-4 1:4-4 3:2-2")
		b.wantReads(2)
		b.apply(b.say("conv", "d", "inbox"))
		f.want("2:5-5 1:5-5")
		b.wantReads(0)
		b.withholds.Store(true)
		b.apply(b.say("conv", "e", "inbox"))
		f.want("2:6-6 1:6-6")
		b.wantReads(2)
	})
}

func TestSlowStreamReadsTheStoreWithInboxesFirst(t *testing.T) {
	onBench(t, func(_ *testing.T, b *bench) {
		f := b.caughtUp()
		b.stall()
		b.apply(b.say("conv", "without fan-out"))
		for range 20 {
			b.apply(b.say("conv", "a", "inbox"))
		}
		f.want("3:2-2 2:2-21 1:2-22")
		b.wantReads(2)
	})
}

// The response is full after the inbox. The conversation then reads a store that has more than the inbox has sent.
func TestReadOfTheStoreEndsWithItsRound(t *testing.T) {
	onBench(t, func(_ *testing.T, b *bench) {
		f := b.caughtUp()
		b.apply(b.revise("conv", 1, strings.Repeat("x", ResponseBytes)))
		synctest.Wait()
		b.apply(b.revise("conv", 1, "short"))
		f.want("2:2-2 1:2-2 2:3-3 1:3-3")
	})
}

func TestRemovedTextIsNotSentFromMemory(t *testing.T) {
	for name, remove := range map[string]func(*bench) []byte{
		"redaction": func(b *bench) []byte { return b.revise("unfollowed", 1, "") },
		"trim":      func(*bench) []byte { return fsm.Trim{Timeline: "unfollowed", First: 2}.Encode() },
		"deletion":  func(*bench) []byte { return fsm.DeleteTimeline{Timeline: "unfollowed"}.Encode() },
	} {
		t.Run(name, func(t *testing.T) {
			onBench(t, func(t *testing.T, b *bench) {
				f := b.caughtUp()
				b.apply(b.say("conv", strings.Repeat("x", ResponseBytes), "other"), b.say("unfollowed", "secret", "inbox"))
				synctest.Wait() // the inbox is in the round, after a full response
				b.apply(remove(b))
				_, contents := f.read()
				if !strings.HasPrefix(contents[1], "2:") || !strings.Contains(contents[1], `"Payload":null`) {
					t.Errorf("the inbox has sent %.500s", contents[1])
				}
			})
		})
	}
}

func TestSnapshotWakesSubscriptions(t *testing.T) {
	onBench(t, func(t *testing.T, b *bench) {
		f := b.caughtUp()
		snapshot, err := b.OpenSnapshot()
		if err != nil {
			t.Fatal(err)
		}
		incoming, err := b.store.Receive()
		if err == nil {
			_, err = io.Copy(incoming, snapshot)
		}
		snapshot.Close()
		if err == nil {
			_, err = incoming.Finish()
		}
		if err == nil {
			err = b.InstallSnapshot(incoming)
		}
		if err != nil {
			t.Fatal(err)
		}
		f.want("")
		b.wantReads(3)
	})
}

// The trail is longer than the turns of its priority, so those alone would let the message pass it.
func TestTrailPrecedesLiveMessages(t *testing.T) {
	onBench(t, func(t *testing.T, b *bench) {
		f := b.caughtUp()
		f.requests <- subscribe(TailSubscription{Tag: 4, Timeline: tidemark.RemovalTrail, Priority: HighPriority})
		f.want("4:live")
		b.stall()
		b.wantReads(1)
		b.append(tidemark.RemovalTrail, 20*pageMessages)
		b.append("conv", 1)
		if events, _ := f.read(); !slices.Equal(events[len(events)-2:], []string{"4:live@2000", "1:2-2"}) {
			t.Errorf("got %v", events)
		}
	})
}

func TestNoLiveMessageFollowsARevocation(t *testing.T) {
	onBench(t, func(t *testing.T, b *bench) {
		s := &subscription{topic: &topic{timeline: "conv"}, newest: query.Point{Digest: tidemark.Digest{1}}}
		stream := &tailStream{server: b.server}
		before := stream.needsNoStore(s)
		b.allowOnly("other")
		if after := stream.needsNoStore(s); !before || after {
			t.Errorf("served from memory: %t with the grant, %t without it", before, after)
		}
	})
}

func TestPatientUnsubscribeIsAnsweredWithOtherEvents(t *testing.T) {
	onBench(t, func(_ *testing.T, b *bench) {
		f := b.caughtUp()
		f.requests <- TailRequest{Unsubscribe: []uint64{1}, Patient: true}
		f.want("")
		b.apply(b.say("conv", "a", "inbox"))
		f.want("1:ended 2:2-2")
	})
}

func TestRecentCommitsAreBounded(t *testing.T) {
	t.Parallel()
	for size, fit := range map[int]int{1: maxKeptCommits, maxKeptBytes / 4: 4} {
		var recent recentCommits
		first := recent.keep(&query.Commit{Bytes: size})
		for n := 2; n <= fit+1; n++ {
			recent.keep(&query.Commit{Bytes: size})
			if kept := first.Load() != nil; kept != (n <= fit) {
				t.Fatalf("the first of %d commits of %d bytes is kept: %t", n, size, kept)
			}
		}
	}
}

func (b *bench) randomCommand(random *rand.Rand, timelines []tidemark.TimelineID) []byte {
	id := timelines[random.IntN(len(timelines))]
	head, _ := b.store.Head(id)
	recent := max(head.Last, 2) + 1 - tidemark.SeqID(random.IntN(3))
	switch random.IntN(40) {
	case 0:
		return b.revise(id, recent, "")
	case 1:
		return b.revise(id, recent, "edited")
	case 2:
		return fsm.Trim{Timeline: id, First: recent}.Encode()
	case 3:
		return fsm.DeleteTimeline{Timeline: id}.Encode()
	}
	a := fsm.Append{Draft: b.draft(id)}
	a.Draft.Payload = []byte(strings.Repeat("x", random.IntN(3)))
	if random.IntN(2) == 0 {
		a.Draft.Type, a.Draft.ClientTime = "text", 7
		a.Draft.Attributes = tidemark.Attributes{{Key: tidemark.SilentAttribute, Value: "true"}}
	}
	for _, inbox := range timelines[:3] {
		if inbox != id && random.IntN(2) == 0 {
			a.FanOut.Inboxes = append(a.FanOut.Inboxes, inbox)
		}
	}
	return a.Encode()
}

// Each subscription gets the same events as one that reads the store, also if several commits have waited for it.
func TestLiveEventsAreThoseOfTheStore(t *testing.T) {
	onBench(t, func(t *testing.T, b *bench) {
		b.server.MaxSubscriptions = 10
		model, counted := *b.server, new(bench)
		model.Tails, model.Admission = b.model, counted
		go model.Run(t.Context().Done())
		request := subscribeTo("inbox/a", "inbox/b", "other", "conv/a", "conv/b")
		timelines := []tidemark.TimelineID{"inbox/a", "inbox/b", "inbox/c", "conv/a", "conv/b", "conv/c"}
		live, stored := b.follow(request), b.followAt(&model, request)
		byTag := func(f *follower) string {
			all := slices.Concat(f.read())
			slices.SortStableFunc(all, func(a, b string) int { return int(a[0]) - int(b[0]) })
			return strings.Join(all, "\n")
		}
		random := rand.New(rand.NewPCG(1, 2))
		for step := range 400 {
			if got, want := byTag(live), byTag(stored); got != want {
				t.Fatalf("step %d: got\n%s\nwant\n%s", step, got, want)
			}
			b.stall()
			for range 1 + random.IntN(3) {
				b.apply(b.randomCommand(random, timelines), b.randomCommand(random, timelines))
			}
		}
		if got, all := b.reads.Load(), counted.reads.Load(); got == 0 || got > all/3 {
			t.Errorf("%d of %d pages came from the store", got, all)
		}
	})
}
