package cli

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/raftlog"
	"tidemark/raftnode/increment"
	"tidemark/testbed/rpctest"
)

// mockS3 is a store on loopback, with the flags that reach it.
type mockS3 struct {
	*buckettest.Faulty
	server *buckettest.Server
	flags  []string
}

func newMockS3(t *testing.T) *mockS3 {
	m := &mockS3{Faulty: buckettest.NewFaulty(buckettest.Memory())}
	m.server = &buckettest.Server{Bucket: m.Faulty}
	m.flags = flagsOfS3(t, buckettest.Serve(t, m.server))
	return m
}

// flagsOfS3 adds the profile of whoever runs the test to the keys, since a parallel test cannot set AWS_PROFILE.
func flagsOfS3(t *testing.T, o bucket.Options) []string {
	keys, err := os.ReadFile(o.CredentialsFile)
	if profile := os.Getenv("AWS_PROFILE"); err == nil && profile != "" {
		err = os.WriteFile(o.CredentialsFile, bytes.Replace(keys, []byte(o.Profile), []byte(profile), 1), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	flags, _ := buckettest.Flags(o)
	return flags
}

func (m *mockS3) run(t *testing.T, endpoint string, args ...string) backupRun {
	return runOn(t, endpoint, "", append(args, m.flags...)...)
}

func (m *mockS3) put(t *testing.T, name string, content []byte) {
	if err := m.Bucket.Put(t.Context(), name, bytes.NewReader(content), -1); err != nil {
		t.Error(err)
	}
}

// sizes returns the size of each object.
func (m *mockS3) sizes(t *testing.T) map[string]int64 {
	sizes := map[string]int64{}
	for object, err := range m.Bucket.List(t.Context(), "") {
		if err != nil {
			t.Fatal(err)
		}
		sizes[object.Name] = object.Size
	}
	return sizes
}

func (r backupRun) wantFailure(t *testing.T, status int, says string) {
	t.Helper()
	if r.status != status || !strings.Contains(r.errs, says) {
		t.Errorf("want status %d and %q, got %+v", status, says, r)
	}
}

func restoreArgs(t *testing.T, more ...string) []string {
	args := []string{"restore", "--data-dir", t.TempDir(), "--node-id=a", "--initial-cluster=a=127.0.0.1:1"}
	return append(args, more...)
}

func TestBackupsInAFolder(t *testing.T) {
	t.Parallel()
	node := rpctest.Start(t, 1, rpctest.Options{}).Leader().Address
	m := newMockS3(t)
	for _, folder := range []string{"s3://tidemark/backups/", "file://" + t.TempDir() + "/backups/"} {
		next := func(args ...string) backupRun {
			runOn(t, node, "", "append", "c", "text").document(t)
			return m.run(t, node, append([]string{"backup"}, args...)...)
		}
		next(folder, "--after", folder).wantFailure(t, 1, "there are no backups")
		first := next(folder, "--after", folder, "--or-full")
		second := next(folder, "--after", first.document(t)["file"].(string))
		next(folder + "daily").document(t)
		third := next(folder, "--after", folder)
		next(folder + "below/other").document(t)
		if first.document(t)["kind"] != "full" || third.index(t, "after_index") != second.index(t, "index") {
			t.Errorf("the increment does not continue the one before it: %+v, %+v, %+v", first, second, third)
		}
		if run := m.run(t, node, "backup", "verify", folder); run.status != 0 || strings.Count(run.out, folder) != 4 {
			t.Errorf("verify: %+v", run)
		}
		between := third.index(t, "after_index") + 1
		for _, c := range []struct {
			args         []string
			index, files uint64
		}{
			{[]string{folder}, third.index(t, "index"), 2},
			{[]string{folder + "*.tmb"}, third.index(t, "index"), 3},
			{[]string{folder + "*.tmb", "--to-index", fmt.Sprint(between)}, between, 3},
			{[]string{folder, "--to-time", second.document(t)["time"].(string)}, second.index(t, "index"), 0},
		} {
			run := m.run(t, node, restoreArgs(t, c.args...)...)
			if run.index(t, "parent_index") != c.index || c.files > 0 && run.index(t, "files") != c.files {
				t.Errorf("%+v: %+v", c, run)
			}
		}
		m.run(t, node, restoreArgs(t, strings.TrimSuffix(folder, "/"))...).wantFailure(t, 1, "ends with a slash")
	}
}

// incrementOf returns an increment with entries of 1 MiB.
func incrementOf(entries uint64) []byte {
	var encoder increment.Encoder
	history := tidemark.History{Cluster: tidemark.ClusterID{1}, Epoch: 1}
	b := encoder.Header(nil, &increment.Header{History: history, After: 4, To: 4 + entries})
	for i := range entries {
		entry := raftlog.Entry{Index: 5 + i, Term: 1, Kind: raftlog.EntryCommands, Data: make([]byte, 1<<20)}
		b = encoder.Entry(b, &entry)
	}
	return encoder.End(b)
}

func TestBackupThatIsCutShortLeavesNoObject(t *testing.T) {
	t.Parallel()
	whole := incrementOf(11)
	m := newMockS3(t)
	args := []string{"backup", "s3://tidemark/name", "--part-size", "5MiB"}
	for says, server := range map[string]*backupServer{
		"backup is damaged": {stream: whole[:len(whole)-1]},
		"the node is gone":  {stream: whole, end: errors.New("the node is gone")},
	} {
		run := m.run(t, serveBackups(t, server), args...)
		if run.status == 0 || !strings.Contains(run.errs, says) || len(m.sizes(t))+m.server.Uploads() > 0 {
			t.Errorf("%+v; left are %v and %d uploads", run, m.sizes(t), m.server.Uploads())
		}
	}
	m.run(t, serveBackups(t, &backupServer{stream: whole}), args...).document(t)
	if m.sizes(t)["name"] != int64(len(whole)) {
		t.Errorf("the bucket has %v", m.sizes(t))
	}
}

func TestBackupReplacesNoObject(t *testing.T) {
	t.Parallel()
	node := serveBackups(t, &backupServer{stream: wholeIncrement()})
	m := newMockS3(t)
	m.put(t, "old", []byte("x"))
	m.run(t, node, "backup", "s3://tidemark/old").wantFailure(t, 1, "s3://tidemark/old exists")
	lists := m.Count(buckettest.List)
	m.Observe(func(op buckettest.Op, _ string) {
		if op == buckettest.List && m.Count(buckettest.List) == lists+2 { // The name is taken during the backup.
			m.put(t, "new", []byte("x"))
		}
	})
	m.run(t, node, "backup", "s3://tidemark/new").wantFailure(t, 1, "s3://tidemark/new exists")
	if sizes := m.sizes(t); sizes["old"] != 1 || sizes["new"] != 1 {
		t.Errorf("the bucket has %v", sizes)
	}
	m.run(t, node, "backup", "s3://tidemark/ol").document(t)
}

func TestBackupsInAStoreWithFaults(t *testing.T) {
	t.Parallel()
	node := serveBackups(t, &backupServer{stream: wholeIncrement()})
	m := newMockS3(t)
	m.Set(buckettest.Fail, buckettest.Put)
	m.run(t, node, "backup", "s3://tidemark/name").wantFailure(t, 1, "503")
	m.Set(buckettest.Drop, buckettest.Put)
	m.run(t, node, "backup", "s3://tidemark/name").wantFailure(t, 1, "does not list it")
	m.Set(buckettest.Damage, buckettest.Put)
	m.run(t, node, "backup", "s3://tidemark/name").document(t)
	m.run(t, node, "backup", "verify", "s3://tidemark").wantFailure(t, 3, "s3://tidemark/name: backup is damaged")
	// An outage is no empty folder, which would make a full backup.
	m.Set(buckettest.Fail, buckettest.List)
	local := filepath.Join(t.TempDir(), "next")
	m.run(t, node, "backup", local, "--after", "s3://tidemark/", "--or-full").wantFailure(t, 1, "503")
}

func TestBackupToAStoreThatIsDown(t *testing.T) {
	t.Parallel()
	flags := flagsOfS3(t, buckettest.Options(t, "http://"+freeAddresses(t, 1)[0]))
	run := runOn(t, hangingUp(t), "", append([]string{"backup", "s3://tidemark/"}, flags...)...)
	if run.wantFailure(t, 1, "no answer from the store"); strings.Contains(run.errs, "--endpoints") {
		t.Errorf("the advice is about the nodes: %s", run.errs)
	}
}

// cutWriter breaks the connection after some bytes of an answer.
type cutWriter struct {
	http.ResponseWriter
	left int
}

func (w *cutWriter) Write(p []byte) (int, error) {
	if len(p) <= w.left {
		w.left -= len(p)
		return w.ResponseWriter.Write(p)
	}
	_, _ = w.ResponseWriter.Write(p[:w.left])
	_ = http.NewResponseController(w.ResponseWriter).Flush()
	panic(http.ErrAbortHandler)
}

func TestBrokenDownloadIsNoDamagedBackup(t *testing.T) {
	t.Parallel()
	node := rpctest.Start(t, 1, rpctest.Options{}).Leader().Address
	m := newMockS3(t)
	runOn(t, node, "", "append", "c", "text").document(t)
	m.run(t, node, "backup", "s3://tidemark/full").document(t)
	runOn(t, node, "", "append", "c", strings.Repeat("x", 2000)).document(t)
	m.run(t, node, "backup", "s3://tidemark/next", "--after", "s3://tidemark/full").document(t)
	for name, size := range m.sizes(t) {
		for _, left := range []int{10, int(size) - 10} {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if strings.HasSuffix(r.URL.Path, name) {
					w = &cutWriter{w, left}
				}
				m.server.ServeHTTP(w, r)
			}))
			defer server.Close()
			flags := flagsOfS3(t, buckettest.Options(t, server.URL))
			for _, args := range [][]string{{"backup", "verify", "s3://tidemark/"}, restoreArgs(t, "s3://tidemark/")} {
				runOn(t, node, "", slices.Concat(args, flags)...).wantFailure(t, 1, "the connection broke")
			}
		}
	}
}

func TestLocationsOfBackupsThatAreRefused(t *testing.T) {
	t.Parallel()
	m := newMockS3(t)
	node := hangingUp(t)
	for _, location := range []string{
		"s3://id:hunter2@tidemark/name", "s3://id:hunter2@tidemark", "s3://tidemark/name?key=hunter2",
		"https://id:hunter2@127.0.0.1:1/name", "file://name", "s3://tidemark/..", "s3://tidemark/*/name",
	} {
		for _, args := range [][]string{
			{"backup", location}, {"backup", "s3://tidemark/name", "--after", location},
			{"backup", "verify", location}, restoreArgs(t, location),
		} {
			if run := m.run(t, node, args...); run.status != 2 || strings.Contains(run.errs, "hunter2") {
				t.Errorf("%q: %+v", args, run)
			}
		}
	}
	m.run(t, node, "backup", "s3://tidemark/*.tmb").wantFailure(t, 1, "must not have a *")
	if m.server.Requests() > 0 {
		t.Errorf("made %d requests", m.server.Requests())
	}
}
