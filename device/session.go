package device

import (
	"context"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
)

const (
	// Pauses between connections are random, up to a bound that doubles from firstBackoff to maxBackoff.
	firstBackoff, maxBackoff = time.Second, 30 * time.Second
	// maxBatchFrames bounds the frames of one transaction, and maxCalls the requests of the app under way.
	maxBatchFrames, maxCalls = 256, 8
	// Of the calls above largeCall bytes only one is under way, because a gateway bounds the unanswered bytes.
	largeCall = 20 << 10
	// clockLife is how long a busy connection of version 2 goes without a ping.
	clockLife = 5 * time.Minute
	// openLinger lets the requests of a window join the open of their conversation: the app makes two calls for them.
	openLinger = 2 * time.Millisecond
	// ownIDs begins the ids of the requests that are not the replica's.
	ownIDs = 1 << 40
)

// session is one connection.
type session struct {
	ctx               context.Context
	wake              signal
	calls, largeCalls chan struct{}
	watchdog          *watchdog
	// These two are those of the welcome.
	mergesReceipts, searches bool
	version2                 bool

	mu      sync.Mutex // guards the fields below
	queue   []*pb.DeviceFrame
	lastID  uint64
	waiting map[uint64]chan<- *pb.GatewayFrame
	// These say when a frame last went each way, and whether a request has failed since the last ping.
	sentAt, heardAt time.Time
	troubled        bool
}

// probe sends a ping whose answer nobody waits for.
func (s *session) probe() {
	s.send(&pb.DeviceFrame{Id: ownIDs, Request: &pb.DeviceFrame_Ping{Ping: &pb.Ping{}}})
}

func (s *session) send(frames ...*pb.DeviceFrame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue = append(s.queue, frames...)
	s.sentAt = time.Now()
	s.wake.raise()
}

func (s *session) takeQueue() []*pb.DeviceFrame {
	s.mu.Lock()
	defer s.mu.Unlock()
	frames := s.queue
	s.queue = nil
	return frames
}

func (s *session) write(conn Conn) error {
	for {
		select {
		case <-s.wake:
		case <-s.ctx.Done():
			return nil
		}
		frames := s.takeQueue()
		if n := len(frames); n > 0 && frames[n-1].GetOpen() != nil && s.sleep(openLinger) {
			frames = append(frames, s.takeQueue()...)
		}
		if s.version2 {
			frames = pack(frames)
		}
		for _, f := range frames {
			s.watchdog.sending(f)
			if conn.Send(s.ctx, f) != nil {
				<-s.ctx.Done() // the reader may still get a goodbye, which says more
				return nil
			}
		}
	}
}

// receive returns the next frame that is more than the announcement of another.
func (s *session) receive(conn Conn) (*pb.GatewayFrame, error) {
	for {
		s.watchdog.listen()
		f, err := conn.Receive(s.ctx)
		if err != nil {
			return nil, err
		}
		if s.watchdog.heard(f); f.GetComingBytes() == 0 {
			return f, nil
		}
	}
}

func (s *session) read(conn Conn, frames chan<- *pb.GatewayFrame) error {
	for {
		f, err := s.receive(conn)
		switch {
		case err != nil:
			return err
		case f.GetGoodbye() != nil:
			return Goodbye{f.GetGoodbye()}
		}
		s.dispatch(unpack(f), frames)
	}
}

// dispatch answers the session's own requests, and passes the other frames on as one, for one transaction.
func (s *session) dispatch(parts []*pb.GatewayFrame, frames chan<- *pb.GatewayFrame) {
	var others []*pb.GatewayFrame
	s.mu.Lock()
	s.heardAt = time.Now()
	for _, f := range parts {
		s.troubled = s.troubled || f.GetProblem() != nil || f.GetReportFailed().GetProblem() != nil
		if f.GetId() < ownIDs {
			others = append(others, f)
		} else if answer := s.waiting[f.GetId()]; answer != nil {
			answer <- f
			delete(s.waiting, f.GetId())
		}
	}
	s.mu.Unlock()
	if len(others) > 0 {
		frames <- &pb.GatewayFrame{Frames: others}
	}
}

// expect gives a request of the session's own its id. Its answer may never come.
func (s *session) expect(request *pb.DeviceFrame) <-chan *pb.GatewayFrame {
	answer := make(chan *pb.GatewayFrame, 1)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastID++
	request.Id, s.waiting[s.lastID] = s.lastID, answer
	return answer
}

// start sends a request that has a place among the calls. Its answer frees the place.
func (s *session) start(request *pb.DeviceFrame, places <-chan struct{}) <-chan *pb.GatewayFrame {
	answered := make(chan *pb.GatewayFrame, 1)
	answer := s.expect(request)
	s.send(request)
	go func() {
		select {
		case f := <-answer:
			<-places
			answered <- f
		case <-s.ctx.Done():
		}
	}()
	return answered
}

// call keeps its place among the calls until the gateway has answered, even if ctx ends before.
func (s *session) call(ctx context.Context, request *pb.DeviceFrame) (*pb.GatewayFrame, error) {
	var answered <-chan *pb.GatewayFrame
	places := s.calls
	if proto.Size(request) > largeCall {
		places = s.largeCalls
	}
	select {
	case places <- struct{}{}:
		answered = s.start(request, places)
	case <-ctx.Done():
	case <-s.ctx.Done():
	}
	select {
	case f := <-answered:
		return f, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-s.ctx.Done():
		return nil, ErrOffline
	}
}

func (s *session) sleep(d time.Duration) (awake bool) {
	select {
	case <-time.After(d):
		return true
	case <-s.ctx.Done():
		return false
	}
}
