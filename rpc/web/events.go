package web

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxStreams leaves half of a node's streams to the frontends.
	maxStreams = 512
	// maxStaleness is longer than an election. A node that has heard of no leader for longer may be cut off, and
	// sends its clients away to find another one.
	maxStaleness = 5 * time.Second
	// probeTimeout bounds the time until a stream has begun.
	probeTimeout = 10 * time.Second
	// writePatience is how long a client may take to read one response of the tail, of up to a few hundred KiB.
	// If it is slower, it resumes on a new connection.
	writePatience = time.Minute
)

func (d *Door) serveEvents(x *exchange) error {
	following, err := x.subscriptions()
	if err != nil {
		return err
	}
	if d.options.Events != nil {
		// It bounds what it sends by itself, and keeps its own deadline.
		return d.options.Events(x.w.(meteredWriter).ResponseWriter, x.r, following)
	}
	defer d.streams.Add(-1)
	if d.streams.Add(1) > maxStreams {
		return fmt.Errorf("%w: %d event streams are open, the limit of this node", tidemark.ErrOverloaded, maxStreams)
	}
	if err := d.probe(x.r.Context(), following); err != nil {
		return err
	}
	closeAfter(x.w.Header().Set) // the stream ends when this node cannot serve it
	out := NewEventWriter(x.w)
	if x.r.Method == http.MethodHead {
		return nil
	}
	out.Begin(following)
	broken := out.Flush(writePatience)
	if broken == nil {
		err = d.tail(x.r.Context(), following, func(tail context.Context, r *pb.TailResponse) (bool, error) {
			if err := out.addResponse(r, following); err != nil {
				return false, err
			}
			broken = out.flushDuring(tail, writePatience)
			return true, broken
		})
	}
	if broken == nil && x.r.Context().Err() == nil {
		out.End(d.Problem(err), nil)
	}
	return nil
}

// probe subscribes once without messages, while the status of the answer can still tell of a refusal. It gives
// those that begin with the newest message a SeqId, so that even the first event can be resumed from.
func (d *Door) probe(ctx context.Context, following Subscriptions) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	probes, unheard := make(Subscriptions, len(following)), map[uint64]bool{}
	for i, s := range following {
		probes[i], unheard[s.GetTag()] = proto.CloneOf(s), true
		probes[i].NotifyOnly = true
	}
	return d.tail(ctx, probes, func(_ context.Context, response *pb.TailResponse) (bool, error) {
		for _, event := range response.GetEvents() {
			s := following[event.GetTag()]
			if refusal := event.GetError(); refusal != nil {
				return false, errorOfItem(refusal, s.GetTimeline())
			}
			if s.GetNewest() {
				last := max(event.GetCaughtUp().GetLastSeqId(), event.GetNotice().GetLastSeqId())
				following.Move(s.GetTag(), last, nil)
			}
			delete(unheard, s.GetTag())
		}
		return len(unheard) > 0, nil
	})
}

// tail passes the responses of a Tail to take, as long as that asks for more. take also gets a context that ends with
// the Tail.
func (d *Door) tail(
	ctx context.Context, s Subscriptions, take func(context.Context, *pb.TailResponse) (more bool, err error),
) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := pb.NewTimelineServiceClient(d.options.API).Tail(ctx)
	if err != nil {
		return err
	}
	// After io.EOF, Recv has the reason.
	if err := stream.Send(&pb.TailRequest{Subscribe: s}); err != nil && err != io.EOF {
		return err
	}
	for {
		response, err := stream.Recv()
		if err != nil {
			return err
		}
		if response.GetStalenessMillis() > uint64(maxStaleness.Milliseconds()) {
			return fmt.Errorf("%w: this node has heard of no leader for more than %v", tidemark.ErrStale, maxStaleness)
		}
		if more, err := take(stream.Context(), response); err != nil || !more {
			return err
		}
	}
}

// addResponse adds the events of a response, and moves the subscriptions past them.
func (e *EventWriter) addResponse(response *pb.TailResponse, following Subscriptions) error {
	if len(response.GetEvents()) == 0 {
		e.Heartbeat()
	}
	for _, event := range response.GetEvents() {
		if err := e.addAll(event, following); err != nil {
			return err
		}
	}
	return nil
}

func (e *EventWriter) addAll(event *pb.TailEvent, following Subscriptions) error {
	tag := event.GetTag()
	timeline := following[tag].GetTimeline()
	mark := func(name string, seq uint64) error {
		return e.Add(name, following.EventID(), &pb.TimelineMark{Timeline: timeline, SeqId: seq})
	}
	switch event := event.GetEvent().(type) {
	case *pb.TailEvent_Messages:
		for _, message := range event.Messages.GetMessages() {
			following.Move(tag, message.GetSeqId(), message.GetDigest())
			if err := e.Add("message", following.EventID(), message); err != nil {
				return err
			}
		}
	case *pb.TailEvent_Notice:
		following.Move(tag, event.Notice.GetLastSeqId(), nil)
		return mark("notice", event.Notice.GetLastSeqId())
	case *pb.TailEvent_Trimmed:
		following.Move(tag, event.Trimmed.GetFirstSeqId()-1, nil)
		return mark("trimmed", event.Trimmed.GetFirstSeqId())
	case *pb.TailEvent_CaughtUp:
		return mark("caught_up", event.CaughtUp.GetLastSeqId())
	case *pb.TailEvent_Error:
		return errorOfItem(event.Error, timeline)
	}
	return nil
}
