package experiments

import (
	"context"
	"flag"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"tidemark"
	"tidemark/bench/internal/suite"
	"tidemark/client"
	"tidemark/device"
	"tidemark/device/boltstore"
)

const (
	// A device that returns has one conversation for each weekShare of a new one, and has missed weekMessages in each.
	weekShare, weekMessages = 20, 100
	// deviceBatch is the items of one call that fills the cluster.
	deviceBatch  = 500
	deviceUser   = "alice"
	payloadBytes = 200
)

// Device measures the device layer.
func Device(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	conversations := set.Int("device-conversations", 10_000, "conversations of a new device")
	return func() ([]suite.Experiment, error) {
		week := *conversations / weekShare
		variant := func(name string, conversations int, load func(*app, context.Context) error) suite.Variant {
			return suite.Variant{Name: name, Load: func(ctx context.Context, t *suite.Turn) error {
				a := &app{t, conversations}
				if err := a.join(ctx); err != nil {
					return err
				}
				return load(a, ctx)
			}}
		}
		starts := suite.Experiment{
			Name: "device-starts",
			Method: fmt.Sprintf("An app with `boltstore` starts, and connects to a gateway of three nodes. A new "+
				"device has %s conversations. One that is back has missed %d messages in each of %s. It has had a "+
				"message in each before, or knows them only from the list.",
				count(*conversations), weekMessages, count(week)),
			Cluster: suite.Cluster{Nodes: 3, Gateway: true},
			Variants: []suite.Variant{
				variant("new", *conversations, (*app).startNew),
				variant("back", week, (*app).startUsed),
				variant("back, only listed", week, (*app).comeBack),
			},
			Rounds: 3,
		}
		return []suite.Experiment{starts}, suite.Within("device-conversations", *conversations, weekShare, most)
	}
}

// app is the device of a user. Each of its times begins before its file is opened.
type app struct {
	*suite.Turn
	conversations int
}

// moment is reached when the list of conversations meets a condition. One without a name is not timed.
type moment struct {
	name    string
	reached func([]device.Timeline) bool
}

// start runs the app until it has reached the moments in their order, and then an exact list. exact is the name of
// that last moment. onScreen may be empty.
func (a *app) start(ctx context.Context, onScreen, exact string, moments ...moment) error {
	ctx, cancel := context.WithTimeout(ctx, suite.Patience)
	defer cancel()
	isExact, err := a.isExact(ctx)
	if err != nil {
		return err
	}
	moments = append(moments, moment{exact, isExact})
	began := time.Now()
	store, err := boltstore.Open(filepath.Join(a.Dir, "device"))
	if err != nil {
		return err
	}
	defer store.Close()
	d, err := device.Open(device.Options{
		Config: device.Config{User: deviceUser, Device: "phone"}, Store: store,
		Dial: device.WebSocket(nil, "http://"+a.Gateways[0].Listen),
	})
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
			if moments[0].name != "" {
				a.RecordTime(moments[0].name, time.Since(began))
			}
		}
		if len(moments) == 0 {
			return nil
		}
	}
	return fmt.Errorf("the device has not reached %q", moments[0].name)
}

// isExact returns the condition that a list has exactly the user's conversations, with the cluster's unread counts.
func (a *app) isExact(ctx context.Context) (func([]device.Timeline) bool, error) {
	want := map[string]client.Cursor{}
	for cursor, err := range a.SDK.ReaderCursors(ctx, deviceUser) {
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

// write appends so many messages to each conversation, in turn.
func (a *app) write(ctx context.Context, each int) error {
	drafts := make([]client.Draft, each*a.conversations)
	for i := range drafts {
		drafts[i] = client.Draft{
			Timeline: group(i % a.conversations), Sender: "zoe", Payload: make([]byte, payloadBytes),
		}
	}
	for some := range slices.Chunk(drafts, deviceBatch) {
		if _, err := a.SDK.AppendBatch(ctx, some, client.FanOutEach()); err != nil {
			return err
		}
	}
	return nil
}

// join gives the user conversations with three messages each, of which 0 to 3 are read.
func (a *app) join(ctx context.Context) error {
	const messages = 3
	inbox := tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/" + deviceUser}}
	items := make([]client.AckItem, a.conversations)
	err := suite.Each(ctx, len(items), 64, func(ctx context.Context, i int) error {
		items[i] = client.AckItem{Timeline: group(i), Floor: 1, Read: tidemark.SeqID(i % (messages + 1))}
		_, err := a.SDK.SetRecipients(ctx, group(i), inbox)
		return err
	})
	if err != nil {
		return err
	}
	if err := a.write(ctx, messages); err != nil {
		return err
	}
	for some := range slices.Chunk(items, deviceBatch) {
		if _, err := a.SDK.Ack(ctx, deviceUser, some...); err != nil {
			return err
		}
	}
	return nil
}

const (
	firstScreen = "until the first screen is complete"
	allComplete = "until all is complete, with exact unread counts"
)

func (a *app) startNew(ctx context.Context) error {
	hasAny := func(list []device.Timeline) bool { return len(list) > 0 }
	return a.start(ctx, "", allComplete, moment{firstScreen, hasAny})
}

// startUsed lets the device have a message in each conversation first. Without one it has no digest by which to prove
// what the inbox brings, and pulls all of it again.
func (a *app) startUsed(ctx context.Context) error {
	if err := a.start(ctx, "", ""); err != nil {
		return err
	}
	if err := a.write(ctx, 1); err != nil {
		return err
	}
	return a.comeBack(ctx)
}

// comeBack brings the device up to date, lets it miss a week, and times its return.
func (a *app) comeBack(ctx context.Context) error {
	if err := a.start(ctx, "", ""); err != nil {
		return err
	}
	if err := a.write(ctx, weekMessages); err != nil {
		return err
	}
	onScreen := group(a.conversations - 1)
	head, err := a.SDK.Timeline(ctx, onScreen)
	if err != nil {
		return err
	}
	week := device.Interval{First: uint64(head.Last) + 1 - weekMessages, Last: uint64(head.Last)}
	return a.start(ctx, string(onScreen), allComplete, moment{firstScreen, func(list []device.Timeline) bool {
		return slices.ContainsFunc(list, func(t device.Timeline) bool {
			return t.ID == string(onScreen) && t.Intervals.Covers(week)
		})
	}})
}
