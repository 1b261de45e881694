//go:build e2e

package e2e

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
)

// sampleText is a part of one old message of the sample.
type sampleText struct{ timeline, text string }

var (
	redactedText = sampleText{"irc/ubuntu/2009-03-25.train-a", "if we ever meet - drinks are on me"}
	deletedText  = sampleText{"irc/ubuntu/2004-11-15_03", "the first attendees for the conference on the wiki"}
	erasedText   = sampleText{"irc/ubuntu/2008-04-30.train-a", "no solution to this slowish command line"}
	keptText     = sampleText{"irc/ubuntu/2014-06-18_13", "a hardware failure of this magnitude"}
	// A restored copy removes these two, and the cluster that it was restored from keeps them.
	copyRedactedText = sampleText{"irc/ubuntu/2013-05-05.train-a", "just a pointless waste of resources"}
	copyTrimmedText  = sampleText{"irc/ubuntu/2015-01-20.train-b", "from the list and mount this bad boy"}
)

const sampleMessages, sampleTimelines = 10_585, 8

// erasedUser has sent erasedText.
const erasedUser = "AngryElf"

// archivedChat is a cluster with the sample, and a bucket with the folders archive/ and backups/.
type archivedChat struct {
	t        *testing.T
	live     *testCluster
	bucket   bucket.Bucket
	location string
	s3Flags  []string
}

