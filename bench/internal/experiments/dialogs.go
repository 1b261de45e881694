package experiments

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/bench/internal/suite"
	"tidemark/client"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/measure"
)

// A short list is also the size of a page, so the first pages of all lists are equally long.
const shortList = 10

// dialogs has the flags of the experiments, and the key that signs their users' tokens.
type dialogs struct {
	round              time.Duration
	long, quiet, crowd int
	key                ed25519.PrivateKey
}

// Dialogs measures app starts, badges and lists, and notifications.
func Dialogs(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	d := &dialogs{}
	set.DurationVar(&d.round, "dialogs-round", 2*time.Second, "each load lasts from half of this time to twice it")
	set.IntVar(&d.long, "dialogs-long", 1000, "conversations in the long list of an app that starts")
	set.IntVar(&d.quiet, "dialogs-quiet", 10_000, "quiet conversations behind a badge and a first page")
	set.IntVar(&d.crowd, "dialogs-crowd", 1000, "offline users who get a notification")
	return func() (_ []suite.Experiment, err error) {
		_, d.key, err = ed25519.GenerateKey(nil)
		return []suite.Experiment{d.starts(), d.lists(), d.notifications()}, cmp.Or(err,
			suite.Within("dialogs-round", d.round, time.Second, time.Hour),
			suite.Within("dialogs-long", d.long, shortList+1, most),
			suite.Within("dialogs-quiet", d.quiet, shortList+1, most),
			suite.Within("dialogs-crowd", d.crowd, 2, tidemark.MaxParticipantChanges))
	}
}

func (d *dialogs) acceptTokens(t *suite.Turn) ([]string, error) {
	public, err := x509.MarshalPKIXPublicKey(d.key.Public())
	if err != nil {
		return nil, err
	}
	file := filepath.Join(t.Dir, "token.pub")
	return []string{"--jwt-issuer", "bench", "--jwt-audience", "bench", "--jwt-keys", file},
		os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public}), 0o600)
}

// token returns one that no node has verified before.
func (d *dialogs) token(user string) (string, error) {
	return jwt.NewWithClaims(jwt.SigningMethodEdDSA, jwt.MapClaims{
		"iss": "bench", "aud": "bench", "sub": user, "jti": rand.Text(), "exp": time.Now().Add(24 * time.Hour).Unix(),
	}).SignedString(d.key)
}

// circle is some users who share all their conversations.
type circle struct{ users, conversations int }

func (c circle) name() string      { return count(c.conversations) }
func (c circle) user(n int) string { return fmt.Sprint("u", c.conversations, "-", n) }

func (c circle) draft(n int) client.Draft {
	draft := measure.Draft(tidemark.TimelineID(fmt.Sprint("conv/", c.conversations, "-", n)), payloadBytes)
	draft.Sender = "zoe"
	return draft
}

// fill gives each conversation one unread message.
func (c circle) fill(ctx context.Context, t *suite.Turn) error {
	var change tidemark.ParticipantChange
	for n := range c.users {
		change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(c.user(n))})
	}
	drafts := make([]client.Draft, c.conversations)
	err := suite.Each(ctx, len(drafts), 256, func(ctx context.Context, n int) error {
		drafts[n] = c.draft(n)
		_, err := t.SDK.SetParticipants(ctx, drafts[n].Timeline, change)
		return err
	})
	if err != nil {
		return err
	}
	for some := range slices.Chunk(drafts, deviceBatch) {
		if _, err := t.SDK.AppendBatch(ctx, some, client.FanOutEach()); err != nil {
			return err
		}
	}
	return nil
}

