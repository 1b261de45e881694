package gateway

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/messenger/gateway/internal/slowlink"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
)

const (
	// An event stream cannot hear its device. It ends after a random time between half of maxStreamAge and all of
	// it, which bounds the life of a half-open connection. The device resumes.
	maxStreamAge = 10 * time.Minute
	// The end waits for a write that has advanced within maxStall. The kernel takes more bytes only when a good part
	// of its buffer is free, which takes minutes on the slowest links.
	maxStall = maxStreamAge / 2
	// noRetry is the time to come again for a device that should not: an EventSource always does.
	noRetry = time.Hour
	// maxHeldFrames bounds what waits for a stream to begin.
	maxHeldFrames = 256 + tidemark.MaxPresenceUsers
)

// eventLink is what the two links of Server-Sent Events have in common.
type eventLink struct {
	w http.ResponseWriter
	// ready is closed when the handler has left w to the writer, and done when that has finished.
	ready, done chan struct{}
	// out belongs to the writer. It is nil if the handler has answered itself.
	out *web.EventWriter
}

func newEventLink(w http.ResponseWriter) eventLink {
	return eventLink{w: w, ready: make(chan struct{}), done: make(chan struct{})}
}

func (c *eventLink) name() string { return "events" }

func (c *eventLink) hurry() {
	_ = http.NewResponseController(c.w).SetWriteDeadline(time.Now().Add(goodbyeTime))
}

// stream is the link of Server-Sent Events. It writes the events of a node, with the same ids.
type stream struct {
	eventLink

	// These belong to the writer.
	following web.Subscriptions
	// resumed is the id with which the device came.
	resumed string
	// held are the frames that came before each subscription had a SeqId.
	held  []*frame
	begun bool
	// ended is why a subscription has ended. The stream ends with it, because a device cannot subscribe again on it.
	ended *pb.Problem
}

// serveEvents is web.Options.Events.
func (g *Gateway) serveEvents(w http.ResponseWriter, r *http.Request, following web.Subscriptions) error {
	if r.Method == http.MethodHead {
		return g.describeEvents(w, r, following)
	}
	link := &stream{eventLink: newEventLink(w), following: following, resumed: r.Header.Get(web.ResumeHeader)}
	s := g.newSession(link, tokenOf(r.Context()))
	s.unnamed = r.URL.Query().Get("device") == ""
	s.working = true // this goroutine is the worker until the session has begun
	if err := g.admit(s, r); err != nil {
		return err
	}
	defer func() { <-link.done }()
	age, err := s.limitAge(w)
	if err == nil {
		err = s.begin(r, following)
	}
	if err != nil {
		s.close(nil)
		close(link.ready)
		return err
	}
	link.out = web.NewEventWriter(w)
	close(link.ready)
	go s.work(true)
	s.keepStream(r.Context(), age, link.done)
	return nil
}

// limitAge returns how long an event stream may last. Its writes have no deadline until the session is closed.
func (s *session) limitAge(w http.ResponseWriter) (time.Duration, error) {
	age := maxStreamAge/2 + rand.N(maxStreamAge/2)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed { // hurry must not be undone
		return age, nil
	}
	return age, http.NewResponseController(w).SetWriteDeadline(time.Time{})
}

// keepStream sends heartbeats until the link is done, or else closes the session at its age or with its request.
func (s *session) keepStream(request context.Context, age time.Duration, done <-chan struct{}) {
	g := s.gateway
	heartbeat := &frame{content: &pb.GatewayFrame{}, size: frameOverhead}
	busy := false
	for beats, old := time.Tick(g.options.Heartbeat), time.After(age); ; {
		select {
		case <-beats:
			s.sendIfRoom(heartbeat)
			continue
		case <-old:
			// A frame that takes longer than a stream lasts would otherwise never arrive.
			wasBusy := busy
			c, takesFrames := s.link.(*frameStream)
			busy = takesFrames && c.uploads.Load() > 0 || slowlink.Answering(request, maxStall)
			if busy || wasBusy { // one more round leaves time for the answer to an upload
				old = time.After(callTimeout)
				continue
			}
			s.close(g.renewal())
		case <-request.Done():
			s.close(nil)
		case <-done:
		}
		return
	}
}

// describeEvents answers a HEAD request. It begins no session, which would replace that of the device.
func (g *Gateway) describeEvents(w http.ResponseWriter, r *http.Request, following web.Subscriptions) error {
	for _, asked := range following {
		timeline := tidemark.TimelineID(asked.GetTimeline())
		if err := timeline.Validate("timeline"); err != nil {
			return err
		}
		if _, err := g.may(r.Context(), tokenOf(r.Context()), tidemark.VerbTail, timeline); err != nil {
			return err
		}
	}
	web.NewEventWriter(w)
	return nil
}

// renewal is the goodbye of a stream that has reached its age.
func (g *Gateway) renewal() *goodbye {
	bye := ownGoodbye(closeRestart, "RENEWAL", "an event stream must be opened again from time to time")
	bye.problem.RetryAfterMillis = new(uint32(1))
	return bye
}

