package rpc_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// contentOf returns the places in a reply that have the word "secret", or any bytes but zeros, positions and the
// mark of the caller's own denials. It knows no other field by name, so it also finds one that is added later.
func contentOf(reply proto.Message) (places []string) {
	_ = protorange.Range(reply.ProtoReflect(), func(p protopath.Values) error {
		found := false
		switch value := p.Index(-1).Value.Interface().(type) {
		case []byte:
			opaque := strings.HasSuffix(p.Path.String(), ".position") || strings.HasSuffix(p.Path.String(), ".exceptions")
			found = len(bytes.Trim(value, "\x00")) > 0 && !opaque
		case string:
			found = strings.Contains(value+p.Path.String(), "secret")
		}
		if found {
			places = append(places, p.Path.String())
		}
		return nil
	})
	return places
}

// withSecrets fills conv/1 and inbox/bob with every kind of entry: trimmed, plain, edited twice, and redacted.
func withSecrets(t *testing.T, api pb.TimelineServiceClient) {
	ctx, payload, attributes := within(t), []byte("secret"), map[string]string{"secret": "secret"}
	for i := range 4 {
		must(api.Append(ctx, &pb.AppendRequest{
			Timeline: "conv/1", MessageId: fmt.Sprint(i), Sender: "bob", Payload: payload, Attributes: attributes,
			FanOut: &pb.FanOut{Inboxes: []string{"inbox/bob"}},
		}))(t)
	}
	edit := &pb.ReviseRequest_Content{Content: &pb.RevisedContent{Payload: payload, Attributes: attributes}}
	for i, r := range []*pb.ReviseRequest{
		{SeqId: 3, Change: edit}, {SeqId: 3, Change: edit}, {SeqId: 4, Change: &pb.ReviseRequest_Redact{Redact: true}},
	} {
		r.Timeline, r.MessageId = "conv/1", fmt.Sprint("r", i)
		must(api.Revise(ctx, r))(t)
	}
	must(api.Trim(ctx, &pb.TrimRequest{Timeline: "conv/1", FirstSeqId: 2}))(t)
}

// askAll makes each call that can do without content, about each entry of withSecrets.
func askAll(t *testing.T, api pb.TimelineServiceClient, without bool) (replies []proto.Message) {
	ctx := within(t)
	for _, id := range []string{"conv/1", "inbox/bob"} {
		page := must(api.Read(ctx, &pb.ReadRequest{
			Timeline: id, Start: &pb.ReadRequest_Newest{Newest: true}, Limit: 6, WithoutContent: without,
		}))(t)
		replies = append(replies, page,
			must(api.GetTimeline(ctx, &pb.GetTimelineRequest{Timeline: id, WithoutContent: without}))(t))
		for _, m := range page.GetMessages() {
			by := &pb.GetRequest_SeqId{SeqId: m.GetSeqId()}
			replies = append(replies,
				must(api.Get(ctx, &pb.GetRequest{Timeline: id, By: by, WithoutContent: without}))(t),
				must(api.Explain(ctx, &pb.ExplainRequest{Timeline: id, SeqId: by.SeqId, WithoutContent: without}))(t))
		}
	}
	feed := must(api.Changes(ctx, &pb.ChangesRequest{Prefix: "conv/", WithoutContent: without}))(t)
	return append(replies, must(feed.Recv())(t),
		must(api.ListTimelines(ctx, &pb.ListTimelinesRequest{WithoutContent: without}))(t))
}

func TestInspectShowsNoContent(t *testing.T) { bubble.Run(t, testInspectShowsNoContent) }
func testInspectShowsNoContent(t *testing.T) {
	c, ctx := startSecure(t), within(t)
	asAdmin := pb.NewTimelineServiceClient(c.Leader().Dial(c.Certificates.AsAdmin))
	withSecrets(t, asAdmin)
	c.append("hidden/1", "bob")
	api := pb.NewTimelineServiceClient(c.Followers()[0].Dial(c.signIn("olga",
		tidemark.Grant{Verbs: tidemark.VerbInspect},
		tidemark.Grant{Verbs: tidemark.VerbRead, Scope: "hidden/", Deny: true})))
	withheld := askAll(t, api, true)
	for _, reply := range withheld {
		if places := contentOf(reply); len(places) > 0 {
			t.Errorf("inspect shows %v", places)
		}
	}
	// The check finds what is there, and withholding has not changed what the node keeps.
	for _, reply := range askAll(t, asAdmin, false) {
		if len(contentOf(reply)) == 0 {
			t.Errorf("an admin gets no content in %v", reply)
		}
	}
	page, explained := withheld[0].(*pb.ReadResponse), withheld[3].(*pb.ExplainResponse)
	if m := page.GetMessages(); len(m) != 6 || m[0].GetSender() != "bob" || m[1].GetRevision().GetRevision() != 2 ||
		len(explained.GetInboxes()) != 1 {
		t.Errorf("inspect shows too little: %v, %v", page, explained)
	}
	for without, want := range map[bool]int{true: 2, false: 0} {
		list := must(api.ListTimelines(ctx, &pb.ListTimelinesRequest{WithoutContent: without}))(t)
		counted := must(api.ListTimelines(ctx, &pb.ListTimelinesRequest{WithoutContent: without, CountOnly: true}))(t)
		if len(list.GetTimelines()) != want || int(counted.GetCount()) != want {
			t.Errorf("without content %v: got %v and %v, want %d", without, list, counted, want)
		}
	}
}

func TestExplainWithoutReplicas(t *testing.T) { bubble.Run(t, testExplainWithoutReplicas) }
func testExplainWithoutReplicas(t *testing.T) {
	c := startSecure(t)
	c.append("conv/1", "bob")
	api := pb.NewTimelineServiceClient(c.Leader().Dial(c.Certificates.AsAdmin))
	for without, want := range map[bool]int{false: 3, true: 0} {
		e := must(api.Explain(within(t), &pb.ExplainRequest{Timeline: "conv/1", SeqId: 1, WithoutReplicas: without}))(t)
		if len(e.GetReplicas()) != want || e.GetMessage().GetSeqId() != 1 {
			t.Errorf("without_replicas is %v: got %v", without, e)
		}
	}
}
