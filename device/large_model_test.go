package device

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// This file adds quiet reactions, channels and catching up to the model.

// From firstLargeSeed on, every random script has them.
const firstLargeSeed = 1_000_000

func isAboutGaps(f *pb.DeviceFrame) bool {
	isNew := func(f *pb.Follow) bool { return f.GetWithoutReactions() || f.GetBackground() }
	return isNew(f.GetOpen().GetFollow()) || slices.ContainsFunc(f.GetSubscribe().GetTimelines(), isNew) ||
		slices.ContainsFunc(f.GetSync().GetHave(), func(p *pb.SyncPosition) bool { return p.CatchUp != nil })
}

func addScale(d *pb.Dialog, l *modelLog) {
	d.Channel, d.QuietReactions = l.channel, l.quiet
	if l.quiet {
		d.ReactionLimits = &pb.ReactionLimits{Keys: []string{"k0", "k1"}, PerUser: 2}
	}
}

// lastDelivered returns the SeqId that every device must reach.
func (l *modelLog) lastDelivered() uint64 { return cmp.Or(l.lastLoud, l.last()) }

func (m *model) noteGap(entry *pb.Message) {
	l := m.logs[entry.Timeline]
	if l.everQuiet && l.lastLoud > 0 && l.lastLoud < entry.SeqId-1 {
		entry.Gap = &pb.Gap{AfterSeqId: l.lastLoud, Digest: m.digest(entry.Timeline, entry.SeqId-1)}
	}
	if !l.quiet || !TagsOf(entry).IsReaction() {
		l.lastLoud = entry.SeqId
	}
}

func isMine(m *pb.Message) bool { return tidemark.UserOf(m.Sender) == me }

// hasFanOut reports whether the user is among the recipients of a timeline.
func hasFanOut(id string) bool {
	return strings.HasPrefix(id, "conv/") || strings.HasPrefix(id, "room/")
}

func (m *model) reachesInbox(entry *pb.Message) bool {
	switch l := m.logs[entry.Timeline]; {
	case !hasFanOut(entry.Timeline):
		return false
	case l.removed:
		return entry.GetRevises().GetRedacted()
	case l.lastLoud < entry.SeqId:
		return isMine(entry) || isMine(l.entries[TagsOf(entry).Reaction.Target-1])
	case l.channel && l.role != "" && !TagsOf(entry).Has("@"+me):
		l.undelivered = entry.SeqId
		return false
	}
	return true
}

// withoutQuiet returns a dialog, which may be nil, without what the newest quiet reactions have changed.
func (m *model) withoutQuiet(d *pb.Dialog) *pb.Dialog {
	if l := m.logs[d.GetTimeline()]; l != nil && l.quiet {
		d = proto.CloneOf(d)
		d.LastSeqId, d.Digest = min(d.LastSeqId, l.lastLoud), nil
	}
	return d
}

// catchUp looks at up to limit entries from a SeqId on.
func (m *model) catchUp(part *pb.SyncTimeline, c *pb.CatchUp, from, limit uint64) {
	id, last := part.Timeline.Timeline, min(c.LastSeqId, part.Timeline.LastSeqId)
	if part.HasMore = from+limit <= last; from > last {
		return
	}
	isReaction := func(e *pb.Message) bool { return e.Revises == nil && record.ContentTags(e).IsReaction() }
	isEvent := func(e *pb.Message) bool { return e.Type == tidemark.ParticipationType || e.GetSource().GetGone() }
	var count uint64
	for seq := from; seq <= last; seq++ {
		if e := m.resolve(id, seq); e.Revises == nil && !isReaction(e) && !isEvent(e) {
			count++
		}
	}
	end := &pb.CaughtUp{SeqId: min(last, from+limit-1)}
	end.Digest, end.Skipped = m.digest(id, end.SeqId), c.SkipAbove != nil && (*c.SkipAbove == 0 || count > *c.SkipAbove)
	part.CaughtUp = end
	for seq, sent := from, false; seq <= end.SeqId; seq++ {
		e, previous := m.resolve(id, seq), m.digest(id, seq-1)
		if sent {
			previous = nil
		}
		sent = isEvent(e) || !end.Skipped && (!isReaction(e) || isMine(e))
		if e.Revises != nil {
			target := m.logs[cmp.Or(e.GetSource().GetTimeline(), id)].entries[e.Revises.SeqId-1]
			later := c.NewestStored != nil && target.ServerTime.AsTime().After(c.NewestStored.AsTime())
			sent = !e.Revises.Superseded && !(end.Skipped && later)
		}
		if sent {
			part.Messages, end.PreviousDigests = append(part.Messages, e), append(end.PreviousDigests, previous)
		}
	}
}

