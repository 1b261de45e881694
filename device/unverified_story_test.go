package device

import (
	"tidemark"
	"tidemark/device/internal/outbox"
)

// outsider has Bob write in a group that the user is not in. It returns a backup, and then has the user join.
func (w *world) outsider() *model {
	w.write("conv/b", "bob", 1)
	w.settle()
	w.write("conv/b", "bob", 1)
	w.strangers(group, 1)
	w.settle()
	backup := w.cluster.clone()
	w.join(group, "writer", 1)
	w.sees(group, 9, "[1] loading=false older=false")
	return backup
}

const asksUser = " " + outbox.ParticipantsChanged

var unverifiedStories = map[string]func(*world){
	"a-restore-undoes-a-join": func(w *world) {
		backup := w.outsider()
		w.act(Append, "mine", 0)
		w.restore(backup)
		w.holds("text-m3", "mine"+asksUser)
		w.has(group, "[]", "left")
		w.storeLacks("text-m3")
		w.join(group, "writer", 1)
		w.settle()
		w.do(input{Do: "retry", Timeline: group, ID: "mine"})
		w.holds("text-m3 mine")
		w.sees(group, 9, "[1,2] loading=false older=false")
	},
	"a-restore-undoes-a-join-and-a-removal": func(w *world) {
		backup := w.outsider()
		w.act(Append, "mine", 0)
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.has(group, "[1-2]", "left")
		w.restore(backup)
		w.holds("text-m3", "mine"+asksUser)
		w.storeLacks("text-m3")
	},
	"a-trim-hides-an-undone-join": func(w *world) {
		backup := w.outsider()
		w.act(Append, "mine", 0)
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.restore(backup)
		w.write("conv/b", "bob", 3)
		w.cluster.logs[myInbox].first = w.ledger.Timelines[myInbox].Complete + 1
		w.settle()
		w.holds("text-m3", "mine"+asksUser)
		w.storeLacks("text-m3")
	},
	"a-removal-follows-a-restore": func(w *world) {
		backup := w.withBob("hello", "typo")
		w.act(Edit, "mended", 2)
		w.act(Append, "lost", 0)
		w.act(Append, "oops", 0)
		w.act(Recall, "recall", 5)
		w.restore(backup)
		w.revise(group, 1, "")
		w.dismiss(group, tidemark.EventRemoved)
		w.holds("- typo", "mended"+asksUser, "lost"+asksUser)
		w.has(group, "[]", "left")
	},
	"a-trimmed-inbox-vouches-for-no-message": func(w *world) {
		backup := w.withBob("hello")
		w.act(Append, "lost", 0)
		w.write("conv/b", "bob", 1)
		w.settle()
		w.restore(backup)
		w.write("conv/b", "bob", 5)
		w.cluster.logs[myInbox].first = w.ledger.Timelines[myInbox].Complete + 2
		w.dismiss(group, tidemark.EventRemoved)
		w.holds("hello", "hello"+asksUser, "lost"+asksUser)
	},
	"a-deletion-follows-a-restore": func(w *world) {
		backup := w.withBob("hello")
		w.act(Append, "lost", 0)
		w.restore(backup)
		w.dismiss(group, tidemark.EventRemoved)
		w.cluster.tell(map[string]string{"event": tidemark.EventDeleted, "timeline": group})
		w.remove(group)
		w.holds("hello", "lost"+asksUser)
	},
	"a-trim-follows-a-restore": func(w *world) {
		backup := w.withBob("hello")
		w.act(Append, "lost", 0)
		w.restore(backup)
		w.write(group, "bob", 3)
		w.cluster.logs[group].first = 4
		w.holds("hello text-m1 text-m2 text-m3", "lost"+asksUser)
	},
	"a-trim-is-no-loss": func(w *world) {
		w.withBob("hello", "again")
		w.restore(w.cluster)
		w.cluster.logs[group].first = 3
		w.holds("hello again")
	},
	"a-restore-precedes-the-first-subscription": func(w *world) {
		w.write(group, "bob", 3)
		w.cluster.logs[myInbox].first = 3
		w.connect()
		w.serve()
		w.answer()
		w.restore(w.cluster)
		w.settle()
		w.write(group, "bob", 1)
		w.settle()
		w.told("arrived conv/a 4 m4 text-m4")
	},
}
