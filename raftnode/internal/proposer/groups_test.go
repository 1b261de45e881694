package proposer

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"tidemark"
	"tidemark/internal/raftlog"
)

// An entry holds groups as a whole, and each gets the results of its own commands.
func TestGroupsAreNotSplit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFakeRaft()
		p := testProposer(t, r, func(c *Config) { c.MaxInFlightEntries = 1 })
		lead(t, p, 1)
		var groups []*Pending
		count := 0
		for i := range 100 {
			size := 1 + i*31%(raftlog.MaxGroupBytes/raftlog.MaxGroupCommands)
			var group [][]byte
			for range 1 + i*7%raftlog.MaxGroupCommands {
				group = append(group, fmt.Appendf(nil, "%0*d", size, count))
				count++
			}
			pending, _ := p.enqueue(group, 0)
			groups = append(groups, pending)
		}
		begins := make(map[string]bool)
		for _, group := range groups {
			begins[string(group.commands[0])] = true
		}
		for count > 0 {
			f := <-r.entries
			if f.bytes > raftlog.MaxEntryBytes || len(f.commands) > raftlog.MaxEntryCommands {
				t.Fatalf("an entry has %d bytes and %d commands", f.bytes, len(f.commands))
			}
			if !begins[string(f.commands[0])] {
				t.Fatalf("an entry begins within a group, with %s", f.commands[0])
			}
			count -= len(f.commands)
			f.answer <- nil
		}
		for _, group := range groups {
			got, err := group.Wait(t.Context())
			if err != nil || len(got.Results) != len(group.commands) {
				t.Fatalf("%d results for %d commands, %v", len(got.Results), len(group.commands), err)
			}
			for i, command := range group.commands {
				if got.Results[i] != "did "+string(command) {
					t.Fatalf("the result of %s is %v", command, got.Results[i])
				}
			}
		}
	})
}

func TestGroupSize(t *testing.T) {
	t.Parallel()
	p := testProposer(t, newFakeRaft(), nil)
	lead(t, p, 1)
	for _, group := range [][][]byte{
		nil,
		{[]byte("a"), nil},
		slices.Repeat([][]byte{[]byte("a")}, raftlog.MaxGroupCommands+1),
		slices.Repeat([][]byte{make([]byte, raftlog.MaxGroupBytes/2)}, 3),
	} {
		pending, _ := p.enqueue(group, 0)
		wantError(t, pending, tidemark.ErrInvalid)
	}
}
