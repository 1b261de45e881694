package sorter

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
)

// The result is the same in memory, with one merge and with several, and no file is to be seen at any time.
func TestSort(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	for memory, spills := range map[int]bool{1 << 20: false, 16 << 10: true, 200: true} {
		rng := rand.New(rand.NewPCG(1, 2))
		s := Sorter{Memory: memory}
		var want, got []string
		for i := range 3000 {
			key, value := fmt.Sprintf("%x.%d!", rng.Uint32(), i), strings.Repeat("v", rng.IntN(1+i%300))
			want = append(want, key+value)
			if err := s.Add([]byte(key), []byte(value)); err != nil {
				t.Fatal(err)
			}
			if len(s.records) > 1 && len(s.arena) > memory {
				t.Fatalf("%d bytes in memory; limit is %d", len(s.arena), memory)
			}
		}
		if err := s.Sort(t.Context()); err != nil || len(s.runs) > fanIn || len(s.runs) > 0 != spills {
			t.Fatalf("memory %d: %d runs, %v", memory, len(s.runs), err)
		}
		err := s.Each(t.Context(), func(key, value []byte) error {
			got = append(got, string(key)+string(value))
			return nil
		})
		if slices.Sort(want); err != nil || !slices.Equal(got, want) {
			t.Errorf("memory %d: %d records, sorted %v, %v", memory, len(got), slices.IsSorted(got), err)
		}
		if left, err := os.ReadDir(dir); len(left) > 0 && !s.linked || err != nil {
			t.Errorf("the directory has %v, %v", left, err)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
}

// A reader that has not called Sort must not lose the records that are still in memory.
func TestEachSortsByItself(t *testing.T) {
	for _, memory := range []int{1 << 20, 60} {
		s := Sorter{Memory: memory}
		defer s.Close()
		for _, key := range "ebdca" {
			if err := s.Add([]byte{byte(key)}, nil); err != nil {
				t.Fatal(err)
			}
		}
		for range 2 {
			got := ""
			err := s.Each(t.Context(), func(key, _ []byte) error {
				got += string(key)
				return nil
			})
			if err != nil || got != "abcde" {
				t.Errorf("memory %d: got %q, %v", memory, got, err)
			}
		}
	}
}

func TestMissingDirectoryIsNamed(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()+"/missing")
	s := Sorter{Memory: 1}
	_ = s.Add([]byte("a"), nil)
	if err := s.Add([]byte("b"), nil); err == nil || !strings.Contains(err.Error(), "TMPDIR") {
		t.Errorf("got %v", err)
	}
}
