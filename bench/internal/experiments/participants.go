package experiments

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"iter"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/bench/internal/suite"
	"tidemark/client"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

const (
	// busyUser has one direct chat for each 500 participations. It has joined each after the first message.
	busyUser, chatMessages = "busy", 20
	// service has a grant on all conversations.
	service      = "service"
	groupSize    = 100
	channel      = "conv/channel"
	messageBytes = 256
)

var participantLoad = load.Load{Callers: 64, Warmup: time.Second, Duration: 3 * time.Second}

// participants is a node with the tokens and grants of a messenger.
type participants struct {
	participations int
	secret         []byte
}

// Participants compares a participant with the holder of a prefix grant, and lists what is large.
func Participants(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	p := &participants{secret: []byte(rand.Text() + rand.Text())}
	set.IntVar(&p.participations, "participations", 10_000_000, "participations in the store")
	return func() ([]suite.Experiment, error) {
		return []suite.Experiment{{
			Name: "participants",
			Method: fmt.Sprintf("One node with TLS has %s participations. %d callers read and write the %s chats of "+
				"one user for %v, as that user or with a grant on their prefix. The channel has %s participants.",
				count(p.participations), participantLoad.Callers, count(p.chats()), participantLoad.Duration,
				count(p.inChannel())),
			Cluster: suite.Cluster{Nodes: 1, Secure: true, Prepare: p.acceptTokens},
			Fill:    suite.Fill{Store: fmt.Sprint("participations-", p.participations), Work: p.fill},
			Variants: []suite.Variant{
				{Name: "prefix grant", Load: func(ctx context.Context, t *suite.Turn) error {
					return p.calls(ctx, t, service)
				}},
				{Name: "participant", Load: p.asParticipant},
			},
			Shared: true, Reference: "prefix grant", Rounds: 4,
		}}, suite.Within("participations", p.participations, 10*tidemark.MaxParticipantChanges, most)
	}
}

func (p *participants) chats() int { return p.participations / 500 }

// inChannel is a tenth of the participations, in whole calls.
func (p *participants) inChannel() int {
	return p.participations / 10 / tidemark.MaxParticipantChanges * tidemark.MaxParticipantChanges
}

func (p *participants) acceptTokens(t *suite.Turn) ([]string, error) {
	file := filepath.Join(t.Dir, "secret")
	return []string{
		"--jwt-issuer", "bench", "--jwt-audience", "bench", "--jwt-algorithms", "HS256", "--jwt-secret-file", file,
		"--jwt-principal-prefix", "none",
	}, os.WriteFile(file, p.secret, 0o600)
}

func (p *participants) signIn(t *suite.Turn, user string) (*client.Client, error) {
	claims := jwt.MapClaims{"iss": "bench", "aud": "bench", "sub": user, "exp": time.Now().Add(24 * time.Hour).Unix()}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(p.secret)
	if err != nil {
		return nil, err
	}
	return t.Client(token)
}

func chat(n int) tidemark.TimelineID  { return tidemark.TimelineID(fmt.Sprint("conv/chat", n)) }
func group(n int) tidemark.TimelineID { return tidemark.TimelineID(fmt.Sprint("conv/group", n)) }

func joins(n int, user func(int) int) (change tidemark.ParticipantChange) {
	for i := range n {
		change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(fmt.Sprint("u", user(i)))})
	}
	return change
}

