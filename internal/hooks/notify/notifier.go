// Package notify decides which users to notify, and keeps their notifications and badges true.
package notify

import (
	"sync/atomic"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/hooks/delivery"
)

// Notifier is what the notifications of one server share. It outlasts a term.
type Notifier struct {
	*delivery.Link
	unread unreadCalls
	// lastLedger is that of this server's last term, in lastHistory. It outlasts a restore of an older backup.
	lastLedger  *ledger
	lastHistory tidemark.History
	// hasDoubts says that somebody else may have written to the journal.
	hasDoubts atomic.Bool
}

// New returns a notifier, and an option with which the link must connect.
func New(link *delivery.Link) (*Notifier, client.Option) {
	s := &Notifier{Link: link, unread: unreadCalls{Link: link}}
	return s, client.WithDialOptions(grpc.WithChainUnaryInterceptor(s.unread.observe))
}

// Round returns what the stream of notifications repeats.
func (s *Notifier) Round(out *delivery.Stream) delivery.Round {
	u := &worker{Notifier: s, Stream: out}
	out.BeforeGap = u.oweSweep
	return u.follow
}
