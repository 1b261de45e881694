//go:build gates

package compat

import (
	"path"
	"regexp"
	"slices"
	"testing"
)

// What the program of store format 1 has stored opens whole. That program has only appends and cursors.
func TestStoredDataOfFormat1(t *testing.T) {
	t.Parallel()
	for _, logStore := range logStores {
		for name, open := range map[string]func(*fixture, *cluster){
			"data directory": func(f *fixture, c *cluster) { c.Nodes[0].DataDir = f.file(dataDirectory) },
			"backup":         func(f *fixture, c *cluster) { c.restore(logStore, f.file(fullBackup)) },
		} {
			t.Run(path.Join(logStore, name), func(t *testing.T) {
				t.Parallel()
				f, c := openFixture(t, OldestFormat, logStore), describeFor(t, today(t), OldestFormat, logStore)
				open(f, c)
				c.start()
				f.wantAnswers(c, "", countOfFormat1)
				wantUnreadOfFormat1(c)
				c.wantPrinted(retriedInFormat1, `"seq_id":"6"`, `"duplicate":true`)
				c.wantPrinted("append conv/replayed new", `"seq_id":"8"`)
				c.cli("verify conv/replayed")
				c.stopAndCheck()
			})
		}
	}
	t.Run("export", func(t *testing.T) {
		t.Parallel()
		f, c := openFixture(t, OldestFormat, "wal"), describeFor(t, today(t), OldestFormat, "wal")
		c.start()
		c.cli("import %s", f.file(export))
		c.cli("export again.jsonl --prefix conv/")
		want, _ := readMessages(t, f.file(export))
		got, _ := readMessages(t, path.Join(c.dir, "again.jsonl"))
		for id := range want {
			if !slices.Equal(got[id], want[id]) {
				t.Errorf("%s has %q, want %q", id, got[id], want[id])
			}
		}
		if len(want) != len(halves) {
			t.Errorf("the export has %d timelines", len(want))
		}
	})
}

// countOfFormat1 is computed, and not stored. That program counted the reader's own messages too.
var countOfFormat1 = regexp.MustCompile(`^cursors.*\.unread$`)

// retriedInFormat1 is an append that the fixture holds as message 6.
const retriedInFormat1 = "append conv/replayed héllo-世界-6 --sender alice --message-id m6 --attribute k=v6 " +
	"--client-time 2020-01-06T00:00:00Z"

// wantUnreadOfFormat1 checks the index of senders, which the migration builds. Bob has read two of the seven messages,
// and has sent the last one.
func wantUnreadOfFormat1(c *cluster) {
	allDialogs(c.t, c.sdk(), "bob")
	for _, name := range halves {
		c.wantPrinted("dialogs bob --prefix conv/"+name, `"unread":"4"`)
	}
}
