package device

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"tidemark"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// withTags has the user in a conversation with one message. The device has not connected yet.
func (w *world) withTags() {
	w.join(group, "writer", 1)
	w.write(group, "bob", 1)
}

// displays requires what an observed window has now, without whether it is loading or has older messages.
func (w *world) displays(o *observed, want string) {
	w.look()
	shown := o.window
	shown.Loading, shown.Older = false, false
	got := strings.Replace(describeWindow(shown), " loading=false older=false", "", 1)
	w.require(got == want, "the window is %s, want %s", got, want)
}

func (w *world) settlesAt(o *observed, want string) {
	w.settle()
	w.displays(o, want)
}

func (w *world) mentioned(unread, next uint64) {
	t := w.ledger.Timelines[group]
	w.require(t.UnreadMentions == unread && t.NextMention == next, "%s", describeTimeline(t.Timeline))
}

func (w *world) storesText(text string, want bool) {
	has, inJSON := false, record.Encode([]byte(text))
	for _, value := range w.store.values {
		has = has || bytes.Contains(value, []byte(text)) || bytes.Contains(value, inJSON)
	}
	w.require(has == want, "the store has %q: %t", text, has)
}

func (w *world) endedWith(id, reason string) {
	op := w.outbox.Operation(group, id)
	w.require(op != nil && op.Reason == reason, "%s is %+v, want %s", id, op, reason)
}

// withLifetime has two messages of the seconds 0 and 50, which live for 100 seconds. It is second 50.
func (w *world) withLifetime() *observed {
	w.withTags()
	w.cluster.logs[group].lifetime = "100"
	w.cluster.clock += 50e9
	w.write(group, "bob", 1)
	w.setClock(50_000)
	all := w.observe(group, View{Count: 9})
	w.settlesAt(all, "[1,2]")
	return all
}

