package rpc_test

import (
	"fmt"
	"math"
	"reflect"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

func TestTimersOnEveryRoute(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		later := timestamppb.New(time.Now().Add(48 * time.Hour))
		// The leader adds fields to the frame of a participant, and logs that of a backend as it came.
		for sender, verbs := range map[string]tidemark.Verbs{"ann": 0, "backend": tidemark.VerbAppend} {
			key := c.signIn(tidemark.Principal(sender), tidemark.Grant{Verbs: verbs | tidemark.VerbRecipients})
			for name, send := range c.appendRoutes(key) {
				id := tidemark.TimelineID("conv/" + sender + "-" + name)
				c.join(id, "ann")
				must(c.admin.SetTimer(ctx, id, time.Hour))(t)
				for i, call := range []struct {
					request *pb.AppendRequest
					want    string
				}{
					{&pb.AppendRequest{}, ""},
					{&pb.AppendRequest{TimerSeconds: new(uint32(600))}, ""},
					{&pb.AppendRequest{TimerSeconds: new(uint32(0))}, ""},
					{&pb.AppendRequest{ExpiresAt: later}, ""},
					{&pb.AppendRequest{ExpiresAt: &timestamppb.Timestamp{Seconds: 1}}, "REDACTED"},
					{&pb.AppendRequest{ExpiresAt: &timestamppb.Timestamp{Seconds: -1}}, "INVALID_ARGUMENT"},
					{&pb.AppendRequest{ExpiresAt: timestamppb.New(time.Unix(0, math.MaxInt64))}, "INVALID_ARGUMENT"},
					{&pb.AppendRequest{ExpiresAt: later, TimerSeconds: new(uint32(0))}, "INVALID_ARGUMENT"},
					{&pb.AppendRequest{TimerSeconds: new(uint32(math.MaxUint32))}, "INVALID_ARGUMENT"},
					{&pb.AppendRequest{AdvanceOwnLine: true}, "INVALID_ARGUMENT"},
				} {
					r := call.request
					r.Timeline, r.Sender, r.MessageId = string(id), sender, fmt.Sprint(i)
					if got := send(r); got != call.want {
						t.Errorf("%v: got %q, want %q", r, got, call.want)
					}
				}
				m := must(c.admin.Read(ctx, id))(t).Messages
				if len(m) != 4 || m[0].ExpiresAt.Sub(m[0].ServerTime) != time.Hour ||
					m[1].ExpiresAt.Sub(m[1].ServerTime) != 10*time.Minute || !m[2].ExpiresAt.IsZero() ||
					!m[3].ExpiresAt.Equal(later.AsTime()) {
					t.Errorf("%s has %+v", id, m)
				}
			}
		}
	})
}

func TestSettingATimer(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecure(t), within(t)
		backend := c.client(c.signIn("backend", tidemark.Grant{Verbs: tidemark.VerbRecipients | tidemark.VerbTrim}))
		c.join("conv/1", "ann")
		if got := must(backend.SetTimer(ctx, "conv/1", time.Hour))(t).Timer(); got != time.Hour {
			t.Errorf("the timer is %v", got)
		}
		for _, value := range []string{"", "0", "01", "-1", "1h", "3153600001"} {
			_, err := backend.UpdateTimeline(ctx, "conv/1", map[string]string{tidemark.TimerAttribute: value})
			wantRefusal(t, err, tidemark.ErrInvalid, tidemark.TimerAttribute)
		}
		for _, id := range []tidemark.TimelineID{"inbox/bob", "settings/bob", tidemark.AuditTrail} {
			wantRefusal(t, errorOf(backend.SetTimer(ctx, id, time.Second)), tidemark.ErrInvalid, "for conversations")
		}
		wantRefusal(t, errorOf(backend.SetTimer(ctx, "conv/1", time.Millisecond)), tidemark.ErrInvalid, "whole seconds")
		if got := must(c.admin.ListDialogs(ctx, "ann", "", client.DialogPreviews()))(t).Dialogs[0].Timer; got != time.Hour {
			t.Errorf("the dialog has the timer %v", got)
		}
		must(backend.SetTimer(ctx, "conv/1", 0))(t)
		must(backend.UpdateTimeline(ctx, "conv/1", map[string]string{tidemark.TimerAttribute: "5"}, tidemark.LifetimeAttribute))(t)
		c.wantRecords("conv/1", "backend key timer conv/1 has 1h0m0s: done", "backend key timer conv/1 has none: done",
			"backend key lifetime conv/1 has none, timer 5s: done")
	})
}

