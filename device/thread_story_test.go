package device

import (
	"fmt"
	"strings"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// withThreads has a collapsed conversation. The user follows the replies 2 and 3 to message 1, and not the reply 5 to
// message 4. It returns the window of the main line.
func (w *world) withThreads() *observed {
	w.withTerms()
	w.observed = nil
	w.collapse(group, true)
	w.settle()
	w.post(group, "bob", "thread/1", "@alice")
	w.post(group, "bob", "thread/1")
	w.write(group, "bob", 1)
	w.post(group, "bob", "thread/4", "@all")
	main := w.observe(group, View{WithoutReplies: true, Count: 9})
	w.settlesAt(main, "[1 replies=2:2:2 following,4 replies=1:1:5]")
	w.has(group, "unread=4", "mentions=1:2", "threads=2[1:2:1]", "newest=4:text-m4")
	return main
}

// at does a step that names a SeqId of the group.
func (w *world) at(seq uint64, do string) { w.do(input{Do: do, Timeline: group, Last: seq}) }

func (w *world) readThread(root, seq uint64) {
	w.do(input{Do: "mark_tag_read", Timeline: group, Tag: fmt.Sprint("thread/", root), Last: seq})
}

// keeps requires a state of the group at once, after a restart, and when the cluster has learnt of it.
func (w *world) keeps(words ...string) {
	for _, then := range []func(){w.restart, w.settle, w.checkEqual} {
		w.has(group, words...)
		then()
	}
}

func (w *world) hasBlocked(want string) {
	w.require(strings.Join(w.Blocks(), " ") == want, "%v are blocked, want %s", w.Blocks(), want)
}

func (w *world) failed() {
	w.require(w.script.Steps[len(w.script.Steps)-1].Fails, "the step has not failed")
}

var threadStories = map[string]func(*world){
	"a-thread-is-read-again-after-a-rewind-elsewhere": func(w *world) {
		w.withThreads()
		w.at(5, "mark_read")
		w.settlesAt(w.observe(group, View{Tag: "thread/1", Count: 9}), "[2,3] tagged=2:0:0")
		w.observed = nil
		w.markUnreadElsewhere(group, 2)
		w.settle()
		w.has(group, "unread=3")
		w.readThread(1, 3)
		w.keeps("unread=1")
	},
	"a-thread-is-read-again-after-an-own-rewind": func(w *world) {
		w.withThreads()
		w.at(5, "mark_read")
		w.settlesAt(w.observe(group, View{Tag: "thread/1", Count: 9}), "[2,3] tagged=2:0:0")
		w.observed = nil
		w.at(2, "mark_unread")
		w.settle()
		w.has(group, "unread=3")
		w.readThread(1, 3)
		w.keeps("unread=1")
	},
	"a-thread-and-the-main-line-are-read-apart": func(w *world) {
		w.withThreads()
		w.disconnect()
		w.at(5, "mark_main_read")
		w.keeps("unread=2", "mentions=1:2")
		w.readThread(1, 2)
		w.keeps("unread=1", "threads=1[1:1:0]")
		w.at(4, "mark_read")
		w.keeps("unread=0", "threads=0[]")
	},
	"the-next-mention-in-a-thread-is-known-at-once": func(w *world) {
		w.withThreads()
		w.at(4, "follow_thread")
		w.settle()
		w.post(group, "bob", "thread/4")
		w.post(group, "bob", "thread/4", "@alice")
		w.post(group, "bob", "thread/4")
		w.post(group, "bob", "thread/4", "@alice")
		w.settle()
		w.disconnect()
		w.readThread(1, 3)
		w.has(group, "mentions=2:7")
		w.readThread(4, 7)
		w.keeps("mentions=1:9")
	},
	"threads-are-followed-and-left": func(w *world) {
		main := w.withThreads()
		w.disconnect()
		w.at(4, "follow_thread")
		w.sendTagged(group, "goodbye", "thread/1")
		w.at(1, "leave_thread")
		w.displays(main, "[1 replies=2:2:2,4 replies=1:1:5 following]")
		w.keeps("unread=2", "threads=0[]")
		w.post(group, "bob", "thread/1")
		w.post(group, "bob", "thread/4")
		w.settle()
		w.has(group, "threads=1[4:1:0]")
		w.post(group, "bob", "thread/1", "@alice")
		w.settle()
		w.has(group, "threads=2[1:1:1,4:1:0]")
		w.at(99, "follow_thread")
		w.failed()
	},
	"a-leave-waits-for-an-earlier-reply": func(w *world) {
		w.withThreads()
		w.sendTagged(group, "goodbye", "thread/1")
		w.at(1, "leave_thread")
		w.fail(false)
		w.settle()
		w.post(group, "bob", "thread/1")
		w.keeps("threads=0[]")
	},
	"an-expired-reply-leaves-the-badge-offline": func(w *world) {
		w.withThreads()
		w.setTimer("100")
		w.post(group, "bob", "thread/4", "@alice")
		w.settle()
		w.disconnect()
		w.pass(101_000)
		w.has(group, "unread=4", "threads=2[1:2:1]")
		w.setClock(0)
		w.settle()
		w.has(group, "unread=5", "threads=3[4:1:1,1:2:1]")
	},
	"the-next-mention-leaves-a-thread-that-is-read-offline": func(w *world) {
		w.withThreads()
		w.disconnect()
		w.post(group, "bob", "@alice") // the dialog tells of it before the inbox does
		w.settle()
		w.disconnect()
		w.readThread(1, 3)
		w.keeps("mentions=1:6")
	},
	"no-reply-becomes-unread-when-threads-open-up": func(w *world) {
		w.withThreads()
		w.collapse(group, false)
		w.settle()
		w.has(group, "unread=2", "newest=5:")
		w.at(1, "mark_main_read")
		w.settle()
		w.has(group, "unread=1")
		w.at(1, "follow_thread")
		w.failed()
	},
	"a-restore-keeps-both-read-marks-apart": func(w *world) {
		w.withThreads()
		backup := w.cluster.clone()
		w.at(2, "mark_read")
		w.at(5, "mark_main_read")
		w.settle()
		w.restore(backup)
		w.keeps("unread=1", "threads=1[1:1:0]")
	},
	"a-level-is-a-mute": func(w *world) {
		w.withTerms()
		w.update(group, DialogUpdate{NotificationLevel: tidemark.NotifyNothing})
		w.failed()
		w.update(group, DialogUpdate{Muted: new(true), NotificationLevel: tidemark.NotifyNamedMentions})
		w.keeps("muted=0", "level=named-mentions")
		w.sums(tidemark.UnreadTotals{Unread: 1, UnreadDialogs: 1})
		w.update(group, DialogUpdate{Muted: new(true)})
		w.settle()
		w.require(w.ledger.Timelines[group].NotificationLevel == tidemark.NotifyMentions, "the level has stayed")
	},
	"only-a-message-ends-a-hide": func(w *world) {
		w.withTerms()
		w.at(0, "hide")
		w.settle()
		w.whisper(group)
		w.cluster.logs[group].first = 3
		w.keeps("hidden")
		w.setTimer("100")
		w.write(group, "bob", 1)
		w.settle()
		w.expire(group, 3)
		w.settle()
		w.require(!w.ledger.Timelines[group].Hidden, "an expiry has hidden it again")
	},
	"no-old-reply-ends-a-hide-when-threads-open-up": func(w *world) {
		w.withTerms()
		w.collapse(group, true)
		w.at(0, "hide")
		w.settle()
		w.disconnect()
		w.post(group, "bob", "thread/1")
		w.collapse(group, false)
		w.settle()
		w.keeps("hidden", "newest=2:")
		w.post(group, "bob", "thread/1")
		w.settle()
		w.require(!w.ledger.Timelines[group].Hidden, "a new reply has not brought it back")
	},
	"the-end-of-a-hide-outlasts-a-restore": func(w *world) {
		w.withTerms()
		w.at(0, "hide")
		w.settle()
		w.write(group, "bob", 1)
		w.settle()
		w.cluster.logs[group].first = 3
		w.whisper(group) // the verify can compare this one, so the device repeats its hide
		w.settle()
		w.restore(w.cluster)
		w.settle()
		w.require(!w.ledger.Timelines[group].Hidden, "the restore has hidden it again")
	},
	"a-trimmed-message-ends-a-late-hide": func(w *world) {
		w.withTerms()
		w.disconnect()
		w.at(0, "hide")
		w.write(group, "bob", 1)
		w.cluster.logs[group].first = 3
		w.settle()
		w.require(!w.ledger.Timelines[group].Hidden, "only this device hides it")
	},
	"a-hide-outlasts-a-removal": func(w *world) {
		all := w.withTerms()
		w.disconnect()
		w.at(0, "hide")
		w.cluster.dismiss(group, tidemark.EventRemoved)
		w.keeps("hidden")
		w.join(group, "writer", 1)
		w.keeps("hidden", "floor=2")
		w.write(group, "bob", 1)
		w.settlesAt(all, "[2]")
	},
	"a-hide-follows-a-leave-at-once": func(w *world) {
		w.withTerms()
		w.do(input{Do: "submit", Operation: &Operation{Kind: Leave, ID: "leave", Timeline: group}})
		w.at(0, "hide")
		w.sends("set_participants update_dialogs")
		w.settle()
		w.require(w.cluster.logs[group].keptHidden == 2, "the cluster lacks the hide")
	},
	"another-device-hides-after-leaving": func(w *world) {
		w.withTerms()
		w.act(Leave, "leave", 0)
		w.storesText("text-m1", true)
		w.cluster.updateDialogs(&pb.DialogUpdate{Timeline: group, HideBeforeSeqId: 2})
		w.push()
		w.settle()
		w.keeps("left", "hidden")
		w.storesText("text-m1", false)
	},
	"a-block-works-offline": func(w *world) {
		all := w.withTerms()
		w.disconnect()
		for _, user := range []string{me, "", "bob#phone"} {
			w.do(input{Do: "block", ID: user})
			w.failed()
		}
		w.do(input{Do: "block", ID: "bob"})
		w.displays(all, "[1 blocked]")
		w.keeps("blocked", "unread=1")
		w.events = nil
		for _, sender := range []string{"bob#phone", "carol"} {
			typing := &pb.GatewayFrame_Signal{Signal: &pb.SignalRequest{Sender: sender}}
			w.do(input{Do: "receive"}, &pb.GatewayFrame{Content: typing})
		}
		w.told("news")
		w.cluster.updateBlocks(nil, []string{"bob"})
		w.settlesAt(all, "[1]")
	},
	"a-blocked-mention-does-not-count": func(w *world) {
		all := w.withTerms()
		w.post(group, "bob", "@alice")
		w.post(group, "carol", "@all")
		w.settlesAt(all, "[1,2,3]")
		w.has(group, "mentions=2:2")
		w.disconnect()
		w.do(input{Do: "block", ID: "bob"})
		w.keeps("unread=3", "mentions=1:3")
		w.post(group, "bob#phone", "@alice")
		w.settle()
		w.has(group, "unread=4", "mentions=1:3")
		w.disconnect()
		w.do(input{Do: "unblock", ID: "bob"})
		w.keeps("unread=4", "mentions=3:2")
	},
	"a-refused-block-fails-alone": func(w *world) {
		w.withTerms()
		w.disconnect()
		w.cluster.updateBlocks([]string{"dave", "erin"}, nil)
		w.do(input{Do: "block", ID: "bob"})
		w.do(input{Do: "block", ID: "carol"})
		w.settle()
		w.hasBlocked("bob dave erin")
		w.told("refused settings/alice INVALID_ARGUMENT")
	},
	"a-block-outlasts-a-restore": func(w *world) {
		w.withTerms()
		backup := w.cluster.clone()
		w.do(input{Do: "block", ID: "bob"})
		w.do(input{Do: "block", ID: "carol"})
		w.settle()
		w.cluster.updateBlocks(nil, []string{"carol"})
		w.settle()
		w.restore(backup)
		w.settle()
		w.hasBlocked("bob")
	},
	"a-restore-brings-back-the-last-listed-blocks": func(w *world) {
		w.withTerms()
		w.do(input{Do: "block", ID: "bob"})
		w.settle()
		backup := w.cluster.clone()
		w.do(input{Do: "unblock", ID: "bob"})
		w.serve()
		w.answer()
		w.restore(backup)
		w.settle()
		w.hasBlocked("bob")
	},
	"v2-cuts-around-marks-and-blocks": func(w *world) {
		w.version2 = true
		w.withThreads()
		w.observed = nil
		var want string
		w.cutEverywhere(func(round int) {
			w.write(group, "bob", 1)
			w.settle()
			w.at(w.cluster.logs[group].last(), "mark_main_read")
			w.do(input{Do: []string{"block", "unblock"}[round%2], ID: "carol"})
			want = []string{"carol", ""}[round%2]
			w.sends("report update_blocks")
		}, w.serve, func() {
			w.has(group, "unread=2", "threads=2[1:2:1]")
			w.hasBlocked(want)
		})
	},
}
