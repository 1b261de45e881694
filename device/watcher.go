package device

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tidemark/device/internal/link"
	pb "tidemark/rpc/tidemarkv1"
)

// namedReaders is the size up to which a gateway sends the receipts of an open conversation, by default.
const namedReaders = 32

// watcher asks one connection for what the live observers need, one request at a time.
type watcher struct {
	device  *Device
	session *session
	// sent is the last watch that has got a final answer.
	sent *pb.Watch
}

func (w *watcher) run() {
	d, s := w.device, w.session
	for s.ctx.Err() == nil {
		d.mu.Lock()
		wish := d.live.wish(d.replica)
		id, room := d.live.unlisted()
		d.mu.Unlock()
		switch {
		case !proto.Equal(wish, w.sent): // receipts begin before the cursors are listed, which leaves no gap
			w.watch(wish)
		case room != nil:
			w.list(id, room)
		default:
			select {
			case <-d.wished:
			case <-s.ctx.Done():
			}
		}
	}
}

// ask returns a final answer, or nil when it is time to try again.
func (w *watcher) ask(timeline string, request *pb.DeviceFrame) *pb.GatewayFrame {
	f, err := w.session.call(w.session.ctx, request)
	if err != nil || mayPass(f) {
		w.session.sleep(link.DefaultPause)
		return nil
	}
	if p := f.GetProblem(); p != nil && p.GetTitle() != "TIMELINE_NOT_FOUND" { // its first message creates it
		w.device.refused(timeline, p)
	}
	return f
}

func (w *watcher) watch(wish *pb.Watch) {
	watch := &pb.Watch{Presence: wish.Presence, Receipts: wish.Receipts, MergeReceipts: w.session.mergesReceipts}
	f := w.ask("", &pb.DeviceFrame{Request: &pb.DeviceFrame_Watch{Watch: watch}})
	if f != nil {
		w.sent = wish
	}
	if d := w.device; f.GetDone() != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.live.watched(wish)
		for _, id := range wish.GetReceipts() { // a watch brings the receipts of all, and the counts would go stale
			if room := d.live.rooms[id]; room != nil && room.counts != nil {
				room.forgetMarks()
				d.notify(topic{room: id, timeline: id})
			}
		}
	}
}

// list reads the next page of a room's cursors. A large group has many, so other requests get between them, and a
// failure repeats only one.
func (w *watcher) list(id string, room *room) {
	d := w.device
	d.mu.Lock()
	room.listed = true
	request := &pb.ListCursorsRequest{
		By: &pb.ListCursorsRequest_Timeline{Timeline: id}, PageSize: link.MaxCursors, PageToken: room.nextPage,
	}
	if !room.named && room.nextPage == "" && !slices.Contains(w.sent.GetReceipts(), id) {
		request.CountsAbove = new(uint32(namedReaders))
	}
	d.mu.Unlock()
	f := w.ask(id, cursorsFrame(request))
	counts := f.GetListCursors().GetReceiptCounts()
	d.mu.Lock()
	defer d.mu.Unlock()
	if f == nil || !room.listed || counts != nil && room.named { // the latter two have to start over
		room.listed = false
		return
	}
	// Otherwise the open conversation has brought the counts, and keeps them current.
	if counts != nil && room.counts == nil || room.oldCounts {
		room.count(counts)
		d.notify(topic{timeline: id})
	}
	for _, c := range f.GetListCursors().GetCursors() {
		room.mark(c, 0)
	}
	room.nextPage = f.GetListCursors().GetNextPageToken()
	room.listed = room.nextPage == ""
	d.notify(topic{room: id})
}

// refused tells the app of a failure that no call can return.
func (d *Device) refused(timeline string, p *pb.Problem) {
	d.mu.Lock()
	defer d.mu.Unlock()
	frame := &pb.GatewayFrame{Content: &pb.GatewayFrame_Problem{Problem: p}}
	d.emit(Event{Kind: Refused, Timeline: timeline, Reason: p.GetTitle(), Frame: frame})
}
