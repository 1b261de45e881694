//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	tm "tidemark"
	"tidemark/client"
)

// A device's data from one cluster is not mistaken for that of another cluster that was made from
// an export of the first and then continued on its own. The digest, a SeqID beyond the end and a
// position each show it.
func TestAnotherHistory(t *testing.T) {
	t.Parallel()
	from, to := start(t, 1), start(t, 1)
	var had struct {
		SeqID    string `json:"seq_id"`
		Digest   string `json:"digest"`
		Position string `json:"position"`
	}
	fill := func(c *testCluster, who string, n int) {
		for i := range n {
			parse(t, c.cli("", "append", "conv/1", "hello", "--message-id", fmt.Sprint(who, i), "-o", "json"), &had)
		}
	}
	fill(from, "both", 3)
	to.cli(from.cli("", "export"), "import", "--history", "-")
	fill(to, "new", 4)
	fill(from, "old", 2)

	place := had.SeqID + "@" + had.Digest
	if got := from.cli("", "sync", "conv/1="+place); strings.Contains(got, "conv/1") {
		t.Errorf("where it comes from, there is news:\n%s", got)
	}
	if got := to.cli("", "sync", "conv/1="+place); !strings.Contains(got, "message 5 is another one") || strings.Contains(got, "hello") {
		t.Errorf("sync:\n%s", got)
	}
	wantFailure(t, to.tryCLI("", "tail", "conv/1", "--after", place), 1, "conv/1", "message 5 is another one", "Keep your copy")
	wantFailure(t, to.tryCLI("", "tail", "conv/1", "--after", "500", "--until-caught-up"), 1, "conv/1", "it ends at 7, and 500 was read")
	if got := to.cli("", "sync", "conv/1=500"); !strings.Contains(got, "it ends at 7, and 500 was read") {
		t.Errorf("sync beyond the end:\n%s", got)
	}
	wantFailure(t, to.tryCLI("", "read", "conv/1", "--consistency", "session", "--position", had.Position), 1, "position is of another history", "Begin anew")
	wantFailure(t, to.tryCLI("", "tail", "conv/1", "--after", "5@79fb"), 2, "32 hexadecimal digits")
	wantFailure(t, to.tryCLI("", "tail", "conv/1", "conv/2", "--after", place), 2, "goes with one timeline")
	wantFailure(t, tidemark(t, "", "tail", "conv/1", "--until-caught-up", "--timeout", "100ms", "--endpoints", "127.0.0.1:1"), 1, "no progress for 100ms")
	if got := to.cli("", "read", "conv/1", "--from", "500"); !strings.Contains(got, "The timeline ends at 7.") {
		t.Errorf("read beyond the end:\n%s", got)
	}
	for _, change := range [][]string{{"ack", "conv/1", "--reader", "bob", "--read", "5"}, {"redact", "conv/1", "5"}, {"revise", "conv/1", "5", "x"}, {"trim", "conv/1", "--first", "5"}} {
		wantFailure(t, to.tryCLI("", append(change, "--if-history-of", had.Position)...), 1, "position is of another history")
	}
	wantFailure(t, to.tryCLI("", "redact", "conv/1", "5", "--if-history-of", ""), 2, "--if-history-of must be the position")
	var present struct {
		Position string `json:"position"`
	}
	parse(t, to.cli("", "read", "conv/1", "-o", "json"), &present)
	to.cli("", "ack", "conv/1", "--reader", "bob", "--read", "5", "--if-history-of", present.Position)
}

// A cluster is backed up, continues, is lost, is restored, and continues differently. Nothing that
// clients have of the lost part is mistaken for current data. In the end the devices hold what the
// cluster holds, including what their users sent.
func TestDevicesAfterARestore(t *testing.T) {
	t.Parallel()
	const group = tm.TimelineID("conv/1")
	ctx := testContext(t, 2*patience)
	lost := start(t, 1)
	c := lost.client()
	devices := []*device{newDevice("alice#phone", group), newDevice("bob#phone", group)}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	send := func(sender string, texts ...string) {
		t.Helper()
		for _, text := range texts {
			_, err := c.Append(ctx, client.Draft{Timeline: group, Sender: sender, Payload: []byte(text)})
			must(err)
		}
	}
	sync := func() {
		t.Helper()
		for _, d := range devices {
			must(d.sync(ctx, c))
		}
	}
	send("alice", "a1", "a2")
	send("bob", "b1")
	_, kept := lost.feedAfter("conv/", "--limit", "2")
	backup := filepath.Join(lost.dir, "backup")
	lost.cli("", "backup", backup)
	send("alice", "a3")
	_, err := c.Revise(ctx, group, 2, client.Content{Payload: []byte("an edit that is lost")})
	must(err)
	send("bob", "b2")
	sync()
	_, ahead := lost.feedAfter("conv/")
	position := c.Position()
	lost.stopAll()

	restored := elsewhere(t, []string{backup})
	restored.startAll()
	c = restored.client()
	send("carol", "c1", "c2", "c3", "c4") // the SeqIds that the devices have stand for other messages
	if _, err := c.Read(ctx, group, client.SessionAt(position)); !errors.Is(err, tm.ErrHistoryChanged) {
		t.Errorf("a read at an old position: %v", err)
	}
	if _, err := c.Ack(client.IfHistoryOf(ctx, position), "bob", client.AckItem{Timeline: group, Read: 5}); !errors.Is(err, tm.ErrHistoryChanged) {
		t.Errorf("an acknowledgement of old messages: %v", err)
	}
	wantFailure(t, restored.tryCLI("", "changes", "--from", ahead), 1, "position is of another history")
	if got, _ := restored.feedAfter("conv/", "--from", kept); strings.Join(got, ",") != "conv/1 appended 3,conv/1 appended 4,conv/1 appended 5,conv/1 appended 6,conv/1 appended 7" {
		t.Errorf("a consumer that had not come to the backup goes on with %q", got)
	}
	sync()
	sync() // what the others appended again
	for _, d := range devices {
		copied := d.timelines[group]
		must(copied.same(ctx, c, group))
		var texts []string
		for _, m := range copied.messages {
			texts = append(texts, string(m.Payload))
		}
		if want := []string{"a1", "a2", "b1", "c1", "c2", "c3", "c4", "a3", "b2"}; !slices.Equal(texts, want) {
			t.Errorf("%s has %q, want %q", d.reader, texts, want)
		}
	}
}
