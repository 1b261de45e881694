//go:build e2e

package e2e

import (
	"slices"
	"strings"
	"testing"

	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
)

// A cluster is backed up in several parts, and restored from the bucket on other machines. The test is not parallel,
// because it sets the environment.
func TestBackupToABucket(t *testing.T) {
	location, flags, env := buckettest.Location(t)
	for _, variable := range env {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
	folder := location + "/backups/"
	c := start(t, 1)
	backUp := func(args ...string) (made struct {
		Kind  string
		Bytes int64 `json:",string"`
	}, log string) {
		r := c.tryCLI("", slices.Concat([]string{"backup", folder, "--part-size=5MiB", "-o=json"}, flags, args)...)
		if r.status != 0 {
			t.Fatalf("backup %q: %+v", args, r)
		}
		parse(t, r.stdout, &made)
		return made, r.stderr
	}
	bulk(t, c, "bulk", 5, 200, 64<<10)
	if full, _ := backUp(); full.Bytes <= 2*bucket.MinPartBytes {
		t.Errorf("the full backup has fewer than three parts: %+v", full)
	}
	backUp("--after", folder)
	mixture(c)

	// After the log was cut, one full backup is enough for the increments to go on.
	c.cli("", "erase")
	if made, _ := backUp("--after", folder, "--or-full"); made.Kind != "full" {
		t.Errorf("without the log: %+v", made)
	}
	c.cli("", "append", "mixed/last", "after the full backup")
	if made, log := backUp("--after", folder, "--or-full"); made.Kind != "increment" {
		t.Errorf("after the full backup: %+v, %s", made, log)
	}
	want := c.holdings("mixed/")
	c.cli("", append([]string{"backup", "verify", folder}, flags...)...)
	c.stopAll()

	restored := elsewhere(t, []string{folder}, flags...)
	restored.startAll()
	if got := restored.holdings("mixed/"); got != want {
		t.Errorf("restored:\n%s\nwant:\n%s", got, want)
	}
}
