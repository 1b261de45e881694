package device

import (
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// This file adds the terms of messages to the model. A message expires only when a test says so.

// fixTerms gives a message that was just added its expiry and its thread.
func (m *model) fixTerms(entry *pb.Message, r *pb.AppendRequest) *pb.Message {
	if TagsOf(entry).IsReaction() {
		return entry
	}
	timer, _ := tidemark.ParseTimer("", m.logs[r.Timeline].timer)
	if r.TimerSeconds != nil {
		timer = time.Duration(*r.TimerSeconds) * time.Second
	}
	entry.ExpiresAt, entry.ThreadSeqId = r.ExpiresAt, uint64(TagsOf(entry).Thread)
	if r.ExpiresAt == nil && timer > 0 {
		entry.ExpiresAt = timestamppb.New(entry.ServerTime.AsTime().Add(timer))
	}
	m.noteArrival(m.logs[r.Timeline], entry)
	return entry
}

// isLeftOut reports whether a page without expired messages lacks an entry.
func (l *modelLog) isLeftOut(e *pb.Message) bool {
	if e.Revises != nil {
		return record.IsExpired(l.entries[e.Revises.SeqId-1])
	}
	return record.IsExpired(e) && l.countTag(tidemark.ThreadTag(tidemark.SeqID(e.SeqId))).Count == 0
}

// expire has the cluster redact a message for its timer. One that was recalled gets no further entry.
func (w *world) expire(id string, seq uint64) {
	redact := &pb.ReviseRequest_Redact{Redact: true}
	entry, _ := w.cluster.revise(&pb.ReviseRequest{Timeline: id, SeqId: seq, MessageId: w.newID(), Change: redact})
	if entry != nil {
		entry.Revises.Expired = true
	}
	entries := w.cluster.logs[id].entries
	entries[seq-1] = proto.CloneOf(entries[seq-1])
	entries[seq-1].Revision.Expired = true
	w.push()
}

func (d *dice) useTimers() {
	id, seq := d.somewhere()
	if seq == 0 {
		return
	}
	l := d.cluster.logs[id]
	if d.IntN(2) == 0 {
		l.timer = []string{"", "100", "100", "1000"}[d.IntN(4)]
		return
	}
	for _, e := range l.entries[l.first-1:] {
		if e.ExpiresAt != nil && e.Revises == nil && !e.GetRevision().GetRedacted() && d.IntN(2) == 0 {
			d.expire(id, e.SeqId)
		}
	}
}
