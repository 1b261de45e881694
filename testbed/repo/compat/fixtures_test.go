//go:build gates && fixtures

package compat

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestWriteFixtures writes the missing fixtures of the latest release and of store format 1. Stored data is never
// written again: it is the record of what a release stored. The recording is replaced when its inputs change.
func TestWriteFixtures(t *testing.T) {
	for commit, write := range map[Commit]func(t *testing.T, logStore string){
		Baseline(): writeFixture, OldestFormat: writeFixtureOfFormat1,
	} {
		for _, logStore := range logStores {
			if _, err := os.Stat(fixtureArchive(t, commit, logStore)); err != nil {
				t.Run(commit.Short()+"/"+logStore, func(t *testing.T) { write(t, logStore) })
			}
		}
	}
	if _, err := os.Stat(protocolImage(t)); err != nil {
		r := buf(t, "build", sources(t, Baseline()), "--exclude-source-info", "--output", protocolImage(t))
		if r.status != 0 {
			t.Errorf("buf cannot build the protocol of the release:\n%s%s", r.stdout, r.stderr)
		}
	}
	if _, err := loadRecording(t); err != nil {
		t.Run("recording", writeRecording)
	}
}

// writeRecording runs the latest release, and records what it shows.
func writeRecording(t *testing.T) {
	old := released(t, Baseline())
	run := runScript(t, old, old)
	for step, failure := range run.failed {
		t.Errorf("%s: status %d\n%s", step, failure.status, failure.stdout)
	}
	r := recording{Inputs: recordingInputs(t), Help: map[string]help{}, Facts: run.facts}
	for pending := []string{""}; len(pending) > 0; pending = pending[1:] {
		command := pending[0]
		r.Help[command] = readHelp(t, old, command)
		for _, name := range r.Help[command].Commands {
			pending = append(pending, strings.TrimSpace(command+" "+name))
		}
	}
	testSettings(t, old)
	if t.Failed() {
		t.Fatal("the release itself does not do what testdata/script.txt and testdata/settings.txt say")
	}
	plain := filepath.Join(t.TempDir(), "recording.json")
	check(t, os.WriteFile(plain, must(json.MarshalIndent(r, "", " "))(t), 0o600))
	check(t, os.WriteFile(recordingFile, []byte(output(t, "", "gzip", "-9cn", plain)), 0o644))
}

// writeFixture leaves one half of the data in tables, and the other half only in the Raft log of a killed node.
func writeFixture(t *testing.T, logStore string) {
	release := Baseline()
	c := describeFor(t, released(t, release), release, logStore)
	c.useArchive(release, c.dir)
	c.Nodes[0].Args = append(c.Nodes[0].Args, "--retention-interval", "200ms")
	c.start()
	files := append(fillImports(c), dataDirectory, fullBackup, increment, export, answersFile, archiveDirectory)
	fillHalf := func(name string) {
		fill(c, name)
		fillMessenger(c, name)
		fillDialogsAndTags(c, name)
		fillTimersAndBlocks(c, name)
		fillServed(c, name)
	}
	fillHalf("flushed")
	fillHook(c)
	c.cli("backup %s", fullBackup)
	c.cli("snapshot")
	fillHalf("replayed")
	if secure(release, logStore) {
		files = append(files, fillAccess(c)...)
	}
	if logStore == deviceLogStore {
		files = append(files, fillDevices(c)...)
	}
	c.cli("backup %s --after %s", increment, fullBackup)
	c.cli("export %s --prefix conv/", export)
	c.killAndPack(questions(c), files)
	// The release itself shows what its hook has yet to send. The data is packed already, without that.
	c.start()
	c.write(eventsFile, must(json.Marshal(c.pendingEvents()))(t))
	output(t, c.dir, "tar", "--numeric-owner", "-rf", "fixture.tar", eventsFile)
	c.keepFixture(fixtureArchive(t, release, logStore))
}

func writeFixtureOfFormat1(t *testing.T, logStore string) {
	old := released(t, OldestFormat)
	c := describe(t, old, old, 1, "--log-store", logStore)
	c.start()
	commands := []string{"timelines"}
	for _, name := range halves {
		id := "conv/" + name
		for i := 1; i <= 6; i++ {
			c.cli(appendNumbered, id, i)
		}
		c.cli("append %s last --sender bob#phone --type text/plain", id)
		c.cli("ack %s --reader bob --delivered 5 --read 2", id)
		if name == "flushed" {
			c.cli("snapshot")
		}
		commands = append(commands, "read "+id+" --all", "cursors --timeline "+id)
	}
	c.cli("backup %s", fullBackup)
	c.cli("export %s --prefix conv/", export)
	c.killAndPack(commands, []string{dataDirectory, fullBackup, export, answersFile})
	c.keepFixture(fixtureArchive(t, OldestFormat, logStore))
}

