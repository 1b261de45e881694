package workload

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// roomPrefix begins the conversations of a Crowd. No other workload or checker looks at them.
	roomPrefix = "room/"
	// phonePause is the mean time between two things that the user of a device does.
	phonePause = 2 * time.Second
)

// Crowd is devices of package device that chat through the gateways, and come and go. Each user has two devices, and
// is in two rooms. A Crowd records no history: it judges itself.
type Crowd struct {
	env    *Environment
	sdk    *client.Client
	rooms  []string
	phones []*phone
}

// phone is one device, through all of its restarts.
type phone struct {
	options device.Options
	rooms   []string
	rand    *rand.Rand
	// fromStart says that it follows its rooms from their first message. The others find them in the user's list.
	fromStart bool
	// device is nil while the app is closed.
	device  *device.Device
	offline bool
	// appends has the room of each message that the user has written, by id.
	appends map[string]string
	opened  int

	mu sync.Mutex // guards what the events have said
	// arrived has the SeqIds of each room, and outcomes the last state of each operation.
	arrived    map[string][]uint64
	outcomes   map[string]device.Operation
	unexpected []device.Event
}

// NewCrowd creates the rooms of a number of devices, and has their users join. sdk must reach the leader.
func NewCrowd(ctx context.Context, env *Environment, sdk *client.Client, devices int) (*Crowd, error) {
	c := &Crowd{env: env, sdk: sdk}
	for i := range max(2, devices/4) {
		c.rooms = append(c.rooms, fmt.Sprint(roomPrefix, i+1))
	}
	var gateways []string
	for _, address := range env.Gateways.Addresses {
		gateways = append(gateways, "http://"+address)
	}
	for i := range devices {
		user := i / 2
		p := &phone{
			rooms: []string{c.rooms[user%len(c.rooms)], c.rooms[(user+1)%len(c.rooms)]}, fromStart: i%2 == 0,
			rand: rand.New(rand.NewPCG(^env.Seed, uint64(i))), appends: map[string]string{},
			arrived: map[string][]uint64{}, outcomes: map[string]device.Operation{},
		}
		p.options = device.Options{
			Config: device.Config{
				User: fmt.Sprint("member-", user+1), Device: fmt.Sprint(i%2 + 1), Conversations: roomPrefix,
			},
			Store: &device.Memory{}, Dial: device.WebSocket(env.Gateways.Client, gateways...), OnEvent: p.note,
		}
		if i%3 == 0 {
			p.options.Dial = p.options.Dial.Version1()
		}
		if err := errors.Join(c.join(ctx, p), p.prepare()); err != nil {
			return nil, fmt.Errorf("%s joins its rooms: %w", p, err)
		}
		c.phones = append(c.phones, p)
	}
	return c, nil
}

func (c *Crowd) join(ctx context.Context, p *phone) error {
	inbox := tidemark.RecipientChange{Add: []tidemark.TimelineID{tidemark.TimelineID("inbox/" + p.options.User)}}
	for _, room := range p.rooms {
		if _, err := c.sdk.SetRecipients(ctx, tidemark.TimelineID(room), inbox); err != nil {
			return err
		}
		joined := client.AckItem{Timeline: tidemark.TimelineID(room), Floor: 1}
		if _, err := c.sdk.Ack(ctx, tidemark.ReaderID(p.options.User), joined); err != nil {
			return err
		}
	}
	return nil
}

// prepare writes the rooms into the store before the first connection, if the device follows them from the start.
func (p *phone) prepare() error {
	replica, err := device.OpenReplica(p.options.Store, p.options.Config)
	for _, room := range p.rooms {
		if err == nil && p.fromStart {
			_, err = replica.Follow(time.Now(), room, device.Background)
		}
	}
	return err
}

// Run chats until the environment stops, and then compares each device with the cluster.
func (c *Crowd) Run(ctx context.Context) *Verdict {
	v := &Verdict{}
	c.each(func(p *phone) {
		for c.env.linger(ctx, p.rand, phonePause) {
			v.note("device-failed", p, p.act(ctx))
		}
		v.note("device-failed", p, p.comeBack())
	})
	c.judge(ctx, v)
	return v
}

// each calls do for all devices at once.
func (c *Crowd) each(do func(*phone)) {
	var group sync.WaitGroup
	for _, p := range c.phones {
		group.Go(func() { do(p) })
	}
	group.Wait()
}

// linger waits between two actions of a user, for a time with a mean, and reports whether there is to be another.
func (e *Environment) linger(ctx context.Context, random *rand.Rand, mean time.Duration) bool {
	for {
		select {
		case <-time.After(time.Duration(random.Int64N(int64(2 * mean)))):
			if e.hushed() == nil {
				return true
			}
		case <-e.Stop:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

func (p *phone) String() string { return p.options.User + "#" + p.options.Device }

func (p *phone) note(e device.Event) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch e.Kind {
	case device.Arrived:
		p.arrived[e.Timeline] = append(p.arrived[e.Timeline], e.New.GetSeqId())
	case device.Outbox:
		p.outcomes[e.Operation.ID] = *e.Operation
	case device.Trimmed, device.Deleted, device.Diverged, device.Damaged, device.HistoryChanged, device.Refused:
		p.unexpected = append(p.unexpected, e)
	}
}

func (p *phone) open() (err error) {
	p.opened++
	p.device, err = device.Open(p.options)
	return err
}

func (p *phone) close() {
	if p.device != nil {
		p.device.Close()
	}
	p.device, p.offline = nil, false
}

// comeBack opens the app or finds a network. It leaves a device alone that has both.
func (p *phone) comeBack() error {
	if p.device == nil {
		return p.open()
	}
	if p.offline {
		p.offline = false
		p.device.SetOnline(true)
	}
	return nil
}

// act does what a user does next. Now and then the app or the network goes away right after it, while a request is
// under way.
func (p *phone) act(ctx context.Context) error {
	if p.device == nil || p.offline && p.rand.IntN(3) == 0 {
		return p.comeBack()
	}
	err := p.use(ctx, p.rooms[p.rand.IntN(len(p.rooms))])
	time.Sleep(time.Duration(p.rand.Int64N(int64(5 * time.Millisecond))))
	switch p.rand.IntN(16) {
	case 0:
		p.close()
	case 1:
		p.offline = true
		p.device.SetOnline(false)
	}
	return err
}

func (p *phone) use(ctx context.Context, room string) (err error) {
	const screen = 20
	shown := present(p.device.Window(ctx, room, 0, screen))
	own := slices.DeleteFunc(shown.Messages, func(m *pb.Message) bool { return m.GetSender() != p.String() })
	content := device.Content{Type: "text/plain", Payload: fmt.Append(nil, p.rand.Uint64())}
	switch choice := p.rand.IntN(10); {
	case choice == 0 && len(own) > 0:
		_, err = p.device.Edit(room, own[p.rand.IntN(len(own))].GetSeqId(), content)
	case choice == 1 && len(own) > 0:
		_, err = p.device.Recall(room, own[p.rand.IntN(len(own))].GetSeqId())
	case choice == 2:
		err = p.device.Follow(room, device.Priority(p.rand.IntN(int(device.OnScreen)+1)))
	case choice <= 4:
		err = p.device.MarkRead(room, p.rand.Uint64N(shown.Timeline.Complete+1))
	default:
		var id string
		id, err = p.device.Send(room, content)
		p.appends[id] = room
	}
	return err
}
