package ending

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"
)

const childVariable = "TIDEMARK_ENDING_CHILD"

func TestMain(m *testing.M) {
	if os.Getenv(childVariable) != "" {
		line := make([]byte, 64<<10)
		full := func() { // no pipe holds so much
			for range 64 {
				fmt.Fprintf(os.Stderr, "%s", line)
			}
		}
		Exit(7, full, func() { fmt.Println("told") })
	}
	os.Exit(m.Run())
}

// A process ends even if its standard error is a pipe that nobody reads, and it runs the report
// functions that do not hang.
func TestExitDoesNotWaitForWhatHangs(t *testing.T) {
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer read.Close()
	child := exec.Command(os.Args[0])
	child.Env = append(os.Environ(), childVariable+"=1")
	child.Stderr = write
	done := make(chan error, 1)
	out := make(chan []byte, 1)
	go func() {
		o, err := child.Output()
		out <- o
		done <- err
	}()
	select {
	case o := <-out:
		if string(o) != "told\n" {
			t.Errorf("it told %q", o)
		}
	case <-time.After(30 * time.Second):
		t.Fatal("the process did not end")
	}
	write.Close()
	if exit, ok := errors.AsType[*exec.ExitError](<-done); !ok || exit.ExitCode() != 7 {
		t.Errorf("it ended with %v", exit)
	}
}
