//go:build gates && fixtures

package compat

import "strings"

// fillDialogsAndTags writes tags, a lifetime, each setting of a dialog and an erased user.
// Only erin and frank mute, because wantDialogs expects the badges of the other users to count everything.
func fillDialogsAndTags(c *cluster, name string) {
	id := taggedPrefix + name
	erased := erasedPrefix + name
	c.cli("participants %s --add alice --add bob --add erin --add %s --always-fan-out --readers-react "+
		"--moderators-mention-all", id, erased)
	c.cli(appendRoot, id)
	// Only a UUID in lower case is stored in the short form.
	c.cli("append %s reply --sender alice --tag thread/1 --tag @bob --message-id %s", id, strings.ToUpper(rootID))
	c.cli("append %s everybody --sender alice --tag thread/1 --tag @all", id)
	c.cli("append %s private --sender %s --tag thread/1 --tag @erin", id, erased)
	c.cli("append %s picture --sender bob --tag link", id)
	c.cli("revise %s 5 film --tag media", id)
	for _, user := range []string{"alice", "bob", "erin", erased} {
		c.cli("append %s --sender %s --tag react/1/like", id, user)
	}
	c.cli("append %s --sender alice --tag unreact/1/like", id)
	c.cli("participants %s --add frank --history all --mark-read", id)
	c.cli("update %s --lifetime %v", id, lifetime)

	c.cli("dialog %s --user bob --pin --set folder=home", id)
	c.cli("dialog %s --user erin --pin --mute-until 2100-01-01T00:00:00Z --mark-unread --set folder=work "+
		"--read-tag thread/1 --up-to 2", id)
	c.cli("dialog %s --user frank --mute --hide", id)
	c.cli("dialog %s --user %s --mute", id, erased)
	c.cli("erase-user %s --yes", erased)
}

// questionsOnDialogsAndTags returns the commands that show what fillDialogsAndTags has written.
func questionsOnDialogsAndTags() []string {
	commands := []string{"changes --dialogs --inboxes --participants", "unread alice bob carol erin frank"}
	for _, user := range []string{"bob", "erin", "frank"} {
		commands = append(commands, "dialogs "+user+" --hidden --previews")
	}
	for _, name := range halves {
		id := taggedPrefix + name
		commands = append(commands,
			"dialogs "+erasedPrefix+name+" --hidden",
			"get "+id+" --message-id "+rootID,
			"get "+id+" --message-id "+strings.ToUpper(rootID),
			"read "+id+" --tag thread/1 --tag media",
			"read "+id+" --without-replies --without-reactions --summaries",
			"tags "+id+" --tag thread/1 --tag link --tag media --tag @all --tag @erin --summary 1 --reader erin",
		)
	}
	return commands
}
