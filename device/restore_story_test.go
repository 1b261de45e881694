package device

import (
	"slices"
	"strings"

	"tidemark"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// listParticipants has the user and the others. Each of those has its own time of joining.
func (m *model) listParticipants(id string) (*pb.ListParticipantsResponse, string) {
	l := m.log(id)
	if l == nil {
		return nil, "TIMELINE_NOT_FOUND"
	}
	page := &pb.ListParticipantsResponse{RecipientsVersion: l.version, Conversation: &pb.Conversation{FanOut: true}}
	if l.role != "" {
		page.Participants = append([]*pb.Participant{{User: me, FirstSeqId: l.first}}, l.others...)
	}
	if l.versioned {
		page.Conversation.Version = l.version
	}
	return page, ""
}

func (m *model) participantsVersion(id string) *uint64 {
	if l := m.logs[id]; l != nil && l.versioned {
		return new(l.version)
	}
	return nil
}

// withVersionedBob is withBob in a cluster that reports the version of the participants.
func (w *world) withVersionedBob(ids ...string) *model {
	w.withBob()
	w.cluster.logs[group].versioned = true
	for _, id := range ids {
		w.act(Append, id, 0)
	}
	return w.cluster.clone()
}

// invite adds somebody else to a conversation, and expel removes that one.
func (w *world) invite(id, user string) {
	l := w.cluster.logs[id]
	l.others = append(slices.Clone(l.others), &pb.Participant{User: user, FirstSeqId: l.last() + 1})
	l.version++
}

func (w *world) expel(id, user string) {
	l := w.cluster.logs[id]
	l.others = slices.DeleteFunc(slices.Clone(l.others), func(p *pb.Participant) bool { return p.User == user })
	l.version++
}

// withBob has the user in a group with Bob, where it has written some messages. It returns a backup.
func (w *world) withBob(ids ...string) *model {
	w.configure(func(s *script) { s.ConditionalEdits = true })
	w.settle()
	w.join(group, "writer", 1)
	w.invite(group, "bob")
	w.show(group)
	for _, id := range ids {
		w.act(Append, id, 0)
	}
	return w.cluster.clone()
}

// act submits an operation whose text is its id, and lets it arrive if there is a connection.
func (w *world) act(kind Kind, id string, target uint64) {
	op := &Operation{Kind: kind, ID: id, Timeline: group, Target: target}
	if record.Writes(op) {
		op.Payload = []byte(id)
	}
	if w.do(input{Do: "submit", Operation: op}); w.connected {
		w.settle()
	}
}

// holds requires the texts of the cluster's messages, with "-" for a redacted one, and what the outbox has.
func (w *world) holds(texts string, outbox ...string) {
	w.settle()
	var got, kept []string
	for _, m := range w.cluster.logs[group].entries {
		if m.GetRevision().GetRedacted() {
			got = append(got, "-")
		} else if m.Revises == nil {
			got = append(got, string(m.Payload))
		}
	}
	for _, op := range w.outbox.Operations() {
		kept = append(kept, string(op.Payload)+" "+op.Reason)
	}
	w.require(strings.Join(got, " ") == texts && slices.Equal(kept, outbox), "the cluster has %q, and the outbox %q",
		got, kept)
}

func (w *world) lists() (times int) {
	for _, s := range w.script.Steps {
		for _, frame := range s.Sent {
			times += strings.Count(string(frame), "list_participants")
		}
	}
	return times
}

var restoreStories = map[string]func(*world){
	"a-restore-brings-back-a-removed-user": func(w *world) {
		backup := w.withBob("hello", "password", "typo")
		w.require(w.lists() == 1, "the same participants were listed %d times", w.lists())
		w.expel(group, "bob")
		w.act(Recall, "recall", 2)
		w.act(Edit, "mended", 3)
		w.act(Append, "secret", 0)
		w.restore(backup)
		w.act(Append, "offline", 0)
		const kept = " " + outbox.ParticipantsChanged
		w.holds("hello - typo", "mended"+kept, "secret"+kept, "offline"+kept)
		w.connected = false
		w.do(input{Do: "restart"})
		w.do(input{Do: "retry", Timeline: group, ID: "mended"})
		w.do(input{Do: "discard", Timeline: group, ID: "offline"})
		w.holds("hello - mended", "secret"+kept)
	},
	"a-removal-is-repeated-after-a-restore": func(w *world) {
		backup := w.withBob("hello")
		w.expel(group, "bob")
		w.act(Append, "secret", 0)
		w.restore(backup)
		w.expel(group, "bob")
		w.holds("hello secret")
	},
	"an-edit-reveals-a-removal-by-its-version": func(w *world) {
		backup := w.withVersionedBob("typo", "hello")
		w.act(Edit, "mended", 1)
		w.require(w.lists() == 1, "the same participants were listed %d times", w.lists())
		w.expel(group, "bob")
		w.act(Edit, "secret", 2)
		w.restore(backup)
		const kept = " " + outbox.ParticipantsChanged
		w.holds("typo hello", "mended"+kept, "secret"+kept)
	},
	"a-gateways-hash-equals-that-of-a-list": func(w *world) {
		backup := w.withVersionedBob("hello")
		w.expel(group, "bob")
		w.act(Append, "secret", 0)
		w.restore(backup)
		w.expel(group, "bob")
		w.holds("hello secret")
	},
	"an-equal-version-proves-nothing-after-a-restore": func(w *world) {
		w.withVersionedBob("hello")
		w.invite(group, "carol")
		backup := w.cluster.clone()
		w.expel(group, "bob")
		w.act(Append, "secret", 0)
		w.restore(backup)
		w.expel(group, "carol")
		w.holds("hello", "secret "+outbox.ParticipantsChanged)
	},
	"another-removal-after-a-restore": func(w *world) {
		w.withBob("hello")
		w.invite(group, "carol")
		backup := w.cluster.clone()
		w.expel(group, "bob")
		w.act(Append, "secret", 0)
		w.restore(backup)
		w.expel(group, "carol")
		w.holds("hello", "secret "+outbox.ParticipantsChanged)
	},
	"an-unanswered-message-waits-after-a-restore": func(w *world) {
		backup := w.withBob("hello")
		w.expel(group, "bob")
		w.submit(Append, group, "secret", 0)
		w.serve()
		w.restore(backup)
		w.holds("hello", "own-m1 "+outbox.ParticipantsChanged)
	},
	"a-restore-brings-back-a-recipient": func(w *world) {
		w.write(group, "bob", 1)
		w.invite(group, "bob")
		w.show(group)
		backup := w.cluster.clone()
		w.act(Append, "plain", 0)
		w.restore(backup)
		w.holds("text-m1 plain")
		w.expel(group, "bob")
		w.act(Append, "secret", 0)
		w.restore(backup)
		w.holds("text-m1", "plain "+outbox.ParticipantsChanged, "secret "+outbox.ParticipantsChanged)
	},
	"edits-and-recalls-outlast-a-restore": func(w *world) {
		backup := w.withBob("a", "b", "c", "d", "e", "f")
		w.act(Append, "g", 0)
		w.act(Append, "h", 0)
		w.act(Append, "i", 0)
		w.act(Append, "j", 0)
		w.act(Edit, "a2", 1)
		w.act(Edit, "a3", 1)
		w.act(Edit, "b2", 2)
		w.act(Recall, "recall-f", 6)
		w.act(Edit, "g2", 7)
		w.act(Recall, "recall-h", 8)
		w.revise(group, 5, "") // a moderator's
		w.settle()
		w.restore(backup)
		w.act(Edit, "b3", 2)
		w.act(Recall, "recall-i", 9)
		w.act(Edit, "j2", 10)
		w.write(group, "bob", 4)
		w.revise(group, 6, "") // the operator was quicker
		w.holds("a3 b3 c d - - text-m2 text-m3 text-m4 text-m5 g2 j2")
	},
	"a-recall-waits-for-its-lost-message": func(w *world) {
		backup := w.withBob("hello")
		laptop := &pb.AppendRequest{Timeline: group, MessageId: "old", Sender: "alice#laptop", Payload: []byte("oops")}
		w.cluster.append(laptop)
		w.write(group, "alice#laptop", 1)
		w.settle()
		w.act(Recall, "recall", 2)
		w.restore(backup)
		w.act(Edit, "edit", 3)
		w.holds("hello", "edit "+outbox.Diverged)
		w.write(group, "alice#laptop", 2)
		w.cluster.append(laptop)
		w.push()
		w.do(input{Do: "retry", Timeline: group, ID: "edit"})
		w.holds("hello text-m2 text-m3 -", "edit "+outbox.Diverged)
	},
	"leaving-outlasts-a-restore": func(w *world) {
		backup := w.withBob("hello", "password")
		w.act(Recall, "recall", 2)
		w.act(Leave, "bye", 0)
		w.restore(backup)
		w.holds("hello -")
		w.require(w.cluster.refuses(group), "the user is back")
		w.do(input{Do: "forget", Timeline: group})
		w.restore(backup)
		w.settle()
		w.require(w.cluster.refuses(group), "the user is back in what it has forgotten")
		w.restore(w.cluster)
		w.join(group, "writer", 1)
		w.settle()
		w.require(!w.cluster.refuses(group), "the device has undone a new join")
	},
	"an-undone-removal-is-told": func(w *world) {
		backup := w.withBob("hello")
		w.act(Append, "late", 0)
		w.dismiss(group, tidemark.EventRemoved)
		w.settle()
		w.events = nil
		w.restore(backup)
		w.holds("hello", "late "+outbox.ParticipantsChanged)
		w.told("joined conv/a writer 1")
	},
	"hiding-outlasts-a-restore": func(w *world) {
		backup := w.withBob("hello")
		w.do(input{Do: "hide", Timeline: group})
		w.settle()
		w.restore(backup)
		w.settle()
		w.has(group, "floor=2", "hidden")
		w.write(group, "bob", 1)
		w.settle()
		w.do(input{Do: "clear", Timeline: group})
		w.settle()
		w.restore(backup)
		w.write(group, "carol", 1)
		w.sees(group, 9, "[1,2] loading=false older=false")
	},
}

// left has the user in a group with a message of Bob, until a function has removed it.
func (w *world) left(remove func()) {
	w.settle()
	w.join(group, "writer", 1)
	w.write(group, "bob", 1)
	w.settle()
	remove()
	w.settle()
}

func (w *world) removeSaying(key, value string) {
	l := w.cluster.logs[group]
	l.role, l.removed, l.cursors = "", true, map[string]modelCursor{}
	w.cluster.tell(map[string]string{"event": tidemark.EventRemoved, "timeline": group, key: value})
	w.push()
}

var recallStories = map[string]func(*world){
	"what-no-recall-reaches-is-dropped": func(w *world) {
		w.left(func() { w.removeSaying("missed_seq_id", "1") })
		w.has(group, "[1-1]")
		w.left(func() { w.removeSaying("missed_seq_id", "3") })
		w.storeLacks("text-m")
		w.join(group, "writer", 1)
		w.sees(group, 9, "[1,2] loading=false older=false")
		w.removeSaying("recalls", "none")
		w.settle()
		w.storeLacks("text-m")
	},
	"a-recall-in-a-trimmed-inbox": func(w *world) {
		w.left(func() { w.dismiss(group, tidemark.EventRemoved) })
		w.disconnect()
		w.revise(group, 1, "")
		w.cluster.logs[myInbox].first = w.cluster.logs[myInbox].last() + 1
		w.settle()
		w.storeLacks("text-m1")
	},
	"a-recall-that-was-trimmed": func(w *world) {
		w.left(func() {
			w.disconnect()
			w.revise(group, 1, "")
			w.dismiss(group, tidemark.EventRemoved)
			w.cluster.logs[group].first = 3
		})
		w.storeLacks("text-m1")
	},
	"a-recall-overtakes-its-message-before-a-removal": func(w *world) {
		w.left(func() {
			w.write(group, "bob", 12)
			w.revise(group, 8, "") // the entries 7 and 14 need a pull: their digests do not fit those of the inbox
			for len(w.news) > 0 {
				w.deliver(0)
			}
			w.syncLimit = 1
			w.until(func() bool { return w.ledger.Timelines[group].Complete == 13 })
			w.dismiss(group, tidemark.EventRemoved)
		})
		w.has(group, "[1-13]", "left")
		w.storeLacks("text-m8")
	},
	"a-recall-of-a-stored-message-overtakes-its-preview": func(w *world) { w.recallBeforePreview(6) },
	"a-recall-of-a-parked-message-overtakes-its-preview": func(w *world) { w.recallBeforePreview(7) },
	"a-recall-after-a-removal-and-a-restore": func(w *world) {
		w.left(func() { w.dismiss(group, tidemark.EventRemoved) })
		w.restore(w.cluster)
		w.settle()
		w.has(group, "[1-1]")
		w.revise(group, 1, "")
		w.settle()
		w.storeLacks("text-m1")
	},
	"a-push-is-recalled": func(w *world) {
		w.settle()
		w.pushTo(myInbox, &pb.Message{Payload: []byte("your code")})
		w.pushTo(myInbox, &pb.Message{Payload: []byte("welcome")})
		for _, text := range []string{"your new code", ""} {
			w.settle()
			w.revise("push", 1, text)
			entry := w.cluster.logs["push"].entries[w.cluster.logs["push"].last()-1]
			source := &pb.Source{Timeline: "push", SeqId: entry.SeqId, Digest: entry.Digest}
			w.cluster.add(&pb.Message{Timeline: myInbox, MessageId: entry.MessageId, Source: source})
			w.push()
		}
		w.settle()
		w.told("revised inbox/alice 1 your code to")
		w.storeLacks("code")
	},
}

// recallBeforePreview recalls the last message while its preview is in flight, and then removes the user. The entry 7
// needs a pull, because its digest does not fit that of the inbox.
func (w *world) recallBeforePreview(last uint64) {
	deliverAll := func() {
		for len(w.news) > 0 {
			w.deliver(0)
		}
	}
	w.left(func() {
		w.write(group, "bob", int(last)-1)
		w.join(group, "moderator", 1)
		deliverAll()
		w.until(func() bool {
			return slices.ContainsFunc(w.answers, func(f *pb.GatewayFrame) bool { return f.GetListCursors() != nil })
		})
		w.revise(group, last, "")
		deliverAll()
		for len(w.answers) > 0 {
			w.answer()
		}
		w.dismiss(group, tidemark.EventRemoved)
		deliverAll()
	})
	newest := w.ledger.Timelines[group].Newest
	w.require(newest.GetSeqId() == 6 && (last > 6 || len(newest.GetPayload()) == 0), "the list shows %v", newest)
}
