package server

import (
	"fmt"

	"tidemark/housekeeping/archive"
	"tidemark/internal/query"
	"tidemark/pebblestore"
)

// Archived is what a store has left to the archive.
type Archived struct {
	// Entries are in Runs objects. Garbage counts the objects that wait for their deletion.
	Entries, Runs, Garbage uint64
	// Unadopted are the clusters that have written objects, and that a new cluster therefore has to adopt.
	Unadopted []string
	// Sample has a few of the runs.
	Sample []query.Run
}

// archivedIn reads the store alone.
func archivedIn(store *pebblestore.Store) (Archived, error) {
	state, err := store.Archive().State()
	a := Archived{Entries: state.Entries, Runs: state.Runs, Garbage: state.Garbage}
	for _, owner := range state.Owners {
		if !owner.Foreign {
			a.Unadopted = append(a.Unadopted, query.OwnerName(owner.History))
		}
	}
	if err == nil {
		a.Sample, err = archive.Sample(store)
	}
	return a, err
}

// uncheckedDetail says what a check of the store has left out.
func (a Archived) uncheckedDetail() string {
	if a.Runs == 0 {
		return ""
	}
	return fmt.Sprintf("; %d entries are archived in %d objects, which only `tidemark archive verify` reads",
		a.Entries, a.Runs)
}
