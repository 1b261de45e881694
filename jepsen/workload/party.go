package workload

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/archived"
	"tidemark/jepsen/internal/participation"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// PartyPrefix begins the conversations of a Party. No other workload looks at them.
	PartyPrefix = "party/"
	partyRooms  = 3
	// partyHosts is how many changes of participants may be under way at once.
	partyHosts = 2
	// guestPause and hostPause are the mean times between two calls of a user, and of a thread of the backend.
	guestPause = 200 * time.Millisecond
	hostPause  = 500 * time.Millisecond
	// partyPatience bounds a call. It is short, so that a gateway that hangs holds nobody up for long, and so that
	// many writes take effect after their callers have given up.
	partyPatience = time.Second
	// backendName is the principal that manages the participants. It is no admin.
	backendName = "party-backend"
)

// Party is users who join and leave conversations while they chat through the gateways. Each has its own key, and no
// grant but those for everyone. Package participation judges what it records.
type Party struct {
	env    *Environment
	admin  *client.Client
	rooms  []string
	hosts  []*caller
	guests []*guest

	mu     sync.Mutex
	record participation.Record
	// newest has the SeqId of the last acknowledged append to each room.
	newest map[string]uint64
}

// NewParty creates the keys and grants of a messenger with a number of users.
func NewParty(
	ctx context.Context, env *Environment, admin *client.Client, gateways Gateways, users int,
) (*Party, error) {
	p := &Party{env: env, admin: admin, newest: map[string]uint64{}}
	for i := range partyRooms {
		p.rooms = append(p.rooms, fmt.Sprint(PartyPrefix, i+1))
	}
	everyone := tidemark.Everyone.Subject()
	for _, grant := range []tidemark.Grant{
		{Subject: everyone, Verbs: tidemark.ParticipantVerbs, Scope: PartyPrefix, Participants: true},
		{Subject: everyone, Verbs: tidemark.Reader.Verbs(), Scope: tidemark.InboxPrefix + tidemark.CallerPlaceholder},
		{Subject: backendName, Verbs: tidemark.VerbRecipients | tidemark.VerbAppend, Scope: PartyPrefix},
	} {
		// A new cluster reaches the feature level of participants a moment after it serves.
		give := func(ctx context.Context) error {
			_, err := admin.Access().Grant(ctx, grant)
			return err
		}
		if err := await(ctx, give); err != nil {
			return nil, fmt.Errorf("grant %v on %s: %w", grant.Verbs, grant.Scope, err)
		}
	}
	for i := range partyHosts + users {
		c := &caller{party: p, name: fmt.Sprint("host-", i+1), rand: rand.New(rand.NewPCG(env.Seed, ^uint64(i)))}
		principal := backendName
		if i < partyHosts {
			p.hosts = append(p.hosts, c)
		} else {
			c.name = fmt.Sprint("guest-", len(p.guests)+1)
			c.user = c.name
			principal = c.name
			p.guests = append(p.guests, newGuest(c))
		}
		created, err := admin.Access().CreateKey(ctx, c.name, tidemark.Principal(principal), 0)
		if err != nil {
			return nil, fmt.Errorf("create the key of %s: %w", c.name, err)
		}
		c.gateways = gateways
		c.gateways.Token = created.Key
	}
	return p, p.invite(ctx)
}

// invite has each user begin as a writer in all rooms but one, so that a short run has enough to judge.
func (p *Party) invite(ctx context.Context) error {
	for i, g := range p.guests {
		for n := range len(p.rooms) - 1 {
			room := p.rooms[(i+n)%len(p.rooms)]
			join := participation.Write{Kind: participation.Join, Subject: g.user, Role: tidemark.Writer}
			if _, err := p.hosts[0].insist(ctx, room, join); err != nil {
				return fmt.Errorf("add %s to %s: %w", g.user, room, err)
			}
		}
	}
	return nil
}

// Run chats until the environment stops, lets the devices catch up, and reads the rooms. An error says that the
// cluster did not answer in the end.
func (p *Party) Run(ctx context.Context) (*participation.Record, error) {
	online, disconnect := context.WithCancel(ctx)
	defer disconnect()
	var devices, callers sync.WaitGroup
	repeat := func(c *caller, pause time.Duration, act func(context.Context)) {
		callers.Go(func() {
			for p.env.linger(ctx, c.rand, pause) {
				act(ctx)
			}
		})
	}
	for _, g := range p.guests {
		devices.Go(func() { g.device.run(online) })
		repeat(g.caller, guestPause, g.act)
	}
	for _, host := range p.hosts {
		repeat(host, hostPause, host.changeParticipant)
	}
	callers.Wait()
	ends, err := p.settle(ctx)
	disconnect()
	devices.Wait()
	if err != nil {
		return nil, err
	}
	// The rooms are read last, so they have all that anybody has seen.
	p.record.Rooms = map[string]participation.Log{}
	for _, room := range p.rooms {
		if err := await(ctx, func(ctx context.Context) error { return p.readLog(ctx, room, ends[room]) }); err != nil {
			return nil, fmt.Errorf("read %s: %w", room, err)
		}
	}
	return &p.record, nil
}

