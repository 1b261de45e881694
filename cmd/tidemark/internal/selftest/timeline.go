package selftest

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/client"
)

const (
	// label is the sender and the type of all messages, by which a backend can ignore them.
	label        = "selftest"
	payloadBytes = 32
	// keptReceipts is how many acknowledged messages of a timeline can be repeated late.
	keptReceipts = 64
)

// timeline is what the run knows about one of its timelines.
type timeline struct {
	id   tidemark.TimelineID
	seed uint64
	// sent is the highest number that a node may have received.
	sent atomic.Uint64
	// acknowledged is the last acknowledged message, and cursor the last confirmed mark. Neither is nil.
	acknowledged atomic.Pointer[receipt]
	cursor       atomic.Pointer[mark]

	mu sync.Mutex
	// shown is the highest SeqID of a linearizable read. Its append may still wait for an answer.
	shown tidemark.SeqID
	// storedAgain has the first messages that a repeated append has stored under another SeqID.
	storedAgain []uint64
	// kept is a uniform sample of all receipts so far, whose number is receipts.
	kept     []*receipt
	receipts int
}

// receipt is an acknowledged append. Its number is 0 before the first one.
type receipt struct {
	number uint64
	draft  client.Draft
	result client.AppendResult
	// lost says that the loss of this message was counted.
	lost atomic.Bool
}

func timelineID(prefix string, i int) tidemark.TimelineID {
	return tidemark.TimelineID(prefix + strconv.Itoa(i))
}

func newTimeline(id tidemark.TimelineID) *timeline {
	t := &timeline{id: id, seed: rand.Uint64()}
	t.acknowledged.Store(new(receipt))
	t.cursor.Store(new(mark))
	return t
}

// last returns the SeqID of the last acknowledged message, or 0.
func (t *timeline) last() tidemark.SeqID { return t.acknowledged.Load().result.SeqID }

// acknowledge takes the receipt of the writer's last call.
func (t *timeline) acknowledge(last *receipt) {
	t.acknowledged.Store(last)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.receipts++; len(t.kept) < keptReceipts {
		t.kept = append(t.kept, last)
	} else if i := rand.N(t.receipts); i < keptReceipts {
		t.kept[i] = last
	}
}

// anyKept returns a receipt of any age, or nil if there is none yet.
func (t *timeline) anyKept() *receipt {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.kept) == 0 {
		return nil
	}
	return t.kept[rand.N(len(t.kept))]
}

func (t *timeline) show(seq tidemark.SeqID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.shown = max(t.shown, seq)
}

func (t *timeline) lastShown() tidemark.SeqID {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.shown
}

func (t *timeline) storeAgain(number uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.storedAgain) < maxHoles {
		t.storedAgain = append(t.storedAgain, number)
	}
}

func (t *timeline) wasStoredAgain(number uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Contains(t.storedAgain, number)
}

// payload returns that of a message. It is not UTF-8, so a search server indexes no words of it.
func (t *timeline) payload(number uint64) (payload [payloadBytes]byte) {
	var source rand.PCG
	source.Seed(t.seed, number)
	for at := 0; at < payloadBytes; at += 8 {
		binary.BigEndian.PutUint64(payload[at:], source.Uint64())
	}
	payload[0] = 0xff
	return payload
}

// draw returns the next n messages. Only the writer calls it.
func (t *timeline) draw(n int) []client.Draft {
	// The retry of an archived message is recognized by its client time.
	now := time.Now()
	drafts := make([]client.Draft, n)
	for i := range drafts {
		number := t.sent.Add(1)
		payload := t.payload(number)
		drafts[i] = client.Draft{
			Timeline: t.id, ID: tidemark.MessageID(strconv.FormatUint(number, 10)), Sender: label, Type: label,
			Payload: payload[:], ClientTime: now,
		}
	}
	return drafts
}

// identify returns the number of a message, and whether its content is what was sent. The number is 0 if somebody
// else has written or revised the message.
func (t *timeline) identify(m *client.Message) (number uint64, intact bool) {
	number, err := strconv.ParseUint(string(m.ID), 10, 64)
	if err != nil || number > t.sent.Load() || m.Sender != label || m.Revision != nil || m.Revises != nil {
		return 0, false
	}
	payload := t.payload(number)
	return number, string(m.Payload) == string(payload[:]) && m.Type == label
}

// inspect judges consecutive messages that a node has shown. It passes the number of each intact one to take, which
// may be nil.
func (r *run) inspect(t *timeline, node string, messages []client.Message, take func(number uint64)) {
	inOrder := true
	for i := range messages {
		m := &messages[i]
		number, intact := t.identify(m)
		if number == 0 {
			r.void("somebody else has written or changed entry %d of %s", m.SeqID, t.id)
			return
		}
		if intact && take != nil {
			take(number)
		}
		var detail string
		switch {
		case !inOrder:
			continue
		case !intact:
			detail = "it has other content than was sent"
		case tidemark.SeqID(number) != m.SeqID:
			detail = fmt.Sprintf("it has the SeqId %d", m.SeqID)
		case i > 0 && m.SeqID != messages[i-1].SeqID+1:
			detail = fmt.Sprintf("it follows message %d in a page", messages[i-1].SeqID)
		default:
			continue
		}
		inOrder = false
		r.judge.misplace(Finding{Timeline: t.id, Message: number, Node: node, Detail: detail})
	}
}

// trimmed voids the run if a timeline begins at first, and that is not its beginning.
func (r *run) trimmed(t *timeline, first tidemark.SeqID) bool {
	if first > 1 {
		r.void("%s was trimmed or deleted, perhaps by a retention policy, and now begins at %d", t.id, first)
	}
	return first > 1
}
