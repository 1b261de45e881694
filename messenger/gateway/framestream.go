package gateway

import (
	"bytes"
	"crypto/rand"
	"crypto/subtle"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"

	"tidemark"
	"tidemark/messenger/gateway/internal/salvage"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
)

// A frame stream has the frames of a WebSocket where there is none. A POST to streamPath has the first frames of the
// device in its body, and gets all frames of the gateway as Server-Sent Events. Later frames are posted to framesPath.
// Nothing is in an address or a header, so no limit of a proxy on those applies.
const (
	streamPath = "/v1/events"
	framesPath = "/v1/frames"
	// streamPathV2 is below /v1 as well, because proxies are set up to forward that.
	streamPathV2 = "/v1/session/events"
)

// frameStreams serves the frame streams of a gateway.
type frameStreams struct {
	gateway *Gateway
	// open has the *session of each stream by its id.
	open sync.Map
}

// serveStream answers a POST to streamPath or streamPathV2.
func (f *frameStreams) serveStream(w http.ResponseWriter, r *http.Request, body []byte) error {
	g, spoken := f.gateway, version1
	if r.URL.Path == streamPathV2 {
		spoken = version2
	}
	requests, err := parseFrames(body, spoken)
	if err != nil {
		return err
	}
	if requests[0].GetHello() == nil {
		return tidemark.Invalid("frame", "must be a hello first")
	}
	link := &frameStream{eventLink: newEventLink(w), id: rand.Text()}
	s := g.newSession(link, tokenOf(r.Context()))
	s.protocol = spoken
	if r.URL.Query().Has(creditParameter) {
		s.useCredit()
	}
	if err := g.admit(s, r); err != nil {
		return err
	}
	// The session bounds its requests from here on. The door would count them for as long as the stream lasts.
	r.Body.Close()
	f.open.Store(link.id, s)
	defer f.open.Delete(link.id)
	defer func() { <-link.done }()
	age, err := s.limitAge(w)
	if err != nil {
		s.close(nil)
		close(link.ready)
		return err
	}
	link.out = web.NewEventWriter(w)
	link.out.AddJSON("stream", nil, fmt.Appendf(nil, `{"id":%q}`, link.id))
	close(link.ready)
	s.askAll(requests)
	s.keepStream(r.Context(), age, link.done)
	return nil
}

// countUploads tells a stream of a POST before next has read its body.
func (f *frameStreams) countUploads(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == framesPath {
			if s := f.named(r); s != nil {
				uploads := &s.link.(*frameStream).uploads
				uploads.Add(1)
				defer uploads.Add(-1)
			}
		}
		next.ServeHTTP(w, r)
	})
}

// named returns the session whose stream a request names, or nil.
func (f *frameStreams) named(r *http.Request) *session {
	found, _ := f.open.Load(r.URL.Query().Get("stream"))
	s, _ := found.(*session)
	return s
}

// serveFrames answers a POST to framesPath. The answers to its frames come on the stream.
func (f *frameStreams) serveFrames(w http.ResponseWriter, r *http.Request, body []byte) error {
	s := f.named(r)
	if s == nil || !s.takesFramesOf(tokenOf(r.Context())) {
		return tidemark.Invalid("stream", "is not open at this gateway with this token; open a new one")
	}
	requests, err := parseFrames(body, s.protocol)
	if err != nil {
		return err
	}
	s.askAll(requests)
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// takesFramesOf reports whether the session is open, and signed in with a token. It ends when that does.
func (s *session) takesFramesOf(token string) bool {
	same := subtle.ConstantTimeCompare([]byte(token), []byte(s.credentials.currentToken())) == 1
	return s.credentials.signedIn() && (same || !s.gateway.cluster.secure)
}

// parseFrames returns at least one request. The body has one frame in JSON on each line.
func parseFrames(body []byte, spoken protocol) ([]request, error) {
	if len(body) == 0 || len(body) > maxAskedBytes {
		return nil, tidemark.Invalid("body", "must be 1 to %d bytes, with one frame on each line", maxAskedBytes)
	}
	var requests []request
	for line := range bytes.Lines(body) {
		if len(requests) == spoken.maxRequests() {
			return nil, tidemark.Invalid("body", "must have at most %d frames", spoken.maxRequests())
		}
		if len(line) > maxMessageBytes {
			return nil, tidemark.Invalid("frame", "must be at most %d bytes", maxMessageBytes)
		}
		r, err := decodeRequest(salvage.JSON, line)
		if err == nil && spoken == version1 { // it promises to apply nothing of a body with an invalid frame
			err = r.fault()
		}
		if err != nil {
			return nil, err
		}
		if err := spoken.check(r.DeviceFrame); err != nil {
			return nil, err
		}
		requests = append(requests, r)
	}
	return requests, nil
}

// askAll takes requests from the device, and ends the session if too many are unanswered.
func (s *session) askAll(requests []request) {
	for _, r := range requests {
		s.gateway.metrics.received.Add(float64(r.size))
		if err := s.ask(r); err != nil {
			s.close(s.gateway.goodbyeOf(err))
			return
		}
		s.settleRequests(r.size)
	}
}

// frameStream is the link of a frame stream.
type frameStream struct {
	eventLink
	id string
	// uploads counts the POSTs to the stream that are in flight.
	uploads atomic.Int32
}

func (c *frameStream) write(frames []*frame) (int, error) {
	if <-c.ready; c.out == nil {
		return 0, errStreamEnds
	}
	for _, f := range frames {
		if f.isOfTransport() {
			c.out.Heartbeat()
			continue
		}
		data, err := f.sharedPayload(true)
		if err != nil {
			return 0, err
		}
		c.out.AddJSON("frame", nil, data)
	}
	return c.out.Pending(), c.out.Flush(0)
}

func (c *frameStream) finish(bye *goodbye) {
	defer close(c.done)
	if <-c.ready; bye != nil {
		last := newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Goodbye{Goodbye: bye.problem}})
		_, _ = c.write([]*frame{last}) // fails only if the device is gone
	}
}
