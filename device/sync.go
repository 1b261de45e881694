package device

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"tidemark/device/internal/link"
	pb "tidemark/rpc/tidemarkv1"
)

// Sync returns when the device has all that the cluster had at the call, has sent its outbox, and the cluster has
// confirmed its marks and settings. Operations with a Reason do not count. It lasts through broken connections, so give
// ctx a deadline. Its error wraps that of ctx, ErrOffline after SetOnline(false), ErrStopped, ErrReadOnly,
// ErrSuspended or ErrClosed.
func (d *Device) Sync(ctx context.Context) error {
	d.mu.Lock()
	select {
	case <-d.attempt:
		d.again.raise() // the app may not be awake for as long as the pause after it lasts
	default:
	}
	d.mu.Unlock()
	d.resync()
	for {
		if err := d.await(ctx, "catching up", func(p Progress) bool { return p.CaughtUp }); err != nil {
			return err
		}
		if d.learnHeads(ctx) {
			break
		}
		select {
		case <-time.After(link.DefaultPause):
		case <-ctx.Done():
			return fmt.Errorf("the device is still catching up: %w", ctx.Err())
		}
	}
	flushed := false
	return d.await(ctx, "sending", func(p Progress) bool {
		if p.CaughtUp && (!flushed || !p.Sent) {
			flushed = d.doLocked(func(r *Replica, now time.Time) (Output, error) { return r.Flush(now, true) }) == nil
		}
		return flushed && p.CaughtUp && p.Sent && !d.replica.marks.AwaitsConfirmation()
	})
}

// await waits until a connected device has made some progress. reached is called with mu held.
func (d *Device) await(ctx context.Context, doing string, reached func(Progress) bool) (err error) {
	var status Status
	for done := range observe(ctx, d, topic{status: true, steps: true}, func() bool {
		switch status, err = d.status, d.refusal(); {
		case err != nil:
		case status.Phase == Offline:
			err = ErrOffline
		case status.Phase == Stopped:
			err = fmt.Errorf("%w: %w", ErrStopped, status.Err)
		}
		return err != nil || status.Phase == Online && reached(d.replica.Progress())
	}) {
		if done {
			return err
		}
	}
	switch {
	case status.Err != nil:
		doing = fmt.Sprintf("connecting (%v)", status.Err)
	case status.Phase == Connecting:
		doing = "connecting"
	}
	return fmt.Errorf("the device is still %s: %w", doing, cmp.Or(ctx.Err(), context.Cause(d.ctx)))
}

// learnHeads tells the replica where the followed timelines end of which no dialog tells, such as those of pushes. It
// reports false after a failure that may pass.
func (d *Device) learnHeads(ctx context.Context) bool {
	d.mu.Lock()
	s, history := d.session, d.replica.ledger.Account.History
	var ids []string
	for id, t := range d.replica.ledger.Timelines {
		if t.Subscribed && !t.Refused && !t.Left && !t.FromNow && !d.replica.ledger.IsSynced(t) {
			ids = append(ids, id)
		}
	}
	d.mu.Unlock()
	if s == nil {
		return false
	}
	var heads []*pb.GatewayFrame
	for some := range slices.Chunk(ids, link.MaxCursors) {
		by := &pb.ListCursorsRequest_Reader{Reader: d.options.User}
		f, err := s.call(ctx, cursorsFrame(&pb.ListCursorsRequest{By: by, Timelines: some}))
		if err != nil || mayPass(f) {
			return false
		}
		for _, c := range f.GetListCursors().GetCursors() {
			head := &pb.TimelineMark{Timeline: c.GetTimeline(), SeqId: c.GetLastSeqId()}
			heads = append(heads, &pb.GatewayFrame{Content: &pb.GatewayFrame_Head{Head: head}})
		}
	}
	return d.do(func(r *Replica, now time.Time) (Output, error) {
		if d.session != s || r.ledger.Account.History != history {
			return Output{}, ErrOffline
		}
		return r.Receive(now, heads...)
	}) == nil
}

// resync has the replica ask for what has changed in the dialogs. Status tells if the store fails.
func (d *Device) resync() {
	changed := &pb.GatewayFrame{Content: &pb.GatewayFrame_DialogsChanged{DialogsChanged: &pb.DialogsChanged{}}}
	_ = d.do(func(r *Replica, now time.Time) (Output, error) { return r.Receive(now, changed) })
}
