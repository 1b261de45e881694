package switchboard

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/internal/failstop/pause"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	heartbeat = 2 * time.Second
	// gatherTime follows a response with busyReceipts, because each response costs both sides a wake-up.
	gatherTime, busyReceipts = 40 * time.Millisecond, 8
	// maxSilence is how long the users of a gateway that has vanished count as online.
	maxSilence = 3 * heartbeat
	// maxWaitingBytes bounds the signals, receipts and questions that wait for one gateway, each with itemBytes more.
	maxWaitingBytes, itemBytes = 1 << 20, 64
	// maxNews bounds the notices, and the evictions, of one response. It then stays below the 4 MiB of a client.
	maxNews = 2048
	// maxRecords bounds the sessions, watches and evictions of one gateway. Each takes about 150 bytes.
	maxRecords = 2 * tidemark.MaxGatewayWatches
)

// Stream is the node's end of an Attach.
type Stream = grpc.BidiStreamingServer[pb.AttachRequest, pb.AttachResponse]

// line is the stream of one gateway. Board.mu guards it.
type line struct {
	gateway              string
	number, instance     uint64
	maxDevices, sessions int
	// end ends the stream.
	end     context.CancelCauseFunc
	watches map[string]struct{}
	// follows has the conversations whose signals the gateway needs. It is nil if the gateway needs all.
	follows map[string]struct{}
	// stale are the watched users whose presence the gateway has yet to be told.
	stale map[string]struct{}
	// merged are the users whose notice stands for any number of changes, each with its DialogNotice.Posted.
	merged map[string][]string
	// keepsPrivacy is that of the first request. The gateway then lacks the blocks of these users: for a new session,
	// or after a change.
	keepsPrivacy               bool
	firstBlocks, changedBlocks map[string]struct{}
	// These two are those of the first request.
	restrictsStreaming bool
	uncheckedUsers     []string
	// since is when the line began, by the board's clock.
	since int64
	// pace is how long the gateway takes to answer a question.
	pace answerPace
	// next waits to be sent. waiting is the size of what may be left out.
	next    *pb.AttachResponse
	waiting int
	wake    chan struct{}
}

func (l *line) notify() {
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// reserve reports whether something may be added to next.
func (l *line) reserve(size int) bool {
	if l.waiting >= maxWaitingBytes {
		return false
	}
	l.waiting += size + itemBytes
	l.notify()
	return true
}

// Serve serves a gateway until ctx ends, or the gateway fails or falls silent. It returns why. The gateway hears only
// of timelines on which it has a verb.
func (b *Board) Serve(ctx context.Context, stream Stream, has func(tidemark.Verbs, tidemark.TimelineID) bool) error {
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	l := &line{
		watches: map[string]struct{}{}, stale: map[string]struct{}{},
		next: &pb.AttachResponse{RoutesSignals: true, RestrictsStreaming: true},
		wake: make(chan struct{}, 1), end: end, merged: map[string][]string{}, since: b.clock(),
		firstBlocks: map[string]struct{}{}, changedBlocks: map[string]struct{}{},
	}
	b.mu.Lock()
	b.served++
	l.number = b.served
	b.lines[l] = struct{}{}
	b.mu.Unlock()
	defer func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.remove(l)
	}()
	silence := time.AfterFunc(maxSilence, func() { end(context.DeadlineExceeded) })
	defer silence.Stop()
	// Both may wait for a gateway that hangs, until the handler has returned.
	go func() { end(b.send(ctx, l, stream, has)) }()
	go func() {
		for ctx.Err() == nil {
			request, err := stream.Recv()
			if silence.Reset(maxSilence); err != nil {
				end(context.Canceled)
			} else if err := b.take(l, request); err != nil {
				end(err)
			} else {
				b.route(l, request.GetSignals(), has)
			}
		}
	}()
	<-ctx.Done()
	return context.Cause(ctx)
}

func (b *Board) remove(l *line) {
	delete(b.lines, l)
	for user := range b.users {
		if l.sessions == 0 {
			break
		}
		b.end(l, user, func(session) bool { return true })
	}
}

// introduce takes the first request. An earlier line of the same process has the same sessions, and would have them
// evicted as their own replacements.
func (b *Board) introduce(l *line, first *pb.AttachRequest) error {
	switch {
	case first.GetGateway() == "":
		return tidemark.Invalid("gateway", "must be given in the first request")
	case first.GetMaxDevices() < 1 || first.GetMaxDevices() > tidemark.MaxUserSessions:
		return tidemark.Invalid("max_devices", "must be 1 to %d", tidemark.MaxUserSessions)
	case first.GetInstance() == 0:
		return tidemark.Invalid("instance", "must be a random number other than 0")
	}
	for other := range b.lines {
		if other.gateway != "" && other.instance == first.GetInstance() {
			other.end(context.Canceled)
			b.remove(other)
		}
	}
	l.gateway, l.instance, l.maxDevices = first.GetGateway(), first.GetInstance(), int(first.GetMaxDevices())
	l.keepsPrivacy = first.GetKeepsPrivacy()
	l.restrictsStreaming = first.GetRestrictStreaming()
	l.uncheckedUsers = first.GetUncheckedUsers()
	if first.GetListsFollows() {
		l.follows = map[string]struct{}{}
	}
	return nil
}

