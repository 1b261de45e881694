package device

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"tidemark"
	"tidemark/device/internal/index"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// This file adds tags and lifetimes to the model. It counts anew for each answer.

// modelMillis is where the server times of the model begin.
const modelMillis = 1_800_000_000_000

func (l *modelLog) visible() []*pb.Message { return l.entries[max(l.first, l.cursors[me].floor)-1:] }

func (l *modelLog) countTag(tag string) *pb.TagCount {
	c := &pb.TagCount{Tag: tag}
	for _, e := range l.visible() {
		if !TagsOf(e).Has(tag) || e.GetRevision().GetRedacted() {
			continue
		}
		c.Count, c.LastSeqId, c.ReadSeqId = c.Count+1, e.SeqId, l.cursors[me].tags[tag]
		if record.RootOf(tag) != 0 {
			c.ReadSeqId = max(c.ReadSeqId, l.repliesRead())
		}
		if e.SeqId > c.ReadSeqId && !e.Silent && tidemark.UserOf(e.Sender) != me {
			c.Unread, c.FirstUnreadSeqId = c.Unread+1, cmp.Or(c.FirstUnreadSeqId, e.SeqId)
		}
	}
	return c
}

func (l *modelLog) summaries(seqs ...uint64) (all []*pb.MessageSummary) {
	for _, target := range l.visible() {
		if !slices.Contains(seqs, target.SeqId) {
			continue
		}
		seq, users := tidemark.SeqID(target.SeqId), map[string][]string{}
		for _, e := range l.visible() {
			if r := TagsOf(e).Reaction; r.Target == seq && !target.GetRevision().GetRedacted() {
				if users[r.Key] = record.Without(users[r.Key], tidemark.UserOf(e.Sender)); !r.Removed {
					users[r.Key] = append(users[r.Key], tidemark.UserOf(e.Sender))
				}
			}
		}
		s := &pb.MessageSummary{SeqId: target.SeqId, Replies: l.countTag(tidemark.ThreadTag(seq))}
		for _, key := range slices.Sorted(maps.Keys(users)) {
			if n := uint64(len(users[key])); n > 0 {
				own := slices.Contains(users[key], me)
				s.Reactions = append(s.Reactions, &pb.ReactionCount{Key: key, Count: n, Own: own})
			}
		}
		s.Following = l.collapsed && l.cursors[me].follows[target.SeqId] > 0
		if len(s.Reactions) > 0 || s.Replies.Count > 0 || s.Following {
			all = append(all, s)
		}
	}
	return all
}

func (m *model) countTags(r *pb.CountTagsRequest) (*pb.GatewayFrame_CountTags, string) {
	l := m.log(r.Timeline)
	if l == nil {
		return nil, "TIMELINE_NOT_FOUND"
	}
	answer := &pb.CountTagsResponse{LastSeqId: l.last(), Summaries: l.summaries(r.SeqIds...)}
	for _, tag := range r.Tags {
		answer.Counts = append(answer.Counts, l.countTag(tag))
	}
	return &pb.GatewayFrame_CountTags{CountTags: answer}, ""
}

func (m *model) read(r *pb.ReadRequest, limit uint64) (*pb.GatewayFrame_Read, string) {
	l := m.log(r.Timeline)
	if l == nil {
		return nil, "TIMELINE_NOT_FOUND"
	}
	page := &pb.ReadResponse{Timeline: m.head(r.Timeline), FloorSeqId: l.cursors[me].floor}
	page.Timeline.Digest = m.digest(r.Timeline, l.last())
	forward, entries := r.GetFromSeqId() > 0, slices.Backward(l.visible())
	if forward {
		entries = slices.All(l.visible())
	}
	var seqs []uint64
	for _, e := range entries {
		tags := TagsOf(e)
		if e.SeqId < r.GetFromSeqId() || !forward && e.SeqId >= r.GetBeforeSeqId() ||
			r.WithoutReactions && tags.IsReaction() ||
			r.WithoutExpired && l.isLeftOut(e) ||
			r.WithoutReplies && record.ContentTags(e).Thread != 0 || len(r.Tags) > 0 && !tags.Has(r.Tags[0]) {
			continue
		}
		if uint64(len(seqs)) == min(limit, uint64(r.Limit)) {
			page.HasMore, page.NextSeqId = true, e.SeqId
			break
		}
		seqs = append(seqs, e.SeqId)
	}
	slices.Sort(seqs)
	for _, seq := range seqs {
		page.Messages = append(page.Messages, m.resolve(r.Timeline, seq))
		page.PreviousDigests = append(page.PreviousDigests, m.digest(r.Timeline, seq-1))
	}
	page.Summaries = l.summaries(seqs...)
	return &pb.GatewayFrame_Read{Read: page}, ""
}

