package switchboard

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/textstream"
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

// takesFrom reports whether the gateway takes a signal from a user who is no backend. Until its first request, nobody
// knows whether it restricts streaming.
func (l *line) takesFrom(user string, signal *pb.SignalRequest) bool {
	open := l.gateway != "" && !l.restrictsStreaming
	return open || !textstream.MayShow(signal) || slices.Contains(l.uncheckedUsers, user)
}

// takesRouted is takesFrom for a signal that a gateway has judged. A session sends those only in its own name.
func (l *line) takesRouted(signal *pb.SignalRequest) bool {
	return l.takesFrom(tidemark.UserOf(signal.GetSender()), signal)
}

// SignalOfUser is Signal for a caller that is no backend. It leaves out the gateways that take no streamed text from
// that user. If those are all, its error wraps tidemark.ErrPermissionDenied.
func (b *Board) SignalOfUser(user tidemark.Principal, signal *pb.SignalRequest) (gateways uint32, err error) {
	size := proto.Size(signal)
	b.mu.Lock()
	defer b.mu.Unlock()
	var taken, refused bool
	for l := range b.lines {
		if !l.takesFrom(string(user), signal) {
			refused = refused || l.restrictsStreaming
			continue
		}
		taken = true
		if l.reserve(size) {
			l.next.Signals = append(l.next.Signals, signal)
			gateways++
		}
	}
	if refused && !taken {
		return 0, textstream.ErrRestricted
	}
	return gateways, nil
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
			case !l.takesRouted(signal):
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
