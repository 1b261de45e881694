package experiments

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/bench/internal/suite"
	"tidemark/client"
	"tidemark/device"
	"tidemark/internal/testbed/measure"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	posts, reactionsOfAPost, reactionKeys = 50, 60, 5
	receivedBytes                         = "received by the device"
)

func openedPosts() suite.Experiment {
	with := func(each int) suite.Variant {
		return suite.Variant{
			Name: count(posts*each) + " reactions",
			Fill: &suite.Fill{Work: func(ctx context.Context, t *suite.Turn) error { return fillPosts(ctx, t, each) }},
			Load: func(ctx context.Context, t *suite.Turn) error { return openPosts(ctx, t, posts*each) },
		}
	}
	none, many := with(0), with(reactionsOfAPost)
	return suite.Experiment{
		Name: "tags-reactions",
		Method: fmt.Sprintf("A new device gets its list, and then shows %d posts of %d bytes with the counts of "+
			"their reactions, which have %d keys. The bytes are those of all frames in protobuf.",
			posts, payloadBytes, reactionKeys),
		Cluster:  suite.Cluster{Nodes: 1, Gateway: true},
		Variants: []suite.Variant{none, many}, Reference: none.Name, WithoutBaseline: true,
		Goals: []suite.Goal{{Figure: receivedBytes, Variant: many.Name, Over: none.Name, AtMost: 1.5}},
	}
}

// fillPosts has each post followed by its reactions.
func fillPosts(ctx context.Context, t *suite.Turn, each int) error {
	join := tidemark.ParticipantChange{Add: []tidemark.Join{{User: deviceUser}}}
	if _, err := t.SDK.SetParticipants(ctx, group(0), join); err != nil {
		return err
	}
	var drafts []client.Draft
	for range posts {
		drafts = append(drafts, measure.Draft(group(0), payloadBytes))
		reaction := tidemark.Reaction{Target: tidemark.SeqID(len(drafts))}
		for n := range each {
			reaction.Key = string('😀' + rune(n%reactionKeys))
			draft, err := client.Draft{Timeline: group(0), Sender: fmt.Sprint("u", n)}.Tagged(reaction.Tag())
			if err != nil {
				return err
			}
			drafts = append(drafts, draft)
		}
	}
	return appendAll(ctx, t, drafts)
}

type countingConn struct {
	device.Conn
	bytes *atomic.Int64
}

func (c countingConn) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	frame, err := c.Conn.Receive(ctx)
	c.bytes.Add(int64(proto.Size(frame)))
	return frame, err
}

func openPosts(ctx context.Context, t *suite.Turn, reactions int) error {
	ctx, cancel := context.WithTimeout(ctx, suite.Patience)
	defer cancel()
	var received atomic.Int64
	d, err := device.Open(device.Options{
		Config: device.Config{User: deviceUser, Device: "phone"}, Store: &device.Memory{},
		Dial: func(ctx context.Context) (device.Conn, error) {
			conn, err := device.WebSocket(nil, "http://"+t.Gateways[0].Listen)(ctx)
			return countingConn{conn, &received}, err
		},
	})
	if err != nil {
		return err
	}
	defer d.Close()
	// An app opens a conversation from its list. Following an unknown one asks for all of its history.
	for list := range d.Timelines(ctx) {
		if len(list) > 0 {
			break
		}
	}
	if err := d.Follow(string(group(0)), device.OnScreen); err != nil {
		return err
	}
	for w := range d.Window(ctx, string(group(0)), 0, posts) {
		counted := 0
		for _, summary := range w.Summaries {
			for _, reaction := range summary.Reactions {
				counted += int(reaction.Count)
			}
		}
		if len(w.Messages) == posts && counted == reactions && !w.Counting {
			t.Record(receivedBytes, suite.Bytes, float64(received.Load()))
			return nil
		}
	}
	return errors.New("the device has not shown all posts with their reactions")
}
