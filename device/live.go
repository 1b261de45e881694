package device

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// maxRooms is a gateway's bound on open conversations, and on the timelines whose receipts are watched.
const maxRooms = 32

// interest is what one caller wants to hear of, until its context ends.
type interest struct {
	ctx                       context.Context
	presence, receipts, shown []string
}

// tally counts the interests in each name.
type tally map[string]int

func (t tally) add(names []string, n int) {
	for _, name := range names {
		if t[name] += n; t[name] == 0 {
			delete(t, name)
		}
	}
}

// live is what a device knows and does not store: who is online, who types, and how far the others have read. It has
// no lock, goroutine or connection.
type live struct {
	user      string
	interests map[*interest]bool
	// watch is the interest of Device.Watch.
	watch                     *interest
	presence, receipts, shown tally
	// online has the devices of the users whom the gateway watches.
	online  map[string]int
	rooms   map[string]*room
	streams streams
}

func newLive(user string) *live {
	return &live{
		user: user, interests: map[*interest]bool{}, watch: &interest{}, presence: tally{}, receipts: tally{},
		shown: tally{}, online: map[string]int{}, rooms: map[string]*room{},
	}
}

func (l *live) count(i *interest, n int) {
	l.presence.add(i.presence, n)
	l.receipts.add(i.receipts, n)
	l.shown.add(i.shown, n)
}

// exchange puts one interest in the place of another, unless that would pass a limit.
func (l *live) exchange(old, wanted *interest) (err error) {
	for i := range l.interests {
		if i.ctx.Err() != nil { // its place is free as soon as the caller has cancelled it
			l.remove(i)
		}
	}
	l.count(old, -1)
	l.count(wanted, 1)
	switch {
	case len(l.presence) > tidemark.MaxPresenceUsers:
		err = tidemark.Invalid("presence", "would be of %d users; limit is %d",
			len(l.presence), tidemark.MaxPresenceUsers)
	case len(l.receipts) > maxRooms:
		err = tidemark.Invalid("receipts", "would be of %d timelines; limit is %d", len(l.receipts), maxRooms)
	case len(l.shown) > maxRooms:
		err = tidemark.Invalid("timeline", "would make %d on the screen; limit is %d", len(l.shown), maxRooms)
	}
	if err != nil {
		l.count(wanted, -1)
		l.count(old, 1)
	}
	return err
}

func (l *live) remove(i *interest) {
	if l.interests[i] {
		delete(l.interests, i)
		l.count(i, -1)
		for _, id := range i.receipts {
			if room := l.rooms[id]; room != nil && l.receipts[id] == 0 { // its watch may end
				room.doubtMarks()
			}
		}
	}
}

// placeRooms is the step that puts the shown timelines on the screen, and gives the others their priorities back.
func (l *live) placeRooms(r *Replica, now time.Time) (Output, error) {
	maps.DeleteFunc(l.rooms, func(id string, _ *room) bool { return l.shown[id] == 0 })
	for id := range l.shown {
		if l.rooms[id] == nil {
			l.rooms[id] = newRoom()
		}
	}
	return r.step(now, func() {
		resting := map[string]Priority{}
		for id, priority := range r.ledger.Resting {
			if l.shown[id] > 0 {
				resting[id] = priority
			} else if t := r.ledger.Change(id); t != nil {
				t.Priority = priority
			}
		}
		for id := range l.shown {
			t := r.ledger.Timelines[id]
			if _, placed := resting[id]; placed && (t == nil || t.Priority == OnScreen) {
				continue
			}
			if resting[id] = Background; t != nil {
				resting[id] = t.Priority
			}
			r.fetch.Follow(id, OnScreen)
		}
		r.ledger.Resting = resting
	})
}

// follow is Replica.Follow, but a shown timeline stays on the screen. Only the store gets its new priority.
func (l *live) follow(r *Replica, now time.Time, id string, priority Priority) (Output, error) {
	if l.rooms[id] == nil || priority > OnScreen {
		return r.Follow(now, id, priority)
	}
	return r.step(now, func() {
		r.fetch.Follow(id, OnScreen)
		r.ledger.Resting[id] = priority
		r.ledger.StoreTimeline(r.ledger.Timelines[id])
	})
}

