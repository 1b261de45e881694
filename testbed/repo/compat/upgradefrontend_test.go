//go:build gates && long

package compat

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
)

// served is the frontend's conversation. Alice writes there, Bob reads, and Carol was removed before the upgrade.
const served tidemark.TimelineID = servedPrefix + "live"

// frontend calls the cluster for its users, with the rights frontend.
type frontend struct {
	c   *cluster
	sdk *client.Client
	// sent counts the messages that were acknowledged, read back and marked as read.
	sent     atomic.Uint64
	stopping atomic.Bool
	loop     *errgroup.Group
	// failed ends when the loop does.
	failed context.Context
}

// startFrontend has the program of a release grant the rights, and starts the load.
func (c *cluster) startFrontend(release string) *frontend {
	t := c.t
	output(t, c.dir, release, append(c.flags(), strings.Fields(grantFrontend)...)...)
	key := signin.Credentials{TLS: c.Certificates.AsAdmin.TLS, Token: c.createKey("web", frontendKeyFile)}
	f := &frontend{c: c, sdk: must(key.Client(c.Endpoints()))(t)}
	t.Cleanup(func() { f.sdk.Close() })
	must(f.sdk.SetParticipants(within(t), served, tidemark.ParticipantChange{
		Add: []tidemark.Join{{User: "alice"}, {User: "bob"}, {User: "carol"}}, Messenger: true,
	}))(t)
	check(t, f.send(within(t), 1))
	must(f.sdk.Read(within(t), served, client.As("carol")))(t)
	must(f.sdk.SetParticipants(within(t), served, tidemark.ParticipantChange{Remove: []tidemark.Principal{"carol"}}))(t)

	f.loop, f.failed = errgroup.WithContext(t.Context())
	f.loop.Go(func() error {
		pace := rate.NewLimiter(rate.Every(50*time.Millisecond), 1)
		for !f.stopping.Load() {
			if err := errors.Join(pace.Wait(f.failed), f.send(f.failed, f.sent.Load()+1)); err != nil {
				return err
			}
		}
		return nil
	})
	return f
}

// send appends message n for Alice, and reads and acknowledges it for Bob. Only the SDK retries, so a failover that
// reaches the frontend as an error fails the test.
func (f *frontend) send(ctx context.Context, n uint64) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	seq, text := tidemark.SeqID(n), fmt.Sprint("m", n)
	appended, err := f.sdk.Append(ctx, client.Draft{
		Timeline: served, ID: tidemark.MessageID(text), Sender: "alice", Payload: []byte(text),
	})
	if err != nil || appended.SeqID != seq {
		return errors.Join(err, fmt.Errorf("the append of %s has returned %+v", text, appended))
	}
	page, err := f.sdk.Read(ctx, served, client.From(seq), client.As("bob"))
	if err != nil || len(page.Messages) != 1 || string(page.Messages[0].Payload) != text {
		return errors.Join(err, fmt.Errorf("the read of %s has returned %+v", text, page))
	}
	cursors, err := f.sdk.Ack(ctx, "bob", client.AckItem{Timeline: served, Read: seq})
	if err != nil || cursors[0].Read != seq {
		return errors.Join(err, fmt.Errorf("the acknowledgement of %s has returned %+v", text, cursors))
	}
	f.sent.Store(n)
	return nil
}

// awaitMore waits until the frontend has sent ten further messages, and returns how many it has sent in all.
func (f *frontend) awaitMore() uint64 {
	t, want := f.c.t, f.sent.Load()+10
	t.Helper()
	eventually(t, func() error {
		check(t, context.Cause(f.failed))
		if sent := f.sent.Load(); sent < want {
			return fmt.Errorf("the frontend has sent %d messages, want %d", sent, want)
		}
		return nil
	})
	return f.sent.Load()
}

func (f *frontend) wantRemovedUserToBeRefused() {
	t := f.c.t
	if page, err := f.sdk.Read(within(t), served, client.As("carol")); !errors.Is(err, tidemark.ErrPermissionDenied) {
		t.Errorf("the frontend's read for the removed user returns %+v, %v", page, err)
	}
}

// stopAndVerify checks that the conversation and Bob's inbox have each acknowledged message once and in order, and that
// Bob's read mark has stayed. Carol's inbox has only the message from before her removal.
func (f *frontend) stopAndVerify(admin *client.Client) {
	t := f.c.t
	f.stopping.Store(true)
	check(t, f.loop.Wait())
	sent := f.sent.Load()
	for id, want := range map[tidemark.TimelineID]uint64{served: sent, "inbox/bob": sent, "inbox/carol": 1} {
		var n uint64
		for m, err := range admin.Messages(within(t), id) {
			if check(t, err); m.Sender != "alice" {
				continue // a join or a removal
			}
			if n++; string(m.Payload) != fmt.Sprint("m", n) {
				t.Fatalf("message %d of %s is %q", n, id, m.Payload)
			}
		}
		if n != want {
			t.Errorf("%s has %d messages, want %d", id, n, want)
		}
	}
	if d := allDialogs(t, admin, "bob").Dialogs; len(d) != 1 || d[0].Read != tidemark.SeqID(sent) || d[0].Unread != 0 {
		t.Errorf("bob has read %d messages, and has %+v", sent, d)
	}
	f.c.cli("verify %s", served)
}