var tagStories = map[string]func(*world){
	"mentions-are-counted": func(w *world) {
		w.withTags()
		w.post(group, "bob", "@alice", "@all")
		w.settle()
		w.mentioned(1, 2)
		w.post(group, "bob", "@carol")
		w.post(group, "bob", "@all")
		w.post(group, "alice#laptop", "@all")
		w.settle()
		w.mentioned(2, 2)
		w.retag(group, 3, "@alice")
		w.settle()
		w.mentioned(3, 2)
		w.revise(group, 2, "")
		w.settle()
		w.mentioned(2, 3)
		w.restart()
		w.do(input{Do: "mark_read", Timeline: group, Last: 3})
		w.mentioned(1, 4)
		w.update(group, DialogUpdate{Muted: new(true)})
		w.sums(tidemark.UnreadTotals{Unread: 1, UnreadDialogs: 1, Mentions: 1, MutedMentions: 1})
		w.settle()
	},
	"reactions-show-at-once-and-count-once": func(w *world) {
		w.withTags()
		w.post(group, "bob", "react/1/👍")
		all := w.observe(group, View{Count: 9})
		w.settlesAt(all, "[1 👍=1]")
		w.require(!w.ledger.Timelines[group].Intervals.Has(2), "the reaction was fetched")
		w.sendTagged(group, "mine", "react/1/👍")
		w.displays(all, "[1 👍=2*]")
		w.fail(true)
		w.deliver(0)
		w.require(len(w.outbox.Operations()) == 0, "the echo has not come")
		w.restart()
		w.displays(all, "[1 👍=2*]")
		w.post(group, "alice#laptop", "react/1/👍")
		w.settlesAt(all, "[1 👍=2*]")
		w.sendTagged(group, "back", "unreact/1/👍")
		w.displays(all, "[1 👍=1]")
		w.show(group)
		w.session.calls = nil
		w.post(group, "carol", "react/1/👍")
		w.post(group, "dave", "react/1/👍")
		w.called("count_tags ack")
		w.displays(all, "[1 👍=3]")
		w.post(group, "dave")
		w.called("ack")
	},
	"a-thread-has-its-own-window-and-mark": func(w *world) {
		w.withTags()
		for _, tag := range []string{"thread/1", "other", "thread/1", "thread/1"} {
			w.post(group, "bob", tag)
		}
		thread := w.observe(group, View{Tag: "thread/1", Count: 9})
		w.settlesAt(thread, "[2,4,5] tagged=3:3:2")
		main := w.observe(group, View{WithoutReplies: true, Count: 9})
		w.settlesAt(main, "[1 replies=3:3:2,3]")
		w.disconnect()
		w.do(input{Do: "mark_tag_read", Timeline: group, Tag: "thread/1", Last: 2})
		w.restart()
		w.displays(main, "[1 replies=3:2:4,3]")
		w.settlesAt(thread, "[2,4,5] tagged=3:2:4")
		w.markTagElsewhere(group, "thread/1", 5)
		w.settlesAt(main, "[1 replies=3:0:0,3]")
		w.submit(Edit, group, "keeps its thread", 2)
		w.retag(group, 3, "thread/1")
		w.retag(group, 4)
		w.settlesAt(thread, "[2,3,4,5] tagged=4:0:0")
		w.displays(main, "[1 replies=4:0:0]")
	},
	"a-page-is-checked-and-overtaken": func(w *world) {
		w.withTags()
		w.post(group, "bob", "media")
		w.settle()
		media := w.observe(group, View{Tag: "media", Count: 9})
		w.look()
		w.serve()
		w.answers[0].GetRead().Messages[0].Payload = []byte("forged")
		w.settlesAt(media, "[2] tagged=1:1:2")
		w.told("damaged " + group + " 0 2")
		links := w.observe(group, View{Tag: "link", Count: 9})
		w.look()
		w.serve()
		w.retag(group, 1, "link")
		w.deliver(0)
		w.settlesAt(links, "[1] tagged=1:1:1")
	},
	"bad-tags-change-nothing": func(w *world) {
		for _, tags := range []string{
			"a\na", "a\n", "a\tb", "thread/01", "thread/1\nthread/2", "react/1/", "react/1/a\nb", "react/1/not silent",
			strings.Repeat("é", 65), strings.Join(strings.Split("abcdefghijklmnopq", ""), "\n"),
		} {
			attributes := map[string]string{tidemark.TagsAttribute: tags}
			op := &Operation{Kind: Append, ID: "m", Timeline: group, Attributes: attributes}
			w.do(input{Do: "submit", Operation: op})
			w.require(len(w.outbox.Operations()) == 0, "the outbox took %q", tags)
		}
	},
	"a-reply-finds-no-other-root-after-a-restore": func(w *world) {
		w.withTags()
		all, backup := w.observe(group, View{Count: 9}), w.cluster.clone()
		w.write(group, "bob", 1)
		w.settle()
		w.sendTagged(group, "reply", "thread/2")
		w.sendTagged(group, "kept", "react/1/a")
		w.sendTagged(group, "taken back", "react/1/b")
		w.settle()
		w.post(group, "alice#laptop", "unreact/1/b")
		w.settle()
		w.restore(backup)
		w.sendTagged(group, "offline", "react/2/a")
		w.write(group, "carol", 1)
		w.settlesAt(all, "[1 a=1*,2]")
		w.endedWith("reply", outbox.Diverged)
		w.endedWith("offline", outbox.Diverged)
	},
	"messages-expire-offline": func(w *world) {
		all := w.withLifetime()
		w.disconnect()
		w.pass(51_000)
		w.displays(all, "[2]")
		w.storesText("text-m1", false)
		w.sums(tidemark.UnreadTotals{Unread: 1, UnreadDialogs: 1, Badge: 1, BadgeDialogs: 1})
		w.now += 50_000
		w.restart()
		w.storesText("text-m2", false)
		w.told("expired "+group+" 1 1", "expired "+group+" 2 2")
		w.cluster.logs[group].title = "a sync brings the preview again"
		w.settlesAt(all, "[]")
		w.sums(tidemark.UnreadTotals{})
		w.cluster.logs[group].first = 3
		w.settle()
	},
	"expired-messages-come-back": func(w *world) {
		all := w.withLifetime()
		w.setClock(999_000)
		w.settlesAt(all, "[]")
		w.setClock(110_000)
		w.settlesAt(all, "[2]")
		w.cluster.logs[group].lifetime = "1000"
		w.settlesAt(all, "[1,2]")
	},
	"messages-expire-after-a-removal": func(w *world) {
		w.withLifetime()
		w.cluster.dismiss(group, tidemark.EventRemoved)
		w.push()
		w.settle()
		w.storesText("text-m2", true)
		w.pass(101_000)
		w.storesText("text-m2", false)
	},
	"copies-in-the-inbox-expire": func(w *world) {
		w.withTags()
		w.write("room", "bob", 1)
		room := w.cluster.logs["room"]
		room.lifetime = "100"
		w.setClock(0)
		w.show("room")
		source := &pb.Source{Timeline: "room", SeqId: 1, Digest: room.entries[0].Digest}
		w.cluster.add(&pb.Message{Timeline: myInbox, MessageId: "m2", Source: source})
		w.push()
		w.settle()
		w.told("arrived inbox/alice 3 m2 text-m2")
		w.disconnect()
		w.pass(101_000)
		w.storesText("text-m2", false)
		room.first = 2
		w.settle()
	},
	"an-edit-expires-with-its-message": func(w *world) {
		w.withLifetime()
		w.revise(group, 1, "")
		w.submit(Edit, group, "refused", 1)
		w.settle()
		w.endedWith("refused", "REDACTED")
		w.disconnect()
		w.submit(Edit, group, "unsent", 1)
		w.submit(Edit, group, "too late", 2)
		edits := w.Outbox()
		w.pass(51_000)
		for _, op := range edits {
			w.storesText(string(op.Payload), op.Target == 2)
		}
		w.cluster.logs[group].first = 3 // the cluster's clock is ahead
		w.settle()
		w.endedWith("too late", "MESSAGE_NOT_FOUND")
		w.pass(51_000)
		w.storesText(string(edits[2].Payload), false)
	},
	"two-views-share-a-page": func(w *world) {
		w.withTags()
		w.post(group, "bob", "react/1/a")
		w.post(group, "bob", "thread/1")
		w.settle()
		w.observe(group, View{Count: 9})
		w.settlesAt(w.observe(group, View{WithoutReplies: true, Count: 9}), "[1 a=1 replies=1:1:3]")
		w.pulled(1)
	},
	"a-restore-takes-back-a-place-in-the-list": func(w *world) {
		w.withTags()
		w.settlesAt(w.observe(group, View{Count: 9}), "[1]")
		backup, before := w.cluster.clone(), w.ledger.Timelines[group].ActivityMillis
		w.cluster.clock += 50e9
		w.write(group, "bob", 1)
		w.settle()
		w.restore(backup)
		// The list comes while the conversation has yet to be compared.
		for w.connect(); !w.Replica.dialogs.HasSynced(); w.pass(100) {
			for len(w.news) > 0 {
				w.deliver(0)
			}
			for ; len(w.requests) > 0; w.answer() {
				if w.requests[0].GetVerify().GetTimeline() == group {
					w.fail(false)
				} else {
					w.serve()
				}
			}
			w.require(w.now < 60_000, "no list has come")
		}
		w.settle()
		after := w.ledger.Timelines[group].ActivityMillis
		w.require(after == before, "the activity is %d, want %d", after, before)
	},
	"what-waits-after-a-restore-expires": func(w *world) {
		w.withLifetime()
		backup := w.cluster.clone()
		w.invite(group, "dave")
		w.submit(Append, group, "mine", 0)
		text := string(w.outbox.Operations()[0].Payload)
		w.settle()
		w.restore(backup)
		w.settle()
		w.endedWith("mine", outbox.ParticipantsChanged)
		w.pass(101_000)
		w.storesText(text, false)
		w.cluster.logs[group].first = 3
		w.settle()
	},
}

