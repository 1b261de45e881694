package cli

import (
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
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