// startArchivedChat imports the sample with its dates. No policy archives it yet.
func startArchivedChat(t *testing.T) *archivedChat {
	location, flags, env := buckettest.Location(t)
	for _, variable := range env {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
	s := &archivedChat{t: t, bucket: buckettest.Open(t, location), location: location, s3Flags: flags}
	s.live = start(t, 3, s.serveFlags()...)
	s.live.cli("", "import", chatSample, "--keep-times")
	return s
}

func (s *archivedChat) serveFlags() []string {
	return append([]string{
		"--archive", s.location + "/archive", "--retention-interval", "100ms", "--retention-share", "100",
	}, s.s3Flags...)
}

func (s *archivedChat) backups() string { return s.location + "/backups/" }

func (s *archivedChat) backup(args ...string) {
	s.t.Helper()
	s.live.cli("", slices.Concat([]string{"backup"}, args, s.s3Flags)...)
}

// restore starts three new nodes from the newest backups.
func (s *archivedChat) restore() *testCluster {
	s.t.Helper()
	c := elsewhere(s.t, []string{s.backups()}, s.s3Flags...)
	for _, node := range c.Nodes {
		node.Args = slices.Concat(node.Args, s.serveFlags())
	}
	c.startAll()
	return c
}

// archiveAll sets a policy, and waits until only the newest 20 messages of each timeline are left.
func (s *archivedChat) archiveAll() {
	s.t.Helper()
	s.live.cli("", "policy", "set", "irc/", "--archive-after", "720h", "--keep-hot", "20")
	const want = sampleMessages - sampleTimelines*20
	eventually(s.t, patience, func() error {
		if got := s.live.archivedChatStatus().Entries; got != want {
			return fmt.Errorf("%d entries are archived, want %d", got, want)
		}
		return nil
	})
}

type archivedChatStatus struct {
	Entries uint64 `json:"entries,string"`
	Owners  []struct {
		ID  string
		Own bool
	}
}

func (c *testCluster) archivedChatStatus() (status archivedChatStatus) {
	c.t.Helper()
	parse(c.t, c.cli("", "archive", "status", "-o", "json"), &status)
	return status
}

// wantObjects fails the test unless each of the texts is in some object with a prefix or, with false, in none.
func (s *archivedChat) wantObjects(prefix string, some bool, texts ...sampleText) {
	s.t.Helper()
	for _, m := range texts {
		if found := objectsWith(s.t, s.bucket, prefix, m.text); len(found) > 0 != some {
			s.t.Fatalf("%q is in the objects %q below %q; want some: %v", m.text, found, prefix, some)
		}
	}
}

// wantExport compares every field of every message, with its digest.
func (c *testCluster) wantExport(when, want string) {
	c.t.Helper()
	got, wanted := strings.Split(c.cli("", "export"), "\n"), strings.Split(want, "\n")
	for i := range min(len(got), len(wanted)) {
		if got[i] != wanted[i] {
			c.t.Fatalf("line %d of the export %s is\n%s\nwant\n%s", i+1, when, got[i], wanted[i])
		}
	}
	if len(got) != len(wanted) {
		c.t.Fatalf("the export %s has %d lines, want %d", when, len(got), len(wanted))
	}
}

// seqOf looks a text up in an export.
func seqOf(t *testing.T, export string, m sampleText) string {
	t.Helper()
	for line := range strings.Lines(export) {
		if strings.Contains(line, m.text) {
			var message struct {
				SeqID string `json:"seq_id"`
			}
			parse(t, line, &message)
			return message.SeqID
		}
	}
	t.Fatalf("the export does not have %q", m.text)
	return ""
}

// Real chat is archived, backed up to the bucket, and restored on empty machines, and is exported equal each time.
// Removed texts then leave all objects, and a restored copy never deletes what the live cluster needs.
func TestChatInTheArchive(t *testing.T) {
	s := startArchivedChat(t)
	removed := []sampleText{redactedText, deletedText, erasedText}
	whole := s.live.cli("", "export")
	if lines := strings.Count(whole, "\n"); lines != sampleMessages {
		t.Fatalf("the export has %d lines, want %d", lines, sampleMessages)
	}
	s.backup(s.backups())
	s.wantObjects("backups/", true, removed...)

	s.archiveAll()
	s.wantObjects("archive/", true, removed...)
	s.live.cli("", "archive", "verify")
	s.live.wantExport("after archiving", whole)
	s.backup(s.backups(), "--after", s.backups())
	s.backup("verify", s.backups())
	s.searchArchived()

	s.live.cli("", "redact", redactedText.timeline, seqOf(t, whole, redactedText))
	s.live.cli("", "delete", deletedText.timeline, "--yes")
	s.live.cli("", "erase-user", erasedUser, "--yes")
	s.live.cli("", "archive", "collect") // within the grace
	past := s.restore()
	past.wantExport("of a backup from before the removals", whole)
	past.stopAll()

	rest := s.live.cli("", "export")
	for _, m := range removed {
		if strings.Contains(rest, m.text) {
			t.Errorf("the export still has %q", m.text)
		}
	}
	s.forget()
	s.wantObjects("", false, removed...)
	s.wantObjects("archive/", true, keptText)

	restored := s.restore()
	restored.wantExport("of the restored cluster", rest)
	parent := s.removeBeside(restored, rest)
	s.takeOver(restored, parent)
	restored.stopAll()
	checkStopped(t, restored.Nodes[0])
}

// searchArchived builds an index after the messages have left the nodes.
func (s *archivedChat) searchArchived() {
	c := s.live
	c.cli("", "search", "rebuild", "--index-dir", filepath.Join(c.dir, "search"), "--prefix", keptText.timeline)
	awaitIndex(s.t, c.startSearch("--prefix", keptText.timeline))
	hits := c.cli("", "search", "failure magnitude", "--search-url", "http://"+c.Search.Listen)
	if !strings.Contains(hits, "[magnitude]") {
		s.t.Errorf("the search finds:\n%s", hits)
	}
	if err := c.Search.Stop(testContext(s.t, patience)); err != nil {
		s.t.Fatal(err)
	}
}

// forget does what an operator does who cannot wait for the deadlines: the old backups give way to a new one.
func (s *archivedChat) forget() {
	s.live.cli("", "erase") // or the new backup may have the texts in an old table
	s.live.cli("", "archive", "collect", "--grace", "0s", "--yes")
	for _, name := range objectNames(s.t, s.bucket, "backups/") {
		if err := s.bucket.Delete(s.t.Context(), name); err != nil {
			s.t.Fatal(err)
		}
	}
	s.backup(s.backups())
}

// removeBeside has a restored copy remove texts and collect its garbage while the live cluster runs. It returns the
// live cluster as an owner of objects.
func (s *archivedChat) removeBeside(restored *testCluster, export string) (parent string) {
	parent = s.live.archivedChatStatus().Owners[0].ID
	objects := objectNames(s.t, s.bucket, "archive/"+parent+"/")
	wantAll := func(when string) {
		s.t.Helper()
		left := objectNames(s.t, s.bucket, "archive/"+parent+"/")
		for _, name := range objects {
			if !slices.Contains(left, name) {
				s.t.Fatalf("%s is gone %s", name, when)
			}
		}
	}
	collect := []string{"archive", "collect", "--grace", "0s", "--yes"}
	restored.cli("", "redact", copyRedactedText.timeline, seqOf(s.t, export, copyRedactedText))
	restored.cli("", "trim", copyTrimmedText.timeline, "--keep", "50")
	restored.cli("", collect...)
	wantAll("after the copy has collected its garbage")

	restored.cli("", "archive", "adopt", parent, "--yes") // by mistake
	restored.cli("", collect...)
	wantAll("after the copy has adopted the live cluster")

	// A short grace has the live cluster renew its marker now, and lets the marker expire soon after its end.
	s.live.stopAll()
	for _, node := range s.live.Nodes {
		node.Args = append(node.Args, "--archive-grace", "2s")
	}
	s.live.startAll()
	s.live.cli("", "archive", "collect")
	wantFailure(s.t, restored.tryCLI("", collect...), 1, "has used it since it was adopted")
	wantAll("after the live cluster has shown that it is alive")
	s.live.cli("", "archive", "verify")
	s.live.wantExport("beside the copy", export)
	s.wantObjects("archive/", true, copyRedactedText, copyTrimmedText)
	return parent
}

// takeOver ends the live cluster. The copy adopts it, and deletes what it has removed meanwhile.
func (s *archivedChat) takeOver(restored *testCluster, parent string) {
	export := restored.cli("", "export")
	if err := s.live.KillAll(); err != nil {
		s.t.Fatal(err)
	}
	restored.cli("", "archive", "adopt", parent, "--yes")
	eventually(s.t, patience, func() error {
		restored.cli("", "archive", "collect", "--grace", "0s", "--yes")
		if left := objectsWith(s.t, s.bucket, "archive/", copyRedactedText.text); len(left) > 0 {
			return fmt.Errorf("the redacted text is in %q", left)
		}
		return nil
	})
	s.wantObjects("archive/", false, copyTrimmedText)
	restored.cli("", "archive", "verify")
	restored.wantExport("after the adoption", export)
}

// A lost object fails only the reads that need it, and works again when it is put back.
func TestLostObjectOfTheArchive(t *testing.T) {
	s := startArchivedChat(t)
	c := s.live
	seq := seqOf(t, c.cli("", "export"), keptText)
	s.archiveAll()
	name := objectsWith(t, s.bucket, "archive/", keptText.text)[0]
	object := readObject(t, s.bucket, name)
	if err := s.bucket.Delete(t.Context(), name); err != nil {
		t.Fatal(err)
	}

	inArchive := strings.TrimPrefix(name, "archive/")
	if r := c.tryCLI("", "archive", "verify"); r.status == 0 ||
		!strings.Contains(r.stdout, inArchive) || !strings.Contains(r.stdout, keptText.timeline) {
		t.Errorf("verify does not report %s: %+v", inArchive, r)
	}
	for _, node := range c.Nodes {
		r := tidemark(t, "", "read", keptText.timeline, "--from", seq, "--endpoints", node.Listen)
		wantFailure(t, r, 1, "archive", inArchive)
	}
	c.cli("", "read", keptText.timeline, "--newest")
	c.cli("", "read", erasedText.timeline, "--all")
	c.cli("", "append", keptText.timeline, "still here")

	if err := s.bucket.Put(t.Context(), name, bytes.NewReader(object), int64(len(object))); err != nil {
		t.Fatal(err)
	}
	c.cli("", "archive", "verify")
	page := c.cli("", "read", keptText.timeline, "--from", seq, "-o", "jsonl")
	if !strings.Contains(page, keptText.text) {
		t.Errorf("the page is\n%s", page)
	}
	for _, node := range c.Nodes {
		if !node.Running() {
			t.Errorf("%s has exited", node.ID)
		}
	}
}
