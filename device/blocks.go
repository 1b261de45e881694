package device

import (
	"context"
	"iter"
	"time"
)

// SetBlocked blocks another user on all devices, or unblocks it, in one step. It fails, and changes nothing, beyond
// tidemark.MaxBlocks. If the cluster does not take it, the event Refused follows with the timeline of the settings.
func (r *Replica) SetBlocked(now time.Time, user string, blocked bool) (Output, error) {
	if err := r.blocks.Validate(user, blocked); err != nil {
		return Output{}, err
	}
	return r.step(now, func() { r.blocks.Set(user, blocked) })
}

// Blocks returns the blocked users in byte order, with what the cluster has yet to learn.
func (r *Replica) Blocks() []string { return r.blocks.Users() }

// Block blocks a user. This device drops its signals and flags its messages at once. See Replica.SetBlocked.
func (d *Device) Block(user string) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.SetBlocked(now, user, true) })
}

// Unblock ends a block on all devices.
func (d *Device) Unblock(user string) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.SetBlocked(now, user, false) })
}

// Blocks observes Replica.Blocks.
func (d *Device) Blocks(ctx context.Context) iter.Seq[[]string] {
	return observe(ctx, d, topic{blocks: true}, func() []string { return d.replica.Blocks() })
}
