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

func TestTheCacheIsOutsideTheClone(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("XDG_CACHE_HOME", "")
	for setting, want := range map[string]string{"": home, "/somewhere": "/somewhere/releases/287ade4"} {
		t.Setenv("TIDEMARK_CACHE", setting)
		if got, err := Releases[0].Cache(); err != nil || !strings.HasPrefix(got, want) {
			t.Errorf("with TIDEMARK_CACHE=%s it is %q, %v; want it below %s", setting, got, err, want)
		}
	}
	t.Setenv("TIDEMARK_CACHE", "relative")
	if got, err := Releases[0].Cache(); err == nil {
		t.Errorf("a relative path gives %q, which depends on the package that is tested", got)
	}
}