// fill puts a tenth of the participations into one channel, and the others into groups. The chats lie between these,
// so their records share no blocks.
func (p *participants) fill(ctx context.Context, t *suite.Turn) error {
	everyone := tidemark.Everyone.Subject()
	for _, g := range []tidemark.Grant{
		{Subject: everyone, Verbs: tidemark.ParticipantVerbs, Scope: "conv/", Participants: true},
		{Subject: everyone, Verbs: tidemark.Reader.Verbs(), Scope: "inbox/{sub}"},
		{Subject: service, Verbs: tidemark.ParticipantVerbs, Scope: "conv/"},
	} {
		if _, err := t.SDK.Access().Grant(ctx, g); err != nil {
			return err
		}
	}
	users := p.participations / 100
	groups := p.participations * 9 / 10 / groupSize
	err := suite.Each(ctx, groups, 16, func(ctx context.Context, n int) error {
		members := joins(groupSize, func(i int) int { return (n*groupSize + i) % users })
		_, err := t.SDK.SetParticipants(ctx, group(n), members)
		if next := n * p.chats() / groups; err == nil && next != (n+1)*p.chats()/groups {
			_, err = t.SDK.SetParticipants(ctx, chat(next), joins(1, func(int) int { return next % users }),
				client.Announce(client.Draft{ID: "hidden"}))
		}
		return err
	})
	if err != nil {
		return err
	}
	err = suite.Each(ctx, p.inChannel()/tidemark.MaxParticipantChanges, 2, func(ctx context.Context, n int) error {
		change := joins(tidemark.MaxParticipantChanges, func(i int) int { return n*tidemark.MaxParticipantChanges + i })
		change.FanOut = new(false)
		_, err := t.SDK.SetParticipants(ctx, channel, change)
		return err
	})
	if err != nil {
		return err
	}
	return suite.Each(ctx, p.chats(), 64, func(ctx context.Context, n int) error {
		busy := tidemark.ParticipantChange{Add: []tidemark.Join{{User: busyUser}}}
		_, err := t.SDK.SetParticipants(ctx, chat(n), busy)
		drafts := make([]client.Draft, chatMessages)
		for i := range drafts {
			drafts[i] = measure.Draft(chat(n), messageBytes)
		}
		if err == nil {
			_, err = t.SDK.AppendBatch(ctx, drafts, client.Atomic())
		}
		return err
	})
}

func (p *participants) calls(ctx context.Context, t *suite.Turn, user string) error {
	sdk, err := p.signIn(t, user)
	if err != nil {
		return err
	}
	pages, _, err := t.Measure(ctx, participantLoad, func(ctx context.Context) error {
		page, err := sdk.Read(ctx, chat(mathrand.IntN(p.chats())), client.Newest(chatMessages))
		if err == nil && len(page.Messages) != chatMessages {
			return fmt.Errorf("a page has %d messages", len(page.Messages))
		}
		return err
	})
	if err != nil {
		return err
	}
	appends, _, err := t.Measure(ctx, participantLoad, func(ctx context.Context) error {
		draft := measure.Draft(chat(mathrand.IntN(p.chats())), messageBytes)
		draft.Sender = user
		_, err := sdk.Append(ctx, draft, client.FanOut())
		return err
	})
	if err != nil {
		return err
	}
	t.Record("pages/s", suite.Number, pages.PerSecond)
	t.Record("appends/s", suite.Number, appends.PerSecond)
	return t.Settle(ctx)
}

func (p *participants) asParticipant(ctx context.Context, t *suite.Turn) error {
	if err := p.calls(ctx, t, busyUser); err != nil {
		return err
	}
	busy, err := p.signIn(t, busyUser)
	if err != nil {
		return err
	}
	member, err := p.signIn(t, "u0")
	if err != nil {
		return err
	}
	chats := busy.Conversations(ctx, busyUser, client.WithPreviews())
	if err := list(t, "list the chats by activity, with previews", p.chats(), chats); err != nil {
		return err
	}
	return list(t, "list the participants of the channel", p.inChannel(), member.Participants(ctx, channel))
}

// list records how long a listing takes.
func list[T any](t *suite.Turn, name string, want int, items iter.Seq2[T, error]) error {
	began := time.Now()
	listed := 0
	for _, err := range items {
		if err != nil {
			return err
		}
		listed++
	}
	if listed != want {
		return fmt.Errorf("%s: %d came, of %d", name, listed, want)
	}
	t.RecordTime(name, time.Since(began))
	return nil
}