// killAndPack records the output of the commands, each as an array of its JSON values. It then kills the node, and
// packs the files as fixture.tar.
func (c *cluster) killAndPack(commands, files []string) {
	answers := map[string][]any{}
	for _, command := range commands {
		command += " --output jsonl"
		answers[command] = append([]any{}, must(documents(c.cli("%s", command)))(c.t)...)
	}
	c.write(answersFile, must(json.Marshal(answers))(c.t))
	check(c.t, c.KillAll())
	output(c.t, c.dir, "tar", append([]string{"--numeric-owner", "-cf", "fixture.tar"}, files...)...)
}

func (c *cluster) keepFixture(archive string) {
	check(c.t, os.MkdirAll(filepath.Dir(archive), 0o755))
	check(c.t, os.WriteFile(archive, []byte(output(c.t, c.dir, "gzip", "-9c", "fixture.tar")), 0o644))
}

func (c *cluster) write(name string, content []byte) {
	c.t.Helper()
	check(c.t, os.WriteFile(filepath.Join(c.dir, name), content, 0o600))
}

// appendNumbered takes a timeline and a number.
const appendNumbered = "append %s héllo-世界-%d --sender alice --message-id m%[2]d --attribute k=v%[2]d " +
	"--client-time 2020-01-0%[2]dT00:00:00Z"

// fill writes one of each thing that a node stores.
func fill(c *cluster, name string) {
	conversation := "conv/" + name
	c.cli("recipients %s --add inbox/alice --add inbox/bob", conversation)
	for i := 1; i <= 6; i++ {
		c.cli(appendNumbered+" --fan-out --advance-sender-cursor", conversation, i)
	}
	c.write("binary.jsonl", []byte(`{"timeline":"`+conversation+`","message_id":"b","sender":"bob","payload":"/wD+"}`))
	c.cli("import binary.jsonl")
	c.cli("append %s direct --sender bob --type text/plain --to inbox/carol", conversation)
	c.cli("revise %s 3 one --message-id e1", conversation)
	c.cli("revise %s 3 two --message-id e2", conversation)
	c.cli("redact %s 4 --message-id r1", conversation)
	c.cli("ack %s --reader bob#phone --delivered 5 --read 2", conversation)
	c.cli("ack %s --reader carol --floor 3", conversation)
	c.cli("ack inbox/bob --reader bob --read 1")
	c.cli("trim %s --first 2", conversation)
	c.cli("update %s --set title=%s", conversation, name)
	c.cli("append gone/%s x --to inbox/alice", name)
	c.cli("delete gone/%s --yes", name)
	c.cli("append empty/%s x", name)
	c.cli("trim empty/%s --first 2", name)
	c.cli("policy set %s --max-messages 500 --keep-at-least 3 --max-age 8760h", conversation)
	c.cli("policy set inbox/%s --acked-by bob", name)
}

// fillAccess returns the files of its keys.
func fillAccess(c *cluster) []string {
	c.cli("grant alice read,append conv/")
	c.cli("grant alice read conv/board --deny")
	c.cli("grant role:staff read,tail inbox/{sub}")
	c.cli("role assign alice staff")
	c.cli("revoke mallory --credentials")
	c.cli(grantFrontend)
	c.createKey("alice", keyFile)
	c.createKey("web", frontendKeyFile)
	return []string{keyFile, frontendKeyFile}
}

// fillDevices has the device layers of the release write their stores, and returns the files.
func fillDevices(c *cluster) (files []string) {
	gateway, url := c.startGateway()
	for store, build := range devicePrograms {
		program := build(c.t, sources(c.t, Baseline()))
		output(c.t, c.dir, program[0], slices.Concat(program[1:], []string{"fill", store, url})...)
		shown := output(c.t, c.dir, program[0], slices.Concat(program[1:], []string{"show", store})...)
		c.write(store+".json", []byte(shown))
		files = append(files, store, store+".json")
	}
	check(c.t, gateway.Stop(within(c.t)))
	return files
}

// questions returns commands that show all data.
func questions(c *cluster) []string {
	commands := []string{"timelines", "policy list", "changes", "participants --user alice", "participants --user carol"}
	for _, reader := range []string{"alice", "bob", "bob#phone", "carol"} {
		commands = append(commands, "cursors --by-activity --reader "+reader)
	}
	for _, head := range must(documents(c.cli("timelines --output jsonl")))(c.t) {
		id := head.(map[string]any)["timeline"].(string)
		commands = append(commands, "read "+id+" --all", "cursors --timeline "+id, "recipients "+id)
		if strings.HasPrefix(id, "conv/") {
			commands = append(commands, "participants "+id)
		}
	}
	if c.Certificates != nil {
		commands = append(commands, "grants", "grants --revoked", "role list", "read _audit/admin --from 1 --limit 5")
	}
	return slices.Concat(commands, questionsOnDialogsAndTags(), questionsOnTimersAndBlocks(c), questionsOnServed())
}
