package reload

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func parseText(_ *string, texts []string) (*string, error) {
	if texts[0] == "" {
		return nil, errors.New("empty")
	}
	return &texts[0], nil
}

func TestTheLastGoodContentIsInForce(t *testing.T) {
	t.Parallel()
	name := filepath.Join(t.TempDir(), "file")
	write := func(text string) {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		write("\ufeffone")
		f, err := Open(parseText, name)
		if err != nil {
			t.Fatal(err)
		}
		write("")
		if state := f.Reload(); state.Broken == nil || *f.Current() != "one" {
			t.Errorf("with an empty file: %+v, %q", state, *f.Current())
		}
		write("two")
		time.Sleep(maxAge)
		if got := *f.Current(); got != "two" {
			t.Errorf("without a call of Reload: %q", got)
		}
		if state := f.Reload(); state.Broken != nil || state.Changes != 1 {
			t.Errorf("after the repair: %+v", state)
		}
	})
}

// A shell passes <(command) as such a path.
func TestAPipeIsReadOnce(t *testing.T) {
	t.Parallel()
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer read.Close()
	write.WriteString("one")
	write.Close()
	f, err := Open(parseText, fmt.Sprint("/dev/fd/", read.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	if state := f.Reload(); state.Broken != nil || *f.Current() != "one" {
		t.Errorf("got %+v, %q", state, *f.Current())
	}
}