// begin does for an event stream what a hello does for a WebSocket. Any refusal is that of the whole stream.
func (s *session) begin(r *http.Request, following web.Subscriptions) error {
	if r.Header.Get(web.HistoryHeader) != "" {
		return tidemark.Invalid(web.HistoryHeader, "is not served by gateways for events; their ids have digests")
	}
	subscriptions := make([]*subscription, len(following))
	for i, asked := range following {
		if asked.GetNotifyOnly() {
			return tidemark.Invalid("notify_only", "is not served by gateways")
		}
		if asked.GetReader() != "" {
			return tidemark.Invalid("reader", "is not served by gateways for events; use the user's token, or a node")
		}
		follow := &pb.Follow{
			Timeline: asked.GetTimeline(), AfterSeqId: asked.GetAfterSeqId(), Newest: asked.GetNewest(),
		}
		for _, point := range asked.GetDigests() {
			follow.Digest = point.GetDigest()
		}
		var err error
		if subscriptions[i], err = s.newSubscription(follow); err != nil {
			return err
		}
	}
	query := r.URL.Query()
	user, device := query.Get("user"), cmp.Or(query.Get("device"), uuid.NewString())
	if user == "" && !s.gateway.cluster.secure {
		user = uuid.NewString()
	}
	if _, err := s.signIn(user, device, query.Get("app_version")); err != nil {
		return err
	}
	defer func() { s.permits = permits{} }()
	for _, sub := range subscriptions {
		s.askPermits(sub.timeline)
		if err := s.subscribe(sub); err != nil {
			return &tidemark.TimelineError{Timeline: sub.timeline, Err: err}
		}
	}
	if wish := (&pb.Watch{Presence: query["presence"], Receipts: query["receipts"]}); proto.Size(wish) > 0 {
		if err := s.watch(wish); err != nil {
			return err
		}
	}
	return s.subscribeToBroadcast()
}

var errStreamEnds = errors.New("the event stream ends")

func (c *stream) write(frames []*frame) (int, error) {
	if <-c.ready; c.out == nil || c.ended != nil {
		return 0, errStreamEnds
	}
	if !c.begun {
		if c.held = append(c.held, frames...); !c.begin() {
			if c.ended != nil || len(c.held) > maxHeldFrames {
				return 0, errStreamEnds
			}
			return 0, nil
		}
		frames, c.held = c.held, nil
	}
	for _, f := range frames {
		if err := c.add(f); err != nil {
			return 0, err
		}
	}
	return c.out.Pending(), c.out.Flush(0)
}

// begin begins the stream if each subscription from the newest message knows its SeqId. Until then no event could
// have an id to resume from. The first frame of such a subscription is caught_up.
func (c *stream) begin() bool {
	for _, f := range c.held {
		if mark := f.content.GetCaughtUp(); mark != nil {
			if at := c.index(mark.GetTimeline()); at >= 0 && c.following[at].GetNewest() {
				c.following.Move(uint64(at), mark.GetSeqId(), nil)
			}
		}
		if ended := f.content.GetEnded(); c.endsStream(ended) {
			c.ended = ended
			return false
		}
	}
	if c.begun = !slices.ContainsFunc(c.following, (*pb.TailSubscription).GetNewest); c.begun {
		c.out.Begin(c.following)
	}
	return c.begun
}

// index returns -1 for the broadcasts, unless the device has asked for them.
func (c *stream) index(timeline string) int {
	return slices.IndexFunc(c.following, func(s *pb.TailSubscription) bool { return s.GetTimeline() == timeline })
}

func (c *stream) endsStream(ended *pb.Problem) bool {
	return ended != nil && c.index(ended.GetMetadata()["timeline"]) >= 0
}

// after moves the stream past a SeqId, and returns the id of the event that does so.
func (c *stream) after(timeline string, seq uint64, digest []byte) []byte {
	if at := c.index(timeline); at >= 0 {
		c.following.Move(uint64(at), seq, digest)
	}
	return c.following.EventID()
}

func (c *stream) add(f *frame) error {
	decoded, err := f.decoded()
	if err != nil {
		return err
	}
	switch content := decoded.GetContent().(type) {
	case *pb.GatewayFrame_Messages:
		parts, err := f.encoded(asEvents)
		for i, data := range parts {
			m := content.Messages.GetMessages()[i]
			c.out.AddJSON("message", c.after(m.GetTimeline(), m.GetSeqId(), m.GetDigest()), data)
		}
		return err
	case *pb.GatewayFrame_CaughtUp:
		if c.index(content.CaughtUp.GetTimeline()) >= 0 {
			return c.out.Add("caught_up", c.following.EventID(), content.CaughtUp)
		}
	case *pb.GatewayFrame_Head:
		mark := content.Head
		return c.out.Add("notice", c.after(mark.GetTimeline(), mark.GetSeqId(), nil), mark)
	case *pb.GatewayFrame_Trimmed:
		mark := content.Trimmed
		return c.out.Add("trimmed", c.after(mark.GetTimeline(), mark.GetSeqId()-1, nil), mark)
	case *pb.GatewayFrame_Ended:
		if c.endsStream(content.Ended) {
			c.ended = content.Ended
			return errStreamEnds
		}
	case *pb.GatewayFrame_Signal:
		return c.out.Add("signal", nil, content.Signal)
	case *pb.GatewayFrame_Receipt:
		return c.out.Add("receipt", nil, content.Receipt)
	case *pb.GatewayFrame_Presence:
		return c.out.Add("presence", nil, content.Presence)
	default:
		c.out.Heartbeat()
	}
	return nil
}

func (c *stream) finish(bye *goodbye) {
	defer close(c.done)
	p := c.ended
	if bye != nil {
		p = bye.problem
	}
	if <-c.ready; c.out == nil || p == nil {
		return
	}
	// A device whose token has ended comes again at its usual time, with its newest cookie.
	if p.RetryAfterMillis == nil && p.GetStatus() != http.StatusUnauthorized {
		p = proto.CloneOf(p)
		p.RetryAfterMillis = new(uint32(noRetry.Milliseconds()))
	}
	if c.begun {
		c.out.End(p, nil)
	} else {
		c.out.End(p, []byte(c.resumed))
	}
}
