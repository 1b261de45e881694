package cli

import (
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/testbed/localcluster"
)

// aloneNode is a cluster of one node that `tidemark serve` runs in this process.
type aloneNode struct {
	*shell
	args            []string
	dir, http, raft string
}

func newAloneNode(t *testing.T) *aloneNode {
	args, address, dir := serveAlone(t, "--retention-interval=20ms")
	n := &aloneNode{shell: &shell{t: t, endpoint: address}, args: args, dir: dir}
	for _, arg := range args {
		if address, ok := strings.CutPrefix(arg, "--http-listen="); ok {
			n.http = address
		} else if address, ok := strings.CutPrefix(arg, "--raft-listen="); ok {
			n.raft = address
		}
	}
	return n
}

// start returns when the node serves.
func (n *aloneNode) start(more ...string) (stop func()) {
	ctx, cancel := context.WithCancel(n.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		streams := Streams{Out: io.Discard, Err: n.t.Output()}
		if status := Run(ctx, append(n.args, more...), streams, "test"); status != exit.OK {
			n.t.Errorf("the node has ended with status %d", status)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	n.t.Cleanup(stop)
	n.await("/readyz", "^ok\n")
	return stop
}

// await waits until a page of the HTTP port matches a pattern.
func (n *aloneNode) await(path, pattern string) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.t.Context(), hangTimeout)
	defer cancel()
	for tick := time.Tick(20 * time.Millisecond); ; <-tick {
		status, page, err := localcluster.Get(ctx, http.DefaultClient, n.http, path)
		if status == http.StatusOK && regexp.MustCompile(pattern).Match(page) {
			return
		}
		if ctx.Err() != nil {
			n.t.Fatalf("%s does not match %s: status %d, %v", path, pattern, status, err)
		}
	}
}

// diagnosis returns all that `tidemark diagnose` collects.
func (n *aloneNode) diagnosis() string {
	name := filepath.Join(n.t.TempDir(), "report.tar.gz")
	n.quiet("diagnose --http " + n.http + " " + name)
	file, err := os.Open(name)
	if err != nil {
		n.t.Fatal(err)
	}
	defer file.Close()
	reader, err := gzip.NewReader(file)
	if err != nil {
		n.t.Fatal(err)
	}
	text, err := io.ReadAll(reader)
	if err != nil {
		n.t.Fatal(err)
	}
	return string(text)
}

func TestOperatorLearnsOfTheArchive(t *testing.T) {
	t.Parallel()
	n, objects := newAloneNode(t), buckettest.NewFaulty(buckettest.Memory())
	endpoint := buckettest.Serve(t, &buckettest.Server{Bucket: objects}).Endpoint
	keys := n.file(fmt.Sprintf("[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n",
		buckettest.AccessKey, buckettest.SecretKey))
	objects.Set(buckettest.Fail)
	stop := n.start("--config", n.file("archive: s3://tidemark/chat\narchive-grace: 2h\ns3-region: us-east-1\n"+
		"s3-endpoint: "+endpoint+"\ns3-credentials-file: "+keys))
	for range 5 {
		n.quiet("append conv/1 hello")
	}
	n.want(exit.OK, "policy set conv/ --archive-after 1ms --keep-hot 2")
	n.await("/metrics", `\ntidemark_archive_failing_seconds 0*\.?0*[1-9]`)
	n.quiet("status", "n1: the archive has failed since")
	report := n.diagnosis()
	for _, want := range []string{"s3://tidemark/chat", "the archive fails", "--archive-grace is less than a day"} {
		if !strings.Contains(report, want) {
			t.Errorf("the diagnosis lacks %q", want)
		}
	}
	if strings.Contains(report, buckettest.SecretKey) {
		t.Error("the diagnosis has the secret key")
	}

	objects.Set(buckettest.None)
	n.await("/metrics", `(?s)_archive_entries 3\n.*_archive_failing_seconds 0\n.*_archive_grace_seconds 7200\n`)
	if got := n.quiet("status"); strings.Contains(got.out, "archive") {
		t.Errorf("the status still warns:\n%s", got.out)
	}
	objects.Set(buckettest.Hang) // a scrape does not need the bucket
	n.await("/metrics", `\ntidemark_archive_runs 1\n`)
	objects.Set(buckettest.None)
	backup := filepath.Join(t.TempDir(), "full.tmb")
	n.want(exit.OK, "backup "+backup)
	stop()

	stop = n.start()
	n.await("/debug/log", "without --archive, so it cannot read the 3 archived entries")
	n.quiet("status", "n1: this node was started without --archive")
	stop()

	n.want(exit.OK, "check --data-dir "+n.dir, "3 entries are archived in 1 object")
	peers := n.file(fmt.Sprintf(`[{"id": "n1", "address": %q}]`, n.raft))
	advice := []string{"holds 3 entries", "with the --archive of the former cluster", "tidemark archive adopt "}
	restore := "restore " + backup + " --node-id n1 --initial-cluster n1=" + n.raft
	n.want(exit.OK, restore+" --data-dir "+t.TempDir(), advice...)
	restore += " -o json --s3-region us-east-1 --s3-endpoint " + endpoint + " --s3-credentials-file " + keys
	n.want(exit.Usage, restore+" --archive chat --data-dir "+t.TempDir(), "s3://bucket/prefix")
	n.want(exit.OK, restore+" --archive s3://tidemark/chat --data-dir "+t.TempDir(), `"archive_reached": true`)
	n.want(exit.OK, restore+" --archive s3://tidemark/other --data-dir "+t.TempDir(),
		`"archive_reached": false`, `"archive_missing_objects": "1"`, "lacks 1 of the 1 object",
		"archived messages cannot be read from s3://tidemark/other")
	n.want(exit.OK, "recover --data-dir "+n.dir+" --peers "+peers, advice...)
}

