package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/device/boltstore"
	"tidemark/internal/testbed/localcluster"
)

const (
	coldConversations               = 10_000
	weekConversations, weekMessages = 500, 50_000
	// batch is the items of one call that fills the cluster.
	batch = 500
	// patience bounds one start.
	patience = 2 * time.Minute
)

// starts times the starts of a device with boltstore. Each time begins before the file is opened.
type starts struct {
	runs int

	dir  string
	sdk  *client.Client
	dial device.Dialer
	// names are the moments of a start in their order, and times what each has taken in each run.
	names []string
	times map[string][]time.Duration
}

func (s *starts) run(ctx context.Context, out io.Writer, binary string) (err error) {
	if s.dir, err = os.MkdirTemp("", "tidemark-device-"); err != nil {
		return err
	}
	defer os.RemoveAll(s.dir)
	cluster, err := localcluster.New(binary, s.dir, 3, 0)
	if err != nil {
		return err
	}
	defer func() {
		stopping, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		err = errors.Join(err, cluster.Stop(stopping))
	}()
	if err := s.connect(ctx, cluster); err != nil {
		return err
	}
	defer s.sdk.Close()
	s.runs, s.times = max(1, s.runs), map[string][]time.Duration{}
	if err := errors.Join(s.cold(ctx), s.week(ctx)); err != nil {
		return err
	}
	fmt.Fprintf(out, "| from the start of the app until | median of %d | least | most |\n|---|---|---|---|\n", s.runs)
	for _, name := range s.names {
		all := slices.Sorted(slices.Values(s.times[name]))
		fmt.Fprintf(out, "| %s | %d ms | %d ms | %d ms |\n", name, all[len(all)/2].Milliseconds(),
			all[0].Milliseconds(), all[len(all)-1].Milliseconds())
	}
	return nil
}

func (s *starts) connect(ctx context.Context, cluster *localcluster.Cluster) error {
	if err := cluster.Start(ctx); err != nil {
		return err
	}
	addresses, err := localcluster.FreeAddresses(2)
	if err != nil {
		return err
	}
	gateway, err := cluster.StartGateway(ctx, addresses[0], addresses[1])
	if err != nil {
		return err
	}
	s.dial = device.WebSocket(nil, "http://"+gateway.Listen)
	s.sdk, err = client.New(cluster.Endpoints())
	return err
}

// moment is reached when the list of conversations meets a condition. One without a name is not timed.
type moment struct {
	name    string
	reached func([]device.Timeline) bool
}

// start runs an app that shows the list, until it has reached the moments in their order. onScreen may be empty.
func (s *starts) start(ctx context.Context, user, path, onScreen string, moments ...moment) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	began := time.Now()
	store, err := boltstore.Open(path)
	if err != nil {
		return err
	}
	defer store.Close()
	config := device.Config{User: user, Device: "phone"}
	d, err := device.Open(device.Options{Config: config, Store: store, Dial: s.dial})
	if err != nil {
		return err
	}
	defer d.Close()
	if onScreen != "" {
		if err := d.Follow(onScreen, device.OnScreen); err != nil {
			return err
		}
	}
	for list := range d.Timelines(ctx) {
		for ; len(moments) > 0 && moments[0].reached(list); moments = moments[1:] {
			s.note(moments[0].name, time.Since(began))
		}
		if len(moments) == 0 {
			return nil
		}
	}
	return fmt.Errorf("the device of %s has not reached %q", user, moments[0].name)
}

func (s *starts) note(name string, took time.Duration) {
	if name != "" && s.times[name] == nil {
		s.names = append(s.names, name)
	}
	s.times[name] = append(s.times[name], took)
}

// isExact returns the condition that a list has exactly the user's conversations, with the cluster's unread counts.
func (s *starts) isExact(ctx context.Context, user string) (func([]device.Timeline) bool, error) {
	want := map[string]client.Cursor{}
	for cursor, err := range s.sdk.ReaderCursors(ctx, tidemark.ReaderID(user)) {
		if err != nil {
			return nil, err
		}
		want[string(cursor.Timeline)] = cursor
	}
	return func(list []device.Timeline) bool {
		return len(list) == len(want) && !slices.ContainsFunc(list, func(t device.Timeline) bool {
			return t.Unread != want[t.ID].Unread || t.Complete != uint64(want[t.ID].Last)
		})
	}, nil
}

func conversationOf(user string, number int) tidemark.TimelineID {
	return tidemark.TimelineID(fmt.Sprintf("conv/%s/%05d", user, number))
}

