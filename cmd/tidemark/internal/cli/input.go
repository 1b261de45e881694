package cli

import (
	"context"
	"io"
	"os"

	"golang.org/x/term"
)

// input is standard input whose reads end when ctx ends. Nothing else would end a read from a
// terminal or a pipe that has no data. Data that arrives later is lost.
type input struct {
	ctx context.Context
	io.Reader
}

func (i input) Read(p []byte) (int, error) {
	type result struct {
		n   int
		err error
	}
	// The read may continue after the caller has left, so it must not write to p.
	own, done := make([]byte, len(p)), make(chan result, 1)
	go func() {
		n, err := i.Reader.Read(own)
		done <- result{n, err}
	}()
	select {
	case r := <-done:
		return copy(p, own[:r.n]), r.err
	case <-i.ctx.Done():
		return 0, i.ctx.Err()
	}
}

func isTerminal(stream any) bool {
	file, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}
