// Package notify decides which users to notify, and keeps their notifications and badges true.
package notify

import (
	"maps"
	"sync/atomic"

	"tidemark/messenger/hooks/internal/delivery"
)

// Notifier is what the notifications of one server share. It outlasts a term.
type Notifier struct {
	*delivery.Link
	// workers are those of this server's last term. Their ledgers outlast a restore of an older backup.
	workers []*worker
	// doubts counts the calls of RecordDoubt, after which the workers read the journal.
	doubts atomic.Uint64
}

// New returns a notifier that uses a link.
func New(link *delivery.Link) *Notifier { return &Notifier{Link: link} }

// Rounds returns what each worker of a term repeats. They get the shares from first on. Those of the term before must
// have ended.
func (s *Notifier) Rounds(t *delivery.Term, first, shares int) (rounds []delivery.Round) {
	lost := map[*ledger]bool{}
	for _, u := range s.workers {
		maps.Copy(lost, u.lost)
		if u.journal != nil && u.History != t.History {
			lost[u.journal.ledger] = true
		}
	}
	s.workers = nil
	for i, out := range t.Workers {
		u := &worker{Notifier: s, Stream: out, share: shareOf(first+i, shares), lost: lost}
		out.BeforeGap = u.oweSweep
		s.workers = append(s.workers, u)
		rounds = append(rounds, u.follow)
	}
	return rounds
}
