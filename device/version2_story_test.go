package device

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// chatting has the group with Bob on the screen, by version 2, after one message of the user. It returns a backup.
func (w *world) chatting() *model {
	w.version2 = true
	return w.withBob("hello")
}

// sends requires the kinds of the frames that are on their way to the gateway.
func (w *world) sends(want string) {
	var kinds []string
	for _, f := range w.requests {
		if f.Report != nil {
			kinds = append(kinds, "report")
		}
		if frame := f.ProtoReflect(); f.Request != nil {
			kinds = append(kinds, string(frame.WhichOneof(frame.Descriptor().Oneofs().Get(0)).Name()))
		} else if f.Id != 0 {
			kinds = append(kinds, "confirm")
		}
	}
	w.require(strings.Join(kinds, " ") == want, "the device sends %v, want %s", kinds, want)
}

// roundTrip has the gateway do all requests, and hands the device all that follows in one step.
func (w *world) roundTrip() {
	for len(w.requests) > 0 {
		w.serve()
	}
	frames := slices.Concat(w.answers, w.news)
	if w.answers, w.news = nil, nil; len(frames) > 0 {
		w.do(input{Do: "receive"}, frames...)
	}
}

// queue submits appends whose texts are their ids.
func (w *world) queue(ids ...string) {
	for _, id := range ids {
		w.do(input{Do: "submit", Operation: &Operation{Kind: Append, ID: id, Timeline: group, Payload: []byte(id)}})
	}
}

// sendsAfter requires that nothing leaves for a time, and then some frames.
func (w *world) sendsAfter(millis int64, want string) {
	w.pass(millis - 1)
	w.sends("")
	w.pass(1)
	w.sends(want)
	w.roundTrip()
}

func (w *world) limit() {
	w.serve2(&pb.Problem{Title: "RATE_LIMITED", Status: 429, RetryAfterMillis: new(uint32(300))}, false)
}

// hasAllMarks requires that the cluster has the whole group as stored and read.
func (w *world) hasAllMarks() {
	l := w.cluster.logs[group]
	w.require(l.cursors[me].read == l.last() && l.cursors[me+"#phone"].delivered == l.last(), "the marks are %+v", l.cursors)
}

func (w *world) readAll() {
	w.do(input{Do: "mark_read", Timeline: group, Last: w.cluster.logs[group].last()})
}

