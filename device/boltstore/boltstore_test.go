package boltstore

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"tidemark/device"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, path string) *Store {
	t.Helper()
	s, err := Open(path)
	check(t, err)
	t.Cleanup(func() { s.Close() })
	return s
}

func newPath(t *testing.T) string { return filepath.Join(t.TempDir(), "device.db") }

// model is what a store must have.
type model map[string]string

func (m model) apply(b *device.Batch) {
	for _, deleted := range b.Deletes {
		maps.DeleteFunc(m, func(key, _ string) bool { return deleted[0] <= key && key <= deleted[1] })
	}
	for key, value := range b.Puts {
		m[key] = string(value)
	}
}

func (m model) between(first, last string) (pairs []string) {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		if first <= key && key <= last {
			pairs = append(pairs, key, m[key])
		}
	}
	return pairs
}

func between(s device.Store, first, last string) (pairs []string, err error) {
	err = s.Scan(first, last, func(key string, value []byte) error {
		pairs = append(pairs, key, string(value))
		return nil
	})
	return pairs, err
}

func (m model) isIn(t *testing.T, s device.Store) bool {
	t.Helper()
	got, err := between(s, "", "\xff")
	check(t, err)
	return slices.Equal(got, m.between("", "\xff"))
}

// batchOf returns the same batch for the same number. Some keys begin with others, and some ranges are empty.
func batchOf(number int) *device.Batch {
	random := rand.New(rand.NewPCG(1, uint64(number)))
	key := func() string { return fmt.Sprint("k", random.IntN(300)) }
	b := &device.Batch{Puts: map[string][]byte{"number": fmt.Append(nil, number)}}
	for range random.IntN(3) {
		first := key()
		b.Deletes = append(b.Deletes, [2]string{first, []string{first, first + "\xff", key()}[random.IntN(3)]})
	}
	for range random.IntN(60) {
		b.Puts[key()] = bytes.Repeat([]byte{byte(number)}, random.IntN(1<<random.IntN(12)))
	}
	return b
}

func TestStoresFollowTheModel(t *testing.T) {
	for name, s := range map[string]device.Store{"memory": &device.Memory{}, "bbolt": open(t, newPath(t))} {
		t.Run(name, func(t *testing.T) {
			want := model{}
			for number := range 100 {
				first, last := fmt.Sprint("k", number), fmt.Sprint("k", 3*number)
				if got, err := between(s, first, last); err != nil || !slices.Equal(got, want.between(first, last)) {
					t.Fatalf("before batch %d, %s to %s differ: %v", number, first, last, err)
				}
				check(t, s.Commit(batchOf(number)))
				if want.apply(batchOf(number)); !want.isIn(t, s) {
					t.Fatalf("the store differs after batch %d", number)
				}
			}
			visits, enough := 0, errors.New("enough")
			err := s.Scan("", "\xff", func(string, []byte) error { visits++; return enough })
			if err != enough || visits != 1 {
				t.Errorf("a visit that fails gives %v after %d", err, visits)
			}
			if check(t, device.Wipe(s)); !(model{}).isIn(t, s) {
				t.Error("something is left after a wipe")
			}
		})
	}
}

func TestWipeLeavesNothingInTheFile(t *testing.T) {
	path := newPath(t)
	s := open(t, path)
	check(t, s.Commit(&device.Batch{Puts: map[string][]byte{"k": []byte("a secret")}}))
	check(t, device.Wipe(s))
	if file, err := os.ReadFile(path); err != nil || bytes.Contains(file, []byte("a secret")) {
		t.Errorf("the file still has the value, or %v", err)
	}
}

func TestOtherErrorsAreNoDamage(t *testing.T) {
	path := newPath(t)
	s := open(t, path)
	for _, refused := range []string{path, filepath.Join(path, "below")} {
		if _, err := Open(refused); err == nil || errors.Is(err, device.ErrCorrupt) {
			t.Errorf("%s gives %v", refused, err)
		}
	}
	check(t, s.Commit(batchOf(0)))
	defer func() {
		if cause := recover(); cause != "the caller's" {
			t.Errorf("the panic is %v", cause)
		}
	}()
	t.Error(s.Scan("", "\xff", func(string, []byte) error { panic("the caller's") }))
}

// Damage is reported, unless it has hit a part that is not in use.
func TestDamage(t *testing.T) {
	path, want, page := newPath(t), model{}, os.Getpagesize()
	s := open(t, path)
	for number := range 4 {
		check(t, s.Commit(batchOf(number)))
		want.apply(batchOf(number))
	}
	// bbolt takes a damaged meta page for a torn write, and goes back by one commit.
	check(t, s.Commit(&device.Batch{}))
	whole, err := os.ReadFile(path)
	check(t, err)
	for name, damage := range map[string]func(file []byte, at int) []byte{
		"zeros":     func(file []byte, at int) []byte { clear(file[at : at+page]); return file },
		"ones":      func(file []byte, at int) []byte { copy(file[at:], bytes.Repeat([]byte{255}, page)); return file },
		"a bit":     func(file []byte, at int) []byte { file[at+page/4] ^= 1; return file },
		"cut short": func(file []byte, at int) []byte { return file[:at+1] },
	} {
		found := 0
		for at := 0; at < len(whole); at += page {
			damaged := newPath(t)
			check(t, os.WriteFile(damaged, damage(slices.Clone(whole), at), 0o600))
			if isDamaged(t, damaged, want) {
				found++
			}
		}
		if found == 0 {
			t.Errorf("%s: no damage was reported", name)
		}
	}
}

func isDamaged(t *testing.T, path string, want model) bool {
	s, err := Open(path)
	if errors.Is(err, device.ErrCorrupt) {
		return true
	}
	check(t, err)
	defer s.Close()
	got, err := between(s, "", "\xff")
	if !errors.Is(err, device.ErrCorrupt) {
		if check(t, err); !slices.Equal(got, want.between("", "\xff")) {
			t.Fatal("a damaged file gives other values")
		}
		return false
	}
	if err := s.Commit(batchOf(0)); !errors.Is(err, device.ErrCorrupt) {
		t.Errorf("a commit to a damaged file gives %v", err)
	}
	check(t, device.Wipe(s))
	check(t, s.Commit(batchOf(0)))
	return true
}