// settle appends a last message to each room, and waits until each user has everything up to there.
func (p *Party) settle(ctx context.Context) (ends map[string]uint64, err error) {
	ends = map[string]uint64{}
	for _, room := range p.rooms {
		ends[room], err = p.hosts[0].insist(ctx, room, participation.Write{Kind: participation.Append})
		if err != nil {
			return nil, fmt.Errorf("append the last message to %s: %w", room, err)
		}
	}
	var group sync.WaitGroup
	errs := make([]error, len(p.guests))
	for i, g := range p.guests {
		group.Go(func() { errs[i] = g.settle(ctx, ends) })
	}
	group.Wait()
	return ends, errors.Join(errs...)
}

func (p *Party) readLog(ctx context.Context, room string, end uint64) error {
	log := participation.Log{End: end}
	for m, err := range p.admin.Messages(ctx, tidemark.TimelineID(room), client.Linearizable()) {
		if err != nil {
			return err
		}
		log.IDs = append(log.IDs, string(m.ID))
	}
	p.record.Rooms[room] = log
	return nil
}

// locked runs a function that uses the fields below mu.
func (p *Party) locked(use func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	use()
}

// caller makes calls by HTTP, each at any gateway. It is used by one goroutine.
type caller struct {
	party *Party
	// name is that of its key. user is the same, or empty for the backend.
	name, user string
	gateways   Gateways
	rand       *rand.Rand
	writes     int
}

func (c *caller) anyRoom() string { return c.party.rooms[c.rand.IntN(len(c.party.rooms))] }

func (c *caller) now() time.Duration { return c.party.env.Recorder.Now() }

// changeParticipant does not know who is a participant, so some joins are changes and some removals do nothing.
func (c *caller) changeParticipant(ctx context.Context) {
	w := participation.Write{Kind: participation.Remove, Subject: c.party.guests[c.rand.IntN(len(c.party.guests))].user}
	if c.rand.IntN(5) < 3 {
		roles := []tidemark.ParticipantRole{tidemark.Reader, tidemark.Writer, tidemark.Writer, tidemark.Moderator}
		w.Kind = participation.Join
		w.Role = roles[c.rand.IntN(len(roles))]
		w.History = c.rand.IntN(8) == 0
	}
	c.write(ctx, c.anyRoom(), w)
}

// write makes one attempt, and records it.
func (c *caller) write(ctx context.Context, room string, w participation.Write) participation.Write {
	ctx, cancel := context.WithTimeout(ctx, partyPatience)
	defer cancel()
	w = c.begin(room, w)
	var err error
	w.Seq, err = send(ctx, c.gateways.api(c.rand), &w)
	w.Outcome, w.Reason = unaryOutcome(err)
	return c.end(w)
}

// begin gives a write its id.
func (c *caller) begin(room string, w participation.Write) participation.Write {
	c.writes++
	w.ID = fmt.Sprint(c.name, ".", c.writes)
	w.Call = participation.Call{Room: room, User: c.user, Began: c.now()}
	w.Outcome = history.Unknown
	return w
}

// end records a write. Any goroutine may call it.
func (c *caller) end(w participation.Write) participation.Write {
	w.Ended = c.now()
	w.Denied = w.Reason == permissionDenied
	c.party.locked(func() {
		c.party.record.Writes = append(c.party.record.Writes, w)
		if w.Kind == participation.Append {
			c.party.newest[w.Room] = max(c.party.newest[w.Room], w.Seq)
		}
	})
	return w
}

// insist makes attempts, each with its own id, until one is acknowledged. It returns the SeqId of that one.
func (c *caller) insist(ctx context.Context, room string, w participation.Write) (seq uint64, err error) {
	err = await(ctx, func(ctx context.Context) error {
		done := c.write(ctx, room, w)
		if seq = done.Seq; done.Outcome != history.OK {
			return errors.New(done.Reason)
		}
		return nil
	})
	return seq, err
}

const permissionDenied = "PERMISSION_DENIED"

func messageOf(w *participation.Write) *pb.AppendRequest {
	return &pb.AppendRequest{Timeline: w.Room, MessageId: w.ID, Sender: w.User, Payload: archived.Text(w.ID, nil)}
}

// send returns the SeqId of the write's entry.
func send(ctx context.Context, api pb.TimelineServiceClient, w *participation.Write) (uint64, error) {
	message := messageOf(w)
	if w.User == "" {
		message.Sender = backendName
	}
	change := &pb.SetParticipantsRequest{Timeline: w.Room, Message: message}
	revision := &pb.ReviseRequest{Timeline: w.Room, SeqId: w.Target, MessageId: w.ID, Sender: message.Sender}
	switch w.Kind {
	case participation.Append:
		if w.User == "" { // that of a participant fans out by itself
			message.FanOut = &pb.FanOut{Recipients: true}
		}
		reply, err := api.Append(ctx, message)
		return reply.GetSeqId(), err
	case participation.Join:
		change.Add = []*pb.Join{{User: w.Subject, Role: pb.ParticipantRole(w.Role)}}
		if w.History {
			change.Add[0].FirstSeqId = 1
		}
	case participation.Remove:
		change.Remove = []string{w.Subject}
	case participation.Edit:
		revision.Change = &pb.ReviseRequest_Content{Content: &pb.RevisedContent{Payload: message.Payload}}
	case participation.Recall:
		revision.Change = &pb.ReviseRequest_Redact{Redact: true}
	}
	if revision.Change != nil {
		reply, err := api.Revise(ctx, revision)
		return reply.GetSeqId(), err
	}
	reply, err := api.SetParticipants(ctx, change)
	return reply.GetMessage().GetSeqId(), err
}
