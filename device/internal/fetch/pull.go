package fetch

import (
	"slices"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

var syncPriorities = [...]pb.SyncPriority{
	record.Background: pb.SyncPriority_SYNC_PRIORITY_LOW, record.Followed: pb.SyncPriority_SYNC_PRIORITY_NORMAL,
	record.OnScreen: pb.SyncPriority_SYNC_PRIORITY_HIGH,
}

// pulled is a timeline in a pull, which begins after a SeqId.
type pulled struct {
	ledger.Asked
	after, lastStored uint64
}

// Pull asks for what the timelines miss whose turn it is, as soon as any timeline has waited long enough.
func (x *Fetcher) Pull(timelines []*ledger.Timeline) {
	sooner := func(a, b *ledger.Timeline) int { return x.stream.PullAt(a).Compare(x.stream.PullAt(b)) }
	earliest := x.stream.PullAt(slices.MinFunc(timelines, sooner))
	if !x.ledger.IsDue(earliest) {
		return
	}
	timelines = x.inTurn(timelines)
	timelines = timelines[:min(len(timelines), link.MaxPulled)]
	request := &pb.SyncRequest{Reader: x.ledger.Config.User, Limit: link.PullMessages}
	var all []pulled
	for _, t := range timelines {
		have := x.positionOf(t)
		all = append(all, pulled{t.Asked(), have.GetAfterSeqId(), t.LastStored()})
		request.Have = append(request.Have, have)
		x.stream.BeginPull(t)
	}
	x.ledger.Stats.Pulls++
	x.link.Ask(link.Pulling, &pb.DeviceFrame{Request: &pb.DeviceFrame_Sync{Sync: request}}, func(f *pb.GatewayFrame) {
		p := f.GetProblem()
		switch at := slices.IndexFunc(all, func(t pulled) bool { return t.ID == p.GetMetadata()["timeline"] }); {
		case f.GetSync() != nil:
			x.merge(all, f.GetSync())
		case at < 0:
			x.link.Pause(p)
		case !all[at].Current():
		case p.GetTitle() == "PERMISSION_DENIED" && x.stream.ConcludeRemoval(x.ledger.Change(all[at].ID)):
		default:
			all[at].Refused = x.link.FailedFor(x.ledger.Change(all[at].ID), p)
		}
		for _, t := range all {
			x.stream.EndPull(t.Timeline)
		}
	})
}

func (x *Fetcher) positionOf(t *ledger.Timeline) *pb.SyncPosition {
	missing := x.stream.Missing(t)
	start := &pb.SyncPosition_AfterSeqId{AfterSeqId: missing[0].First - 1}
	have := &pb.SyncPosition{Timeline: t.ID, Start: start, Priority: syncPriorities[t.Priority]}
	if x.catchesUp(t) { // one position cannot ask for both, and the app waits for the history
		missing = missing.Without(record.Span(t.Complete+1, record.Everything.Last))
	}
	if len(missing) == 0 {
		start.AfterSeqId, have.CatchUp = t.Complete, x.catchUpOf(t)
	}
	for _, i := range missing {
		have.Only = append(have.Only, &pb.SeqInterval{First: i.First, Last: i.Last})
	}
	return have
}

// merge takes the answer to a pull.
func (x *Fetcher) merge(all []pulled, answer *pb.SyncResponse) {
	x.stream.TakeHistory(answer.GetHistory())
	parts := map[string]*pb.SyncTimeline{}
	for _, part := range answer.GetTimelines() {
		parts[part.GetTimeline().GetTimeline()] = part
	}
	for _, a := range all {
		if !a.Current() {
			continue
		}
		t := x.ledger.Change(a.ID)
		part, floor := parts[t.ID], t.Floor
		if t.Frozen() {
			continue
		}
		x.stream.RaiseFloor(t, max(part.GetTimeline().GetFirstSeqId(), part.GetCursor().GetFloorSeqId()))
		if part.GetCaughtUp().GetSeqId() > a.after {
			x.takeCatchUp(a, part)
			continue
		}
		messages := part.GetMessages()
		x.stream.Fill(t, messages, part.GetPreviousDigest())
		for _, m := range messages {
			x.stream.Take(t, m)
		}
		// The cluster does not have what was announced.
		if len(messages) == 0 && t.Floor == floor && !part.GetHasMore() && (part != nil || !answer.GetHasMore()) {
			t.Doubt = record.Suspected
		}
	}
}
