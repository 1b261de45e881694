package cli

import (
	"bytes"
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"tidemark/testbed/rpctest"
)

// year is a lifetime of certificates.
const year = 365 * 24 * time.Hour

// outcome is what a command line has printed and returned.
type outcome struct {
	status   int
	out, err string
}

// shell runs command lines in this process.
type shell struct {
	t *testing.T
	// endpoint is the address of a node. If it is empty, the commands stop before they do their work.
	endpoint    string
	in          io.Reader
	interactive bool
	// cmd is the last command that stopped so.
	cmd *cobra.Command
}

// shellOfNode starts a cluster of one node.
func shellOfNode(t *testing.T) *shell {
	return &shell{t: t, endpoint: rpctest.Start(t, 1, rpctest.Options{}).Addresses()[0]}
}

// hangingUp returns the address of a port that closes each connection.
func hangingUp(t *testing.T) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			conn.Close()
		}
	}()
	return listener.Addr().String()
}

func eachCommand(cmd *cobra.Command, visit func(*cobra.Command)) {
	visit(cmd)
	for _, child := range cmd.Commands() {
		eachCommand(child, visit)
	}
}

// run splits the line at spaces, and adds more as they are.
func (s *shell) run(line string, more ...string) outcome {
	var out, errs bytes.Buffer
	a := newApp(Streams{In: s.in, Out: &out, Err: &errs})
	a.Interactive = s.interactive
	if a.In == nil {
		a.In = strings.NewReader("")
	}
	root := a.root()
	args := append(strings.Fields(line), more...)
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()
	if s.endpoint != "" {
		args = append(args, "--endpoints", s.endpoint, "--timeout", "1m")
	} else {
		cancel()
		eachCommand(root, func(cmd *cobra.Command) {
			cmd.RunE = func(cmd *cobra.Command, _ []string) error {
				s.cmd = cmd
				return nil
			}
		})
	}
	return outcome{a.run(ctx, root, args), out.String(), errs.String()}
}

// want runs a line, and checks its status and that it prints each of the texts.
func (s *shell) want(status int, line string, texts ...string) outcome {
	s.t.Helper()
	got := s.run(line)
	if got.status != status {
		s.t.Errorf("%s: status %d, want %d\n%s%s", line, got.status, status, got.out, got.err)
	}
	for _, text := range texts {
		if !strings.Contains(got.out+got.err, text) {
			s.t.Errorf("%s does not print %q:\n%s%s", line, text, got.out, got.err)
		}
	}
	return got
}

// quiet is want for a line that succeeds without a warning.
func (s *shell) quiet(line string, texts ...string) outcome {
	s.t.Helper()
	got := s.want(0, line, texts...)
	if got.err != "" {
		s.t.Errorf("%s prints to standard error: %s", line, got.err)
	}
	return got
}

// file writes a new file, and returns its path.
func (s *shell) file(content string) string {
	s.t.Helper()
	path := filepath.Join(s.t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		s.t.Fatal(err)
	}
	return path
}

// wantFlags checks the values of the last command, given as pairs of name and value.
func (s *shell) wantFlags(pairs ...string) {
	s.t.Helper()
	if s.cmd == nil {
		s.t.Fatal("no command has run")
	}
	for i := 0; i < len(pairs); i += 2 {
		if got := s.cmd.Flag(pairs[i]).Value.String(); got != pairs[i+1] {
			s.t.Errorf("--%s is %q, want %q", pairs[i], got, pairs[i+1])
		}
	}
}