// countingStore counts the records that are read.
type countingStore struct {
	Store
	read int
}

func (s *countingStore) Scan(first, last string, visit func(string, []byte) error) error {
	return s.Store.Scan(first, last, func(key string, value []byte) error {
		s.read++
		return visit(key, value)
	})
}

func TestAThreadCostsTheSameAmongManyStoredMessages(t *testing.T) {
	var costs []int
	for _, others := range []int{600, 2400} {
		w := newWorld(script{})
		w.recording = false
		w.withTags()
		w.show("room")
		w.post("room", "bob")
		w.post("room", "bob", "thread/1")
		w.write("room", "bob", others)
		w.settle()
		counted := &countingStore{Store: &w.store}
		w.Replica.ledger.Store = counted
		w.settlesAt(w.observe("room", View{Tag: "thread/1", Count: 20}), "[2] tagged=1:1:2")
		costs = append(costs, counted.read)
	}
	if costs[0] != costs[1] {
		t.Errorf("%v records were read", costs)
	}
}

// The author of a post gets each reaction to it, and is likely to have it on the screen.
func TestALikeCostsTheSameAfterManyStoredOnes(t *testing.T) {
	var costs []int
	for _, earlier := range []int{50, 200} {
		w := newWorld(script{})
		w.recording = false
		w.withTags()
		w.show("room")
		w.post("room", "bob")
		w.settle()
		view := w.observe("room", View{Count: 20})
		like := func(n int) {
			w.post("room", fmt.Sprint("fan", n), "react/1/like")
			w.settlesAt(view, fmt.Sprintf("[1 like=%d]", n))
		}
		for n := range earlier {
			like(n + 1)
		}
		counted := &countingStore{Store: &w.store}
		w.Replica.ledger.Store = counted
		like(earlier + 1)
		costs = append(costs, counted.read)
	}
	if costs[0] != costs[1] {
		t.Errorf("%v records were read", costs)
	}
}
