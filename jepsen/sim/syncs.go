package sim

import (
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/jepsen/history"
	"tidemark/rpc/service"
)

// syncer is a device that pulls what is new in several timelines at once, through another node every time. It
// remembers what it has of each timeline, and acknowledges now and then.
//
// What one call shows is recorded as one read of each timeline, all at the same time. Therefore everything that
// holds for pages is checked, and that a timeline which is left out of a complete answer had no news.
type syncer struct {
	*client
	reader tidemark.ReaderID
	acks   *history.Process
	places []*syncPlace
}

// syncPlace is how far a device is in one timeline.
type syncPlace struct {
	timeline tidemark.TimelineID
	process  *history.Process
	last     tidemark.SeqID
	digest   tidemark.Digest
	// op is the read under way.
	op *history.Operation
}

// syncSuffix ends the names of devices that pull.
const syncSuffix = "#sync"

// syncBytes is the budget of a call, which is often too small for what there is.
const syncBytes = 4 << 10

func newSyncer(c *client, recorder *history.Recorder) *syncer {
	// Each device has its own name: a session read without a position must show what its client has seen.
	name := c.name + syncSuffix
	s := &syncer{client: c, reader: tidemark.ReaderID(name), acks: recorder.NewProcess(name)}
	for _, timeline := range c.pool.timelines {
		s.places = append(s.places, &syncPlace{timeline: timeline, process: recorder.NewProcess(name)})
	}
	return s
}

func (s *syncer) sync() {
	node := s.anyNode()
	read := history.Operation{
		Node: node.ID, Kind: history.KindRead, Start: history.FromSeq, Direction: history.Forward, Limit: pageLimit,
	}
	s.chooseLevel(&read)
	request := service.SyncRequest{
		SyncQuery:   query.SyncQuery{Reader: s.reader, MaxBytes: syncBytes, MaxMessages: pageLimit},
		Consistency: s.consistencyOf(&read),
	}
	var acking *history.Operation
	for _, place := range s.places {
		at := query.SyncPosition{Timeline: place.timeline, After: place.last, Class: uint8(s.rng.IntN(3))}
		if place.last > 0 {
			at.Digests = []query.Point{{SeqID: place.last, Digest: place.digest}}
		}
		request.Positions = append(request.Positions, at)
		op := read
		op.Timeline, op.From = string(place.timeline), uint64(place.last)+1
		place.op = place.process.Begin(op)
	}
	if place := s.places[s.rng.IntN(len(s.places))]; place.last > 0 && s.rng.IntN(3) > 0 {
		mark := place.last
		request.Acks.Items = []fsm.AckItem{{Timeline: place.timeline, Delivered: &mark}}
		acking = s.acks.Begin(history.Operation{
			Node: node.ID, Kind: history.KindAck, Reader: string(s.reader),
			Acks: []history.CursorSeen{
				{Timeline: string(place.timeline), Reader: string(s.reader), Delivered: uint64(mark)},
			},
		})
	}
	var page service.SyncPage
	err := s.visit(node, func(ctx context.Context, p *instance) (err error) {
		page, err = p.service.Sync(ctx, &request)
		page.Release()
		return err
	})
	if acking != nil {
		acking.Outcome, acking.Error = outcomeOf(err, false)
		s.acks.End(acking)
	}
	s.show(&page, err)
}

// show records what a call says of each timeline.
func (s *syncer) show(page *service.SyncPage, err error) {
	shown := map[tidemark.TimelineID]*query.SyncTimeline{}
	for i := range page.Timelines {
		shown[page.Timelines[i].Head.Timeline] = &page.Timelines[i]
	}
	for _, place := range s.places {
		op, timeline := place.op, shown[place.timeline]
		op.Outcome = history.OK
		switch {
		case err != nil:
			op.Outcome, op.Error = history.Fail, err.Error()
		case timeline == nil && !page.More: // the timeline ends where the device is
			op.HeadLast, op.Position, op.AppliedIndex = uint64(place.last), page.Position.Index, page.AppliedIndex
		case timeline == nil || len(timeline.Messages) == 0 && timeline.More:
			op.Outcome, op.Error = history.Fail, "left out"
		default:
			showPage(op, &query.Page{
				Messages: timeline.Messages, More: timeline.More, PreviousDigest: timeline.PreviousDigest,
				Head: timeline.Head, Applied: page.AppliedIndex,
			})
			if n := len(timeline.Messages); n > 0 {
				newest := &timeline.Messages[n-1]
				place.last, place.digest = newest.SeqID, newest.Digest
			}
		}
		if op.Outcome == history.OK {
			s.sawAnswer(op, &page.Shown)
		}
		place.process.End(op)
	}
}
