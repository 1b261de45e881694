package hooks

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxMissed stops the search after so many inbox entries. Each call in flight may add those of one message.
	maxMissed = 10_000
	// hiddenDevice names the cursor in which a user's devices keep what the user has hidden. It is no device.
	hiddenDevice = "tidemark.hidden"
)

// place is a conversation in an inbox. For a message that was appended to an inbox itself, both are the same.
type place struct {
	Inbox    tidemark.TimelineID `json:"inbox"`
	Timeline tidemark.TimelineID `json:"timeline"`
}

// owner returns the user of the inbox, and for inbox/USER/DEVICE the device.
func (p place) owner() (user, device string) {
	user, device, _ = strings.Cut(strings.TrimPrefix(string(p.Inbox), tidemark.InboxPrefix), "/")
	return user, device
}

// event returns what undelivered events and withdrawals have in common.
func (p place) event(kind string, seq tidemark.SeqID) Event {
	user, device := p.owner()
	return Event{Type: kind, Timeline: p.Timeline, SeqID: seq, User: user, Device: device, Inbox: p.Inbox}
}

// entry is a message in a place.
type entry struct {
	Seq      tidemark.SeqID `json:"seq_id"`
	InboxSeq tidemark.SeqID `json:"inbox_seq_id"`
}

// findings say what has become of some due messages.
type findings struct {
	// messages is how many of them were looked at.
	messages int

	mu sync.Mutex
	// missed has the entries that no cursor in the conversation covers, in order. A cursor in the inbox still may.
	missed               map[place][]entry
	due, stored, unknown int
}

// findMissed looks at the first messages, at least one.
func (u *undelivered) findMissed(ctx context.Context, due []waiting) (*findings, error) {
	found := &findings{missed: map[place][]entry{}}
	calls, ctx := errgroup.WithContext(ctx)
	calls.SetLimit(concurrentCalls)
	for _, w := range due {
		if found.isFull() {
			break
		}
		if found.messages++; !w.recalled {
			calls.Go(func() error {
				return u.pace.do(ctx, func() error { return u.explain(ctx, w, found) })
			})
		}
	}
	err := calls.Wait()
	for _, entries := range found.missed {
		slices.SortFunc(entries, func(a, b entry) int { return cmp.Compare(a.Seq, b.Seq) })
	}
	return found, err
}

func (f *findings) isFull() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.due-f.stored >= maxMissed
}

// explain adds the inbox entries of one message to the findings. The change feed does not list them.
func (u *undelivered) explain(ctx context.Context, w waiting, found *findings) error {
	e, err := u.cluster.Explain(ctx, w.timeline, w.seq)
	if isGone(err) || isDamaged(err) || err == nil && !notifies(&e.Message) {
		return nil
	}
	if err != nil {
		return err
	}
	marks := map[string]tidemark.SeqID{}
	for i := range e.Cursors {
		addMark(marks, &e.Cursors[i])
	}
	if uint64(len(e.Cursors)) < e.DeliveredCount {
		if marks, err = u.storedMarks(ctx, w.timeline); err != nil {
			return err
		}
	}
	found.mu.Lock()
	defer found.mu.Unlock()
	found.unknown += int(e.InboxCount) - len(e.Inboxes)
	for _, in := range append(e.Inboxes, tidemark.InboxEntry{Inbox: w.timeline, SeqID: w.seq}) {
		p := place{in.Inbox, w.timeline}
		user, _ := p.owner()
		if in.Gone || !isInboxOfUser(in.Inbox, user) || user == tidemark.UserOf(e.Message.Sender) {
			continue
		}
		if found.due++; marks[user] >= w.seq {
			found.stored++
		} else {
			found.missed[p] = append(found.missed[p], entry{w.seq, in.SeqID})
		}
	}
	return nil
}

// isInboxOfUser also rules out names that no reader can have. A call with one would fail for ever.
func isInboxOfUser(id tidemark.TimelineID, user string) bool {
	return strings.HasPrefix(string(id), tidemark.InboxPrefix) && tidemark.ReaderID(user).Validate("user") == nil
}

// storedMarks returns up to which SeqID some device of each user has stored a timeline.
func (s *Server) storedMarks(ctx context.Context, id tidemark.TimelineID) (map[string]tidemark.SeqID, error) {
	marks := map[string]tidemark.SeqID{}
	for cursor, err := range s.cluster.TimelineCursors(ctx, id) {
		if isGone(err) {
			break
		}
		if err != nil {
			return nil, err
		}
		addMark(marks, &cursor)
	}
	return marks, nil
}

func addMark(marks map[string]tidemark.SeqID, c *client.Cursor) {
	if user := c.Reader.User(); string(c.Reader) != user+"#"+hiddenDevice {
		marks[user] = max(marks[user], c.Delivered)
	}
}

// explainFully has Explain list the inboxes of the largest conversation, and leave out the content and the replicas.
// The SDK has no options for these.
func explainFully(
	ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	if r, ok := request.(*pb.ExplainRequest); ok {
		r.MaxItems = tidemark.MaxRecipients
		r.MaxBytes = tidemark.MaxPageBytes
		r.WithoutContent = true
		r.WithoutReplicas = true
	}
	return invoke(ctx, method, request, reply, conn, options...)
}
