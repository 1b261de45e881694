package pebblestore_test

import (
	"errors"
	"fmt"
	"reflect"
	"sync"
	"testing"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
)

func keeping(messages uint64) *tidemark.Policy {
	return &tidemark.Policy{Prefix: "inbox/", MaxMessages: messages, AckedBy: []tidemark.ReaderID{"backup"}}
}

func commitWith(t *testing.T, s *pebblestore.Store, index uint64, write func(*pebblestore.Batch) error) {
	t.Helper()
	b := s.NewBatch()
	b.SetApplied(raftlog.Applied{Index: index, Term: 1})
	if err := errors.Join(write(b), b.Commit()); err != nil {
		t.Fatal(err)
	}
}

func setPolicy(p *tidemark.Policy) func(*pebblestore.Batch) error {
	return func(b *pebblestore.Batch) error { return b.SetPolicy(p) }
}

func setUnsettled(index uint64) func(*pebblestore.Batch) error {
	return func(b *pebblestore.Batch) error {
		b.SetUnsettled(index)
		return nil
	}
}

// wantUpkeep asks twice, and spoils each answer: the second one comes from memory.
func wantUpkeep(t *testing.T, s *pebblestore.Store, wantUnsettled uint64, want ...tidemark.Policy) {
	t.Helper()
	for range 2 {
		policies, applied, err := s.Policies()
		if err != nil || applied != s.Applied().Index || !reflect.DeepEqual(policies, want) {
			t.Fatalf("policies %+v at %d, %v; want %+v at %d", policies, applied, err, want, s.Applied().Index)
		}
		for i := range policies {
			policies[i].Prefix = "spoiled"
			policies[i].AckedBy[0] = "spoiled"
		}
		if unsettled, err := s.Unsettled(); err != nil || unsettled != wantUnsettled {
			t.Fatalf("unsettled %d, %v; want %d", unsettled, err, wantUnsettled)
		}
	}
}

func TestPoliciesAndUnsettledFollowEachChange(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, nil)
	wantUpkeep(t, s, 0)
	commitWith(t, s, 1, setPolicy(keeping(10)))
	wantUpkeep(t, s, 0, *keeping(10))
	commitWith(t, s, 2, setUnsettled(2))
	wantUpkeep(t, s, 2, *keeping(10))

	discarded := s.NewBatch()
	if err := discarded.SetPolicy(keeping(20)); err != nil {
		t.Fatal(err)
	}
	wantUpkeep(t, s, 2, *keeping(10))
	discarded.Discard()
	commit(t, s, 3, draft("a", "m1", "x"))
	wantUpkeep(t, s, 2, *keeping(10))

	source := storetest.Open(t, nil)
	commitWith(t, source, 3, setPolicy(keeping(30)))
	transfer(t, source, s)
	wantUpkeep(t, s, 0, *keeping(30))
	commitWith(t, s, 4, setPolicy(&tidemark.Policy{Prefix: "inbox/"}))
	wantUpkeep(t, s, 0)
}

// Each second commit has a policy keep as many messages as its index says.
func TestPoliciesAreThoseOfTheirIndexBesideTheWriter(t *testing.T) {
	t.Parallel()
	const last = 20_000
	s := storetest.Open(t, nil)
	commitWith(t, s, 2, setPolicy(keeping(2)))
	var readers sync.WaitGroup
	for range 3 {
		readers.Go(func() {
			for at := uint64(0); at < last; {
				policies, applied, err := s.Policies()
				if err != nil || len(policies) != 1 || policies[0].MaxMessages != applied&^1 {
					t.Errorf("policies %+v at %d, %v", policies, applied, err)
					return
				}
				at = applied
			}
		})
	}
	for index := uint64(4); index <= last; index += 2 {
		commit(t, s, index-1)
		commitWith(t, s, index, setPolicy(keeping(index)))
	}
	readers.Wait()
}

func TestPoliciesAndUnsettledAreReadFromTheTablesOnce(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, nil)
	commitWith(t, s, 1, setPolicy(keeping(10)))
	commitWith(t, s, 2, setUnsettled(2))
	seeksOfARound := func(index uint64) uint64 {
		commit(t, s, index, draft("a", fmt.Sprint("m", index), "x"))
		if err := s.Sync(); err != nil {
			t.Fatal(err)
		}
		before := s.Metrics()
		wantUpkeep(t, s, 2, *keeping(10))
		after := s.Metrics()
		return after.TableSeeks - before.TableSeeks
	}
	if first, second := seeksOfARound(3), seeksOfARound(4); first == 0 || second != 0 {
		t.Errorf("two rounds made %d and %d seeks; want some, and then none", first, second)
	}
}
