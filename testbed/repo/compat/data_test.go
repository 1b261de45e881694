//go:build gates

package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The fixtures of a release are in testdata/COMMIT/LOG-STORE.tar.gz. See fixtures_test.go for how they are made.
const (
	dataDirectory = "n1"
	fullBackup    = "full.tmb"
	increment     = "increment.tmb"
	export        = "export.jsonl"
	// answersFile has what the release printed for the data, by command.
	answersFile = "answers.json"
	// keyFile has an API key of alice. Only a fixture with authentication has it.
	keyFile = "alice.token"
)

var logStores = []string{"wal", "boltdb"}

// firstRelease has no authentication, increments or devices, and lets users write timelines that begin with "_".
var firstRelease = Releases[0]

// retried is an append that each fixture holds as message 6.
const retried = "append conv/replayed héllo-世界-6 --sender alice --message-id m6 --attribute k=v6 " +
	"--client-time 2020-01-06T00:00:00Z --fan-out --advance-sender-cursor"

var (
	// volatile are the fields that describe the call or the log, and not the data.
	volatile = regexp.MustCompile(`\.(position|applied_index|staleness_millis)$`)
	// recounted are the fields that the first release computed with revision entries, as the changelog says.
	recounted = regexp.MustCompile(`^timelines.*\.(count|bytes)$|^cursors.*\.last_server_time$`)
	// joinedAnew is the field of a participant that an export does not have.
	joinedAnew = regexp.MustCompile(`\.joined_at$`)
)

// fixture is an unpacked fixture.
type fixture struct {
	release  Commit
	logStore string
	dir      string
	answers  map[string]json.RawMessage
}

func fixtureArchive(t *testing.T, release Commit, logStore string) string {
	return inTree(t, "testbed", "repo", "compat", "testdata", release.Short(), logStore+".tar.gz")
}

func openFixture(t *testing.T, release Commit, logStore string) *fixture {
	t.Helper()
	f := &fixture{release: release, logStore: logStore, dir: t.TempDir()}
	archive := fixtureArchive(t, release, logStore)
	if _, err := os.Stat(archive); err != nil {
		t.Fatalf("%v; make fix-fixtures writes the fixtures of a new release", err)
	}
	output(t, f.dir, "tar", "-xzf", archive)
	check(t, json.Unmarshal(must(os.ReadFile(f.file(answersFile)))(t), &f.answers))
	return f
}

func (f *fixture) file(name string) string { return filepath.Join(f.dir, name) }

// secure reports whether the cluster of a fixture has authentication.
func secure(release Commit, logStore string) bool {
	return slices.Index(Releases, release) > 0 && logStore == "boltdb"
}

// describeFor describes a node for the data of a fixture. It trims nothing, however old the fixture is.
func describeFor(t *testing.T, binary string, release Commit, logStore string) *cluster {
	t.Helper()
	c := describe(t, binary, binary, 1, "--log-store", logStore, "--retention-interval", "24h")
	if secure(release, logStore) {
		check(t, c.Secure())
	}
	return c
}

// node describes a node of the tree with the fixture's data directory.
func (f *fixture) node(t *testing.T) *cluster {
	t.Helper()
	c := describeFor(t, today(t), f.release, f.logStore)
	c.Nodes[0].DataDir = f.file(dataDirectory)
	c.useArchive(f.release, f.dir)
	return c
}

// What each release has stored opens whole: the tree gives the answers that the release gave.
func TestStoredData(t *testing.T) {
	t.Parallel()
	for _, release := range Releases {
		for _, logStore := range logStores {
			for name, test := range map[string]func(*testing.T, *fixture){
				"data directory": testDataDirectory, "backup": testBackup, "export": testExport,
			} {
				t.Run(path.Join(release.Short(), logStore, name), func(t *testing.T) {
					t.Parallel()
					test(t, openFixture(t, release, logStore))
				})
			}
		}
	}
}

func testDataDirectory(t *testing.T, f *fixture) {
	c := f.node(t)
	c.start()
	f.wantDialogs(c)
	f.wantAnswers(c, "")
	if isMessenger(f.release) {
		f.wantHookToContinue(c)
		f.wantMessengerToContinue(c)
	}
	if hasTags(f.release) {
		wantTagsToContinue(c, f.release)
	}
	if hasTimers(f.release) {
		wantTimersAndBlocksToContinue(c)
	}
	if hasFrontends(f.release) && secure(f.release, f.logStore) {
		f.wantFrontendToContinue(c)
	}
	wantToContinue(c)
	if secure(f.release, f.logStore) {
		if who := c.cli("whoami --token-file %s", f.file(keyFile)); !strings.Contains(who, `"alice"`) {
			t.Errorf("the key of alice signs in as %s", who)
		}
	}
	if f.release == firstRelease {
		c.cli("redact _sys/flushed 1")
		c.cli("delete _sys/replayed --yes")
	}
	c.stopAndCheck()
}

