// Package wait lets a test wait for a condition that something else brings about. It works in virtual time too.
package wait

import (
	"testing"
	"time"
)

// Until asks until the condition holds. It ends the test after limit, which only guards against a hang.
func Until(t testing.TB, limit time.Duration, what string, holds func() bool) {
	t.Helper()
	if !poll(limit, 2*time.Millisecond, holds) {
		t.Fatalf("still not after %v: %s", limit, what)
	}
}

// UntilNil is Until for a check that says what is still wrong. Such checks call processes, so it asks less often.
func UntilNil(t testing.TB, limit time.Duration, check func() error) {
	t.Helper()
	var err error
	passes := func() bool {
		err = check()
		return err == nil
	}
	if !poll(limit, 20*time.Millisecond, passes) {
		t.Fatalf("still not after %v: %v", limit, err)
	}
}

func poll(limit, every time.Duration, holds func() bool) bool {
	for deadline := time.Now().Add(limit); !holds(); time.Sleep(every) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}
