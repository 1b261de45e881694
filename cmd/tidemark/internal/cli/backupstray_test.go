package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/testbed/rpctest"
)

func (r backupRun) wantWarning(t *testing.T, names ...string) backupRun {
	t.Helper()
	for _, name := range names {
		if r.status != 0 || !strings.Contains(r.errs, "warning") || !strings.Contains(r.errs, name) {
			t.Errorf("want success and a warning of %s, got %+v", name, r)
		}
	}
	return r
}

func TestOddFilesAmongBackups(t *testing.T) {
	t.Parallel()
	node := rpctest.Start(t, 1, rpctest.Options{}).Leader().Address
	dir := t.TempDir()
	folder := "file://" + dir + "/"
	write := func(name, content string) {
		if err := os.WriteFile(filepath.Join(dir, path.Base(name)), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	next := func(args ...string) backupRun {
		runOn(t, node, "", "append", "c", "text").document(t)
		return runOn(t, node, "", append([]string{"backup", folder}, args...)...)
	}
	write("README", "ask the operators")
	old := next("--after", folder, "--or-full").wantWarning(t, "README").document(t)["file"].(string)
	next().document(t)
	write(old, "")
	write("z.tmb.sha256", "0123")
	if err := os.Mkdir(filepath.Join(dir, "lost+found"), 0); err != nil {
		t.Fatal(err)
	}
	last := next("--after", folder).wantWarning(t, "z.tmb.sha256")
	end := last.index(t, "index")
	all, _ := filepath.Glob(dir + "/*")
	for _, names := range [][]string{{folder}, all} {
		run := runOn(t, node, "", restoreArgs(t, names...)...).wantWarning(t, "README", path.Base(old))
		if got := run.index(t, "parent_index"); got != end {
			t.Errorf("%s: restored up to index %d, want %d", names, got, end)
		}
		runOn(t, node, "", append([]string{"backup", "verify"}, names...)...).wantFailure(t, 3, path.Base(old))
	}
	runOn(t, node, "", restoreArgs(t, append(all, dir+"/typo")...)...).wantFailure(t, 1, "typo")
	if err := os.Remove(filepath.Join(dir, path.Base(old))); err != nil {
		t.Fatal(err)
	}
	runOn(t, node, "", "backup", "verify", folder).wantWarning(t, "README")

	// A restore never ends early by itself. The next increment closes the gap.
	newest := next("--after", folder).document(t)["file"].(string)
	write(newest, "")
	runOn(t, node, "", restoreArgs(t, folder)...).wantFailure(t, 3, fmt.Sprint("--to-index ", end))
	runOn(t, node, "", restoreArgs(t, folder, "--to-index", fmt.Sprint(end))...).wantWarning(t, newest)
	healed := next("--after", folder).wantWarning(t, newest)
	run := runOn(t, node, "", restoreArgs(t, folder)...).wantWarning(t, newest)
	if healed.index(t, "after_index") != end || run.index(t, "parent_index") != healed.index(t, "index") {
		t.Errorf("after the damaged increment: %+v, %+v", healed, run)
	}
	for _, after := range []string{newest, filepath.Join(dir, path.Base(newest))} {
		next("--after", after).wantFailure(t, 3, "backup is damaged")
		if kind := next("--after", after, "--or-full").document(t)["kind"]; kind != "full" {
			t.Errorf("--after %s --or-full writes a backup of the kind %s", after, kind)
		}
	}
}

func TestColdObjectsAmongBackups(t *testing.T) {
	t.Parallel()
	node := rpctest.Start(t, 1, rpctest.Options{}).Leader().Address
	m := newMockS3(t)
	var cold atomic.Value
	cold.Store("none")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, path.Base(cold.Load().(string))) {
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprint(w, "<Error><Code>InvalidObjectState</Code></Error>")
			return
		}
		m.server.ServeHTTP(w, r)
	}))
	defer server.Close()
	flags := flagsOfS3(t, buckettest.Options(t, server.URL))
	run := func(args ...string) backupRun { return runOn(t, node, "", slices.Concat(args, flags)...) }
	const folder = "s3://tidemark/backups/"
	var names []string
	for range 2 {
		runOn(t, node, "", "append", "c", "text").document(t)
		names = append(names, run("backup", folder).document(t)["file"].(string))
	}
	cold.Store(names[0])
	runOn(t, node, "", "append", "c", "text").document(t)
	run("backup", folder, "--after", folder).wantWarning(t, names[0])
	run(restoreArgs(t, folder)...).wantWarning(t, names[0])
	run("backup", "verify", folder).wantWarning(t, names[0])

	cold.Store(names[1])
	run(restoreArgs(t, folder)...).wantFailure(t, 1, "InvalidObjectState")
	run("backup", "verify", folder).wantFailure(t, 1, "a backup is missing")
}
