package rpc

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/rpc/tidemarkv1"
)

// This file converts between the words and the messages of the API that several calls have.

// toTimestamp leaves out NoTime.
func toTimestamp(t tidemark.Time) *timestamppb.Timestamp {
	if t == tidemark.NoTime {
		return nil
	}
	return timestamppb.New(t.Go())
}

// timeIfAny leaves out 0, which stands for never.
func timeIfAny(t tidemark.Time) *timestamppb.Timestamp {
	if t == 0 {
		return nil
	}
	return toTimestamp(t)
}

// toMoment leaves out the zero time.
func toMoment(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}
	return timestamppb.New(t)
}

// durationIfAny leaves out a duration that is not positive.
func durationIfAny(d time.Duration) *durationpb.Duration {
	if d <= 0 {
		return nil
	}
	return durationpb.New(d)
}

// tokenIfAny leaves out the zero position.
func tokenIfAny(p tidemark.Position) []byte {
	if p == (tidemark.Position{}) {
		return nil
	}
	return p.Token()
}

// digestIfAny leaves out the zero digest.
func digestIfAny(d *tidemark.Digest) []byte {
	if *d == (tidemark.Digest{}) {
		return nil
	}
	return d[:]
}

func toHistory(h tidemark.History) *tidemarkv1.History {
	return &tidemarkv1.History{ClusterId: h.Cluster.String(), Epoch: h.Epoch}
}

func toTimeline(h *tidemark.Head) *tidemarkv1.Timeline {
	timeline := &tidemarkv1.Timeline{
		Timeline:       string(h.Timeline),
		FirstSeqId:     uint64(h.First),
		LastSeqId:      uint64(h.Last),
		Count:          h.Count(),
		Bytes:          h.Bytes,
		CreatedAt:      toTimestamp(h.CreatedTime),
		LastServerTime: toTimestamp(h.LastTime),
		Digest:         h.Digest[:],
	}
	if h.First > 1 {
		timeline.TrimmedDigest = h.TrimmedDigest[:]
	}
	return timeline
}

// toCursors takes heads, and unread unless it is nil, in parallel with cursors.
func toCursors(cursors []tidemark.Cursor, heads []tidemark.Head, unread []uint64) []*tidemarkv1.Cursor {
	converted := make([]*tidemarkv1.Cursor, len(cursors))
	for i := range cursors {
		converted[i] = toCursor(&cursors[i], &heads[i])
		if unread != nil {
			converted[i].Unread = &unread[i]
			converted[i].FirstSeqId = uint64(heads[i].First)
		}
	}
	return converted
}

func toCursor(c *tidemark.Cursor, h *tidemark.Head) *tidemarkv1.Cursor {
	return &tidemarkv1.Cursor{
		Timeline:       string(c.Timeline),
		Reader:         string(c.Reader),
		DeliveredSeqId: uint64(c.Delivered),
		ReadSeqId:      uint64(c.Read),
		FloorSeqId:     uint64(c.Floor),
		FromSeqId:      uint64(c.From),
		UpdatedAt:      toTimestamp(c.UpdatedTime),
		LastSeqId:      uint64(h.Last),
		LastServerTime: toTimestamp(h.LastTime),

		UnreadMentions: c.Mentions.Unread, NextMentionSeqId: uint64(c.Mentions.Next),
	}
}

// convertAll converts each item. It returns nil for none.
func convertAll[T, R any](items []T, convert func(*T) R) (converted []R) {
	converted = slices.Grow(converted, len(items))
	for i := range items {
		converted = append(converted, convert(&items[i]))
	}
	return converted
}

// namesAs gives each name another type. It returns nil for none.
func namesAs[R, T ~string](names []T) (converted []R) {
	converted = slices.Grow(converted, len(names))
	for _, name := range names {
		converted = append(converted, R(name))
	}
	return converted
}

func timelineIDs(names []string) []tidemark.TimelineID { return namesAs[tidemark.TimelineID](names) }

func principals(names []string) []tidemark.Principal { return namesAs[tidemark.Principal](names) }

func seqIDs(numbers []uint64) (seqs []tidemark.SeqID) {
	for _, n := range numbers {
		seqs = append(seqs, tidemark.SeqID(n))
	}
	return seqs
}

// parseTime refuses what a tidemark.Time cannot hold. A given timestamp never becomes NoTime.
func parseTime(field string, stamp *timestamppb.Timestamp) (tidemark.Time, error) {
	if err := stamp.CheckValid(); err != nil {
		return tidemark.NoTime, tidemark.Invalid(field,
			"is not a valid timestamp: nanos must be 0 to 999999999, and seconds within the years 1 to 9999")
	}
	instant := stamp.AsTime()
	if instant.IsZero() {
		instant = instant.Add(time.Nanosecond) // as much out of range, but not "not given"
	}
	return tidemark.TimeOf(field, instant)
}

// parseExpiry returns 0 for an expires_at that is missing. One that is given never becomes 0.
func parseExpiry(stamp *timestamppb.Timestamp) (tidemark.Time, error) {
	if stamp == nil {
		return 0, nil
	}
	at, err := parseTime("expires_at", stamp)
	if err == nil && at <= 0 {
		err = tidemark.Invalid("expires_at", "must be after 1970")
	}
	return at, err
}

// parseDuration returns 0 for a duration that is missing.
func parseDuration(field string, given *durationpb.Duration) (time.Duration, error) {
	if given != nil && given.CheckValid() != nil {
		return 0, tidemark.Invalid(field, "is not a valid duration")
	}
	return given.AsDuration(), nil
}

// earliest and latest are the bounds of a valid time.
var earliest, latest = tidemark.Time(tidemark.MinTime.UnixNano()), tidemark.Time(tidemark.MaxTime.UnixNano())

// checkTime refuses a time that parseTime would refuse.
func checkTime(field string, t tidemark.Time) error {
	if t >= earliest && t <= latest || t == tidemark.NoTime {
		return nil
	}
	_, err := tidemark.TimeOf(field, t.Go())
	return err
}

// refuseZero refuses a SeqId of 0, which no message has.
func refuseZero(field string, seq uint64) error {
	if seq == 0 {
		return tidemark.Invalid(field, "must be at least 1, the SeqId of the first message")
	}
	return nil
}

// refuseFalse refuses a choice that is given and not made.
func refuseFalse(field string, given bool) error {
	if !given {
		return tidemark.Invalid(field, "must be true if it is given; choose another one instead")
	}
	return nil
}
