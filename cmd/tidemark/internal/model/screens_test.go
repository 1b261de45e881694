package model

import (
	"slices"

	"tidemark"
	"tidemark/device"
)

// These steps take the ways that differ most between the versions of the device protocol.

// maxBurst is more appends than a device has in flight.
const maxBurst = 20

// switchScreen has a user look at a room on the phone, and often on the tablet too. It stays there through all that
// follows, also through the user's removal.
func switchScreen(w *world) bool {
	p, r := pick(w, w.phones), w.someRoom(w.live)
	if !p.online || !r.has(p.user) {
		return false
	}
	w.log(w.live, "%s shows %s in place of %q", p, r.id, p.screen)
	await(func() error { return p.compareRole(r) })
	if p.screen != "" {
		check(p.Follow(string(p.screen), device.Background))
	}
	p.screen = r.id
	check(p.Follow(string(r.id), device.OnScreen))
	if w.chance(2) {
		w.tablets[p.user].show(w, r)
	}
	return true
}

// sendBurst writes several messages on a device without a network, which then comes back.
func sendBurst(w *world) bool {
	p, r := pick(w, w.phones), w.someRoom(w.live)
	if w.live.refusalOfEntry(r, p.user, &entry{}) != nil {
		return false
	}
	switch drafts := newBurst(w); {
	case w.chance(3):
		w.tablets[p.user].sendBurst(w, r, drafts)
	case p.online:
		p.SetOnline(false)
		p.queueBurst(w, r, drafts)
		p.tryCopy(w)
		catchUp(w, []*phone{p}, func() {})
	default:
		p.queueBurst(w, r, drafts)
	}
	return true
}

func newBurst(w *world) (burst []entry) {
	for range pick(w, []int{2, 3, 5, maxBurst}) {
		text := w.newText()
		burst = append(burst, entry{id: idOfText(w.texts), text: text})
	}
	return burst
}

func appendOf(r *room, e entry) device.Operation {
	return device.Operation{Kind: device.Append, ID: string(e.id), Timeline: string(r.id), Payload: []byte(e.text)}
}

func (p *phone) send(w *world, r *room, e entry) {
	e.sender = p.reader()
	w.log(w.live, "%s sends %s to %s", p, e.text, r.id)
	p.awaitTimer(r)
	check(p.submit(appendOf(r, e)))
	w.live.add(r, e)
	w.learn()
}

func (p *phone) queueBurst(w *world, r *room, burst []entry) {
	w.log(w.live, "%s queues %d messages for %s, from %s on", p, len(burst), r.id, burst[0].text)
	for _, e := range burst {
		p.queue(appendOf(r, e))
	}
}

// writeIntoOutage sends the first message of a burst to a cluster that is about to be lost. The returned function
// queues the others. They could leave with the next hello, but must follow the first one, and reach no new reader.
func (p *phone) writeIntoOutage(w *world) (rest func()) {
	isClosed := func(id roomID) bool { return w.live.refusalOfEntry(w.live.rooms[id], p.user, &entry{}) != nil }
	rooms := slices.DeleteFunc(slices.Clone(roomIDs), isClosed)
	if !p.online || len(rooms) == 0 {
		return func() {}
	}
	r, burst := w.live.rooms[pick(w, rooms)], newBurst(w)
	p.send(w, r, burst[0])
	w.afterStep()
	p.order = append(p.order, burst[0].id)
	return func() {
		p.queueBurst(w, r, burst[1:])
		for _, e := range burst[1:] {
			delete(p.queued, e.id)
			p.lost[e.id] = r.id
			for u := range r.members {
				w.entitled[u][e.text] = true
			}
		}
	}
}

// judgeOrder fails if a message follows one that the user has written later.
func (p *phone) judgeOrder(r *room, id tidemark.MessageID) {
	isStored := func(later tidemark.MessageID) bool { return r.find(later) != 0 }
	if i := slices.Index(p.order, id); i >= 0 && slices.ContainsFunc(p.order[i:], isStored) {
		failf("%s sends %s out of the order %v", p, id, p.order)
	}
}
