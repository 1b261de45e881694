package cli

import (
	"context"
	"net"
	"strings"
	"testing"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/api/reasons"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

func TestAPolicySaysWhatItMeans(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.want(exit.Failed, "policy set room/7 --max-messages 9", "--exact", "--partial")
	s.want(exit.Failed, "policy set room/ --max-messages 9 --max-bytes 9", "--first-limit", "--keep-at-least")
	s.want(exit.Failed, "policy set hooks/ --max-messages 9", "hooks trim their own state")
	s.want(exit.Usage, "policy set room/ --max-age 6m", "minutes, not months", "6m0s")
	s.quiet("policy set room/ --max-age 6m0s")

	s.quiet("policy set room/7 --exact --max-age 90d --keep-at-least 5 --acked-by bob")
	s.quiet("policy set room/7 --max-age 30d")
	s.quiet("policy list -o jsonl",
		`{"prefix":"room/7","max_age":"720h0m0s","acked_by":["bob"],"keep_at_least":"5","exact":true}`)
	s.quiet("policy set room/7 --keep-at-least 0 --acked-by= -o jsonl",
		`{"prefix":"room/7","max_age":"720h0m0s","exact":true}`)
	s.want(exit.Usage, "policy set room/7 --max-age 0", "policy remove")
}

func TestCommandsAskBeforeMessagesGo(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	for _, id := range []string{"room/7", "room/70", "team/1"} {
		s.appendMessages(id, 5)
	}
	s.want(exit.Usage, "policy set room/ --max-messages 2", "--yes", "6 messages in 2 timelines: room/7 (3), room/70 (3)")
	s.want(exit.Usage, "policy set room/7 --exact --max-messages 2", "3 messages in 1 timeline: room/7 (3)")
	s.want(exit.Usage, "policy set team/ --max-age 1ms --max-messages 99 --first-limit", "team/1 (5)")
	s.interactive, s.in = true, strings.NewReader("n\n")
	s.want(exit.Failed, "policy set room/ --max-messages 2", "room/70 (3)", "Continue?", "nothing was changed")
	s.interactive = false
	if got := s.quiet("policy list"); strings.Contains(got.out, "room/") {
		t.Errorf("a policy was set:\n%s", got.out)
	}

	// A longer prefix protects its timelines, until it is removed or narrowed.
	s.quiet("policy set room/7 --partial --max-messages 99")
	s.quiet("policy set room/ --max-messages 2")
	s.want(exit.Usage, "policy remove room/7", "6 messages in 2 timelines")
	s.want(exit.Usage, "policy set room/7 --exact", "3 messages in 1 timeline: room/70 (3)")
	s.want(exit.OK, "policy remove room/7 --yes", "6 messages in 2 timelines")

	s.quiet("ack team/1 --reader ann --delivered 4")
	s.quiet("ack team/1 --reader bob --delivered 1")
	s.quiet("trim team/1 --first 2")
	s.quiet("ack team/1 --reader cy --delivered 5")
	s.quiet("policy set team/ --acked-by-all")
	s.quiet("leave team/1 --reader cy")
	s.want(exit.Usage, "leave team/1 --reader bob", "team/1 (3)")
	s.want(exit.OK, "leave team/1 --reader bob --yes")
}

func TestARemovalOfAParticipantAsksBeforeMessagesGo(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("participants team/1 --add ann --add bob --add cy --add dan")
	s.appendMessages("team/1", 5)
	s.quiet("ack team/1 --reader ann --delivered 4")
	s.quiet("ack team/1 --reader bob#phone --delivered 1")
	s.quiet("policy set team/ --acked-by-all")
	s.quiet("participants team/1 --remove dan")
	s.quiet("ack team/1 --reader cy --floor 3")
	s.want(exit.Usage, "participants team/1 --remove bob", "team/1 (2)")
	s.want(exit.Usage, "participants team/1 --remove bob --remove cy", "--yes", "team/1 (4)")
	s.quiet("participants team/1", "bob", "cy")
	s.want(exit.OK, "participants team/1 --remove bob --remove cy --yes", "team/1 (4)")
}

func TestLeaveAsksIfItMayNotSeeThePolicy(t *testing.T) {
	s := startSite(t)
	s.admin(0, "grant chat-server read,ack-any,inspect team/")
	s.admin(0, "append team/1 hello")
	s.admin(0, "append team/1 again")
	for _, marks := range []string{"ann --delivered 2", "bob --delivered 1", "cy --delivered 2"} {
		s.admin(0, "ack team/1 --reader "+marks)
	}
	leave := func(reader string) outcome {
		return runLine(t.Context(), "leave team/1 --timeout 2m --reader "+reader+" --endpoints "+s.listen+" --ca",
			s.in("machines/n1/etc/tidemark/tidemark.tls-ca"), "--token-file", s.in("secrets/chat-server.token"))
	}
	if got := leave("cy"); got.status != exit.OK {
		t.Errorf("a reader that holds nothing back: status %d: %s", got.status, got.err)
	}
	s.says(leave("bob").err, "nothing was changed", "could not be counted")
	s.admin(0, "leave team/1 --reader bob")
}

func TestDeployApplyCountsWhatGoes(t *testing.T) {
	s := startSite(t)
	for range 3 {
		s.admin(0, "append room/7 hello")
	}
	s.admin(0, "policy set room/7 --exact --max-messages 9")
	s.text += "policies:\n  room/:\n    max-messages: 1\n"
	if plan := s.deploy("apply --dry-run"); strings.Contains(plan, "for good") {
		t.Errorf("the policy of room/7 protects it, but the plan is\n%s", plan)
	}
	got := runLine(t.Context(), "deploy apply --prune --timeout 2m", s.dir+"/chat.yaml")
	s.says(got.out+got.err, "2 messages in 1 timeline: room/7 (2)", "nothing was changed", "--yes")
	if listed := s.admin(0, "policy list"); strings.Contains(listed, "room/ ") || !strings.Contains(listed, "room/7") {
		t.Errorf("the policies have changed:\n%s", listed)
	}
	s.deploy("apply --yes")
	s.says(s.deploy("apply --prune --yes"), "room/7 (2)", "Made 1 change")
}

// olderPolicies answers a dry run as a node of 0.6 does.
type olderPolicies struct {
	pb.UnimplementedTimelineServiceServer
}

func (olderPolicies) ListPolicies(context.Context, *pb.ListPoliciesRequest) (*pb.ListPoliciesResponse, error) {
	return &pb.ListPoliciesResponse{
		Policies: []*pb.Policy{{Prefix: "room/", MaxMessages: 1}, {Prefix: "room/vip/", MaxMessages: 9}},
	}, nil
}

func (olderPolicies) SetPolicy(_ context.Context, req *pb.SetPolicyRequest) (*pb.SetPolicyResponse, error) {
	if len(req.GetTogetherWith()) > 0 {
		return nil, reasons.StatusOf(tidemark.Invalid("field 3", "is not known to this version"), nil).Err()
	}
	return &pb.SetPolicyResponse{}, nil
}

func TestARemovalAsksIfTheNodeCannotCount(t *testing.T) {
	t.Parallel()
	listener := must.Get(net.Listen("tcp", "127.0.0.1:0"))
	server := grpc.NewServer()
	pb.RegisterTimelineServiceServer(server, olderPolicies{})
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	s := &shell{t: t, endpoint: listener.Addr().String()}
	s.want(exit.Usage, "policy remove room/vip/", "--yes", "could not be counted")
}

func TestALifetimeAsksBeforeMessagesGo(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.in = strings.NewReader(`{"timeline":"old/1","message_id":"a","server_time":"2020-01-01T00:00:00Z"}` + "\n")
	s.want(exit.OK, "import -")
	s.appendMessages("old/1", 1)
	s.want(exit.Usage, "update old/1 --lifetime 1d", "1 message in 1 timeline: old/1 (1)")
	s.want(exit.Usage, "update old/1 --set tidemark.lifetime=86400", "old/1 (1)")
	s.want(exit.Usage, "update new/1 --lifetime 6m", "minutes, not months")
	s.quiet("update old/1 --lifetime 90y")
	s.want(exit.OK, "update old/1 --lifetime 1d --yes")
}

func TestTheRetryOfATrimmedMessageHasNoTime(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("append room/1 hello --message-id m1 -o json", "server_time")
	s.quiet("trim room/1 --first 2")
	got := s.quiet("append room/1 hello --message-id m1 -o json", `"duplicate": true`)
	if strings.Contains(got.out, "server_time") {
		t.Errorf("the retry prints\n%s", got.out)
	}
}
