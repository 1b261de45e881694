package web

import (
	"encoding/base64"
	"slices"
	"strconv"
	"strings"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// ResumeHeader has the id of the last event that a client got.
	ResumeHeader = "Last-Event-ID"
	// maxTimelines bounds the timelines of one event stream. The id of each event names a place in all of them.
	maxTimelines = 32
)

// Subscriptions are those of an event stream, each with its index as the tag. They move with what is sent, so
// they always say where another stream would have to begin.
type Subscriptions []*pb.TailSubscription

// subscriptions returns what a request asks for. A client that resumes sends its first address again, so its
// last event overrides the start in there.
func (x *exchange) subscriptions() (Subscriptions, error) {
	timelines, starts := x.query["timeline"], x.query["after_seq_id"]
	if x.timeline != "" {
		timelines = []string{x.timeline}
	}
	switch {
	case len(timelines) == 0 || len(timelines) > maxTimelines:
		return nil, tidemark.Invalid("timeline", "must be given 1 to %d times", maxTimelines)
	case len(starts) > 0 && len(starts) != len(timelines):
		return nil, tidemark.Invalid("after_seq_id", "must be given once for each timeline, or not at all")
	}
	all := make(Subscriptions, len(timelines))
	for i, timeline := range timelines {
		if slices.Contains(timelines[:i], timeline) {
			return nil, tidemark.Invalid("timeline", "must name each timeline once")
		}
		all[i] = &pb.TailSubscription{Tag: uint64(i), Timeline: timeline}
		for _, name := range []string{"after_seq_id", "newest", "notify_only", "reader"} {
			texts := x.query[name]
			if name == "after_seq_id" && len(starts) > 0 {
				texts = starts[i : i+1]
			}
			for j, text := range texts {
				if err := setField(all[i].ProtoReflect(), name, text, j > 0); err != nil {
					return nil, err
				}
			}
		}
	}
	if id := x.r.Header.Get(ResumeHeader); id != "" {
		return all, all.resume(id)
	}
	return all, nil
}

// Move says that the client has a timeline up to a message. Its digest may be nil, which keeps a known one.
func (s Subscriptions) Move(tag, seq uint64, digest []byte) {
	if len(digest) == 0 && len(s[tag].GetDigests()) > 0 && s[tag].GetAfterSeqId() == seq {
		return
	}
	s[tag].Start, s[tag].Digests = &pb.TailSubscription_AfterSeqId{AfterSeqId: seq}, nil
	if len(digest) > 0 {
		s[tag].Digests = []*pb.VerifyPoint{{SeqId: seq, Digest: digest}}
	}
}

// EventID returns SEQ or SEQ.DIGEST for each timeline, with commas between them. By the digest a node finds out
// that the client has other messages than the timeline, as after a restore.
func (s Subscriptions) EventID() []byte {
	var id []byte
	for i, one := range s {
		if i > 0 {
			id = append(id, ',')
		}
		id = strconv.AppendUint(id, one.GetAfterSeqId(), 10)
		for _, point := range one.GetDigests() {
			id = base64.RawURLEncoding.AppendEncode(append(id, '.'), point.GetDigest())
		}
	}
	return id
}

// resume is the inverse of EventID.
func (s Subscriptions) resume(id string) error {
	invalid := tidemark.Invalid(ResumeHeader, "must be the id of an event of this address")
	places := strings.Split(id, ",")
	if len(places) != len(s) {
		return invalid
	}
	for i, place := range places {
		number, encoded, hasDigest := strings.Cut(place, ".")
		seq, err := strconv.ParseUint(number, 10, 64)
		digest, digestErr := base64.RawURLEncoding.DecodeString(encoded)
		if err != nil || digestErr != nil || hasDigest && len(digest) != len(tidemark.Digest{}) {
			return invalid
		}
		s.Move(uint64(i), seq, digest)
	}
	return nil
}
