package workload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/jepsen/internal/hooked"
)

const (
	// HookName is that of the hook which follows a HookedChat, HookPrefix its --prefix, and HookDelay its
	// --undelivered-after. No other workload looks at those timelines.
	HookName   = "jepsen"
	HookPrefix = "hooked/"
	HookDelay  = 2 * time.Second

	// Room i has the users i, i+1 and i+2. User 0 has no device.
	hookedUsers   = 6
	hookedMembers = 3
	hookedWriters = 3
	// hookedPause is the mean time between two calls of a writer or a device, and hookedPatience bounds one.
	hookedPause    = 400 * time.Millisecond
	hookedPatience = 2 * time.Second
	// lastRoom gets one message after all others, for lastUser, who is in no other room.
	lastRoom = HookPrefix + "last"
	lastUser = "hooked-last"
)

func hookedRoom(i int) string { return fmt.Sprint(HookPrefix, i%hookedUsers) }

func hookedUser(i int) string { return fmt.Sprint("hooked-", i%hookedUsers) }

func hookedInbox(user string) tidemark.TimelineID {
	return tidemark.TimelineID(tidemark.InboxPrefix + user)
}

// HookedChat is users who write to each other while their devices come and go. Package hooked judges what a hook has
// told the backend of that.
type HookedChat struct {
	env *Environment
	sdk *client.Client
	// journal is the file of the receiver.
	journal string

	mu     sync.Mutex
	record hooked.Record
}

// NewHookedChat creates the rooms: half of them with participants, and half with a plain recipient set.
func NewHookedChat(ctx context.Context, env *Environment, admin *client.Client, journal string) (*HookedChat, error) {
	for i := range hookedUsers {
		var joins tidemark.ParticipantChange
		var recipients tidemark.RecipientChange
		for n := range hookedMembers {
			joins.Add = append(joins.Add, tidemark.Join{User: tidemark.Principal(hookedUser(i + n))})
			recipients.Add = append(recipients.Add, hookedInbox(hookedUser(i+n)))
		}
		create := func(ctx context.Context) (err error) {
			if room := tidemark.TimelineID(hookedRoom(i)); i%2 == 0 {
				_, err = admin.SetParticipants(ctx, room, joins)
			} else {
				_, err = admin.SetRecipients(ctx, room, recipients)
			}
			return err
		}
		// A new cluster reaches the feature level of participants a moment after it serves.
		if err := await(ctx, create); err != nil {
			return nil, fmt.Errorf("create %s: %w", hookedRoom(i), err)
		}
	}
	return &HookedChat{env: env, sdk: admin, journal: journal, record: hooked.Record{Delay: HookDelay}}, nil
}

// Run chats until the environment stops, lets the hook catch up, and reads everything back. An error says that the
// cluster did not answer in the end.
func (c *HookedChat) Run(ctx context.Context) (*hooked.Record, error) {
	var callers sync.WaitGroup
	for i := range hookedWriters + hookedUsers - 1 {
		random := rand.New(rand.NewPCG(c.env.Seed, 2<<32+uint64(i)))
		callers.Go(func() {
			for n := 0; c.env.linger(ctx, random, hookedPause); n++ {
				if i < hookedWriters {
					c.write(ctx, random, fmt.Sprint("w", i, ".", n))
				} else {
					c.store(ctx, random, 1+i-hookedWriters)
				}
			}
		})
	}
	callers.Wait()
	ends := map[string]uint64{lastRoom: 1}
	if err := await(ctx, func(ctx context.Context) error { return c.finish(ctx, ends) }); err != nil {
		return nil, fmt.Errorf("append the last message: %w", err)
	}
	_ = await(ctx, c.readArrivals) // the checker says what is missing
	// The cluster is read last, so it has all that the receiver has heard of.
	return &c.record, await(ctx, func(ctx context.Context) error { return c.readBack(ctx, ends) })
}

func (c *HookedChat) write(ctx context.Context, random *rand.Rand, id string) {
	ctx, cancel := context.WithTimeout(ctx, hookedPatience)
	defer cancel()
	i := random.IntN(hookedUsers)
	draft := client.Draft{
		Timeline: tidemark.TimelineID(hookedRoom(i)), ID: tidemark.MessageID(id), Payload: []byte(id),
		Sender: hookedUser(i+random.IntN(hookedMembers)) + "#phone",
	}
	if random.IntN(10) == 0 {
		draft.Attributes = map[string]string{tidemark.SilentAttribute: ""}
	}
	if random.IntN(100) == 0 {
		draft.Type = hooked.TypePoison
	}
	if sent, err := c.sdk.Append(ctx, draft, client.FanOut()); err == nil {
		place := hooked.Place{Room: hookedRoom(i), Seq: uint64(sent.SeqID)}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.record.Appends = append(c.record.Appends, hooked.Append{Place: place, ID: id})
	}
}

