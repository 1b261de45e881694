package rpc_test

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/client"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

func saidBy(m client.Message) string {
	delete(m.Attributes, tidemark.SaltAttribute)
	return fmt.Sprintf("%s|%s|%v", m.Type, m.Payload, m.Attributes)
}

func photo(timeline tidemark.TimelineID) client.Draft {
	attributes := map[string]string{"file": "cat", tidemark.TagsAttribute: "@bob"}
	return client.Draft{Timeline: timeline, Type: "image", Payload: []byte("teh"), Attributes: attributes}
}

func TestAnEditChangesWhatItNames(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecureWith(t, 1, rpctest.Options{}).admin, within(t)
		must(c.SetParticipants(ctx, "conv/1", tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}))(t)
		for want, edit := range map[string]struct {
			content client.Content
			option  client.ReviseOption
		}{
			"image|the|map[file:cat tidemark.tags:@bob]": {saying("the"), client.RevisedBy("")},
			"image||map[file:cat tidemark.tags:@bob]":    {saying(""), client.RevisedBy("")},
			"|teh|map[file:cat tidemark.tags:@bob]":      {client.Content{}, client.ClearType()},
			"image|teh|map[tidemark.tags:@bob]":          {client.Content{}, client.RemoveAttributes("file", "file")},
			"gif|teh|map[file:cat]":                      {must(client.Content{Type: "gif"}.Tagged())(t), client.RevisedBy("")},
			"|the|map[]":                                 {saying("the"), client.ReplaceContent()},
		} {
			seq := must(c.Append(ctx, photo("conv/1"), client.FanOut()))(t).SeqID
			must(c.Revise(ctx, "conv/1", seq, edit.content, edit.option))(t)
			inbox := readAllOf(t, c, "inbox/bob")
			for _, m := range append(inbox[len(inbox)-2:], must(c.Get(ctx, "conv/1", seq))(t)) {
				if got := saidBy(m); got != want {
					t.Errorf("entry %d of %s has %s, want %s", m.SeqID, m.Timeline, got, want)
				}
			}
		}
		wantRefusal(t, errorOf(c.Revise(ctx, "conv/1", 1, client.Content{})), tidemark.ErrInvalid, "names nothing")
		_, err := c.Revise(ctx, "conv/1", 1, saying("x"), client.ReplaceContent(), client.RemoveAttributes("file"))
		wantRefusal(t, err, tidemark.ErrInvalid, "remove_attributes")
	})
}

func TestAnEditKeepsArchivedContent(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, 0)
		must(c.admin.Append(within(t), photo("conv/1")))(t)
		c.append("conv/1", "bob")
		must(0, c.admin.SetPolicy(within(t), tidemark.Policy{Prefix: "conv/", ArchiveAfter: time.Second, KeepHot: 1}))(t)
		wait.Until(t, time.Minute, "the photo is archived", func() bool { return c.state().GetEntries() == 1 })
		must(c.admin.Revise(within(t), "conv/1", 1, client.Content{Type: "gif"}))(t)
		if got := saidBy(must(c.admin.Get(within(t), "conv/1", 1))(t)); got != "gif|teh|map[file:cat tidemark.tags:@bob]" {
			t.Errorf("the message has %s", got)
		}
	})
}

func TestAnImportedEditIsARetry(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, moved := startSecureWith(t, 1, rpctest.Options{}).admin, startSecureWith(t, 1, rpctest.Options{}).admin
		ctx := within(t)
		must(c.Append(ctx, photo("t").Salted()))(t)
		must(c.Revise(ctx, "t", 1, saying("the"), client.RevisionID("e")))(t)
		must(moved.Import(ctx, "t", tidemark.Digest{}, readAllOf(t, c, "t")))(t)
		if !must(moved.Revise(ctx, "t", 1, saying("the"), client.RevisionID("e")))(t).Duplicate {
			t.Error("the retry has made another revision")
		}
		_, err := moved.Revise(ctx, "t", 1, saying("other"), client.RevisionID("e"))
		wantError(t, "another text", err, tidemark.ErrMessageIDConflict)
	})
}

func TestAFollowerForwardsThatAnEditIsWhole(t *testing.T) {
	t.Parallel()
	cluster := rpctest.Start(t, 3, rpctest.Options{Raft: rpctest.SteadyLeader})
	c, ctx := must(client.New(cluster.Addresses()))(t), within(t)
	defer c.Close()
	const whole, merged = "|the|map[]", "image|the|map[file:cat tidemark.tags:@bob]"
	for i, edit := range []struct {
		agent, header string
		replace       bool
		want          string
	}{
		{"grpc-node", "", false, merged},
		{"grpc-node", "", true, whole},
		{"grpc-node", "whole", false, whole},
		{"tidemark-go/2 tidemark-moves-itself", "", false, whole}, // a gateway of 0.6
	} {
		conn := must(grpc.NewClient(cluster.Followers()[0].Address, grpc.WithUserAgent(edit.agent),
			grpc.WithTransportCredentials(insecure.NewCredentials())))(t)
		defer conn.Close()
		seq := must(c.Append(ctx, photo("t")))(t).SeqID
		must(pb.NewTimelineServiceClient(conn).Revise(metadata.AppendToOutgoingContext(ctx, "tidemark-edit", edit.header),
			&pb.ReviseRequest{Timeline: "t", SeqId: uint64(seq), MessageId: fmt.Sprint(i), Change: &pb.ReviseRequest_Content{
				Content: &pb.RevisedContent{Payload: []byte("the"), Replace: edit.replace},
			}}))(t)
		if got := saidBy(must(c.Get(ctx, "t", seq))(t)); got != edit.want {
			t.Errorf("%+v leaves %s", edit, got)
		}
	}
}

func TestEditsAreWholeBelowTheirLevel(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecureWith(t, 1, rpctest.Options{Server: func(_ string, o *rpc.Options) {
			o.Store = atBaseLevel(o.Store)
		}}).admin, within(t)
		must(c.Append(ctx, photo("t")))(t)
		_, err := c.Revise(ctx, "t", 1, saying("the"), client.RemoveAttributes("file"))
		wantError(t, "a removal", err, tidemark.ErrUpgradeIncomplete)
		must(c.Revise(within(t), "t", 1, saying("the")))(t)
		if got := saidBy(must(c.Get(within(t), "t", 1))(t)); got != "|the|map[]" {
			t.Errorf("the message has %s", got)
		}
	})
}
