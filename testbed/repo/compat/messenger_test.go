//go:build gates

package compat

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
)

const (
	// archiveDirectory has the objects of a fixture's archive.
	archiveDirectory = "archive"
	// sourcesDirectory has the exports of other systems that the release has imported.
	sourcesDirectory = "sources"
)

// imports has the file in sourcesDirectory of each format. Its timelines are below conv/old/FORMAT/.
var imports = map[string]string{"slack": "slack", "telegram": "result.json", "mattermost": "bulk.jsonl"}

// isMessenger reports whether a release has participants, hooks, the archive, and imports from other systems.
func isMessenger(release Commit) bool { return slices.Index(Releases, release) >= 2 }

func archiveIn(dir string) string { return "file://" + filepath.Join(dir, archiveDirectory) }

// useArchive gives the node the archive in dir, if the release has one.
func (c *cluster) useArchive(release Commit, dir string) {
	if isMessenger(release) {
		c.Nodes[0].Args = append(c.Nodes[0].Args, "--archive", archiveIn(dir))
	}
}

// archived returns how many entries are in the archive.
func (c *cluster) archived() int {
	c.t.Helper()
	var status struct {
		Entries int `json:"entries,string"`
	}
	check(c.t, json.Unmarshal([]byte(c.cli("archive status")), &status))
	return status.Entries
}

// imported is a part of the summary of an import.
type imported struct{ Messages, Duplicates, Participants int }

// importSource imports the export in a format from dir.
func (c *cluster) importSource(dir, format string) (summary imported) {
	c.t.Helper()
	printed := c.cli("import --from %s --prefix conv/old/%[1]s/ --keep-times %s", format,
		filepath.Join(dir, sourcesDirectory, imports[format]))
	check(c.t, json.Unmarshal([]byte(printed), &summary))
	return summary
}

// wantMessengerToContinue checks that the release's objects verify, and that its archived messages can be changed.
func (f *fixture) wantMessengerToContinue(c *cluster) {
	c.t.Helper()
	if c.archived() == 0 {
		c.t.Error("nothing is archived")
	}
	c.cli("archive verify")
	c.cli("redact conv/old/replayed 1")
	page := c.cli("read conv/old/replayed --output jsonl")
	if strings.Contains(page, `"body":"first"`) || !strings.Contains(page, `"body":"edited"`) {
		c.t.Errorf("after the redaction of an archived message: %s", page)
	}
	c.cli("verify conv/old/replayed")
	f.wantImportsToBeKnown(c)
}

// wantImportsToBeKnown repeats the imports of the release. They add nothing, and undo no change of participants.
func (f *fixture) wantImportsToBeKnown(c *cluster) {
	c.t.Helper()
	for format := range imports {
		got := c.importSource(f.dir, format)
		if got.Messages == 0 || got.Duplicates != got.Messages || got.Participants > 0 {
			c.t.Errorf("the import from %s is not recognized: %+v", format, got)
		}
		f.wantAnswers(c, "participants conv/old/"+format)
	}
}