func testBackup(t *testing.T, f *fixture) {
	c := describeFor(t, today(t), f.release, f.logStore)
	files := []string{f.file(fullBackup)}
	if f.release != firstRelease {
		files = append(files, f.file(increment))
	}
	c.restore(f.logStore, files...)
	c.useArchive(f.release, f.dir)
	c.start()
	f.wantDialogs(c)
	f.wantAnswers(c, "")
	if isMessenger(f.release) {
		f.wantMessengerToContinue(c)
	}
	if hasTags(f.release) {
		wantTagsToContinue(c, f.release)
	}
	if hasTimers(f.release) {
		wantTimersAndBlocksToContinue(c)
	}
	wantToContinue(c)
}

// restore makes the data directory of the only node from a backup and its increments.
func (c *cluster) restore(logStore string, files ...string) {
	node := c.Nodes[0]
	output(c.t, "", c.client, slices.Concat([]string{"backup", "verify"}, files)...)
	output(c.t, "", c.client, slices.Concat([]string{"restore", "--node-id", node.ID, "--data-dir", node.DataDir,
		"--log-store", logStore, "--initial-cluster", node.ID + "=" + node.RaftListen}, files)...)
}

// An export has the messages of conversations. Cursors, policies and inboxes are not its business.
func testExport(t *testing.T, f *fixture) {
	c := describeFor(t, today(t), f.release, f.logStore)
	c.start()
	c.cli("import --history %s", f.file(export))
	f.wantAnswers(c, "read conv/")
	if isMessenger(f.release) {
		f.wantAnswers(c, "participants conv/", joinedAnew)
	}
	if hasTags(f.release) {
		wantLifetimes(c)
	}
}

// wantToContinue checks that the node knows the ids and the end of an old timeline.
func wantToContinue(c *cluster) {
	c.t.Helper()
	const entries = 11 // eight messages and three revisions
	type appended struct {
		SeqID     int `json:"seq_id,string"`
		Duplicate bool
	}
	for command, want := range map[string]appended{
		retried: {6, true}, "append conv/replayed new": {entries + 1, false},
	} {
		var got appended
		check(c.t, json.Unmarshal([]byte(c.cli("%s", command)), &got))
		if got != want {
			c.t.Errorf("%s: got %+v, want %+v", command, got, want)
		}
	}
	c.cli("verify conv/replayed")
}

// wantAnswers compares the answers to the recorded commands that have the prefix, except in the fields that
// differ.
func (f *fixture) wantAnswers(c *cluster, prefix string, differ ...*regexp.Regexp) {
	c.t.Helper()
	compared := 0
	for command, answer := range f.answers {
		if !strings.HasPrefix(command, prefix) {
			continue
		}
		got := must(documents(c.cli("%s", command)))(c.t)
		compared += wantValues(c.t, command, must(documents(string(answer)))(c.t)[0], got, func(path string) bool {
			return volatile.MatchString(path) || f.release == firstRelease && recounted.MatchString(path) ||
				slices.ContainsFunc(differ, func(field *regexp.Regexp) bool { return field.MatchString(path) })
		})
	}
	if compared == 0 {
		c.t.Fatalf("the fixture has no answers to %q", prefix)
	}
	c.t.Logf("compared %d values", compared)
}

// wantValues fails the test unless got has each value of want, and arrays of the same lengths. It may have further
// fields, and a number may have become a string. It returns how many values it has compared.
func wantValues(t *testing.T, name string, want, got any, skip func(path string) bool) (compared int) {
	t.Helper()
	text := func(value any) string {
		switch value := value.(type) {
		case map[string]any:
			return "an object"
		case []any:
			return fmt.Sprintf("%d items", len(value))
		}
		return fmt.Sprint(value)
	}
	values := map[string]string{}
	walk(name, got, eachItem, func(path string, value any) { values[path] = text(value) })
	walk(name, want, eachItem, func(path string, value any) {
		if skip(path) {
			return
		}
		compared++
		if is, found := values[path]; !found || is != text(value) {
			t.Errorf("%s was %q and is %q", path, text(value), is)
		}
	})
	return compared
}
