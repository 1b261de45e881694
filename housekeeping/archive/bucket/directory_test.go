package bucket_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"tidemark/housekeeping/archive/bucket"
	"tidemark/testbed/must"
)

func openDirectory(path ...string) bucket.Bucket {
	return must.Get(bucket.Open("file://"+filepath.Join(path...), bucket.Options{}))
}

func TestMissingDirectoryIsAnOutage(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	dir := t.TempDir()
	orphan := openDirectory(dir, "volume", "root")
	for _, err := range append(everyRequest(ctx, orphan, "name"), orphan.Check(ctx)) {
		wantError(t, err, "no such file")
	}
	b := openDirectory(dir, "root")
	check(t, b.Check(ctx))
	_, err := b.Get(ctx, "name")
	wantError(t, err, "not available")
	if left := must.Get(os.ReadDir(dir)); len(left) > 0 {
		t.Errorf("created %v", left)
	}
	check(t, put(ctx, b, "name", "text"))
	check(t, os.Rename(filepath.Join(dir, "root"), filepath.Join(dir, "away")))
	for _, err := range append(everyRequest(ctx, b, "name"), b.Check(ctx)) {
		wantError(t, err, "not available")
	}
	check(t, os.Rename(filepath.Join(dir, "away"), filepath.Join(dir, "root")))
	must.Get(get(ctx, b, "name"))
}

func TestLinksDoNotLeaveTheDirectory(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	outside := t.TempDir()
	check(t, os.WriteFile(filepath.Join(outside, "name"), []byte("outside"), 0o600))
	check(t, os.Symlink(outside, filepath.Join(root, "link")))
	for _, err := range everyRequest(t.Context(), openDirectory(root), "link/name") {
		wantError(t, err, "link")
	}
	if text := must.Get(os.ReadFile(filepath.Join(outside, "name"))); string(text) != "outside" {
		t.Errorf("the file outside has %q", text)
	}
}

func TestFilesThatACrashLeft(t *testing.T) {
	t.Parallel()
	for name, request := range map[string]func(bucket.Bucket){
		"put":   func(b bucket.Bucket) { check(t, put(t.Context(), b, "name", "text")) },
		"check": func(b bucket.Bucket) { check(t, b.Check(t.Context())) },
		"list": func(b bucket.Bucket) {
			if names := must.Get(list(t.Context(), b, "")); len(names) > 0 {
				t.Errorf("listed %q", names)
			}
		},
	} {
		root := t.TempDir()
		temp := filepath.Join(root, ".tidemark-tmp")
		check(t, os.Mkdir(temp, 0o700))
		for file, age := range map[string]time.Duration{"abandoned": 2 * time.Hour, "in-flight": time.Minute} {
			check(t, os.WriteFile(filepath.Join(temp, file), []byte("a message"), 0o600))
			check(t, os.Chtimes(filepath.Join(temp, file), time.Time{}, time.Now().Add(-age)))
		}
		request(openDirectory(root))
		if left := must.Get(os.ReadDir(temp)); len(left) != 1 || left[0].Name() != "in-flight" {
			t.Errorf("%s left %v", name, left)
		}
	}
}
