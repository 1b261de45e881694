package rpc_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/wait"
)

func blocking(users ...tidemark.Principal) tidemark.BlockChange {
	return tidemark.BlockChange{Block: users}
}

func TestOnlyTheUserListsItsBlocks(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		ann, bob := c.asUser("ann"), c.asUser("bob")
		backend := c.client(c.signIn("backend", tidemark.Grant{Verbs: tidemark.VerbAppendAs, Scope: "settings/"}))
		must(ann.UpdateBlocks(ctx, "ann", blocking("zoe")))(t)
		changed := must(backend.UpdateBlocks(ctx, "ann", blocking("bob")))(t)
		must(ann.UpdateBlocks(ctx, "ann", blocking("bob")))(t)
		wantRefusal(t, errorOf(bob.UpdateBlocks(ctx, "ann", blocking("eve"))), tidemark.ErrPermissionDenied, "append-as")
		if got := must(ann.ListBlocks(ctx, "ann"))(t); fmt.Sprint(got.Users) != "[bob zoe]" || got.Version != changed.Index {
			t.Errorf("got %v, want the version %d", got, changed.Index)
		}
		for _, other := range []*client.Client{bob, backend} {
			wantError(t, "a list", errorOf(other.ListBlocks(ctx, "ann")), tidemark.ErrPermissionDenied)
		}
		if got := must(c.admin.ListBlocks(ctx, "ann"))(t); fmt.Sprint(got.Users) != "[bob zoe]" {
			t.Errorf("a caller with the verb backup gets %v", got)
		}
		own, foreign := must(ann.SyncDialogs(ctx, "ann", ""))(t), must(c.admin.SyncDialogs(ctx, "ann", ""))(t)
		if own.BlocksVersion == nil || *own.BlocksVersion != changed.Index || foreign.BlocksVersion != nil {
			t.Errorf("ann gets the version %v, and an admin %v", own.BlocksVersion, foreign.BlocksVersion)
		}
		c.wantRecords("zoe")
		must(c.admin.EraseUser(ctx, "ann", nil))(t)
		if got := must(c.admin.ListBlocks(ctx, "ann"))(t); len(got.Users) > 0 {
			t.Errorf("the erasure has left %v", got)
		}
	})
}

func TestBadBlocksChangeNothing(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecure(t), within(t)
		api := pb.NewTimelineServiceClient(c.Followers()[0].Dial(c.signIn("ann")))
		var users []string
		for i := range tidemark.MaxBlocks {
			users = append(users, fmt.Sprintf("u%04d", i))
		}
		for part := range slices.Chunk(users, tidemark.MaxBlockChanges) {
			must(api.UpdateBlocks(ctx, &pb.UpdateBlocksRequest{User: "ann", Block: part}))(t)
		}
		for text, bad := range map[string]*pb.UpdateBlocksRequest{
			"user must":       {Block: users[:1]},
			"have 0 users":    {User: "ann"},
			"have 101 users":  {User: "ann", Unblock: users[:101]},
			"the user itself": {User: "ann", Block: []string{"ann"}, Unblock: users[:1]},
			"twice":           {User: "ann", Block: users[:1], Unblock: users[:1]},
			`"#"`:             {User: "ann", Block: []string{"bob#phone"}, Unblock: users[:1]},
			"limit is 1000":   {User: "ann", Block: []string{"bob", "eve"}, Unblock: users[:1]},
		} {
			if _, err := api.UpdateBlocks(ctx, bad); reason(err) != "INVALID_ARGUMENT" || !strings.Contains(err.Error(), text) {
				t.Errorf("got %v, want %q", err, text)
			}
		}
		if got := must(api.ListBlocks(ctx, &pb.ListBlocksRequest{User: "ann"}))(t).GetUsers(); !slices.Equal(got, users) {
			t.Errorf("ann has blocked %q", got)
		}
	})
}

func TestABlockHoldsOnEveryRoute(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		ann, key := c.asUser("ann"), c.signIn("bob", tidemark.Grant{Verbs: tidemark.VerbRecipients, Scope: "conv/"})
		bob, direct := c.client(key), joining("ann", "bob")
		direct.Direct = new(true)
		if set := must(c.admin.SetParticipants(ctx, "conv/1", direct))(t); !set.Direct {
			t.Errorf("the conversation is %+v", set)
		}
		before := client.Draft{Timeline: "conv/1", ID: "before", Sender: "bob"}
		must(bob.Append(ctx, before))(t)
		must(ann.UpdateBlocks(ctx, "ann", blocking("bob")))(t)
		for name, send := range c.appendRoutes(key) {
			got := send(&pb.AppendRequest{Timeline: "conv/1", MessageId: name, Sender: "bob#phone"})
			if got != "PERMISSION_DENIED" {
				t.Errorf("%s: %s", name, got)
			}
		}
		forBob, forEve := joining("ann"), joining("ann")
		forBob.AddedBy, forEve.AddedBy = "bob", "eve"
		for what, err := range map[string]error{
			"an edit":           errorOf(bob.Revise(ctx, "conv/1", 1, saying("x"), client.RevisedBy("bob"))),
			"a reaction":        errorOf(bob.React(ctx, "conv/1", "bob", tidemark.Reaction{Target: 1, Key: "x"})),
			"a backend adds":    errorOf(c.admin.SetParticipants(ctx, "conv/2", forBob)),
			"bob adds":          errorOf(bob.SetParticipants(ctx, "conv/3", joining("ann"))),
			"bob names another": errorOf(bob.SetParticipants(ctx, "conv/4", forEve)),
		} {
			if wantError(t, what, err, tidemark.ErrPermissionDenied); strings.Contains(fmt.Sprint(err), "block") {
				t.Errorf("%s: %v", what, err)
			}
		}
		must(c.admin.SetParticipants(ctx, "conv/2", forEve))(t)
		must(bob.Append(ctx, before))(t)
		must(bob.Redact(ctx, "conv/1", 1, client.RevisedBy("bob")))(t)
		must(ann.UpdateBlocks(ctx, "ann", tidemark.BlockChange{Unblock: []tidemark.Principal{"bob"}}))(t)
		must(bob.Append(ctx, client.Draft{Timeline: "conv/1", Sender: "bob"}))(t)

		// The first refusal that the leader records is the next one.
		wantError(t, "an outsider", errorOf(bob.Append(ctx, client.Draft{Timeline: "conv/2", Sender: "bob"})), tidemark.ErrPermissionDenied)
		var record string
		wait.Until(t, time.Minute, "a refusal is recorded", func() (found bool) {
			_, record, found = strings.Cut(strings.Join(c.trail(), "\n"), " refused.")
			return found
		})
		if !strings.Contains(record, " 1 times") || !strings.Contains(record, "no participant") {
			t.Errorf("the audit trail tells of a block: %s", record)
		}
	})
}
