package model

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
)

// What happens to a phone in a pocket: it sleeps, wakes, runs out of room, and is replaced by a new one.

// sleepAndWake requires that a suspension loses nothing, and that Sync returns.
func (p *phone) sleepAndWake(w *world) {
	check(p.Suspend())
	check(p.Resume())
	p.sync(p.Device)
	for _, id := range roomIDs {
		r := w.live.rooms[id]
		if t := p.timeline(r); r.has(p.user) && seqID(t.Complete) < r.end() {
			failf("%s has synced, and lacks some of the %d entries of %s: %+v", p, r.last(), id, t)
		}
	}
}

// sync waits for the phone's device, or for a copy of it.
func (p *phone) sync(d *device.Device) {
	ctx, cancel := context.WithTimeout(p.ctx, time.Minute)
	defer cancel()
	if err := d.Sync(ctx); err != nil {
		failf("%s does not sync: %v", p, err)
	}
}

// evictAndJump opens a window around the middle of a room that the phone no longer stores.
func (p *phone) evictAndJump(w *world, r *room) {
	if !r.has(p.user) {
		return
	}
	all := now(p.Window(p.ctx, string(r.id), 0, int(r.last()))).Messages
	if len(all) == 0 {
		return
	}
	await(func() error { return p.Evict(string(r.id)) })
	for _, e := range r.entries {
		if e.isReaction() {
			p.evictedReactions[e.id] = true
		}
	}
	middle := len(all) / 2
	view := device.View{Around: all[middle].GetSeqId(), Count: 2, After: 2}
	await(func() error {
		shown := now(must(p.View(p.ctx, string(r.id), view)))
		for _, want := range all[max(0, middle-1):min(len(all), middle+3)] {
			same := func(m *pb.Message) bool { return m.SeqId == want.SeqId && bytes.Equal(m.Payload, want.Payload) }
			if len(want.Payload) > 0 && !slices.ContainsFunc(shown.Messages, same) {
				return fmt.Errorf("%s lacks %v around %d: %+v", p, want, view.Around, shown)
			}
		}
		return nil
	})
	p.open(w, r)
}

// tryCopy starts a copy of the phone's store as another device. It must keep the queued messages, and send none.
func (p *phone) tryCopy(w *world) {
	store, records := &device.Memory{}, &device.Batch{Puts: map[string][]byte{}}
	check(p.store.Scan("", "\xff", func(key string, value []byte) error {
		records.Puts[key] = bytes.Clone(value)
		return nil
	}))
	check(store.Commit(records))
	twin := must(device.Open(device.Options{
		Config: device.Config{User: string(p.user), Device: "copy", AdoptCopy: true, WithoutPushes: true},
		Store:  store,
		Dial:   device.WebSocket(w.webClient(p.user == withOldPhone), "http://"+w.gateway.address),
		Token:  func(context.Context) (string, error) { return w.keys[p.user], nil },
	}))
	defer twin.Close()
	p.sync(twin)
	held := now(twin.Outbox(p.ctx))
	for id := range p.queued {
		isHeld := func(op device.Operation) bool { return op.ID == string(id) && op.Reason == "INHERITED" }
		if !slices.ContainsFunc(held, isHeld) {
			failf("the copy of %s does not hold %s for its user: %+v", p, id, held)
		}
	}
}
