package rush

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// largeSizes are those of the group, and of the channel.
var largeSizes = [...]int{10_000, 100_000}

const (
	postEvery, likeEvery = 5 * time.Second, time.Second / 20
	// So many members of each conversation are online, and so many of those have it on the screen.
	largeOnline, largeLooking = 50, 10
	probePosts                = 5
)

// room is a large conversation. Its members are other users than those of the fleet, and have the real device layer.
type room struct {
	*run
	sdk     *client.Client
	id      tidemark.TimelineID
	size    int
	devices []*device.Device
	newest  atomic.Uint64
}

// measureWithLarge measures a mode. With Shape.Large it then measures half the sustained rate, or the first fixed one,
// beside a group and a channel: while they are idle, and while they are busy.
func (r *run) measureWithLarge(mode string) error {
	if err := r.measureMode(mode); err != nil || !r.Large || r.result.Name == baseline {
		return err
	}
	sdk, err := r.deployed.Credentials.Client(r.deployed.Endpoints)
	if err != nil {
		return err
	}
	defer sdk.Close()
	var rooms []*room
	for _, size := range largeSizes {
		c := &room{run: r, sdk: sdk, size: size, id: tidemark.TimelineID(r.fleet.timeline(-size))}
		defer c.close()
		if err := c.prepare(r.fleet.ctx); err != nil {
			return fmt.Errorf("the conversation of %d: %w", size, err)
		}
		rooms = append(rooms, c)
	}
	rate := r.firstRate()
	if len(r.Rates) == 0 {
		rate = cmp.Or(r.result.mode(mode).Sustained/2, rate)
	}
	if err := r.measureOnce(largeIdle, rate); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(r.fleet.ctx)
	var playing errgroup.Group
	for _, c := range rooms {
		playing.Go(func() error { return every(ctx, postEvery, c.post) })
		playing.Go(func() error { return every(ctx, likeEvery, c.like) })
	}
	err = r.measureOnce(largeBusy, rate)
	stop()
	return cmp.Or(err, playing.Wait(), rooms[0].arrive(), rooms[1].arrive())
}

func (r *run) measureOnce(mode string, rate int) error {
	r.Seed++ // as for Released
	step, err := r.measureRate(mode, rate, false)
	m := &Mode{Name: mode, Steps: []Step{step}}
	if step.Sustained {
		m.Sustained = rate
	}
	r.result.Modes = append(r.result.Modes, m)
	return err
}

// every is an open load: no call waits for the one before it.
func every(ctx context.Context, gap time.Duration, call func(n int) error) error {
	var calls errgroup.Group
	for n, began := 0, time.Now(); load.SleepUntil(ctx, began.Add(time.Duration(n)*gap)) == nil; n++ {
		calls.Go(func() error { return call(n) })
	}
	return calls.Wait()
}

func (c *room) member(n int) string { return c.fleet.user(c.Users + c.size + n%c.size) }

// prepare fills the conversation, measures a post while nothing else happens, and connects the devices.
func (c *room) prepare(ctx context.Context) error {
	progress := c.progress("joining a large conversation", c.size)
	for n := 0; n < c.size; progress(n) {
		change := tidemark.ParticipantChange{Messenger: true}
		for ; len(change.Add) < tidemark.MaxParticipantChanges; n++ {
			change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(c.member(n)), First: 1})
		}
		if _, err := c.sdk.SetParticipants(ctx, c.id, change); err != nil {
			return err
		}
	}
	plan := measure.Plan{Target: c.deployed.Target, Timeout: fillTimeout, Progress: c.Progress}
	if err := plan.AwaitCompactions(ctx, compactionTime); err != nil {
		return err
	}
	var took []time.Duration
	for n := range probePosts {
		began := time.Now()
		if err := c.post(n); err != nil {
			return err
		}
		took = append(took, time.Since(began))
		_ = c.sleep(time.Second) // the followers apply it meanwhile. The next call fails if the run has ended
	}
	slices.Sort(took)
	c.result.LargePost = max(c.result.LargePost, took[probePosts/2])
	for n := range largeOnline {
		if err := c.connect(ctx, c.member(n), n < largeLooking); err != nil {
			return err
		}
	}
	return c.arrive()
}

func (c *room) connect(ctx context.Context, user string, looks bool) error {
	d, err := device.Open(device.Options{
		Config: device.Config{User: user, Device: deviceName, Conversations: c.ConversationPrefix},
		Store:  &device.Memory{}, Dial: c.fleet.dial,
		Token: func(context.Context) (string, error) { return c.fleet.sign(user) },
	})
	if err != nil {
		return err
	}
	if c.devices = append(c.devices, d); !looks {
		return nil
	}
	c.fleet.running.Go(func() {
		for w := range d.Window(ctx, string(c.id), 0, 20) {
			if w.Timeline.Unread > 0 && w.Timeline.Read < w.Timeline.Complete {
				_ = d.MarkRead(string(c.id), w.Timeline.Complete) // arrive finds a device that has failed
			}
		}
	})
	return d.Show(ctx, string(c.id))
}

func (c *room) post(n int) error {
	ctx, cancel := context.WithTimeout(c.fleet.ctx, fillTimeout)
	defer cancel()
	draft := client.Draft{Timeline: c.id, Sender: c.member(0), Type: textType, Payload: c.texts[n%len(c.texts)]}
	posted, err := c.sdk.Append(ctx, draft)
	if err == nil {
		c.newest.Store(uint64(posted.SeqID))
	}
	return err
}

func (c *room) like(n int) error {
	ctx, cancel := context.WithTimeout(c.fleet.ctx, fillTimeout)
	defer cancel()
	_, err := c.sdk.React(ctx, c.id, c.member(n), tidemark.Reaction{Target: tidemark.SeqID(c.newest.Load()), Key: "👍"})
	return err
}

// arrive waits until each device has the newest post.
func (c *room) arrive() error {
	err := c.fleet.await(func() (lacking int) {
		lacking = len(c.devices)
		for _, d := range c.devices {
			for list := range d.Timelines(c.fleet.ctx) {
				if len(list) > 0 && list[0].Complete >= c.newest.Load() {
					lacking--
				}
				break
			}
		}
		return lacking
	})
	if err != nil {
		return fmt.Errorf("devices lack a post of %s: %w", c.id, err)
	}
	return nil
}

func (c *room) close() {
	for _, d := range c.devices {
		d.Close()
	}
}
