package gateway

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
)

// goodbyeTime bounds the last writes and reads of a session.
const goodbyeTime = 2 * time.Second

// link is the connection of a session.
type link interface {
	// name is that of the transport, for metrics.
	name() string
	// write sends frames, and returns the number of bytes. It waits as long as the device takes.
	write([]*frame) (int, error)
	// hurry makes all reads and writes end within goodbyeTime. It is called concurrently, and does not wait.
	hurry()
	// finish follows the last write. The goodbye is nil if the device is gone.
	finish(*goodbye)
}

// session is one connection of one device. Its parts keep the state, and know nothing of each other. The session
// joins them, and has three roles that exist while they have work: the writer, the worker and the checker.
type session struct {
	gateway  *Gateway
	link     link
	protocol protocol
	account  *overload.Account
	// These are set once, before the session is one of a user or has a subscription. began is since Gateway.began.
	id           uint64
	began        time.Duration
	user, device string
	version      atomic.Pointer[version]
	// unnamed says that the device has not said which one it is.
	unnamed bool
	// announces says that the device has asked for coming_bytes.
	announces atomic.Bool
	// watches is sorted. Gateway.mu guards it. wish is what the device has asked to watch.
	watches []string
	wish    atomic.Pointer[pb.Watch]
	// removals counts how often the user has left a timeline during the session, and dialogChanges how often
	// somebody else has changed its dialogs.
	removals, dialogChanges atomic.Uint64

	credentials credentials
	signals     signalFilter
	inCrowd     crowdMember
	// These belong to the worker. choseBroadcast says that the device has subscribed or unsubscribed there itself.
	postponement   postponement
	permits        permits
	settled        settled
	choseBroadcast bool

	mu            sync.Mutex // guards the fields below
	subscriptions subscriptions
	out           sendQueue
	in            requestQueue
	marks         marks
	echoes        echoes
	alarm         alarm
	doubts        doubts
	notices       notices
	retries       retries
	supplies      supplies
	// charged is what settle has charged to the account.
	charged int
	// writing, working and checking say that the role is taken.
	writing, working, checking bool
	// closed never turns false again. goodbye is set with it.
	closed  bool
	goodbye *goodbye
}

func (g *Gateway) newSession(l link, token string) *session {
	s := &session{gateway: g, link: l, credentials: credentials{token: token}}
	s.openAccount()
	return s
}

// close ends the session after what is queued, or within goodbyeTime. Only the first call counts. The caller must
// hold no lock.
func (s *session) close(bye *goodbye) {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return
	}
	answers, _ := s.echoes.takeLate(time.Now().Add(echoTime))
	for _, answer := range answers {
		s.out.add(answer)
	}
	s.alarm.stop()
	subscriptions := s.subscriptions
	s.closed, s.goodbye, s.subscriptions, s.in = true, bye, nil, requestQueue{}
	s.out.stop()
	s.credentials.end()
	s.link.hurry()
	s.flush()
	s.mu.Unlock()
	s.gateway.metrics.closed(bye)
	s.gateway.cluster.crowd.leave(&s.inCrowd)
	for _, sub := range subscriptions {
		s.gateway.hub.end(sub)
		s.gateway.countInterest(sub, -1)
	}
}

// forget takes a subscription out of the session, and reports whether it was in there. The caller holds mu.
func (s *session) forget(sub *subscription) bool {
	at := slices.Index(s.subscriptions, sub)
	if at >= 0 {
		s.subscriptions = slices.Delete(s.subscriptions, at, at+1)
		s.out.forget(sub)
		s.gateway.countInterest(sub, -1)
		if sub.posts.dropped {
			s.notices.dialogs = true
			s.act()
		}
	}
	return at >= 0
}

// ended tells the device why a subscription that the hub serves no longer has ended.
func (s *session) ended(sub *subscription, err error) {
	f := s.endedFrame(string(sub.timeline), err)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.forget(sub) {
		s.enqueue(f)
	}
}

func (s *session) endedFrame(timeline string, err error) *frame {
	p := s.gateway.door.Problem(err)
	if p.Metadata == nil {
		p.Metadata = map[string]string{}
	}
	p.Metadata["timeline"] = timeline
	return newFrame(&pb.GatewayFrame{Content: &pb.GatewayFrame_Ended{Ended: p}})
}
