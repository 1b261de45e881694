package transfer_test

import (
	"bytes"
	"context"
	"fmt"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/testbed/bare"
)

func roster(ctx context.Context, t *testing.T, c *client.Client) string {
	t.Helper()
	settings, err := c.Conversation(ctx, "conv/1")
	if err != nil {
		t.Fatal(err)
	}
	text := fmt.Sprint("private ", settings.PrivateReadMarks)
	for p, err := range c.Participants(ctx, "conv/1") {
		if err != nil {
			t.Fatal(err)
		}
		text += fmt.Sprint(", ", p.User, " ", p.Role, " ", p.First)
	}
	return text
}

func TestParticipantsTravelWithAnExport(t *testing.T) {
	t.Parallel()
	ctx, from := connect(t)
	joins := []tidemark.Join{{User: "alice", Role: tidemark.Moderator}, {User: "bob", Role: tidemark.Reader}}
	for _, join := range joins {
		change := tidemark.ParticipantChange{Add: []tidemark.Join{join}, PrivateReadMarks: new(true)}
		if _, err := from.SetParticipants(ctx, "conv/1", change); err != nil {
			t.Fatal(err)
		}
		mustAppend(ctx, t, from, client.Draft{Timeline: "conv/1", Payload: []byte("text")}, client.FanOut())
	}
	file := exportAll(ctx, t, from)

	_, same := connect(t)
	for range 2 {
		summary, err := (&transfer.History{}).Run(ctx, same, exchange.NewReader(bytes.NewReader(file)))
		if err != nil || len(summary.Failed) > 0 {
			t.Fatal(err, summary.Failed)
		}
		if got, want := roster(ctx, t, same), "private true, alice moderator 1, bob reader 2"; got != want {
			t.Errorf("with history: got %q, want %q", got, want)
		}
	}

	// New SeqIDs do not say what bob may see, so he gets less and never more.
	_, renumbered := connect(t)
	if _, err := (&transfer.Import{}).Run(ctx, renumbered, exchange.NewReader(bytes.NewReader(file))); err != nil {
		t.Fatal(err)
	}
	if got, want := roster(ctx, t, renumbered), "private true, alice moderator 1, bob reader 3"; got != want {
		t.Errorf("without history: got %q, want %q", got, want)
	}
}

func TestAConversationThatAllHaveLeftStaysOne(t *testing.T) {
	t.Parallel()
	for _, messenger := range []bool{false, true} {
		ctx, from := connect(t)
		join := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}
		if !messenger {
			join = bare.Change(join)
		}
		for _, change := range []tidemark.ParticipantChange{join, {Remove: []tidemark.Principal{"bob"}}} {
			if _, err := from.SetParticipants(ctx, "conv/1", change); err != nil {
				t.Fatal(err)
			}
			mustAppend(ctx, t, from, client.Draft{Timeline: "conv/1", Payload: []byte("secret")})
		}
		file := exportAll(ctx, t, from)
		_, to := connect(t)
		for range 2 {
			if _, err := (&transfer.History{}).Run(ctx, to, exchange.NewReader(bytes.NewReader(file))); err != nil {
				t.Fatal(err)
			}
			got, err := to.Conversation(ctx, "conv/1")
			if err != nil || got.Version == 0 || got.PrivateReadMarks || got.CollapsedThreads != messenger {
				t.Errorf("with messenger %t, the copy has the settings %+v, %v", messenger, got, err)
			}
		}
	}
}
