//go:build gates && fixtures

package compat

import (
	"fmt"
	"strings"
)

// fillTimersAndBlocks writes what came with feature level 20. Its users are in no other conversation
// of the fixture.
func fillTimersAndBlocks(c *cluster, name string) {
	room := roomPrefix + name
	c.cli("participants %s --add gina --add hank --add ivy --messenger --reaction-key like --channel-above 3", room)
	c.cli("append %s root --sender gina", room)
	c.cli("append %s reply --sender hank --tag thread/1 --advance-own-line", room)
	c.cli("append %s --sender ivy --tag react/1/like", room)
	c.cli("append %s expired --sender hank --timer 1s", room)
	eventually(c.t, func() error {
		if page := c.cli("read %s --output jsonl", room); strings.Count(page, "\n") < 5 {
			return fmt.Errorf("no entry records the expiry: %s", page)
		}
		return nil
	})
	c.cli("update %s --timer %v", room, lifetime)
	c.cli("append %s timed --sender hank", room)
	c.cli("dialog %s --user ivy --notify named-mentions --follow-thread 1", room)

	c.cli("participants %s --add gina --add blocked-%s --direct", directPrefix+name, name)
	c.cli("blocks gina --block blocked-%s", name)

	c.cli("participants conv/grown/%s --add gina --add hank --messenger --channel-above 2", name)
	c.cli("participants conv/grown/%s --add ivy", name)
	c.cli("append conv/grown/%s post --sender gina --tag @ivy", name)
}

// questionsOnTimersAndBlocks returns the commands that show what fillTimersAndBlocks has written.
func questionsOnTimersAndBlocks(c *cluster) []string {
	commands := []string{"unread gina hank ivy"}
	if c.Certificates == nil {
		commands = append(commands, "blocks gina") // with authentication, only gina may ask
	}
	for _, user := range []string{"gina", "hank", "ivy"} {
		commands = append(commands, "dialogs "+user+" --previews", "threads "+user+" --previews")
	}
	for _, name := range halves {
		commands = append(commands, "read "+roomPrefix+name+" --without-expired --summaries")
	}
	return commands
}
