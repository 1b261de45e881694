package cli

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/increment"
	"tidemark/rpc/tidemarkv1"
)

// backupServer sends a stream, and then ends with or without an error.
type backupServer struct {
	tidemarkv1.UnimplementedClusterServiceServer
	stream []byte
	end    error
}

func (s *backupServer) Backup(_ *tidemarkv1.BackupRequest, stream grpc.ServerStreamingServer[tidemarkv1.BackupResponse]) error {
	for chunk := range slices.Chunk(s.stream, 256<<10) {
		if err := stream.Send(&tidemarkv1.BackupResponse{Chunk: chunk}); err != nil {
			return err
		}
	}
	return s.end
}

func serveBackups(t *testing.T, server *backupServer) (endpoint string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	g := grpc.NewServer()
	tidemarkv1.RegisterClusterServiceServer(g, server)
	go func() { _ = g.Serve(listener) }()
	t.Cleanup(g.Stop)
	return listener.Addr().String()
}

func wholeIncrement() []byte {
	var encoder increment.Encoder
	b := encoder.Header(nil, &increment.Header{History: tidemark.History{Cluster: tidemark.ClusterID{1}, Epoch: 1}, After: 4, To: 5})
	b = encoder.Entry(b, &raftlog.Entry{Index: 5, Term: 1, Kind: raftlog.EntryCommands, Data: []byte("x")})
	return encoder.End(b)
}

// A target that is not a regular file is written to or rejected, but never replaced.
func TestBackupToWhatIsNoFile(t *testing.T) {
	t.Parallel()
	endpoint := serveBackups(t, &backupServer{stream: wholeIncrement()})
	dir := t.TempDir()
	pipe, file, link := filepath.Join(dir, "pipe"), filepath.Join(dir, "real"), filepath.Join(dir, "link")
	if err := errors.Join(syscall.Mkfifo(pipe, 0o600), os.WriteFile(file, nil, 0o600), os.Symlink("real", link)); err != nil {
		t.Fatal(err)
	}
	reader, err := os.OpenFile(pipe, os.O_RDWR, 0) // so that neither end waits for the other
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	for target, says := range map[string]string{
		pipe: "", link: "", dir: "is a directory", "": "must not be empty", "-": "", "/dev/stdout": "",
	} {
		var out, errs bytes.Buffer
		exit := Run(t.Context(), []string{"backup", target, "--endpoints", endpoint, "--timeout", "1m"}, Streams{Out: &out, Err: &errs}, "test")
		if (exit == 0) != (says == "") || !strings.Contains(errs.String(), says) {
			t.Errorf("%q: exit status %d: %s", target, exit, &errs)
		}
	}
	got := make([]byte, len(wholeIncrement()))
	if _, err := io.ReadFull(reader, got); err != nil || !bytes.Equal(got, wholeIncrement()) {
		t.Errorf("through the pipe came %q, %v", got, err)
	}
	if held, err := os.ReadFile(file); err != nil || !bytes.Equal(held, got) {
		t.Errorf("the target of the link holds %q, %v", held, err)
	}
	// An increment never overwrites the backup that it continues.
	if exit := Run(t.Context(), []string{"backup", link, "--after", file, "--endpoints", endpoint}, Streams{Out: io.Discard, Err: io.Discard}, "test"); exit != 2 {
		t.Errorf("over the earlier backup: exit status %d", exit)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 3 || left[0].Type() != os.ModeSymlink || left[1].Type() != os.ModeNamedPipe {
		t.Errorf("left are %v, %v", left, err)
	}
}

// An incomplete backup never gets its name, even if the node reports no error. The file that had
// the name before stays.
func TestBackupThatIsNotWhole(t *testing.T) {
	t.Parallel()
	whole := wholeIncrement()
	flipped := bytes.Clone(whole)
	flipped[len(flipped)/2] ^= 1
	for name, c := range map[string]struct {
		server backupServer
		says   string
	}{
		"whole":                 {server: backupServer{stream: whole}},
		"cut short":             {backupServer{stream: whole[:len(whole)-1]}, "backup is damaged"},
		"nothing":               {backupServer{}, "backup is damaged"},
		"damaged":               {backupServer{stream: flipped}, "backup is damaged"},
		"the node is lost":      {backupServer{stream: whole[:60], end: status.Error(codes.Unavailable, "gone")}, "gone"},
		"an error at the end":   {backupServer{stream: whole, end: status.Error(codes.Unavailable, "gone")}, "gone"},
		"more than there is":    {backupServer{stream: append(bytes.Clone(whole), 0)}, "goes on after its end"},
		"something else at all": {backupServer{stream: []byte("<html>not found</html>")}, "backup is damaged"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			endpoint := serveBackups(t, &c.server)
			dir := t.TempDir()
			file := filepath.Join(dir, "backup")
			if err := os.WriteFile(file, []byte("before"), 0o600); err != nil {
				t.Fatal(err)
			}
			var out, errs bytes.Buffer
			exit := Run(t.Context(), []string{"backup", file, "--endpoints", endpoint, "--timeout", "1m"}, Streams{Out: &out, Err: &errs}, "test")
			want := []byte("before")
			if c.says == "" {
				want = whole
			}
			if (exit == 0) != (c.says == "") || !strings.Contains(errs.String(), c.says) {
				t.Errorf("exit status %d: %s", exit, &errs)
			}
			if got, err := os.ReadFile(file); err != nil || !bytes.Equal(got, want) {
				t.Errorf("the file holds %q, %v", got, err)
			}
			if left, err := os.ReadDir(dir); err != nil || len(left) != 1 {
				t.Errorf("left are %v, %v", left, err)
			}
		})
	}
}