func TestServeRefusesAWrongArchive(t *testing.T) {
	t.Parallel()
	keys := "--s3-credentials-file=" + filepath.Join(t.TempDir(), "missing")
	for flags, want := range map[string]string{
		"--s3-region=eu-1": "--s3-region needs --archive",
		"--s3-region=eu-1 --archive=file:///mnt/archive":       "--s3-region needs --archive s3://",
		"--archive=/mnt/archive":                               "s3://bucket/prefix or file:///path",
		"--archive=s3://me:hunter2@chat":                       "must not contain credentials",
		"--archive=s3://chat --s3-endpoint=me:hunter2@[::1]:1": "must not contain credentials",
		"--archive=s3://chat --s3-endpoint=[::1]:1 " + keys:    "read the credentials",
	} {
		n := newAloneNode(t)
		ctx, cancel := context.WithTimeout(t.Context(), hangTimeout) // ends a node that starts
		var printed strings.Builder
		status := Run(ctx, append(n.args, strings.Fields(flags)...), Streams{Out: io.Discard, Err: &printed}, "test")
		cancel()
		if text := printed.String(); status != exit.Usage || !strings.Contains(text, want) ||
			strings.Contains(text, "hunter2") {
			t.Errorf("%s: status %d, %q; want %q", flags, status, text, want)
		}
		if _, err := os.Stat(n.dir); err == nil {
			t.Errorf("%s has created the data directory", flags)
		}
	}
}

// The variables of compose are settings of serve. The location in one of them is no value for the switch of dev.
func TestArchiveFromTheEnvironment(t *testing.T) {
	var compose struct {
		Services map[string]struct{ Environment map[string]string }
	}
	if err := yaml.Unmarshal(readDeployed(t, "compose.archive.yaml"), &compose); err != nil {
		t.Fatal(err)
	}
	given := map[string]string{"ARCHIVE": "s3://chat", "S3_ENDPOINT": "http://127.0.0.1:1", "S3_REGION": "eu-1"}
	for variable, value := range compose.Services["n3"].Environment {
		t.Setenv(variable, os.Expand(value, func(name string) string { return given[strings.Split(name, ":")[0]] }))
	}
	s := &shell{t: t}
	s.quiet("serve")
	s.wantFlags("archive", "s3://chat", "s3-endpoint", "http://127.0.0.1:1", "s3-region", "eu-1",
		"s3-credentials-file", "/run/secrets/s3")
	s.quiet("dev")
	s.wantFlags("archive", "false")
}
