package tidemark

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tidemark/bench/system"
)

func TestABaselineDoesEveryWorkThatTidemarkDoes(t *testing.T) {
	ours := New("").Describe()
	baseline := NewBaseline("").Describe()
	if baseline.Ours || baseline.Name == ours.Name {
		t.Errorf("the report would take %+v for ours", baseline)
	}
	for _, work := range system.Works() {
		if got, want := work.WaysOf(&baseline), work.WaysOf(&ours); !slices.Equal(got, want) {
			t.Errorf("%s: the baseline has the ways %v, and Tidemark %v", work.Name, got, want)
		}
	}
}

func TestABaselineMustBeATidemark(t *testing.T) {
	prepare := func(says string) (string, error) {
		file := filepath.Join(t.TempDir(), "program")
		if err := os.WriteFile(file, []byte("#!/bin/sh\necho "+says+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
		return NewBaseline(file).Prepare(t.Context(), system.Env{})
	}
	if version, err := prepare("tidemark v1"); version != "v1" || err != nil {
		t.Errorf("got %q, %v", version, err)
	}
	if _, err := prepare("etcd v3"); err == nil || !strings.Contains(err.Error(), "is no tidemark") {
		t.Errorf("another program gives %v", err)
	}
}
