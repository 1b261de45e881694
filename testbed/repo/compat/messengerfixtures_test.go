//go:build gates && fixtures

package compat

import (
	"bytes"
	"fmt"
	"strings"
)

// fillImports imports the exports of other systems, and then changes their participants. It returns the files.
func fillImports(c *cluster) []string {
	output(c.t, c.dir, "cp", "-R", inTree(c.t, "internal", "exchange", "chats", "testdata"), sourcesDirectory)
	for format := range imports {
		c.importSource(c.dir, format)
	}
	c.cli("participants conv/old/slack/C01 --remove U02")
	c.cli("participants conv/old/mattermost/acme/town-square --add alice --role reader")
	return []string{sourcesDirectory}
}

// fillMessenger writes participants with each role and setting, and a timeline with runs and garbage in the archive.
func fillMessenger(c *cluster, name string) {
	group := "conv/group/" + name
	c.cli("participants %s --add alice --role moderator --private-read-marks", group)
	c.cli("participants %s --add bob --add dave", group)
	c.cli("append %s early --sender bob --fan-out --advance-sender-cursor", group)
	c.cli("participants %s --add carol --role reader --message joined --sender alice", group)
	c.cli("participants %s --remove dave", group)
	c.cli("append %s late --sender alice --fan-out", group)
	c.cli("append %s 👍 --sender bob --fan-out --attribute tidemark.silent=", group)
	c.cli("participants conv/channel/%s --add carol --fan-out=false", name)
	c.cli("append conv/channel/%s news --sender alice", name)

	old := "conv/old/" + name
	c.cli("participants %s --add alice --add bob", old)
	for _, body := range []string{"first", "second", "third", "fourth", "fifth"} {
		c.cli("append %s %s --sender alice --message-id %[2]s --attribute k=v --fan-out", old, body)
	}
	c.cli("revise %s 2 edited", old)
	c.cli("append %s last --sender bob --fan-out", old)
	archiveAll(c, old, 6)
	c.cli("redact %s 3", old) // This thaws the run, and its object becomes garbage.
	c.cli("append %s hot --sender bob --fan-out", old)
	archiveAll(c, old, 8)
}

// archiveAll waits until so many entries of the timeline are archived, and then stops the archiving.
func archiveAll(c *cluster, timeline string, entries int) {
	c.cli("policy set conv/old/ --archive-after 1s --keep-hot 1")
	eventually(c.t, func() error {
		report := c.cli("archive verify %s --output jsonl", timeline)
		if !strings.Contains(report, fmt.Sprintf(`"entries":"%d"`, entries)) {
			return fmt.Errorf("%s is not archived: %s", timeline, report)
		}
		return nil
	})
	c.cli("policy set conv/old/ --archive-after 876000h --keep-hot 1")
}

// fillHook leaves a hook that has sent all events so far, and keeps one of them as refused.
func fillHook(c *cluster) {
	c.cli("append %s x", refusedTimeline)
	c.cli("append conv/heard x")
	h := c.startHook(c.client, func(body []byte) bool { return !bytes.Contains(body, []byte(refusedTimeline)) })
	h.await("conv/heard")
	check(c.t, h.Stop(within(c.t)))
}
