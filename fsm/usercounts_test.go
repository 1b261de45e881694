//go:build !race

package fsm

import (
	"flag"
	"testing"

	"tidemark"
	"tidemark/internal/erasure"
)

const level20Fixture = "testdata/level-20.snapshot"

var writeLevel20 = flag.Bool("write-level-20", false, "write "+level20Fixture+" if it is missing")

// erasingBob returns a cluster in which bob's job has begun at a level, and has done each kind of write twice.
func erasingBob(t *testing.T, level uint32) *bench {
	b := newDialogBench(t, level)
	seq := tidemark.SeqID(1)
	b.next(joinOf("conv/1", "bob", "ann"), sentBy("bob", "conv/1", 1).Encode(), sentBy("bob", "plain", 1).Encode(),
		sentBy("ann", "inbox/bob/calls", 1).Encode(), sentBy("ann", "settings/bob", 1).Encode(),
		Ack{Reader: "bob", Items: []AckItem{{Timeline: "plain", Delivered: &seq}}}.Encode(),
		SetRecipients{Timeline: "plain", Change: tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/bob"}}}.Encode(),
		EraseUser{User: "bob"}.Encode(), RaiseLevel{Level: LevelExactErasures}.Encode())
	for _, id := range []tidemark.MessageID{"first", "second"} {
		for _, write := range [][]byte{
			SetParticipants{Timeline: "conv/1", Change: tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}}}.Encode(),
			SetRecipients{Timeline: "plain", Change: tidemark.RecipientChange{Remove: []tidemark.TimelineID{"inbox/bob"}}}.Encode(),
			Revise{Draft: tidemark.Draft{Timeline: "conv/1", ID: id, ClientTime: tidemark.NoTime}, SeqID: 1, Redact: true}.Encode(),
			Revise{Draft: tidemark.Draft{Timeline: "plain", ID: "same", ClientTime: tidemark.NoTime}, SeqID: 1, Redact: true}.Encode(),
			DeleteCursors{Cursors: []CursorName{{Timeline: "plain", Reader: "bob"}}, IdleSince: tidemark.NoTime}.Encode(),
			DeleteTimeline{Timeline: "inbox/bob/calls"}.Encode(), DeleteTimeline{Timeline: "settings/bob"}.Encode(),
		} {
			b.next(CountErased{User: "bob", Command: write}.Encode())
		}
	}
	return b
}

// endErasure records a wrong count twice, as a leader that has missed some writes does. It returns the audit trail's
// last record, and the number of its records.
func (b *bench) endErasure() (job erasure.Job, record string, records tidemark.SeqID) {
	running, _, err := b.store.Erasure("bob")
	b.succeed(err)
	end := RecordErasure{User: "bob", Version: running.Version, Progress: erasure.Progress{Phase: erasure.Done, Messages: 1}}
	job = b.erasure(Act{ID: "end", Who: "n1", Action: "user.erased", Detail: "wrong", Command: end.Encode()}.Encode()).Job
	b.next(Act{ID: "again", Who: "n1", Action: "user.erased", Detail: "wrong", Command: end.Encode()}.Encode())
	head, err := b.store.Head(tidemark.AuditTrail)
	b.succeed(err)
	m, _, err := b.store.Get(tidemark.AuditTrail, head.Last)
	b.succeed(err)
	return job, string(m.Payload), head.Last
}

func TestLevel20Fixture(t *testing.T) {
	t.Parallel()
	today := erasingBob(t, LevelExactErasures)
	b := storedIn(t, level20Fixture, *writeLevel20, today)
	if !sameButApplied(b.dump(), today.dump()) {
		t.Error("the stored records differ from today's")
	}
	job, record, records := b.endErasure()
	want := erasure.Progress{Phase: erasure.Done, Participations: 1, Messages: 2, Cursors: 1, Recipients: 1, Inboxes: 1}
	if job.Progress != want || !job.Exact || record != "bob, 2 messages: done" || records != 1 {
		t.Errorf("the job is %+v, and the last of %d records %q", job, records, record)
	}
}

func TestAnOlderErasureReportsALowerBound(t *testing.T) {
	t.Parallel()
	job, record, _ := erasingBob(t, LevelExactErasures-1).endErasure()
	if job.Exact || job.Messages != 1 || record != "bob, at least 1 messages: done" {
		t.Errorf("the job is %+v, and its record %q", job, record)
	}
}
