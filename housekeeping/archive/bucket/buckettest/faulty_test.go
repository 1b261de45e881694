package buckettest

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
)

func TestFaultsOfPut(t *testing.T) {
	for fault, want := range map[Fault]struct {
		err    error
		stored string
	}{
		None: {nil, "abc"}, Fail: {ErrInjected, ""}, LoseAnswer: {ErrAnswerLost, "abc"}, Drop: {}, Damage: {nil, "acc"},
	} {
		f := NewFaulty(Memory())
		f.Set(fault, Put)
		err := f.Put(t.Context(), "name", strings.NewReader("abc"), 3)
		var stored []byte
		if content, err := f.Get(t.Context(), "name"); err == nil {
			stored, _ = io.ReadAll(content)
		}
		if !errors.Is(err, want.err) || string(stored) != want.stored || f.Count(Put) != 1 || f.Count() != 2 {
			t.Errorf("fault %d: %v, stored %q, %d requests; want %+v", fault, err, stored, f.Count(), want)
		}
	}
}

func TestHangUntilTheFaultIsReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := NewFaulty(Memory())
		f.Set(Hang)
		done := make(chan error, 1)
		go func() { done <- f.Delete(t.Context(), "name") }()
		f.Set(None, Get)
		synctest.Wait()
		if len(done) > 0 || len(f.Deleted()) > 0 {
			t.Fatal("the delete did not hang")
		}
		f.Set(LoseAnswer)
		if err := <-done; !errors.Is(err, ErrAnswerLost) || !slices.Equal(f.Deleted(), []string{"name"}) {
			t.Errorf("%v, and deleted %q", err, f.Deleted())
		}
	})
}