func (b *Board) take(l *line, request *pb.AttachRequest) error {
	if err := validate(request); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	switch _, attached := b.lines[l]; {
	case !attached:
		return context.Canceled
	case l.sessions+len(l.watches)+len(l.next.GetEvictions()) > maxRecords || len(l.firstBlocks) > maxRecords:
		return fmt.Errorf("%w: the gateway has over %d sessions and watches", tidemark.ErrOverloaded, maxRecords)
	case l.gateway == "":
		if err := b.introduce(l, request); err != nil {
			return err
		}
	}
	for _, c := range request.GetSessions() {
		if c.GetEnded() {
			b.end(l, c.GetUser(), func(s session) bool { return s.id == c.GetId() })
		} else {
			b.begin(c.GetUser(), session{l, c.GetId(), c.GetDevice(), c.GetBeganMicros(), c.GetUnnamed()})
		}
	}
	for _, c := range request.GetWatches() {
		l.watch(c)
	}
	l.follow(request.GetFollows())
	b.replayReceipts(l, request)
	b.replaySignals(l, request.GetFollows())
	for _, given := range request.GetAnswers() {
		l.pace.answered(given.GetId())
		select {
		case b.answers[given.GetId()] <- answer{l, given}:
		default: // nobody waits for it
		}
	}
	return nil
}

func validate(request *pb.AttachRequest) error {
	if len(request.GetGateway()) > tidemark.MaxTimelineIDBytes {
		return tidemark.Invalid("gateway", "must be at most %d bytes", tidemark.MaxTimelineIDBytes)
	}
	for _, c := range request.GetSessions() {
		if err := tidemark.Principal(c.GetUser()).Validate("sessions.user"); err != nil {
			return err
		}
		if len(c.GetDevice()) > tidemark.MaxDeviceBytes {
			return tidemark.Invalid("sessions.device", "must be at most %d bytes", tidemark.MaxDeviceBytes)
		}
	}
	for _, c := range request.GetFollows() {
		if err := tidemark.TimelineID(c.GetTimeline()).Validate("follows.timeline"); err != nil {
			return err
		}
	}
	for _, c := range request.GetWatches() {
		if err := tidemark.TimelineID(c.GetTimeline()).Validate("watches.timeline"); err != nil {
			return err
		}
	}
	return nil
}

func (l *line) watch(c *pb.WatchChange) {
	user, ofPresence := strings.CutPrefix(c.GetTimeline(), tidemark.PresencePrefix)
	if c.GetEnded() {
		if delete(l.watches, c.GetTimeline()); ofPresence {
			delete(l.stale, user)
		}
	} else if l.watches[c.GetTimeline()] = struct{}{}; ofPresence {
		l.stale[user] = struct{}{}
		l.notify()
	}
}

func (b *Board) send(
	ctx context.Context, l *line, stream Stream, has func(tidemark.Verbs, tidemark.TimelineID) bool,
) error {
	for beats := time.Tick(heartbeat); ; {
		response := b.news(l)
		mayHaveMore := max(len(response.GetBlocks()), len(response.GetPresence())) >= maxBlockLists
		hide(response, has)
		if err := b.applyBlocks(l, response); err != nil {
			return err
		}
		if stream.Send(response) != nil {
			return context.Canceled
		}
		if len(response.GetReceipts()) >= busyReceipts && !mayHaveMore {
			pause.For(ctx, gatherTime)
		}
		select {
		case <-l.wake:
		case <-beats:
		case <-ctx.Done():
			return nil
		}
	}
}

// news takes the next response.
func (b *Board) news(l *line) *pb.AttachResponse {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.noteBlockers()
	response := l.next
	l.next, l.waiting = &pb.AttachResponse{}, 0
	if all := response.GetEvictions(); len(all) > maxNews {
		response.Evictions, l.next.Evictions = all[:maxNews:maxNews], all[maxNews:]
		l.notify()
	}
	// A user's gateway may not have come yet, so all wait. Counts would flap otherwise.
	if b.isSettled() {
		for user := range l.stale {
			if len(response.Presence) == maxBlockLists {
				l.notify()
				break
			}
			response.Presence = append(response.Presence, b.presenceOf(user))
			delete(l.stale, user)
		}
	}
	l.takeMerged(response)
	b.takeBlocks(l, response)
	response.ClockMicros = uint64(b.clock())
	return response
}

// hide takes out what the gateway may not hear of.
func hide(response *pb.AttachResponse, has func(tidemark.Verbs, tidemark.TimelineID) bool) {
	forbidden := func(timeline string) bool { return !has(tidemark.VerbTail, tidemark.TimelineID(timeline)) }
	narrowSignals(response, func(_, timeline string) bool { return forbidden(timeline) })
	response.PrivateReceipts = slices.DeleteFunc(response.PrivateReceipts, func(r *pb.PrivateReceipt) bool {
		return !has(tidemark.VerbRead, tidemark.TimelineID(r.GetOwn().GetTimeline()))
	})
	response.Receipts = slices.DeleteFunc(response.Receipts, func(r *pb.Receipt) bool {
		return !has(tidemark.VerbRead, tidemark.TimelineID(r.GetTimeline()))
	})
	response.Dialogs = slices.DeleteFunc(response.Dialogs, func(n *pb.DialogNotice) bool {
		return forbidden(tidemark.InboxPrefix + n.GetUser())
	})
	for _, n := range response.Dialogs {
		if slices.ContainsFunc(n.Posted, forbidden) {
			n.Posted = nil
		}
	}
	response.Presence = slices.DeleteFunc(response.Presence, func(p *pb.Presence) bool {
		return !has(tidemark.VerbRead, tidemark.TimelineID(tidemark.PresencePrefix+p.GetUser()))
	})
}
