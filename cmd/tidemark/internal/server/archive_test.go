package server

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/internal/query"
)

func TestArchiveStaysOutOfTheDataDirectory(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	if err := os.Symlink(root, filepath.Join(root, "link")); err != nil {
		t.Fatal(err)
	}
	for path, refused := range map[string]bool{
		"data": true, "data/": true, "data/a/b": true, "other/../data/a": true, "link/data/a": true, "data/..a": true,
		"data-archive": false, "data/../archive": false, "link/archive": false, "": false,
	} {
		a := DefaultConfig().Archive
		a.Location = "file://" + root + "/" + path
		_, err := a.open(filepath.Join(root, "data"))
		if refused != (err != nil) || refused && !strings.Contains(err.Error(), "inside --data-dir") {
			t.Errorf("%q: %v", path, err)
		}
	}
}

func TestArchiveCacheFollowsTheMemory(t *testing.T) {
	t.Parallel()
	for memory, want := range map[uint64]uint64{256 << 20: 4 << 20, 4 << 30: 64 << 20, 64 << 30: 64 << 20} {
		var c Config
		if c.fitMemory(memory); c.Archive.Cache != want {
			t.Errorf("with %d MiB: %d bytes; want %d", memory>>20, c.Archive.Cache, want)
		}
	}
}

func TestLateGarbageNamesItsOwner(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_000_000, 0)
	ago := func(d time.Duration) tidemark.Time { return tidemark.Time(now.Add(-d).UnixNano()) }
	epoch := func(n uint32) tidemark.History { return tidemark.History{Cluster: tidemark.ClusterID{1}, Epoch: n} }
	s := archive.Status{
		Location: "s3://chat", Grace: 24 * time.Hour, Own: epoch(4),
		State: query.ArchiveState{Owners: []query.ArchiveOwner{
			{History: epoch(1), Adopted: 1}, {History: epoch(2)}, {History: epoch(3)}, {History: epoch(4)},
		}},
		OldestGarbage: []tidemark.Time{ago(26 * time.Hour), ago(30 * time.Hour), 0, ago(25 * time.Hour)},
	}
	want := map[string]time.Duration{"adopted": 26 * time.Hour, "unadopted": 30 * time.Hour, "own": 25 * time.Hour}
	if got := garbageAges(&s, now); !maps.Equal(got, want) {
		t.Errorf("the ages are %v; want %v", got, want)
	}
	warnings := archiveWarnings(&s, now)
	if len(warnings) != 2 || strings.Contains(warnings[0], "adopt") ||
		!strings.HasSuffix(warnings[1], "`tidemark archive adopt "+epoch(2).Cluster.String()+".2`") {
		t.Errorf("the warnings are %q", warnings)
	}
}
