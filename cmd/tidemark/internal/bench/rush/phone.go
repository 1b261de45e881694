package rush

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	deviceName = "phone"
	// screenLines is how many messages an open conversation shows.
	screenLines = 20
	// typingGap is the least time between two signals that a user types.
	typingGap = 2 * time.Second
)

// phone is the device of one user, with a chat app on it. It sends the requests of package device, for a device that
// has used each of its conversations before. It keeps only numbers, and so leaves the cores to the servers. Its
// methods that lock mu are safe for concurrent use, and do not wait for the servers.
type phone struct {
	*fleet
	number int
	name   string

	mu sync.Mutex // guards the fields below
	// threads are the user's conversations, by id. onScreen is one of them, or nil.
	threads         []*thread
	inbox, onScreen *thread
	// touched are the threads that may need a request, by id. A phone that looked at all would be too slow.
	touched []*thread
	outbox  []*outgoing
	// syncToken is that of the last sync of the dialogs, or empty. It outlasts a start of the app.
	syncToken string
	history   *pb.History
	// The last sync has named blocksVersion, and the phone has the list of blocksListed.
	blocksVersion, blocksListed uint64
	// unticked has the direct messages on the screen that do not show each tick yet.
	unticked [ticks][]*message
	// link is nil without a connection.
	link    *link
	typedAt time.Time
	// startedAt is when the app has started, until it has its list. failingSince is when a request has failed, until
	// one succeeds. Otherwise they are zero.
	startedAt, failingSince time.Time
}

// thread is what a phone knows of a timeline. Its fields are those of device.Timeline.
type thread struct {
	id           string
	conversation int
	// The phone has the messages from oldest to complete, and wants those from wanted on unless that is 0.
	wanted, oldest, complete, announced uint64
	digest                              []byte
	delivered, read, readAcked          uint64
	// The connection has reported these marks.
	storedReported, readReported uint64
	// foreign is the last message of another user, and awaited the last whose sender waits to see it delivered.
	foreign, awaited uint64
	// It has the counts beside the messages from summarized on, and wants those from unsummarized on unless that is 0.
	summarized, unsummarized uint64
	// holeSince is when announced has passed complete, or zero.
	holeSince  time.Time
	subscribed bool
	// stale says that the cluster must be asked for the cursor, and unseen that it must be asked for the preview too.
	stale, unseen bool
}

// outgoing is a message in the outbox.
type outgoing struct {
	*message
	thread *thread
	salt   string
	// request is the id of its unanswered request, or 0.
	request uint64
}

func newPhone(f *fleet, user int) *phone {
	p := &phone{fleet: f, number: user, name: f.user(user)}
	p.inbox = &thread{id: "inbox/" + p.name}
	last := uint64(f.History)
	for _, c := range f.of[user] {
		p.threads = append(p.threads, &thread{
			id: f.timeline(c), conversation: c, oldest: last, complete: last, announced: last, delivered: last,
			foreign: last,
		})
	}
	slices.SortFunc(p.threads, func(a, b *thread) int { return cmp.Compare(a.id, b.id) })
	return p
}

// thread returns a thread for the caller to change, or nil for a timeline that the phone does not know.
func (p *phone) thread(id string) *thread {
	if id == p.inbox.id {
		return p.inbox
	}
	byID := func(t *thread, id string) int { return cmp.Compare(t.id, id) }
	place, found := slices.BinarySearchFunc(p.touched, id, byID)
	if found {
		return p.touched[place]
	}
	at, found := slices.BinarySearchFunc(p.threads, id, byID)
	if !found {
		return nil
	}
	p.touched = slices.Insert(p.touched, place, p.threads[at])
	return p.threads[at]
}

// atRest reports whether a thread needs no request until something changes it.
func (t *thread) atRest() bool {
	return !t.subscribed && !t.stale && t.wanted == 0 && t.announced <= t.complete && t.complete <= t.delivered &&
		t.read <= t.readAcked
}

// step makes a change, and sends what follows from it.
func (p *phone) step(change func(now time.Time)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if change(now); p.link != nil {
		p.request(now)
		p.flush()
	}
}

// open shows a conversation: the user reads it, and watches its receipts.
func (p *phone) open(conversation int) {
	p.step(func(time.Time) {
		t := p.thread(p.timeline(conversation))
		if t == p.onScreen {
			return
		}
		p.onScreen = t
		clear(p.unticked[:])
		t.read = t.complete
		if p.syncToken == "" { // otherwise the gateway tells of each change
			t.stale = true
			t.unseen = true
		}
		first := t.complete - min(t.complete, screenLines) + 1
		if first < t.oldest {
			t.wanted = first
		}
		if stored := max(first, t.oldest); stored < t.summarized {
			t.unsummarized = stored
		}
		if p.link != nil && !p.link.version2 {
			p.link.watchDue = true
			p.link.readersDue = true
		}
	})
}

// typing tells the others in the open conversation that the user writes.
func (p *phone) typing() {
	p.step(func(now time.Time) {
		if p.link != nil && p.onScreen != nil && now.Sub(p.typedAt) >= typingGap {
			p.typedAt = now
			p.link.typingDue = true
		}
	})
}

func (p *phone) send(m *message) {
	p.checker.expect(m)
	p.step(func(time.Time) {
		t := p.thread(p.timeline(m.from.conversation))
		p.outbox = append(p.outbox, &outgoing{message: m, thread: t, salt: tidemark.NewSalt()})
		if c := p.conversations[t.conversation]; len(c.members) == 2 && c.online == 2 && t == p.onScreen {
			for tick := range ticks {
				p.unticked[tick] = append(p.unticked[tick], m)
			}
		}
	})
}

// restart ends the app and starts it again, unless it is starting.
func (p *phone) restart() {
	end := func(*pb.GatewayFrame) {
		p.startedAt = time.Now()
		p.link.hangUp(errRestart)
		p.unlink()
	}
	p.step(func(time.Time) {
		switch l := p.link; {
		case l == nil || !p.startedAt.IsZero():
		case l.version2 && l.owesMarks():
			p.ask(&pb.DeviceFrame{}, question{kind: confirming, answered: end})
		default:
			end(nil)
		}
	})
}

// hurry has the phone ask for the confirmation of its marks.
func (p *phone) hurry() {
	p.step(func(time.Time) {
		if p.link != nil {
			p.link.settling = true
		}
	})
}

// arrived is what the app does with a new message.
func (p *phone) arrived(t *thread) {
	if t == p.onScreen || rand.Float64() < p.Reads {
		t.read = t.complete
	}
}

// behind returns how long the phone has waited for the servers, and whether it has nothing more to ask of them.
func (p *phone) behind(now time.Time) (longest time.Duration, idle bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	since := []time.Time{p.startedAt, p.failingSince}
	if p.link != nil && len(p.link.waiting) > 0 {
		since = append(since, p.link.waiting[0].at)
	}
	idle = p.link != nil && !p.link.owesMarks()
	for _, at := range since {
		if !at.IsZero() {
			longest = max(longest, now.Sub(at))
			idle = false
		}
	}
	return longest, idle
}
