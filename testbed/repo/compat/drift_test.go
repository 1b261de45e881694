//go:build gates && long

package compat

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
)

// Reconciling so many groups takes about fifty steps. The first group alone takes several.
const driftedGroups, bystanders, bystandersOfFirst = 300, 35, 900

func driftedGroup(n int) tidemark.TimelineID {
	return tidemark.TimelineID(fmt.Sprint("conv/drift/", n))
}

func inEachGroup(t *testing.T, work func(ctx context.Context, n int) error) {
	t.Helper()
	var calls errgroup.Group
	calls.SetLimit(16)
	for n := range driftedGroups {
		calls.Go(func() error { return work(within(t), n) })
	}
	check(t, calls.Wait())
}

func errorOf[T any](_ T, err error) error { return err }

func say(ctx context.Context, sdk *client.Client, id tidemark.TimelineID, text string) error {
	return errorOf(sdk.Append(ctx, client.Draft{Timeline: id, Sender: "alice", Payload: []byte(text)}, client.FanOut()))
}

var removalOfStray = tidemark.ParticipantChange{Remove: []tidemark.Principal{"stray"}}

// writeDrift needs nodes without dialogs. Each group gets two messages, and these users:
//
//	unreached  a participant whose inbox was taken out of the recipient set, and who was added again
//	stray      only in the recipient set, and removed without effect
//	unlisted   a participant whose cursor was deleted
//	late       the same, but it has joined after the first message
//	hider      has hidden the group by the hidden cursor
//	muter      has muted it by a setting, and unmuted every second group
func writeDrift(t *testing.T, sdk *client.Client) {
	inEachGroup(t, func(ctx context.Context, n int) error {
		id := driftedGroup(n)
		add := func(users ...tidemark.Principal) error {
			var change tidemark.ParticipantChange
			for _, user := range users {
				change.Add = append(change.Add, tidemark.Join{User: user})
			}
			return errorOf(sdk.SetParticipants(ctx, id, change))
		}
		mute := func(on bool) error {
			return errorOf(sdk.Append(ctx, client.Draft{
				Timeline: "settings/muter", Sender: "muter#phone", Type: "mute/" + string(id), Payload: fmt.Append(nil, on),
			}))
		}
		users := []tidemark.Principal{"alice", "unreached", "unlisted", "hider", "muter"}
		for i := 0; i < bystanders || n == 0 && i < bystandersOfFirst; i++ {
			users = append(users, tidemark.Principal(fmt.Sprint("bystander", i)))
		}
		return cmp.Or(
			errorOf(sdk.SetRecipients(ctx, id, tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/stray"}})),
			add(users...),
			say(ctx, sdk, id, "first"),
			errorOf(sdk.SetRecipients(ctx, id, tidemark.RecipientChange{Remove: []tidemark.TimelineID{"inbox/unreached"}})),
			add("unreached", "late"),
			errorOf(sdk.SetParticipants(ctx, id, removalOfStray)),
			errorOf(sdk.DeleteCursors(ctx, "unlisted", id)),
			errorOf(sdk.DeleteCursors(ctx, "late", id)),
			say(ctx, sdk, id, "second"),
			errorOf(sdk.Ack(ctx, "hider", client.AckItem{Timeline: id, Floor: 3})),
			errorOf(sdk.Ack(ctx, "hider#tidemark.hidden", client.AckItem{Timeline: id, Floor: 3})),
			mute(true),
			mute(n%2 == 0),
		)
	})
	wantDeliveries(t, sdk, "second", map[tidemark.Principal]int{"unreached": 0, "stray": driftedGroups})
	for cursor, err := range sdk.ReaderCursors(within(t), "unlisted") {
		t.Fatalf("the release has kept the cursor %+v: %v", cursor, err)
	}
}

// wantDeliveries checks how often a text is in the inboxes of some users.
func wantDeliveries(t *testing.T, sdk *client.Client, text string, counts map[tidemark.Principal]int) {
	t.Helper()
	for user, want := range counts {
		got := 0
		for m, err := range sdk.Messages(within(t), tidemark.InboxOf(user)) {
			if check(t, err); string(m.Payload) == text {
				got++
			}
		}
		if got != want {
			t.Errorf("the inbox of %s has %q %d times, want %d", user, text, got, want)
		}
	}
}

func wantDriftRepaired(t *testing.T, sdk *client.Client) {
	wantDriftedDialogs(t, sdk, 0)
	// The release has kept no trace of the removal, and a set may have other inboxes on purpose. It must be repeated.
	inEachGroup(t, func(ctx context.Context, n int) error {
		id := driftedGroup(n)
		return cmp.Or(errorOf(sdk.SetParticipants(ctx, id, removalOfStray)), say(ctx, sdk, id, "third"))
	})
	wantDeliveries(t, sdk, "third", map[tidemark.Principal]int{"unreached": driftedGroups, "stray": 0})
	wantDeliveries(t, sdk, "second", map[tidemark.Principal]int{"unlisted": driftedGroups})
	wantDriftedDialogs(t, sdk, 1)
}

// wantDriftedDialogs takes the number of messages that each group has got since writeDrift.
func wantDriftedDialogs(t *testing.T, sdk *client.Client, news uint64) {
	t.Helper()
	for user, unread := range map[tidemark.Principal]uint64{
		"unreached": 2, "unlisted": 2, "late": 1, "hider": 0, "muter": 2,
	} {
		page := allDialogs(t, sdk, user)
		var badge uint64
		for n := range driftedGroups {
			i := slices.IndexFunc(page.Dialogs, func(d client.Dialog) bool { return d.Timeline == driftedGroup(n) })
			if i < 0 {
				t.Fatalf("%s has no dialog in %s", user, driftedGroup(n))
			}
			d := page.Dialogs[i]
			if d.Role != tidemark.Writer || d.Unread != unread+news || d.Hidden != (user == "hider" && news == 0) ||
				d.Muted != (user == "muter" && n%2 == 0) {
				t.Fatalf("after %d new messages, %s has %+v", news, user, d)
			}
			if !d.Muted {
				badge += d.Unread
			}
		}
		if len(page.Dialogs) != driftedGroups || page.Totals.Badge != badge {
			t.Errorf("%s has %d dialogs and %+v; want the badge %d", user, len(page.Dialogs), page.Totals, badge)
		}
	}
}