var version2Stories = map[string]func(*world){
	"v2-one-round-trip-after-the-hello": func(w *world) {
		w.chatting()
		w.disconnect()
		w.write(group, "bob", 1)
		w.queue("a", "b", "c")
		w.connect()
		w.sends("sync_dialogs subscribe open append append append")
		w.roundTrip()
		w.has(group, "complete=5", "unread=1", "stale=false")
		w.require(len(w.Outbox()) == 0, "the outbox has %v", w.Outbox())
		w.holds("hello text-m1 a b c")
		w.pulled(0)
	},
	"v2-edits-and-large-appends-wait": func(w *world) {
		w.chatting()
		w.disconnect()
		w.queue("a")
		w.act(Edit, "better", 1)
		w.queue("b")
		w.do(input{Do: "submit", Operation: &Operation{Kind: Append, ID: "large", Timeline: "room", Payload: make([]byte, 8193)}})
		w.connect()
		w.sends("sync_dialogs subscribe open append")
		w.do(input{Do: "discard", Timeline: "room", ID: "large"})
		w.holds("better a b")
	},
	"v2-refused-hellos-use-one-attempt": func(w *world) {
		w.configure(func(s *script) { s.MaxAttempts = 2 })
		w.chatting()
		w.disconnect()
		w.queue("a")
		for range 3 {
			w.connect()
			w.disconnect()
		}
		w.holds("hello a")
	},
	"v2-a-backlog-is-skipped-unread": func(w *world) {
		w.configure(func(s *script) { s.MaxBehind = 3 })
		w.chatting()
		w.disconnect()
		w.write(group, "bob", 9)
		w.connect()
		w.sends("sync_dialogs")
		w.events = nil
		w.settle()
		w.neverTold(Arrived)
	},
	"v2-only-a-final-refusal-fails-alone": func(w *world) {
		w.configure(func(s *script) { s.MaxAttempts = 2 })
		w.chatting()
		w.act(Append, reusedID, 0)
		w.queue("a")
		w.submit(Append, group, reusedID, 0)
		w.queue("b")
		w.holds("hello reused a b", "own-m1 MESSAGE_ID_CONFLICT")
		w.queue("c", "d")
		for range 2 { // d is not attempted, and so outlasts c
			w.limit()
			w.roundTrip()
			w.pass(300)
		}
		w.holds("hello reused a b d", "own-m1 MESSAGE_ID_CONFLICT", "c GAVE_UP")
	},
	"v2-when-reports-leave": func(w *world) {
		w.chatting()
		w.write(group, "bob", 1)
		w.roundTrip()
		w.readAll()
		w.sendsAfter(150, "report")
		w.hasAllMarks()
		w.has(group, "delivered=1")
		w.sendsAfter(10_000, "confirm")
		w.has(group, "delivered=2")

		w.queue("a")
		w.roundTrip()
		w.readAll()
		w.sendsAfter(5000, "report")
		w.crowded = true
		w.write(group, "bob", 1)
		w.roundTrip()
		w.sendsAfter(2000, "report")
		w.readAll()
		w.queue("b")
		w.sends("report append")
		w.roundTrip()
		w.do(input{Do: "flush", Confirm: true})
		w.sends("report confirm")
		w.roundTrip()
		w.has(group, "delivered=5")
	},
	"v2-a-failed-report-is-repeated": func(w *world) {
		w.chatting()
		w.write(group, "bob", 1)
		w.roundTrip()
		w.readAll()
		w.pass(150)
		w.fail(false)
		w.confirm()
		w.roundTrip()
		w.has(group, "delivered=1")
		w.sendsAfter(300, "report")
		w.hasAllMarks()
	},
	"v2-a-removal-ends-the-unconfirmed-marks": func(w *world) {
		w.chatting()
		w.write(group, "bob", 1)
		w.roundTrip()
		w.readAll()
		w.sendsAfter(150, "report")
		w.dismiss(group, tidemark.EventRemoved)
		w.do(input{Do: "mark_tag_read", Timeline: group, Tag: "media", Last: 2})
		w.settle()
		w.require(len(w.ledger.Timelines[group].UnsentTags) == 0, "the mark of a tag has stayed")
		w.join(group, "writer", 1)
		w.settle()
		w.has(group, "read=0", "unread=1")
	},
	"v2-a-read-after-a-removal-is-not-sent-after-a-join": func(w *world) {
		w.chatting()
		w.write(group, "bob", 1)
		w.roundTrip()
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.readAll()
		w.settle()
		w.has(group, "left", "unread=0")
		w.join(group, "writer", 1)
		w.settle()
		w.has(group, "read=0", "unread=1")
	},
	"v2-an-open-closes-the-last-one": func(w *world) {
		w.chatting()
		w.join("conv/other", "writer", 1)
		w.settle()
		w.events = nil
		w.do(input{Do: "follow", Timeline: group})
		w.do(input{Do: "follow", Timeline: "conv/other", Priority: OnScreen})
		w.sends("open")
		w.roundTrip()
		w.told("news")
		w.require(!w.session.v2.open[group], "the group is still open")
		w.do(input{Do: "follow", Timeline: "conv/other", Priority: Followed})
		w.sends("subscribe")
		w.roundTrip()
		w.do(input{Do: "follow", Timeline: "conv/other"})
		w.sendsAfter(1000, "unsubscribe")
	},
	"v2-first-messages-come-once": func(w *world) {
		w.version2 = true
		for _, id := range []string{"conv/a", "conv/b"} {
			w.join(id, "writer", 1)
			w.write(id, "bob", 1)
		}
		w.whisper("conv/b")
		w.settle()
		w.write("conv/a", "bob", 1)
		w.write("conv/b", "bob", 1)
		w.settle()
		w.told("arrived conv/a 2 m4 text-m4", "arrived conv/b 3 m5 text-m5")
		w.pulled(0)
	},
	"v2-a-restore-behind-the-gateway": func(w *world) {
		backup := w.chatting()
		w.expel(group, "bob")
		w.act(Append, "secret", 0)
		backup.epoch++
		w.cluster = backup
		clear(w.tails)
		w.queue("a", "b")
		const kept = " PARTICIPANTS_CHANGED"
		w.holds("hello", "secret"+kept, "a"+kept, "b"+kept)
	},
	"v2-an-echo-overtakes-the-participants": func(w *world) {
		w.chatting()
		w.invite(group, "carol")
		w.queue("a")
		w.roundTrip()
		w.sends("report list_participants")
		w.serve()
		w.serve()
		backup := w.cluster.clone()
		w.expel(group, "bob")
		w.queue("secret")
		w.serve()
		slices.Reverse(w.answers[1:])
		w.settle()
		w.restore(backup)
		w.holds("hello a", "secret PARTICIPANTS_CHANGED")
	},
}

