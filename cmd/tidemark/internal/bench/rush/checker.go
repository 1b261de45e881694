package rush

import (
	"bytes"
	"fmt"
	"sync"
	"time"

	"tidemark/testbed/load"
)

// checker follows each message from its sender to the inbox of every member who is online, the sender's too. It sees
// each inbox entry, also one that a device would drop as known. It is safe for concurrent use.
type checker struct {
	*population

	mu sync.Mutex // guards the fields below, and all tallies
	// flying has the messages that some inbox still lacks, by their ids.
	flying map[string]*message
	// last is what a member has got last, and lastBy what has arrived last of a member's own messages.
	last   map[member]uint64
	lastBy map[member]int64
	// sent counts the messages, and finished those that have reached everybody.
	sent, finished int64
}

// member is a user in a conversation.
type member struct{ user, conversation int }

// message is what a user has written.
type message struct {
	id   string
	from member
	text []byte
	// due is when the user wanted to send it.
	due time.Time
	// tally is nil for a message that is not measured.
	tally *tally

	// number counts all messages from 1. seq is 0 until a device has seen it.
	number int64
	seq    uint64
	// lacking counts the inboxes that it has yet to reach.
	lacking int
	// read says that a recipient has read it as it arrived.
	read bool
}

// The sender of a direct message sees these ticks beside it.
const (
	deliveredTick = iota
	readTick
	ticks
)

// tally has the deliveries of some messages. A delivery is an arrival at a device other than the sender's.
type tally struct {
	limit     time.Duration
	latencies load.Histogram
	// direct has those of the latencies that are of conversations of two.
	direct load.Histogram
	ticks  [ticks]load.Histogram
	// inboxes and deliveries are those that the messages are to have. late counts the deliveries beyond limit.
	messages, inboxes, deliveries, late int64
}

func newTally(limit time.Duration) tally {
	return tally{
		limit: limit, latencies: load.NewHistogram(), direct: load.NewHistogram(),
		ticks: [ticks]load.Histogram{load.NewHistogram(), load.NewHistogram()},
	}
}

// arrival is a message as a device has got it.
type arrival struct {
	member
	id   string
	seq  uint64
	text []byte
	read bool
}

func newChecker(p *population) *checker {
	return &checker{population: p, flying: map[string]*message{}, last: map[member]uint64{}, lastBy: map[member]int64{}}
}

// expect is called before a message is given to its device.
func (c *checker) expect(m *message) {
	c.mu.Lock()
	defer c.mu.Unlock()
	to := &c.conversations[m.from.conversation]
	c.sent++
	m.number = c.sent
	m.lacking = to.online
	c.flying[m.id] = m
	if t := m.tally; t != nil {
		t.messages++
		t.inboxes += int64(len(to.members))
		t.deliveries += int64(to.online - 1)
	}
}

// shown takes a message that is new to a device, by whichever way it has come. It precedes inInbox.
func (c *checker) shown(a arrival, now time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	m, err := c.identify(a)
	if err != nil || m.tally == nil || a.user == m.from.user {
		return err
	}
	m.read = a.read
	took := now.Sub(m.due)
	if len(c.conversations[a.conversation].members) == 2 {
		m.tally.direct.Record(took)
	}
	if m.tally.latencies.Record(took); took > m.tally.limit {
		m.tally.late++
	}
	return nil
}

// ticked reports whether a mark that the sender has learnt of covers a message. The time until a message is read
// counts only if the recipient did not let it wait.
func (c *checker) ticked(m *message, tick int, mark uint64, now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	covered := m.seq > 0 && m.seq <= mark
	if covered && m.tally != nil && (tick == deliveredTick || m.read) {
		m.tally.ticks[tick].Record(now.Sub(m.due))
	}
	return covered
}

// ticksOf may be called while receipts still arrive.
func (c *checker) ticksOf(t *tally) (delivered, read load.Latency) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return t.ticks[deliveredTick].Latency(), t.ticks[readTick].Latency()
}

// inInbox takes the next entry of an inbox.
func (c *checker) inInbox(a arrival) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch last := max(c.last[a.member], uint64(c.History)); {
	case a.seq <= last:
		return c.wrong(a, "again")
	case a.seq > last+1:
		return c.wrong(a, "out of order: the next is %d", last+1)
	}
	m, err := c.identify(a)
	if err != nil {
		return err
	}
	c.last[a.member] = a.seq
	if m.lacking--; m.lacking == 0 {
		delete(c.flying, m.id)
		c.finished++
	}
	return nil
}

// identify returns the message that has arrived. The first arrival tells its SeqId.
func (c *checker) identify(a arrival) (*message, error) {
	m := c.flying[a.id]
	switch {
	case m == nil:
		return nil, c.wrong(a, "again, or nobody has sent it")
	case m.from.conversation != a.conversation || !bytes.Equal(m.text, a.text):
		return nil, c.wrong(a, "with another conversation or text than it was sent with")
	case m.seq == 0 && m.number < c.lastBy[m.from]:
		return nil, c.wrong(a, "out of order: its sender has written it before an earlier one")
	case m.seq == 0:
		m.seq = a.seq
		c.lastBy[m.from] = m.number
	case m.seq != a.seq:
		return nil, c.wrong(a, "again: it is also message %d", m.seq)
	}
	return m, nil
}

func (c *checker) wrong(a arrival, format string, args ...any) error {
	return fmt.Errorf("%s got message %d of %s (id %s) %s",
		c.user(a.user), a.seq, c.timeline(a.conversation), a.id, fmt.Sprintf(format, args...))
}

// counts returns how many messages have reached everybody, and how many have not yet.
func (c *checker) counts() (finished, flying int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.finished, c.sent - c.finished
}

// read returns the counts of a tally so far.
func (c *checker) read(t *tally) tally {
	c.mu.Lock()
	defer c.mu.Unlock()
	return *t
}

// lost returns an error unless each message has reached everybody.
func (c *checker) lost() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var first *message
	for _, m := range c.flying {
		if first == nil || m.number < first.number {
			first = m
		}
	}
	if first == nil {
		return nil
	}
	return fmt.Errorf("%d messages are lost or stuck; the first, id %s of %s, has not reached %d of its inboxes",
		len(c.flying), first.id, c.timeline(first.from.conversation), first.lacking)
}
