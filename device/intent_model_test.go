package device

import (
	"maps"

	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	"tidemark/device/internal/settings"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// This file adds copies of the store to the model, and changes that another device undoes before they are repeated.

// copying is what the world knows of copies.
type copying struct {
	// shownThen is world.shown at the backup, or nil without one. copied says that a backup has come back.
	shownThen map[string]uint64
	copied    bool
	// held has the operations that must not be sent before a retry, by timeline and id.
	held map[[2]string]bool
}

func recordsOf(store Store) map[string][]byte {
	all := map[string][]byte{}
	must.Get(0, store.Scan("", record.LastKey, func(key string, value []byte) error {
		all[key] = []byte(string(value))
		return nil
	}))
	return all
}

func (w *world) backUp() {
	w.storeFails = false
	w.do(input{Do: "back_up"})
	w.shownThen = maps.Clone(w.shown)
}

// openCopy goes on with the backup, under a device's name. Without a backup it wipes the store.
func (w *world) openCopy(device string) {
	renamed := device != w.config.Device
	w.connected, w.storeFails, w.copied = false, false, w.shownThen != nil
	w.shown, w.held = maps.Collect(maps.All(w.shownThen)), map[[2]string]bool{}
	w.observed = nil
	w.do(input{Do: "open_copy", ID: device})
	for _, op := range w.Outbox() {
		w.held[[2]string{op.Timeline, op.ID}] = renamed && op.State != Sent
	}
}

// checkInherited checks that only a copy inherits operations, and that a new device sends none of them by itself.
func (w *world) checkInherited(in input, out Output) {
	if in.Do == "retry" {
		delete(w.held, [2]string{in.Timeline, in.ID})
	}
	for _, e := range out.Events {
		if op := e.Operation; op != nil {
			key := [2]string{op.Timeline, op.ID}
			w.require(op.Reason != outbox.Inherited || w.copied, "taken for a copy: %+v", op)
			w.require(op.State != Sending || !w.held[key], "a copy sends %+v", op)
			if e.Kind == Removed {
				delete(w.held, key)
			}
		}
	}
}

// loseAnswers has the cluster apply what the device has to send, and ends the connection before any answer.
func (w *world) loseAnswers() {
	w.do(input{Do: "flush"})
	for len(w.requests) > 0 {
		w.serve()
	}
	w.disconnect()
}

func (w *world) updateElsewhere(id string, u DialogUpdate) {
	w.cluster.updateDialogs(settings.RequestOf(u, id))
}

func (w *world) dialog(id string) *pb.Dialog { return w.cluster.dialogs()[id] }

func (d *dice) copyStore() {
	switch n := d.IntN(4); {
	case d.shownThen == nil || n == 0:
		d.backUp()
	case n == 1:
		d.openCopy(d.config.Device)
	default:
		d.openCopy(d.newID())
	}
}

// undoElsewhere has a settled device change a dialog, and another one undo that while the answer is lost.
func (d *dice) undoElsewhere(id string) {
	before := d.dialog(id)
	if before == nil || !d.link.Up {
		return
	}
	switch d.IntN(3) {
	case 0:
		d.update(id, DialogUpdate{Pinned: new(!before.Pinned)})
	case 1:
		d.do(input{Do: "mark_read", Timeline: id, Last: before.LastSeqId})
	default:
		d.do(input{Do: "mark_unread", Timeline: id, Last: before.ReadSeqId})
	}
	d.loseAnswers()
	d.updateElsewhere(id, DialogUpdate{Pinned: &before.Pinned})
	d.markUnreadElsewhere(id, before.ReadSeqId+1)
	if d.IntN(2) == 0 {
		d.restart()
	}
	d.settle()
	after := d.dialog(id)
	d.require(after.Pinned == before.Pinned && after.ReadSeqId == before.ReadSeqId,
		"a repeat has turned %v into %v", before, after)
}