// store has a device of a user acknowledge all of a room or of the inbox, or has the user read a room, or keeps the
// user offline for a while.
func (c *HookedChat) store(ctx context.Context, random *rand.Rand, user int) {
	if random.IntN(12) == 0 {
		c.env.linger(ctx, random, 3*HookDelay)
		return
	}
	ctx, cancel := context.WithTimeout(ctx, hookedPatience)
	defer cancel()
	ack := hooked.Ack{User: hookedUser(user)}
	id := hookedInbox(ack.User)
	if random.IntN(5) > 0 {
		ack.Room = hookedRoom(user + hookedUsers - random.IntN(hookedMembers))
		id = tidemark.TimelineID(ack.Room)
	}
	head, err := c.sdk.Timeline(ctx, id)
	if err != nil || head.Last == 0 {
		return
	}
	reader := tidemark.ReaderID(ack.User + []string{"#phone", "#laptop"}[random.IntN(2)])
	ack.Seq = uint64(head.Last)
	item := client.AckItem{Timeline: id, Delivered: head.Last}
	if ack.Read = ack.Room != "" && random.IntN(3) == 0; ack.Read {
		reader = tidemark.ReaderID(ack.User)
		item.Read = head.Last
	}
	ack.Began = time.Now()
	_, err = c.sdk.Ack(ctx, reader, item)
	ack.Ended = time.Now()
	ack.Outcome, _ = writeOutcome(err)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.record.Acks = append(c.record.Acks, ack)
}

// finish notes where each room ends, and then appends the last message.
func (c *HookedChat) finish(ctx context.Context, ends map[string]uint64) error {
	for i := range hookedUsers {
		if _, noted := ends[hookedRoom(i)]; noted { // an earlier attempt may have appended
			continue
		}
		head, err := c.sdk.Timeline(ctx, tidemark.TimelineID(hookedRoom(i)), client.Linearizable())
		if err != nil {
			return err
		}
		ends[hookedRoom(i)] = uint64(head.Last)
	}
	last := client.Draft{Timeline: lastRoom, ID: "last", Payload: []byte("last")}
	_, err := c.sdk.Append(ctx, last, client.FanOutTo(hookedInbox(lastUser)))
	return err
}

// readArrivals fails until both events of the last message have arrived, and the badges are true. The hook is then past
// all other messages.
func (c *HookedChat) readArrivals(ctx context.Context) (err error) {
	if c.record.Arrivals, err = hooked.ReadJournal(c.journal); err != nil {
		return err
	}
	for _, kind := range []string{hooked.TypeMessage, hooked.TypeUndelivered} {
		isLast := func(e hooked.Event) bool { return e.Room == lastRoom && e.Type == kind }
		hasLast := func(a hooked.Arrival) bool { return slices.ContainsFunc(a.Events, isLast) }
		if !slices.ContainsFunc(c.record.Arrivals, hasLast) {
			return fmt.Errorf("the last %s event has not arrived", kind)
		}
	}
	queries := make([]tidemark.UnreadQuery, hookedUsers)
	for i := range queries {
		queries[i].User = tidemark.Principal(hookedUser(i))
	}
	states, err := c.sdk.GetUnread(ctx, queries, client.DialogPrefix(HookPrefix), client.Linearizable())
	if err != nil {
		return err
	}
	c.record.Badges = map[string]uint64{}
	for _, state := range states {
		c.record.Badges[string(state.User)] = state.Totals.Badge
	}
	if !c.record.BadgesAgree() {
		return errors.New("a badge is not true yet")
	}
	return nil
}

// readBack reads the rooms after all that refers to them.
func (c *HookedChat) readBack(ctx context.Context, ends map[string]uint64) (err error) {
	read := func(id tidemark.TimelineID) (all []client.Message) {
		for m, failed := range c.sdk.Messages(ctx, id, client.Linearizable()) {
			if failed == nil {
				all = append(all, m)
			} else if !errors.Is(failed, tidemark.ErrTimelineNotFound) {
				err = errors.Join(err, fmt.Errorf("read %s: %w", id, failed))
			}
		}
		return all
	}
	r := &c.record
	r.Refused = nil
	for _, m := range read("hooks/" + HookName + "/refused") {
		var e hooked.Event
		err = errors.Join(err, json.Unmarshal(m.Payload, &e))
		r.Refused = append(r.Refused, e)
	}
	users := []string{lastUser}
	for i := range hookedUsers {
		users = append(users, hookedUser(i))
	}
	r.Inboxes = map[string][]hooked.Entry{}
	for _, user := range users {
		for _, m := range read(hookedInbox(user)) {
			if m.Source != nil { // the others tell of joins
				place := hooked.Place{Room: string(m.Source.Timeline), Seq: uint64(m.Source.SeqID)}
				r.Inboxes[user] = append(r.Inboxes[user], hooked.Entry{Place: place, InboxSeq: uint64(m.SeqID)})
			}
		}
	}
	r.Rooms = map[string]hooked.Room{}
	for name, end := range ends {
		room := hooked.Room{End: end}
		for _, m := range read(tidemark.TimelineID(name)) {
			room.Messages = append(room.Messages, hooked.Message{
				ID: string(m.ID), User: tidemark.UserOf(m.Sender), Silent: m.Silent,
				Poison: m.Type == hooked.TypePoison, ServerTime: m.ServerTime,
			})
		}
		r.Rooms[name] = room
	}
	return err
}