// markTags stores only the marks that pass a message.
func (m *model) markTags(l *modelLog, c *modelCursor, marks []*pb.TagMark) {
	for _, mark := range marks {
		if slices.ContainsFunc(l.entries, func(e *pb.Message) bool {
			return TagsOf(e).Has(mark.Tag) && e.SeqId > c.tags[mark.Tag] && e.SeqId <= mark.ReadSeqId
		}) {
			c.tags = maps.Collect(maps.All(c.tags))
			c.tags[mark.Tag], c.version = mark.ReadSeqId, m.nextVersion()
		}
	}
}

func tagged(tags ...string) map[string]string { return must.Get(tidemark.WithTags(nil, tags...)) }

// post has somebody else append a message with tags.
func (w *world) post(id, sender string, tags ...string) {
	w.cluster.append(&pb.AppendRequest{Timeline: id, MessageId: w.newID(), Sender: sender, Attributes: tagged(tags...)})
	w.push()
}

// retag has somebody else edit the tags of a message.
func (w *world) retag(id string, seq uint64, tags ...string) {
	content := &pb.ReviseRequest_Content{Content: &pb.RevisedContent{Attributes: tagged(tags...)}}
	w.cluster.revise(&pb.ReviseRequest{Timeline: id, SeqId: seq, MessageId: w.newID(), Change: content})
	w.push()
}

func (w *world) sendTagged(id, messageID string, tags ...string) {
	op := &Operation{Kind: Append, ID: messageID, Timeline: id, Attributes: tagged(tags...)}
	w.do(input{Do: "submit", Operation: op})
}

func (w *world) markTagElsewhere(id, tag string, seq uint64) {
	w.cluster.updateDialogs(&pb.DialogUpdate{Timeline: id, ReadTags: []*pb.TagMark{{Tag: tag, ReadSeqId: seq}}})
}

// setClock has the device take the cluster's clock to be so many milliseconds after its start.
func (w *world) setClock(millis int64) {
	w.do(input{Do: "set_clock_offset", Offset: modelMillis + millis - w.now})
}

// observed is a window that is looked at again only after a change of its timeline, as that of an app.
type observed struct {
	input
	due    bool
	window Window
}

func (w *world) observe(id string, v View) *observed {
	in := input{Do: "window", Timeline: id, Tag: v.Tag, MainLine: v.WithoutReplies, Last: v.Last, Count: v.Count}
	in.Around, in.After, in.Optimistic = v.Around, v.After, v.Optimistic
	o := &observed{input: in, due: true}
	w.observed = append(w.observed, o)
	return o
}

func (in *input) view() View {
	return View{
		Tag: in.Tag, WithoutReplies: in.MainLine, Last: in.Last, Count: in.Count, Around: in.Around, After: in.After,
		Optimistic: in.Optimistic,
	}
}

func (w *world) wakeObservers(in input, out Output) {
	for _, o := range w.observed {
		o.due = o.due || in.Do == "restart" || out.BlocksChanged || slices.Contains(out.Changed, o.Timeline) ||
			slices.ContainsFunc(out.Events, func(e Event) bool { return e.Timeline == o.Timeline })
	}
}

