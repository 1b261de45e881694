package switchboard

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// follow takes changes of what a gateway follows. One that follows too much gets all signals from then on.
func (l *line) follow(changes []*pb.WatchChange) {
	if l.follows == nil || len(l.follows) > tidemark.MaxGatewayWatches {
		l.follows = nil
		return
	}
	for _, c := range changes {
		if c.GetEnded() {
			delete(l.follows, c.GetTimeline())
		} else {
			l.follows[c.GetTimeline()] = struct{}{}
		}
	}
}

func (l *line) needsSignalsOf(timeline string) bool {
	_, follows := l.follows[timeline]
	return follows || l.follows == nil
}

// route passes the signals of a gateway to those that have a follower. An invalid one is a device's, so it ends no
// stream.
func (b *Board) route(from *line, signals []*pb.PassedSignal, has func(tidemark.Verbs, tidemark.TimelineID) bool) {
	signals = slices.DeleteFunc(signals, func(passed *pb.PassedSignal) bool {
		id, valid := conversationOf(passed.GetSignal())
		return !valid || !has(tidemark.VerbTail, id)
	})
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, passed := range signals {
		signal, size := passed.GetSignal(), proto.Size(passed)
		k := b.signals.add(signal, size, b.clock())
		k.lines = append(k.lines, from.number)
		for l := range b.lines {
			switch {
			case l == from && passed.GetSession() != 0 && l.reserve(size):
				l.next.Returned = append(l.next.Returned, passed)
			case l.needsSignalsOf(signal.GetTimelines()[0]) && k.goesTo(l):
				l.next.Signals = append(l.next.Signals, signal)
			}
		}
	}
}

func conversationOf(signal *pb.SignalRequest) (id tidemark.TimelineID, valid bool) {
	if len(signal.GetTimelines()) != 1 || len(signal.GetPayload()) > tidemark.MaxSignalBytes {
		return "", false
	}
	id = tidemark.TimelineID(signal.GetTimelines()[0])
	like := tidemark.Draft{Timeline: id, ID: "signal", Sender: signal.GetSender(), Type: signal.GetType()}
	return id, id.HasDialogs() && like.Validate("") == nil
}

// narrowSignals takes timelines out of the signals of a response. Other gateways have the same signals.
func narrowSignals(response *pb.AttachResponse, omits func(sender, timeline string) bool) {
	for i, signal := range response.GetSignals() {
		omitted := func(timeline string) bool { return omits(signal.GetSender(), timeline) }
		if slices.ContainsFunc(signal.GetTimelines(), omitted) {
			narrowed := proto.CloneOf(signal)
			narrowed.Timelines = slices.DeleteFunc(narrowed.Timelines, omitted)
			response.Signals[i] = narrowed
		}
	}
	response.Signals = slices.DeleteFunc(response.Signals, func(s *pb.SignalRequest) bool {
		return len(s.GetTimelines()) == 0
	})
}