// amongCircles makes each circle a variant, on one cluster with the grants of a messenger. The first is the reference.
func amongCircles(
	e suite.Experiment, work func(context.Context, *suite.Turn, circle) error, circles ...circle,
) suite.Experiment {
	e.Shared = true
	e.Reference = circles[0].name()
	for _, c := range circles {
		e.Variants = append(e.Variants, suite.Variant{
			Name: c.name(), Load: func(ctx context.Context, t *suite.Turn) error { return work(ctx, t, c) },
		})
	}
	e.Fill.Work = func(ctx context.Context, t *suite.Turn) error {
		for _, g := range []tidemark.Grant{
			{Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true},
			{Verbs: tidemark.VerbRead | tidemark.VerbTail | tidemark.VerbAck, Scope: "inbox/{sub}"},
			{Verbs: tidemark.VerbRead | tidemark.VerbTail, Scope: "broadcast"},
		} {
			g.Subject = tidemark.Everyone.Subject()
			if _, err := t.SDK.Access().Grant(ctx, g); err != nil {
				return err
			}
		}
		for _, c := range circles {
			if err := c.fill(ctx, t); err != nil {
				return err
			}
		}
		return t.Settle(ctx)
	}
	return e
}

const badgeCPU, pageCPU = "CPU for a badge", "CPU for the first page"

func (d *dialogs) listLoad() load.Load {
	return load.Load{Callers: 8, Warmup: d.round / 10, Duration: d.round / 2}
}

func (d *dialogs) lists() suite.Experiment {
	short, long := circle{1, shortList}, circle{1, d.quiet}
	return amongCircles(suite.Experiment{
		Name: "dialogs-lists",
		Method: fmt.Sprintf("Each column is a user with so many conversations, each with one unread message. %d "+
			"callers with its token repeat a call for %v, at one node that has answered it before. A page has %d "+
			"dialogs with previews.", d.listLoad().Callers, d.listLoad().Duration, shortList),
		Cluster: suite.Cluster{Nodes: 1, Secure: true, Prepare: d.acceptTokens},
		Rounds:  3, WithoutBaseline: true,
		Goals: []suite.Goal{
			{Figure: badgeCPU, Variant: long.name(), Over: short.name(), AtMost: 2},
			{Figure: pageCPU, Variant: long.name(), Over: short.name(), AtMost: 2},
		},
	}, d.readLists, short, long)
}

func (d *dialogs) readLists(ctx context.Context, t *suite.Turn, c circle) error {
	user := tidemark.Principal(c.user(0))
	token, err := d.token(string(user))
	if err != nil {
		return err
	}
	sdk, err := t.Client(token)
	if err != nil {
		return err
	}
	badge := func(ctx context.Context) error {
		users, err := sdk.GetUnread(ctx, []tidemark.UnreadQuery{{User: user}})
		if err == nil && users[0].Totals.BadgeDialogs != uint64(c.conversations) {
			return fmt.Errorf("the totals of %d conversations are %+v", c.conversations, users[0].Totals)
		}
		return err
	}
	page := func(ctx context.Context) error {
		page, err := sdk.ListDialogs(ctx, user, "", client.DialogPageSize(shortList), client.DialogPreviews())
		if err == nil && len(page.Dialogs) != shortList {
			return fmt.Errorf("a page has %d dialogs", len(page.Dialogs))
		}
		return err
	}
	afterMessage := func(ctx context.Context) error {
		_, err := t.SDK.Append(ctx, c.draft(0), client.FanOut())
		return cmp.Or(err, badge(ctx), page(ctx))
	}
	record := func(name string, call func(context.Context) error) error {
		if err := call(ctx); err != nil { // the first call may take longer than the warm-up
			return err
		}
		calls, used, err := t.Measure(ctx, d.listLoad(), call)
		if err == nil {
			t.RecordTime(name, used.Per("call", float64(max(calls.Calls, 1))).Processor)
		}
		return err
	}
	return cmp.Or(record(badgeCPU, badge), record(pageCPU, page),
		record("CPU for a new message and both", afterMessage))
}

func oneGroup(users int) suite.Fill {
	return suite.Fill{Work: func(ctx context.Context, t *suite.Turn) error {
		_, err := t.SDK.SetParticipants(ctx, group(0), joins(users, func(i int) int { return i }))
		return err
	}}
}
