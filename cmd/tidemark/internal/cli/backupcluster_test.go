package cli

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"tidemark/raftnode/increment"
	"tidemark/rpc"
	"tidemark/testbed/rpctest"
)

// backupRun is the outcome of a command.
type backupRun struct {
	status    int
	out, errs string
}

// runOn runs a command with a time limit that a busy machine does not reach.
func runOn(t *testing.T, endpoints, stdin string, args ...string) backupRun {
	var out, errs bytes.Buffer
	args = append(args, "--endpoints", endpoints, "--timeout", "1m", "-o", "json")
	status := Run(t.Context(), args, Streams{In: strings.NewReader(stdin), Out: &out, Err: &errs}, "test")
	return backupRun{status, out.String(), errs.String()}
}

// document returns the JSON output of a command that has succeeded.
func (r backupRun) document(t *testing.T) (fields map[string]any) {
	t.Helper()
	if err := json.Unmarshal([]byte(r.out), &fields); err != nil || r.status != 0 {
		t.Fatalf("%+v: %v", r, err)
	}
	return fields
}

func (r backupRun) index(t *testing.T, field string) uint64 {
	t.Helper()
	index, err := strconv.ParseUint(fmt.Sprint(r.document(t)[field]), 10, 64)
	if err != nil {
		t.Fatalf("%+v: %v", r, err)
	}
	return index
}

func TestBackupOfANodeThatIsCutOff(t *testing.T) {
	t.Parallel()
	c := rpctest.Start(t, 3, rpctest.Options{Raft: rpctest.SteadyLeader, Server: func(id string, o *rpc.Options) {
		if id != "n1" { // one of these is cut off, and each refusal takes this long
			o.Limits.LeaderWait = 100 * time.Millisecond
		}
	}})
	dir := t.TempDir()
	all := strings.Join(c.Addresses(), ",")
	first := filepath.Join(dir, "first")
	runOn(t, all, "", "append", "c", "early").document(t)
	runOn(t, all, "", "leader", "transfer", "n1").document(t)
	runOn(t, all, "", "backup", first).document(t)
	c.WaitApplied()
	cutOff := c.Followers()[0]
	cutOff.Isolate()
	runOn(t, c.Leader().Address, "", "append", "c", "late").document(t)
	acknowledged := c.Leader().Store.Applied().Index
	both := cutOff.Address + "," + c.Leader().Address

	for _, flags := range [][]string{nil, {"--after", first}, {"--allow-stale"}} {
		run := runOn(t, both, "", append([]string{"backup", filepath.Join(dir, "next")}, flags...)...)
		if run.index(t, "index") < acknowledged || run.document(t)["stale"] != nil {
			t.Errorf("with %v, the backup lacks log entry %d: %+v", flags, acknowledged, run)
		}
	}

	for _, n := range c.Nodes() {
		if n != cutOff {
			n.Crash()
		}
	}
	last := filepath.Join(dir, "last")
	refused := runOn(t, cutOff.Address, "", "backup", last)
	if _, err := os.Stat(last); err == nil || refused.status != 1 || !strings.Contains(refused.errs, "--allow-stale") {
		t.Errorf("without a majority: %+v", refused)
	}
	stale := runOn(t, cutOff.Address, "", "backup", last, "--allow-stale")
	if stale.document(t)["stale"] != true || !strings.Contains(stale.errs, "may lack") {
		t.Errorf("with --allow-stale: %+v", stale)
	}
}

func gzipped(t *testing.T, data string) string {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := w.Write([]byte(data)); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return packed.String()
}

// namedPipe returns the name of a pipe from which data can be read once.
func namedPipe(t *testing.T, data string) string {
	name := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(name, 0o600); err != nil {
		t.Fatal(err)
	}
	go func() { _ = os.WriteFile(name, []byte(data), 0) }() // the reader may stop early
	return name
}

func TestBackupsThroughPipesAndGzip(t *testing.T) {
	t.Parallel()
	node := rpctest.Start(t, 1, rpctest.Options{}).Leader().Address
	runOn(t, node, "", "append", "c", "one").document(t)
	full := runOn(t, node, "", "backup", "-")
	if full.status != 0 || !strings.Contains(full.errs, `"elapsed_seconds"`) {
		t.Fatalf("status %d: %s", full.status, full.errs)
	}
	runOn(t, node, "", "append", "c", "two").document(t)
	increment := runOn(t, node, gzipped(t, full.out), "backup", "-", "--after", "-")
	end := backupRun{increment.status, increment.errs, ""}.index(t, "index")
	packed := filepath.Join(t.TempDir(), "full.gz")
	if err := os.WriteFile(packed, []byte(gzipped(t, full.out)), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, files := range []func() []string{
		func() []string { return []string{"-", namedPipe(t, increment.out)} },
		func() []string { return []string{namedPipe(t, gzipped(t, increment.out)), packed} },
	} {
		if run := runOn(t, node, full.out, append([]string{"backup", "verify"}, files()...)...); run.status != 0 {
			t.Errorf("verify: %+v", run)
		}
		restore := []string{"restore", "--data-dir", t.TempDir(), "--node-id=a", "--initial-cluster=a=127.0.0.1:1"}
		if got := runOn(t, node, full.out, append(restore, files()...)...).index(t, "parent_index"); got != end {
			t.Errorf("restored up to index %d, want %d", got, end)
		}
	}
}

func TestBackupsThatCannotBeRead(t *testing.T) {
	t.Parallel()
	packed := gzipped(t, string(wholeIncrement()))
	for _, c := range []struct {
		stdin, says string
		status      int
	}{
		{packed[:len(packed)-3], "backup is damaged", 3},
		{packed[:len(packed)-8] + "12345678", "backup is damaged", 3},
		{packed[:4], "backup is damaged", 3},
		{"", "backup is damaged", 3},
		{"\x28\xb5\x2f\xfd....", "compressed with zstd", 1},
		{gzipped(t, "age-encryption.org/v1\n"), "encrypted with age", 1},
		{"\x8c\x0d\x04\x09\x03", "encrypted with OpenPGP", 1},
		{"\x85\x01\x0c\x03\x55", "encrypted with OpenPGP", 1},
		{gzipped(t, strings.Repeat("\x00", 257)+"ustar"), "a tar archive", 1},
		{increment.Magic + strings.Repeat("\x00", 257-len(increment.Magic)) + "ustar", "backup is damaged", 3},
	} {
		run := runOn(t, hangingUp(t), c.stdin, "backup", "verify", "-")
		if run.status != c.status || !strings.Contains(run.errs, c.says) {
			t.Errorf("%q: %+v", c.stdin, run)
		}
	}
	if run := runOn(t, hangingUp(t), packed, "backup", "verify", "-", "-"); run.status != 2 {
		t.Errorf("standard input twice: %+v", run)
	}
}
