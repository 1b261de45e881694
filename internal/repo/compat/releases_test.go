package compat

import (
	"errors"
	"strings"
	"testing"
)

func TestAMissingCommitSaysHowToGetIt(t *testing.T) {
	t.Parallel()
	missing := Commit(strings.Repeat("1", 40))
	err := missing.Build(t.Context(), t.TempDir()+"/tidemark")
	if !errors.Is(err, ErrNoHistory) {
		t.Fatalf("got %v", err)
	}
	for _, want := range []string{string(missing), "git fetch --unshallow"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q does not say %q", err, want)
		}
	}
}