// cutEverywhere repeats an exchange. Round n ends the connection after n frames in either direction, by turns with a
// restart, and then checks the settled device. The last round has no frame left.
func (w *world) cutEverywhere(begin func(round int), serve, check func()) {
	for round, more := 0, true; more; round++ {
		begin(round)
		left := round
		for ; left > 0 && len(w.requests) > 0; left-- {
			serve()
		}
		for ; left > 0 && len(w.answers) > 0; left-- {
			w.answer()
		}
		for ; left > 0 && len(w.news) > 0; left-- {
			w.deliver(0)
		}
		more = left == 0
		if w.connected = false; round%2 == 0 {
			w.disconnect()
		} else {
			w.do(input{Do: "restart"})
		}
		for w.connect(); len(w.requests) > 0; { // few steps keep the script short
			w.roundTrip()
		}
		w.settle()
		check()
		w.checkEqual()
	}
}

// diary queues new messages, and checks that the cluster and the app have got each once and in order.
type diary struct {
	*world
	texts []string
}

func (d *diary) add(n int) {
	for range n {
		d.texts = append(d.texts, d.newID())
		d.queue(d.texts[len(d.texts)-1])
	}
}

func (d *diary) check() {
	d.holds("hello " + strings.Join(d.texts, " "))
	d.require(d.shown[group] == uint64(1+len(d.texts)), "the app has got %d", d.shown[group])
}

var cutStories = map[string]func(*world){
	"v2-cuts-in-a-hello": func(w *world) {
		w.chatting()
		d := &diary{world: w}
		w.cutEverywhere(func(int) {
			w.disconnect()
			d.add(2)
			w.connect()
			w.sends("sync_dialogs subscribe open append append")
		}, w.serve, d.check)
	},
	"v2-cuts-around-a-limited-append": func(w *world) {
		w.chatting()
		d := &diary{world: w}
		w.cutEverywhere(func(int) {
			d.add(3)
			w.sends("append append append")
		}, func() {
			if len(w.requests) == 2 {
				w.limit()
			} else {
				w.serve()
			}
		}, d.check)
	},
	"v2-cuts-in-a-report": func(w *world) {
		w.chatting()
		w.cutEverywhere(func(int) {
			w.write(group, "bob", 1)
			w.roundTrip()
			w.readAll()
			w.do(input{Do: "flush", Confirm: true})
			w.sends("report confirm")
		}, w.serve, w.hasAllMarks)
	},
	"v2-cuts-in-an-open": func(w *world) {
		w.chatting()
		w.cutEverywhere(func(int) {
			w.do(input{Do: "follow", Timeline: group})
			w.settle()
			w.cluster.add(&pb.Message{Timeline: group, MessageId: w.newID(), Sender: "bob"}) // it bypasses the inbox
			w.write(group, "bob", 1)
			w.do(input{Do: "follow", Timeline: group, Priority: OnScreen})
			w.sends("open")
		}, w.serve, func() {
			w.require(w.shown[group] == w.cluster.logs[group].last(), "the app has got %d", w.shown[group])
		})
	},
	"v2-cuts-in-a-hello-to-a-restored-cluster": func(w *world) {
		backup := w.chatting()
		w.cutEverywhere(func(round int) {
			w.restore(backup)
			w.invite(group, fmt.Sprint("stranger", round))
			w.queue("secret")
			w.connect()
			w.sends("sync_dialogs subscribe open append")
		}, w.serve, func() {
			w.holds("hello", "secret PARTICIPANTS_CHANGED")
			w.do(input{Do: "discard", Timeline: group, ID: "secret"})
		})
	},
}

// What a device repeats after a restore, and what it holds back, does not depend on the version.
func TestRestoresWithVersion2(t *testing.T) {
	for _, stories := range []map[string]func(*world){restoreStories, recallStories, unverifiedStories} {
		for name, story := range stories {
			t.Run(name, func(t *testing.T) {
				w := newWorld(script{Name: name})
				w.version2 = true
				w.tellStory(t, story)
			})
		}
	}
}

func TestMoreConversationsThanOneRequestTakes(t *testing.T) {
	w := newWorld(script{})
	w.recording, w.version2 = false, true
	w.tellStory(t, func(w *world) {
		w.settle()
		for n := range 300 {
			w.write(fmt.Sprint("conv/", n), "bob", 1)
		}
		w.roundTrip()
		w.require(len(w.requests[0].GetReport().GetMarks()) == 256, "the first frame is %v", w.requests[0])
		for n := range 40 {
			w.do(input{Do: "follow", Timeline: fmt.Sprint("conv/", n), Priority: OnScreen})
		}
		w.settle()
		w.require(len(w.session.v2.open) == 32 && len(w.tails) == 41, "%v are open of %v", w.session.v2.open, w.tails)
		for id, l := range w.cluster.logs {
			w.require(l.cursors[me+"#phone"].delivered == l.last(), "%s was not reported", id)
		}
	})
}
