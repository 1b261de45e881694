package model

import (
	"context"
	"fmt"
	"iter"
	"math"
	"slices"
	"sync"

	"tidemark"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
)

// phone is a device of a user. It connects to the gateway, and so to the live cluster.
type phone struct {
	*device.Device
	ctx    context.Context
	user   user
	name   string
	store  *device.Memory
	online bool
	// screen is the open room, or empty.
	screen roomID

	// queued are the messages that were written offline. lost and lostRecalls are what a restore has undone.
	queued, lost, lostRecalls map[tidemark.MessageID]roomID
	// evictedReactions cannot be sent again after a restore: a window brings evicted messages back, but no reactions.
	evictedReactions map[tidemark.MessageID]bool
	// order has the queued messages as the user has written them.
	order []tidemark.MessageID
	// unverified has the rooms that the phone could not compare with the cluster since a restore.
	unverified map[roomID]bool
	// recalls has the messages that the phone has recalled, and leaves the rooms that it has left.
	recalls map[tidemark.MessageID]bool
	leaves  map[roomID]bool
	// marks has the highest read marks that the user has had in any history.
	marks, replyMarks map[roomID]seqID
	// cleared has the phone's last clear or hide in each room.
	cleared map[roomID]dialogChange
	// timers has the one that the user saw for each queued message.
	timers map[tidemark.MessageID]tidemark.Timer
	// blocked has the users that the phone has blocked, and whether that was the user's last word.
	blocked map[user]bool
	// skipped has the ids of the timelines with such an event.
	skipped sync.Map
	// reacted has the message that each of its reactions is about.
	reacted map[tidemark.MessageID]tidemark.MessageID
}

func newPhone(w *world, u user) *phone { return newPhoneCalled(w, u, "phone") }

func newPhoneCalled(w *world, u user, name string) *phone {
	p := &phone{
		reacted: map[tidemark.MessageID]tidemark.MessageID{},
		ctx:     w.ctx, user: u, store: &device.Memory{}, marks: map[roomID]seqID{}, cleared: map[roomID]dialogChange{},
		queued: map[tidemark.MessageID]roomID{}, lost: map[tidemark.MessageID]roomID{},
		lostRecalls: map[tidemark.MessageID]roomID{}, unverified: map[roomID]bool{},
		evictedReactions: map[tidemark.MessageID]bool{},
		recalls:          map[tidemark.MessageID]bool{}, leaves: map[roomID]bool{}, name: name, replyMarks: map[roomID]seqID{},
		timers: map[tidemark.MessageID]tidemark.Timer{}, blocked: map[user]bool{},
	}
	p.start(w)
	return p
}

// start starts the app on the phone's store.
func (p *phone) start(w *world) {
	p.online = true
	web := w.webClient(p.user == withOldPhone)
	config := device.Config{User: string(p.user), Device: p.name, OverwritingEdits: true, WithoutPushes: true}
	if p.user == withSkippingPhone {
		config.MaxBehind = maxBehind
	}
	p.Device = must(device.Open(device.Options{
		Config: config,
		Store:  p.store,
		Dial:   device.WebSocket(web, "http://"+w.gateway.address),
		Token:  func(context.Context) (string, error) { return w.keys[p.user], nil },
		OnEvent: func(e device.Event) {
			if e.Kind == device.Skipped {
				p.skipped.Store(roomID(e.Timeline), true)
			}
		},
	}))
	w.t.Cleanup(p.Close)
	await(p.isIdle)
}

func (p *phone) reader() string { return string(p.user) + "#" + p.name }

func (p *phone) String() string {
	if p.online {
		return p.reader()
	}
	return p.reader() + " (offline)"
}

// somePhone mostly returns the phone of a user. It returns nil if the user takes the SDK.
func (w *world) somePhone(s *site, u user) *phone {
	i := slices.IndexFunc(w.phones, func(p *phone) bool { return p.user == u })
	if s != w.live || i < 0 || w.chance(4) {
		return nil
	}
	return w.phones[i]
}

// now returns what an observation shows at present.
func now[T any](observation iter.Seq[T]) (value T) {
	for value = range observation {
		break
	}
	return value
}

// submit waits for the outcome of an operation, and discards one that was rejected.
func (p *phone) submit(op device.Operation) (err error) {
	id := must(p.Submit(op))
	await(func() error {
		for _, op := range now(p.Outbox(p.ctx)) {
			switch {
			case op.ID != id || op.State == device.Sent:
			case op.Reason == "":
				return fmt.Errorf("%s has no answer to %+v", p, op)
			default:
				err = errorOf(op.Reason)
				check(p.Discard(op.Timeline, op.ID))
			}
		}
		return nil
	})
	return err
}

func errorOf(reason string) error {
	switch reason {
	case "PERMISSION_DENIED":
		return tidemark.ErrPermissionDenied
	case "MESSAGE_NOT_FOUND":
		return tidemark.ErrMessageNotFound
	case "INVALID_ARGUMENT":
		return tidemark.ErrInvalid
	case "REDACTED":
		return tidemark.ErrRedacted
	}
	return fmt.Errorf("the reason %s", reason)
}

func (p *phone) queue(op device.Operation) {
	id := tidemark.MessageID(must(p.Submit(op)))
	p.queued[id] = roomID(op.Timeline)
	p.timers[id] = p.seenTimer(roomID(op.Timeline))
	p.order = append(p.order, id)
}

func (p *phone) reconnect() {
	if p.online {
		p.SetOnline(true)
	}
}

