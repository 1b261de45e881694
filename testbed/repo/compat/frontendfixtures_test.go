//go:build gates && fixtures

package compat

// fillServed writes what a frontend leaves: removed and returned participants, cursors of devices, an edit that moves a
// message to a thread, and a deleted conversation. Its users are in no other conversation of the fixture.
func fillServed(c *cluster, name string) {
	id := servedPrefix + name
	c.cli("participants %s --add kim --add max --add ned --always-fan-out", id)
	c.cli("append %s early --sender kim", id)
	c.cli("append %s parting --sender max#phone", id)
	c.cli("ack %s --reader max#phone --delivered 2 --read 2", id)
	c.cli("participants %s --remove max --remove ned --add lee", id)
	c.cli("append %s late --sender lee", id)
	c.cli("participants %s --add ned", id)
	c.cli("append %s answer --sender ned", id)
	c.cli("revise %s 4 moved --tag thread/3", id)
	c.cli("ack %s --reader kim --read 2", id)
	c.cli("ack %s --reader kim#phone --delivered 4 --read 3", id)
	c.cli("ack %s --reader kim#laptop --delivered 2 --floor 2", id)

	c.cli("participants conv/deleted/%s --add kim --add max --messenger", name)
	c.cli("append conv/deleted/%s gone --sender kim", name)
	c.cli("delete conv/deleted/%s --yes", name)
}

// questionsOnServed returns the commands that show what fillServed has written.
func questionsOnServed() []string {
	commands := []string{"unread kim lee max ned"}
	for _, user := range []string{"kim", "lee", "max", "ned"} {
		commands = append(commands, "dialogs "+user+" --previews")
	}
	return commands
}
