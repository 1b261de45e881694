package bridge

import (
	"container/list"
	"context"
	"sync"
	"time"
)

// message is what the app receives. Type says which fields it has.
type message struct {
	Type                 string
	ID, Question, Socket int64
	Value                any
	Error                error
	URL, Prefix          string
	Protocols            []string
	Data                 []byte
}

// mailbox holds messages until the app takes them. It has no bound of its own: each sender has one message in it.
type mailbox struct {
	// filled holds a token while there may be something to take.
	filled chan struct{}

	mu      sync.Mutex
	letters list.List
	// last follows all others, as often as the app asks.
	last []byte
}

type letter struct {
	text  []byte
	taken func()
}

func newMailbox() *mailbox { return &mailbox{filled: make(chan struct{}, 1)} }

// post adds a message. taken is called before the app has it, and must not use the mailbox.
func (b *mailbox) post(m message, taken func()) *list.Element {
	text := encode(m)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.wake()
	return b.letters.PushBack(letter{text, taken})
}

// deliver waits until the app has taken a message. If it fails, the app never gets it.
func (b *mailbox) deliver(ctx context.Context, m message) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	taken := make(chan struct{})
	posted := b.post(m, func() { close(taken) })
	select {
	case <-taken:
	case <-ctx.Done():
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	select {
	case <-taken:
		return nil
	default:
		b.letters.Remove(posted)
		return context.Cause(ctx)
	}
}

func (b *mailbox) close(last message) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.last = encode(last)
	b.wake()
}

func (b *mailbox) wake() {
	select {
	case b.filled <- struct{}{}:
	default:
	}
}

func (b *mailbox) take(timeout time.Duration) []byte {
	var expired <-chan time.Time
	if timeout >= 0 {
		expired = time.After(timeout)
	}
	for {
		if text := b.next(); text != nil {
			b.wake() // another thread may wait too
			return text
		}
		select {
		case <-b.filled:
		case <-expired:
			return nil
		}
	}
}

func (b *mailbox) next() []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.letters.Len() == 0 {
		return b.last
	}
	first := b.letters.Remove(b.letters.Front()).(letter)
	first.taken()
	return first.text
}