// isIdle returns an error while the phone has work with the cluster.
func (p *phone) isIdle() error {
	if status := now(p.Status(p.ctx)); status.Phase != device.Online {
		return fmt.Errorf("%s is %s: %v", p, status.Phase, status.Err)
	}
	for _, t := range now(p.Timelines(p.ctx)) {
		if t.Doubt != device.NoDoubt && t.Role != "" {
			return fmt.Errorf("%s still verifies %+v", p, t)
		}
	}
	for _, op := range now(p.Outbox(p.ctx)) {
		if op.Reason == "" && op.State != device.Sent {
			return fmt.Errorf("%s still sends %+v", p, op)
		}
	}
	return nil
}

// switchPhone takes a phone offline, or brings it back.
func switchPhone(w *world) bool {
	p := pick(w, w.phones)
	if i := slices.IndexFunc(w.phones, func(p *phone) bool { return !p.online }); i >= 0 && !w.chance(3) {
		p = w.phones[i]
	}
	if p.online {
		p.openAll(w)
		p.goOffline(w)
	} else {
		p.comeBack(w)
	}
	return true
}

func (p *phone) goOffline(w *world) {
	w.log(w.live, "%s goes offline", p)
	p.online = false
	p.SetOnline(false)
}

func (p *phone) comeBack(w *world) {
	if !p.online {
		w.log(w.live, "%s comes back", p)
		p.online = true
		catchUp(w, []*phone{p}, func() {})
	}
}

// open waits until the phone shows all messages of a room, if its user is a participant. The phone may still show
// messages that were just trimmed or cleared.
func (p *phone) open(w *world, r *room) {
	m, isMember := r.members[p.user]
	if !isMember {
		return
	}
	p.follow(r)
	await(func() error { return p.compareWindow(r, r.visible(m)) })
}

func (p *phone) follow(r *room) {
	if r.isChannel() { // nothing else tells of its silent messages
		await(func() error { return p.compareRole(r) })
		priority := device.Followed
		if p.screen == r.id {
			priority = device.OnScreen
		}
		check(p.Follow(string(r.id), priority))
	}
}

// rest puts a room into the background, unless it is on the screen.
func (p *phone) rest(r *room) {
	if p.screen != r.id && r.has(p.user) {
		check(p.Follow(string(r.id), device.Background))
	}
}

func (p *phone) openAll(w *world) {
	for _, id := range roomIDs {
		p.open(w, w.live.rooms[id])
	}
}

func (p *phone) timeline(r *room) device.Timeline {
	return now(p.Window(p.ctx, string(r.id), 0, 0)).Timeline
}

func (p *phone) compareRole(r *room) error {
	want := ""
	if m, isMember := r.members[p.user]; isMember {
		want = m.role.String()
	}
	if t := p.timeline(r); t.Role != want {
		return fmt.Errorf("%s has the role %q in %s; want %q: %+v", p, t.Role, r.id, want, t)
	}
	return nil
}

// compareWindow ignores what the phone shows before a SeqID.
func (p *phone) compareWindow(r *room, from seqID) error {
	window := now(p.Window(p.ctx, string(r.id), 0, math.MaxInt))
	if err := r.compareShown(p.String(), true, window.Messages, from); err != nil {
		return fmt.Errorf("%w: %+v", err, window.Timeline)
	}
	return nil
}

// compareShown compares the messages of a device, USER#DEVICE, from a SeqID on.
func (r *room) compareShown(on string, knowsDialogs bool, shown []*pb.Message, from seqID) error {
	var lines []string
	for _, m := range shown {
		if seq := seqID(m.GetSeqId()); seq >= from && (len(m.GetPayload()) > 0 || !r.isOptional(seq, knowsDialogs)) {
			lines = append(lines, entryLine(seq, string(m.GetPayload())))
		}
	}
	want := r.window(r.visible(r.members[user(tidemark.UserOf(on))]))
	return difference(fmt.Sprintf("%s on %s", r.id, on), lines, want)
}

// compareRoom is for a phone that has connected since the last change.
func (p *phone) compareRoom(r *room) error {
	if err := p.compareRole(r); err != nil {
		return err
	}
	var unread uint64
	if _, isMember := r.members[p.user]; isMember {
		unread, _ = r.summary(p.user)
		if err := p.compareWindow(r, 0); err != nil {
			return err
		}
	}
	if t := p.timeline(r); t.Unread != unread {
		return fmt.Errorf("%s has %d unread in %s; want %d: %+v", p, t.Unread, r.id, unread, t)
	}
	return nil
}

func (p *phone) stored() findings {
	found := findings{}
	check(p.store.Scan("", "\xff", func(key string, value []byte) error {
		found.search(key, value)
		return nil
	}))
	return found
}

// compareStore searches all that the phone has stored, also of rooms that its user has left.
func (p *phone) compareStore(w *world) error {
	for text, key := range p.stored() {
		if !w.entitled[p.user][text] {
			failf("%s has %s at %q, which its user was never allowed to see", p, text, key)
		}
	}
	return p.lacks(w.live.withdrawn(), "was recalled or deleted")
}

func (p *phone) lacks(texts map[string]bool, why string) error {
	for text, key := range p.stored() {
		if texts[text] {
			return fmt.Errorf("%s still has %s at %q, which %s", p, text, key, why)
		}
	}
	return nil
}

func judgePhones(w *world) {
	for _, p := range w.phones {
		if !p.online {
			continue
		}
		for _, id := range roomIDs {
			p.judgeViews(w, w.live.rooms[id])
		}
		p.openAll(w)
		p.sleepAndWake(w)
		for _, id := range roomIDs {
			await(func() error { return p.compareRoom(w.live.rooms[id]) })
			await(func() error { return p.compareFlags(w.live.reference, w.live.rooms[id]) })
		}
		await(func() error { return p.compareStore(w) })
		p.evictAndJump(w, w.live.rooms[roomIDs[w.texts%len(roomIDs)]])
		for _, id := range roomIDs {
			p.rest(w.live.rooms[id])
		}
	}
}
