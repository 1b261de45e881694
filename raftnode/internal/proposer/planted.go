package proposer

import (
	"fmt"

	"tidemark"
	"tidemark/internal/planted"
)

// A planted bug of the proposer: a fault that test builds contain on purpose. See package internal/planted.

// plantedRefusal returns the outcome of an entry: err. The planted bug RefusedInFlight reports an
// applied entry as not applied if this node has handed over leadership meanwhile. The check
// "failed-append-visible" finds it.
func (p *Proposer) plantedRefusal(err error) error {
	if planted.Is(planted.RefusedInFlight) && err == nil && !p.Accepts() {
		return fmt.Errorf("%w: leadership was given up meanwhile", tidemark.ErrNotLeader)
	}
	return err
}