// isDisplaced reports whether a shown timeline was forgotten, and has come back in the background.
func (l *live) isDisplaced(r *Replica, id string) bool {
	t := r.ledger.Timelines[id]
	return l.rooms[id] != nil && t != nil && t.Priority != OnScreen
}

// wish returns what the gateway has to watch. An open conversation brings its receipts by itself.
func (l *live) wish(r *Replica) *pb.Watch {
	receipts := slices.DeleteFunc(slices.Sorted(maps.Keys(l.receipts)), func(id string) bool {
		t := r.ledger.Timelines[id]
		return t != nil && r.fetch.Opens(t) && !slices.Contains(l.watch.receipts, id)
	})
	return &pb.Watch{Presence: slices.Sorted(maps.Keys(l.presence)), Receipts: receipts}
}

// watched follows the answer to a watch. A gateway tells only of users who are new to it, so none is forgotten before.
func (l *live) watched(w *pb.Watch) {
	maps.DeleteFunc(l.online, func(user string, _ int) bool {
		_, stays := slices.BinarySearch(w.GetPresence(), user)
		return !stays
	})
}

// unlisted returns a room whose marks are observed and have to be listed, or nil.
func (l *live) unlisted() (string, *room) {
	for i := range l.interests {
		for _, id := range i.receipts {
			if room := l.rooms[id]; room != nil && !room.listed {
				return id, room
			}
		}
	}
	return "", nil
}

// doubtMarks follows a time in which receipts may have been lost.
func (l *live) doubtMarks() {
	for _, room := range l.rooms {
		room.doubtMarks()
	}
}

func (l *live) disconnect() {
	clear(l.online)
	for _, room := range l.rooms {
		clear(room.typing)
		room.oldCounts = room.counts != nil
	}
	l.doubtMarks()
}

// take learns from an event. It returns what has changed, and whether there may be something to ask the gateway.
func (l *live) take(e Event, now time.Time) (changed topic, asks bool) {
	if p := e.Frame.GetPresence(); p != nil {
		l.online[p.GetUser()] = int(p.GetDevices())
		return topic{presence: true}, false
	}
	if id := l.streams.take(e, now); id != "" {
		return topic{timeline: id}, false
	}
	if id := l.takeCounts(e.Frame); id != "" {
		return topic{room: id, timeline: id}, true
	}
	if e.Kind == HistoryChanged {
		for _, room := range l.rooms {
			room.forgetMarks()
		}
		return topic{live: true}, true
	}
	id, signal, receipt := e.Timeline, e.Frame.GetSignal(), e.Frame.GetReceipt()
	if receipt != nil {
		id = receipt.GetTimeline()
	} else if ids := signal.GetTimelines(); len(ids) > 0 {
		id = ids[0]
	}
	switch room := l.rooms[id]; {
	case room == nil:
	case receipt != nil && room.mark(receipt, receipt.GetLogIndex()),
		signal != nil && tidemark.UserOf(signal.GetSender()) != l.user && room.takeSignal(signal, now),
		e.Kind == Arrived && !e.New.GetSilent() && room.endTyping(e.New.GetSender()):
		return topic{room: id}, false
	case e.Kind == Diverged || e.Kind == Deleted || e.Kind == Joined:
		room.forgetMarks()
		return topic{room: id}, true
	}
	return topic{}, false
}

// takeCounts returns the timeline whose counts of receipts a frame has changed or ended, or "".
func (l *live) takeCounts(f *pb.GatewayFrame) string {
	counts, receipt := f.GetReceiptCounts(), f.GetReceipt()
	id := cmp.Or(counts.GetTimeline(), receipt.GetTimeline())
	switch room := l.rooms[id]; {
	case room == nil || slices.Contains(l.watch.receipts, id) || tidemark.UserOf(receipt.GetReader()) == l.user:
		return ""
	case len(counts.GetRead()) > 0:
		room.count(counts)
	case counts != nil || room.counts != nil:
		room.count(nil)
	default:
		room.named = true
		return ""
	}
	return id
}