func TestTermsReachReadersAndImports(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		c.join("conv/1", "ann", "bob")
		c.say("conv/1", "ann", "root", client.FanOut())
		reply := must(client.Draft{Timeline: "conv/1", Sender: "ann", Payload: []byte("secret")}.Tagged("thread/1"))(t)
		reply.Timer = tidemark.Timer{Given: true, Seconds: 2}
		var end time.Time
		var followed []string
		for m, err := range c.asUser("bob").Follow(ctx, "inbox/bob", client.After(1)) {
			if must(m, err)(t).Thread == 0 {
				end = must(c.admin.Append(ctx, reply, client.FanOut()))(t).ServerTime.Add(2 * time.Second)
				continue
			}
			followed = append(followed, fmt.Sprintf("%q %v %v", m.Payload, m.ExpiresAt.Equal(end), m.Revises != nil && m.Revises.Expired))
			if m.Revises != nil {
				break
			}
		}
		if got := fmt.Sprint(followed); got != `["secret" true false "" true true]` {
			t.Errorf("the tail has %s", got)
		}
		reply.Timer = tidemark.Timer{At: tidemark.Time(end.Add(time.Hour).UnixNano())}
		must(c.admin.AppendBatch(ctx, []client.Draft{reply}))(t)
		var shown []tidemark.SeqID
		for m, err := range c.admin.Messages(ctx, "conv/1", client.WithoutExpired(), client.PageSize(1)) {
			shown = append(shown, must(m, err)(t).SeqID)
		}
		all := must(c.admin.Read(ctx, "conv/1"))(t).Messages
		if fmt.Sprint(shown) != "[1 4]" || !all[1].Revision.Expired || !all[3].ExpiresAt.Equal(end.Add(time.Hour)) {
			t.Errorf("%v have not expired of %+v", shown, all)
		}
		api := pb.NewTimelineServiceClient(c.Leader().Dial(c.Certificates.AsAdmin))
		envelope := must(api.Read(ctx, &pb.ReadRequest{Timeline: "conv/1", WithoutContent: true}))(t).GetMessages()[1]
		if !envelope.GetRevision().GetExpired() || !envelope.GetExpiresAt().AsTime().Equal(end) || envelope.GetThreadSeqId() != 1 {
			t.Errorf("without its content the reply is %v", envelope)
		}

		other := startSecureWith(t, 1, rpctest.Options{}).admin
		must(other.SetTimer(ctx, "conv/1", time.Minute))(t)
		must(other.Import(ctx, "conv/1", tidemark.Digest{}, all))(t)
		if got := must(other.Read(ctx, "conv/1"))(t).Messages; !reflect.DeepEqual(got, all) {
			t.Errorf("the copy has\n%+v, want\n%+v", got, all)
		}
	})
}

func TestARetryAfterTheExpiryIsADuplicate(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		sdk, ctx := startSecureWith(t, 1, rpctest.Options{}).admin, within(t)
		draft := client.Draft{Timeline: "conv/1", ID: "m", Timer: tidemark.Timer{Given: true, Seconds: 1}}
		must(sdk.AppendBatch(ctx, []client.Draft{draft}))(t)
		wait.Until(t, 10*time.Second, "it expires", func() bool { return must(sdk.Timeline(ctx, "conv/1"))(t).Last == 2 })
		for _, draft.Timer = range []tidemark.Timer{draft.Timer, {}, {At: 1}} {
			if !must(sdk.Append(ctx, draft))(t).Duplicate {
				t.Errorf("a retry with %+v is a new message", draft.Timer)
			}
		}
	})
}
