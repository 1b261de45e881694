package boltstore

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/device"
	"tidemark/testbed/must"
)

// fill stores values that repeat their keys. Some take several pages.
func fill(t *testing.T, s *Store, want model, prefix string, n int) {
	b := &device.Batch{Puts: map[string][]byte{}}
	for i := range n {
		b.Puts[fmt.Sprintf("%c%05d", prefix[0], i)] = bytes.Repeat([]byte(prefix), 20+i%50/49*2000)
	}
	commit(t, s, want, b)
}

func commit(t *testing.T, s *Store, want model, b *device.Batch) {
	check(t, s.Commit(b))
	want.apply(b)
}

func aMinutePasses(*Store) error {
	time.Sleep(time.Minute)
	synctest.Wait()
	return nil
}

func TestOldValuesLeaveTheFile(t *testing.T) {
	for name, end := range map[string]func(*Store) error{
		"in time": aMinutePasses, "at Close": (*Store).Close, "at Release": (*Store).Release,
		"after a kill": func(s *Store) error {
			killed := must.Get(os.ReadFile(s.path))
			return errors.Join(s.Close(), os.WriteFile(s.path, killed, 0o600), s.Reacquire(), aMinutePasses(s))
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, want := open(t, newPath(t)), model{}
			fill(t, s, want, "kept", 200)
			fill(t, s, want, "deleted", 200)
			fill(t, s, want, "recalled", 200)
			check(t, aMinutePasses(s))
			fill(t, s, want, "r", 200)
			commit(t, s, want, &device.Batch{Deletes: [][2]string{{"d", "e"}}})
			check(t, end(s))
			for _, text := range []string{"deleted", "recalled"} {
				if bytes.Contains(must.Get(os.ReadFile(s.path)), []byte(text)) {
					t.Errorf("%s: the file has the text that was %s", name, text)
				}
			}
			check(t, s.Reacquire())
			fill(t, s, want, "later", 200)
			if !want.isIn(t, s) {
				t.Errorf("%s: erasing has changed the records", name)
			}
		})
	}
}

func TestTheFileShrinks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, want := open(t, newPath(t)), model{}
		fill(t, s, want, "kept", 100)
		fill(t, s, want, "deleted", 10_000)
		check(t, aMinutePasses(s))
		before := must.Get(os.Stat(s.path)).Size()
		commit(t, s, want, &device.Batch{Deletes: [][2]string{{"d", "e"}}})
		// This one waits for the lock of the former file when the copy takes its place.
		time.Sleep(shrinkAfter - lockTimeout/2)
		if _, err := Open(s.path); !errors.Is(err, ErrLocked) {
			t.Fatalf("a second store opens with %v", err)
		}
		if after := must.Get(os.Stat(s.path)).Size(); after > before/10 {
			t.Errorf("%d bytes have become %d", before, after)
		}
		fill(t, s, want, "later", 100)
		check(t, s.Close())
		if !want.isIn(t, open(t, s.path)) {
			t.Error("shrinking has changed the records")
		}
	})
}

func TestAReleasedStoreHoldsNoLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, want := open(t, newPath(t)), model{}
		check(t, s.Release())
		other := open(t, s.path)
		fill(t, other, want, "other", 3)
		if err := s.Reacquire(); !errors.Is(err, ErrLocked) {
			t.Fatalf("got %v, want ErrLocked", err)
		}
		if device.Wipe(s) == nil {
			t.Fatal("a released store has wiped the file of another")
		}
		check(t, errors.Join(other.Close(), s.Reacquire()))
		if !want.isIn(t, s) {
			t.Error("it lacks what the other has written")
		}
	})
}

func deleteAll(t *testing.T, s *Store, want model, letter string) {
	commit(t, s, want, &device.Batch{Deletes: [][2]string{{letter, letter + "~"}}})
}

func TestAFailedCopyIsRepeatedWhenItNeedsLessRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, want := open(t, newPath(t)), model{}
		fill(t, s, want, "deleted", 5000)
		fill(t, s, want, "evicted", 5000)
		fill(t, s, want, "kept", 100)
		before := must.Get(os.Stat(s.path)).Size()
		check(t, os.MkdirAll(filepath.Join(s.path+copySuffix, "obstacle"), 0o700))
		deleteAll(t, s, want, "d")
		check(t, errors.Join(aMinutePasses(s), os.RemoveAll(s.path+copySuffix)))
		if bytes.Contains(must.Get(os.ReadFile(s.path)), []byte("deleted")) {
			t.Error("without a copy, the file keeps the text")
		}
		fill(t, s, want, "later", 1)
		if check(t, aMinutePasses(s)); must.Get(os.Stat(s.path)).Size() < before {
			t.Error("it has tried the same copy again")
		}
		deleteAll(t, s, want, "e")
		if check(t, aMinutePasses(s)); must.Get(os.Stat(s.path)).Size() > before/4 || !want.isIn(t, s) {
			t.Error("it has not made the smaller copy")
		}
	})
}

func TestARemovedFileDoesNotComeBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t, newPath(t))
		fill(t, s, model{}, "deleted", 5000)
		deleteAll(t, s, model{}, "d")
		check(t, errors.Join(os.Remove(s.path), s.Close()))
		if _, err := os.Stat(s.path); err == nil {
			t.Error("its copy has taken the path")
		}
	})
}

func TestAStoreKeepsItsFileInAnotherWorkingDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	s, want := open(t, "device.db"), model{}
	fill(t, s, want, "kept", 3)
	t.Chdir(t.TempDir())
	if check(t, errors.Join(s.Release(), s.Reacquire())); !want.isIn(t, s) {
		t.Error("it has opened another file")
	}
}

func TestWipeFollowsASymbolicLink(t *testing.T) {
	link, target := newPath(t), newPath(t)
	check(t, os.Symlink(target, link))
	s := open(t, link)
	fill(t, s, model{}, "secret", 3)
	if check(t, device.Wipe(s)); bytes.Contains(must.Get(os.ReadFile(target)), []byte("secret")) {
		t.Error("the file keeps the text")
	}
}

func TestWhatAFailedCommitHasWrittenLeavesTheFile(t *testing.T) {
	s := open(t, newPath(t))
	fill(t, s, model{}, "kept", 3)
	must.Get(s.file.WriteAt(bytes.Repeat([]byte("lost"), int(s.pageSize)), must.Get(s.file.Stat()).Size()))
	if check(t, s.Close()); bytes.Contains(must.Get(os.ReadFile(s.path)), []byte("lost")) {
		t.Error("the pages after the end keep it")
	}
}