// countsInstead reports whether a subscription leaves an entry out. An open conversation then gets the new count.
func (w *world) countsInstead(id string, seq uint64) bool {
	l, follow := w.cluster.logs[id], w.session.follows[id]
	target := uint64(TagsOf(l.entries[seq-1]).Reaction.Target)
	if !follow.GetWithoutReactions() || target == 0 {
		return false
	}
	if w.session.v2.open[id] {
		shared := &pb.MessageSummary{SeqId: target}
		for _, s := range l.summaries(target) {
			for _, c := range s.Reactions {
				shared.Reactions = append(shared.Reactions, &pb.ReactionCount{Key: c.Key, Count: c.Count})
			}
		}
		news := &pb.Reacted{Timeline: id, LastSeqId: l.last(), Summaries: []*pb.MessageSummary{shared}}
		if seq <= follow.AfterSeqId {
			news.Summaries, news.Incomplete = nil, true
		}
		w.news = append(w.news, &pb.GatewayFrame{Content: &pb.GatewayFrame_Reacted{Reacted: news}})
	}
	return true
}

// noticePosts tells of the new entries of the channels that the session does not follow.
func (w *world) noticePosts() {
	for _, id := range slices.Sorted(maps.Keys(w.cluster.logs)) {
		last := w.cluster.logs[id].undelivered
		if _, follows := w.tails[id]; last > w.session.posted[id] && (!follows || w.session.v2 == nil) {
			w.news = append(w.news, dialogsChanged(false))
		}
		w.session.posted[id] = last
	}
}

// mayCross reports whether the app may miss an entry without an event. A redacted reaction has lost its tag.
func (w *world) mayCross(l *modelLog, e *pb.Message) bool {
	leavesOut := w.config.MaxBehind > 0 || l.everQuiet
	return leavesOut && (TagsOf(e).IsReaction() || e.Silent && e.GetRevision().GetRedacted())
}

// checkRecalls checks that a conversation that the user has left shows no recalled text.
func (w *world) checkRecalls(id string) {
	t, l := w.ledger.Timelines[id], w.cluster.logs[id]
	if !t.Left || w.cluster.epoch > 1 {
		return
	}
	for _, m := range append(w.ledger.Read(t, record.Everything), t.Newest) {
		w.require(len(m.GetPayload()) == 0 || !l.entries[m.SeqId-1].GetRevision().GetRedacted(), "recalled: %v", m)
	}
}

// like has so many other users react to a message.
func (w *world) like(id string, seq uint64, users int) {
	for range users {
		w.post(id, fmt.Sprint("fan", w.ids), likeOf(seq))
	}
}

func likeOf(seq uint64) string {
	return tidemark.Reaction{Target: tidemark.SeqID(seq), Key: "k0"}.Tag()
}

func (l *modelLog) setQuiet(quiet bool) { l.quiet, l.everQuiet = quiet, true }

// enlarge gives a script a cluster and gateways with large conversations.
func (d *dice) enlarge() {
	d.tags, d.terms, d.newer, d.version2 = true, true, true, true
	d.cluster.upgrading = false
	d.configure(func(s *script) { s.MaxBehind = []uint64{0, 3, 6}[d.IntN(3)] })
	for _, id := range []string{"conv/b", "conv/c"} {
		d.join(id, "writer", 1)
		d.cluster.logs[id].setQuiet(true)
	}
}

func (d *dice) useScale() {
	id, seq := d.somewhere()
	switch l, n := d.cluster.log(id), d.IntN(12); {
	case seq == 0:
	case n < 8:
		d.like(id, seq, 1+d.IntN(5))
	case l.role == "" || d.cluster.dialogs()[id] == nil:
	case n < 9:
		l.setQuiet(!l.quiet)
	case !d.harsh: // the model's deletions leave a participant without a dialog
		l.channel = !l.channel
	}
}

// checkLiveCounts checks the windows of an open conversation, whose counts race with its messages.
func (d *dice) checkLiveCounts() {
	const id = "conv/b"
	d.observed = nil
	d.observe(id, View{Count: 100})
	d.do(input{Do: "follow", Timeline: id, Priority: OnScreen})
	for range 8 {
		d.write(id, "bob", 1)
		d.post(id, []string{"bob", "alice#laptop"}[d.IntN(2)], likeOf(d.cluster.logs[id].last()))
		for range d.IntN(8) {
			d.look()
			d.network()
		}
	}
	d.settle()
	d.checkViews()
}
