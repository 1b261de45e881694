package web

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// EventsType is the content type of Server-Sent Events (WHATWG HTML, section 9.2).
const EventsType = "text/event-stream"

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
	// A client whose connection breaks comes again after a random time between these.
	leastReconnect, mostReconnect = 500 * time.Millisecond, 3 * time.Second
)

func (d *Door) serveEvents(x *exchange) error {
	following, err := x.subscriptions()
	if err != nil {
		return err
	}
	defer d.streams.Add(-1)
	if d.streams.Add(1) > maxStreams {
		return fmt.Errorf("%w: %d event streams are open, the limit of this node", tidemark.ErrOverloaded, maxStreams)
	}
	if err := d.probe(x.r.Context(), following); err != nil {
		return err
	}
	out := newEventWriter(x.w)
	// An id without data is no event, but a client resumes from it.
	out.pending = fmt.Appendf(nil, "retry: %d\nid: %s\n\n",
		(leastReconnect + rand.N(mostReconnect-leastReconnect)).Milliseconds(), following.eventID())
	if err = out.flush(); err == nil {
		err = d.tail(x.r.Context(), following, func(response *pb.TailResponse) (bool, error) {
			return true, out.send(response, following)
		})
	}
	if !out.broken && x.r.Context().Err() == nil {
		problem, _ := d.problemOf(err)
		out.end(problem, nil)
	}
	return nil
}

// probe subscribes once without messages, while the status of the answer can still tell of a refusal. It gives
// those that begin with the newest message a SeqId, so that even the first event can be resumed from.
func (d *Door) probe(ctx context.Context, following subscriptions) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	probes, unheard := make(subscriptions, len(following)), map[uint64]bool{}
	for i, s := range following {
		probes[i], unheard[s.GetTag()] = proto.CloneOf(s), true
		probes[i].NotifyOnly = true
	}
	return d.tail(ctx, probes, func(response *pb.TailResponse) (bool, error) {
		for _, event := range response.GetEvents() {
			s := following[event.GetTag()]
			if refusal := event.GetError(); refusal != nil {
				return false, errorOfItem(refusal, s.GetTimeline())
			}
			if s.GetNewest() {
				last := max(event.GetCaughtUp().GetLastSeqId(), event.GetNotice().GetLastSeqId())
				following.move(s.GetTag(), last, nil)
			}
			delete(unheard, s.GetTag())
		}
		return len(unheard) > 0, nil
	})
}

// tail passes the responses of a Tail to take, as long as that asks for more.
func (d *Door) tail(ctx context.Context, s subscriptions, take func(*pb.TailResponse) (more bool, err error)) error {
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
		if more, err := take(response); err != nil || !more {
			return err
		}
	}
}

// eventWriter writes an event stream.
type eventWriter struct {
	w       http.ResponseWriter
	pending []byte
	// broken says that the client is gone, or too slow.
	broken bool
}

func newEventWriter(w http.ResponseWriter) *eventWriter {
	w.Header().Set("Content-Type", EventsType)
	w.Header().Set("X-Accel-Buffering", "no") // or nginx holds events back
	return &eventWriter{w: w}
}

// send writes the events of a response, and moves the subscriptions past them. A heartbeat becomes a comment.
func (e *eventWriter) send(response *pb.TailResponse, following subscriptions) error {
	if len(response.GetEvents()) == 0 {
		e.pending = append(e.pending, ":\n\n"...)
	}
	for _, event := range response.GetEvents() {
		if err := e.addAll(event, following); err != nil {
			return err
		}
	}
	return e.flush()
}

func (e *eventWriter) addAll(event *pb.TailEvent, following subscriptions) error {
	tag := event.GetTag()
	timeline := following[tag].GetTimeline()
	mark := func(name string, seq uint64) error {
		return e.add(name, following.eventID(), &pb.TimelineMark{Timeline: timeline, SeqId: seq})
	}
	switch event := event.GetEvent().(type) {
	case *pb.TailEvent_Messages:
		for _, message := range event.Messages.GetMessages() {
			following.move(tag, message.GetSeqId(), message.GetDigest())
			if err := e.add("message", following.eventID(), message); err != nil {
				return err
			}
		}
	case *pb.TailEvent_Notice:
		following.move(tag, event.Notice.GetLastSeqId(), nil)
		return mark("notice", event.Notice.GetLastSeqId())
	case *pb.TailEvent_Trimmed:
		following.move(tag, event.Trimmed.GetFirstSeqId()-1, nil)
		return mark("trimmed", event.Trimmed.GetFirstSeqId())
	case *pb.TailEvent_CaughtUp:
		return mark("caught_up", event.CaughtUp.GetLastSeqId())
	case *pb.TailEvent_Error:
		return errorOfItem(event.Error, timeline)
	}
	return nil
}

// add appends an event. Its id comes last: a client that takes ids line by line must not resume after an event
// whose data it has not got.
func (e *eventWriter) add(name string, id []byte, data proto.Message) error {
	encoded, err := toJSON(data)
	if err != nil {
		return err
	}
	e.pending = fmt.Appendf(e.pending, "event: %s\ndata: %s\n", name, encoded)
	if len(id) > 0 {
		e.pending = fmt.Appendf(e.pending, "id: %s\n", id)
	}
	e.pending = append(e.pending, '\n')
	return nil
}

// end writes what is pending, why the stream ends, and when to come again. id may be empty.
func (e *eventWriter) end(p *pb.Problem, id []byte) {
	if p.RetryAfterMillis != nil {
		e.pending = fmt.Appendf(e.pending, "retry: %d\n", p.GetRetryAfterMillis())
	}
	if e.add("problem", id, p) == nil {
		_ = e.flush() // fails only if the client is gone
	}
}

func (e *eventWriter) flush() error {
	control := http.NewResponseController(e.w)
	err := control.SetWriteDeadline(time.Now().Add(writePatience))
	if err == nil {
		_, err = e.w.Write(e.pending)
	}
	if err == nil {
		err = control.Flush()
	}
	e.pending, e.broken = nil, err != nil
	return err
}