// look looks at the windows that are due, and reports whether there was one.
func (w *world) look() (some bool) {
	for _, o := range w.observed {
		if o.due {
			o.due, some = false, true
			w.do(o.input)
			o.window = w.lastWindow
		}
	}
	return some
}

func (d *dice) useTags() {
	id, seq := d.somewhere()
	if seq == 0 {
		return
	}
	root := 1 + (seq-1)%3
	tag := []string{fmt.Sprint("thread/", root), fmt.Sprint("thread/", root), "@alice", "@all"}[d.IntN(4)]
	reaction := tidemark.Reaction{Target: tidemark.SeqID(root), Key: fmt.Sprint("k", d.IntN(2))}
	reaction.Removed = d.IntN(3) == 0
	either := []string{tag, reaction.Tag()}[d.IntN(2)]
	switch n := d.IntN(24); {
	case n < 8:
		d.post(id, []string{"bob", "carol", "alice#laptop"}[d.IntN(3)], either)
	case n < 11:
		d.sendTagged(id, d.newID(), either)
	case n < 14:
		d.retag(id, seq, tag)
	case n < 16:
		d.do(input{Do: "mark_tag_read", Timeline: id, Tag: tag, Last: seq})
	case n < 17:
		d.markTagElsewhere(id, tag, seq)
	case n < 18:
		d.cluster.logs[id].lifetime = []string{"", "100", "100", "1000"}[d.IntN(4)]
	case n < 19:
		d.setClock(100_000 + d.Int64N(30))
	default:
		v := []View{{}, {WithoutReplies: true}, {Tag: tag}}[d.IntN(3)]
		v.Count, v.Optimistic = []int{2, 100}[d.IntN(2)], d.ids%2 == 0
		if n >= 22 {
			v.Around, v.After = seq, []int{0, 2, 100}[d.ids%3]
		}
		d.observe(id, v)
	}
}

// checkViews compares the observed windows of a settled device with the cluster.
func (w *world) checkViews() {
	for _, o := range w.observed {
		l := w.cluster.log(o.Timeline)
		if l == nil || l.removed || w.ledger.Timelines[o.Timeline] == nil || !w.link.Up ||
			w.isOutOfReach(o.Timeline) {
			continue
		}
		request := &pb.ReadRequest{
			Timeline: o.Timeline, Start: &pb.ReadRequest_BeforeSeqId{BeforeSeqId: l.last() + 1}, Limit: link.PullMessages,
			WithoutReactions: true, WithoutReplies: o.MainLine, Tags: record.Without([]string{o.Tag}, ""),
			WithoutExpired: true,
		}
		page, _ := w.cluster.read(request, link.PullMessages)
		uncounted := func(m *pb.Message) bool { return !record.IsAloud(m) && o.Tag == "" }
		got, all := o.window, slices.DeleteFunc(page.Read.Messages, uncounted)
		got.Messages = slices.DeleteFunc(slices.Clone(got.Messages), uncounted)
		first, end := placeOf(o.view(), all)
		want := Window{
			Messages: all[first:end], Older: got.Older || first > 0,
			Newer:  end < len(all) || got.Newer && isFull(o.view(), all),
			Tagged: index.TagCountOf(l.countTag(o.Tag)), Summaries: map[uint64]tidemark.MessageSummary{},
		}
		for _, m := range want.Messages {
			if slices.Contains(w.Blocks(), tidemark.UserOf(m.Sender)) {
				want.Blocked = append(want.Blocked, m.SeqId)
			}
		}
		for _, s := range page.Read.Summaries {
			want.Summaries[s.SeqId] = index.SummaryOf(s)
		}
		if t := w.ledger.Timelines[o.Timeline]; l.everQuiet && t.Priority != OnScreen {
			want.Summaries = got.Summaries // only the screen hears of quiet reactions
		}
		w.require(!got.Counting && describeWindow(got) == describeWindow(want), "%s shows %s, counting=%t, want %s",
			record.Encode(o.input), describeWindow(got), got.Counting, describeWindow(want))
	}
}