// write appends messages to a user's conversations in turn.
func (s *starts) write(ctx context.Context, user string, conversations, messages int) error {
	drafts := make([]client.Draft, messages)
	for i := range drafts {
		drafts[i] = client.Draft{
			Timeline: conversationOf(user, i%conversations), Sender: "zoe", Payload: make([]byte, payloadBytes),
		}
	}
	for some := range slices.Chunk(drafts, batch) {
		if _, err := s.sdk.AppendBatch(ctx, some, client.FanOutEach()); err != nil {
			return err
		}
	}
	return nil
}

// join gives a user conversations with three messages each, of which 0 to 3 are read.
func (s *starts) join(ctx context.Context, user string, conversations int) error {
	const messages = 3
	var group errgroup.Group
	group.SetLimit(64)
	inbox := tidemark.RecipientChange{Add: []tidemark.TimelineID{tidemark.TimelineID("inbox/" + user)}}
	items := make([]client.AckItem, conversations)
	for i := range items {
		items[i] = client.AckItem{Timeline: conversationOf(user, i), Floor: 1, Read: tidemark.SeqID(i % (messages + 1))}
		group.Go(func() error {
			_, err := s.sdk.SetRecipients(ctx, items[i].Timeline, inbox)
			return err
		})
	}
	if err := errors.Join(group.Wait(), s.write(ctx, user, conversations, messages*conversations)); err != nil {
		return err
	}
	for some := range slices.Chunk(items, batch) {
		if _, err := s.sdk.Ack(ctx, tidemark.ReaderID(user), some...); err != nil {
			return err
		}
	}
	return nil
}

func (s *starts) cold(ctx context.Context) error {
	const user = "alice"
	hasAny := func(list []device.Timeline) bool { return len(list) > 0 }
	if err := s.join(ctx, user, coldConversations); err != nil {
		return err
	}
	exact, err := s.isExact(ctx, user)
	for run := 0; run < s.runs && err == nil; run++ {
		path := filepath.Join(s.dir, fmt.Sprint(user, run))
		err = errors.Join(
			s.start(ctx, user, path, "",
				moment{"10,000 conversations, empty store: the first page", hasAny},
				moment{"10,000 conversations, empty store: the whole list, unread exact", exact}),
			s.start(ctx, user, path, "",
				moment{"10,000 conversations in the store: the whole list, unread exact", exact}))
	}
	return err
}

// catchUp writes messages, and then brings the store at a path up to date.
func (s *starts) catchUp(ctx context.Context, user, path string, messages int) error {
	if err := s.write(ctx, user, weekConversations, messages); err != nil {
		return err
	}
	exact, err := s.isExact(ctx, user)
	if err != nil {
		return err
	}
	return s.start(ctx, user, path, "", moment{"", exact})
}

// week has two devices return. One has had a message in each conversation. The other knows them only from the list:
// it has no digest by which to prove what the inbox brings, and pulls all of it again.
func (s *starts) week(ctx context.Context) error {
	const user = "bob"
	used, listed := filepath.Join(s.dir, "used"), filepath.Join(s.dir, "listed")
	if err := s.join(ctx, user, weekConversations); err != nil {
		return err
	}
	err := errors.Join(s.catchUp(ctx, user, used, 0), s.catchUp(ctx, user, used, weekConversations),
		s.catchUp(ctx, user, listed, 0), s.write(ctx, user, weekConversations, weekMessages))
	if err != nil {
		return err
	}
	return errors.Join(s.comeBack(ctx, user, used, "50,000 new messages in 500 conversations"),
		s.comeBack(ctx, user, listed, "the same, known only from the list"))
}

// comeBack begins each run with a copy of the store at a path.
func (s *starts) comeBack(ctx context.Context, user, path, name string) error {
	old, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	onScreen := string(conversationOf(user, weekConversations-1))
	head, err := s.sdk.Timeline(ctx, tidemark.TimelineID(onScreen))
	if err != nil {
		return err
	}
	week := device.Interval{First: uint64(head.Last) + 1 - weekMessages/weekConversations, Last: uint64(head.Last)}
	hasWeek := func(list []device.Timeline) bool {
		return slices.ContainsFunc(list, func(t device.Timeline) bool {
			return t.ID == onScreen && t.Intervals.Covers(week)
		})
	}
	exact, err := s.isExact(ctx, user)
	for run := 0; run < s.runs && err == nil; run++ {
		err = errors.Join(os.WriteFile(path, old, 0o600), s.start(ctx, user, path, onScreen,
			moment{name + ": the 100 on screen", hasWeek}, moment{name + ": all, unread exact", exact}))
	}
	return err
}
