package deployment

import (
	"slices"
	"testing"
)

func TestWordsAreThoseOfAShell(t *testing.T) {
	for line, want := range map[string][]string{
		`user:"o'brien"  read 'conv/x' --deny`: {"user:o'brien", "read", "conv/x", "--deny"},
		`al "read" 'conv/x'`:                   {"al", "read", "conv/x"},
		`al read "a  b/$1"`:                    {"al", "read", "a  b/$1"},
		`--users='user:' ""`:                   {"--users=user:", ""},
	} {
		if got, ok := words(line); !ok || !slices.Equal(got, want) {
			t.Errorf("%s has the words %q, want %q", line, got, want)
		}
	}
}
