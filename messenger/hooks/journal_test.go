package hooks

import (
	"testing"

	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
)

func TestNoticeThatIsStoredAsJSONIsWithdrawn(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.serve().stop()
		w.chat("conv/1", "shown before")
		w.chat("conv/2", "pending")
		must(w.Append(w.ctx, client.Draft{Timeline: hook.NoticesOf("test"), Type: "tidemark.hooks.notice", Payload: []byte(
			`{"inbox":"inbox/bob","timeline":"conv/1","shown":[{"seq_id":1,"inbox_seq_id":3}],"covered":1,` +
				`"shown_at":"2025-01-01T00:00:00Z"}`)}))
		w.serve()
		w.expect("badge bob 2", "undelivered bob conv/2 from 1 1 pending 1/2")
		w.chat("conv/1", "unread")
		w.read("bob", "conv/1", 1)
		w.expect("withdrawn bob conv/1 read 1 1/2", "undelivered bob conv/1 from 2 2 unread 1/2")
	})
}

func TestForgottenUserGetsItsWithdrawal(t *testing.T) {
	for name, limit := range map[string]int{"too many": 1, "journal trimmed": 100} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newChat(t)
			w.options.MaxNotices = limit
			s := w.notified()
			if limit == 1 && (s.metric("notices") != 0 || s.metric("notices_forgotten_total") != 1) {
				t.Error("the notice was not forgotten")
			}
			s.stop()
			if limit > 1 {
				must(w.TrimToNewest(w.ctx, hook.NoticesOf("test"), 0))
			}
			w.serve()
			w.read("bob", "conv/1", 2)
			w.expect("withdrawn bob conv/1 read 2 0/0")
		})
	}
}

func TestBadgeOfAReplacedServerIsCorrected(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.notified()
		const sendingSeven = "\x01\x00\x00\x00\x00" + "\x03bob\x01\x07\x03\x03\x00"
		must(w.Append(w.ctx, client.Draft{
			Timeline: hook.NoticesOf("test"), Type: "tidemark.hooks.ledger", Payload: []byte(sendingSeven),
		}))
		w.expect("badge bob 2")
	})
}
