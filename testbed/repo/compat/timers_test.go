//go:build gates

package compat

import (
	"slices"
	"strings"

	"tidemark/client"
)

// Each of the halves has a group with the settings of a messenger, and a direct conversation whose users have a block.
const (
	roomPrefix   = "conv/room/"
	directPrefix = "conv/direct/"
)

// hasTimers reports whether a release has timers, collapsed threads, levels of notifications, blocks and channels.
func hasTimers(release Commit) bool { return slices.Index(Releases, release) >= 4 }

// wantTimersAndBlocksToContinue checks that the timer, the followers, the limits and the blocks of the release govern
// new writes.
func wantTimersAndBlocksToContinue(c *cluster) {
	c.t.Helper()
	sdk := c.sdk()
	for _, name := range halves {
		room := roomPrefix + name
		c.cli("append %s later --sender hank --tag thread/1 --message-id later", room)
		c.wantPrinted("get "+room+" --message-id later", `"expires_at"`)
		c.wantPrinted("threads gina --timeline "+room, `"unread":"2"`)
		c.wantRefused("append "+room+" --sender hank --tag react/1/other", "reaction")
		c.cli("participants %s --add jack", room)
		page := must(sdk.ListDialogs(within(c.t), "jack", "", client.DialogPrefix(room), client.DialogPreviews()))(c.t)
		if len(page.Dialogs) != 1 || !page.Dialogs[0].Channel {
			c.t.Errorf("the fourth participant has %+v, want a channel", page.Dialogs)
		}
		c.cli("verify %s", room)

		c.wantRefused("append "+directPrefix+name+" hello --sender blocked-"+name, "cannot be delivered")
	}
}

// wantRefused runs a command, and fails the test unless the command fails with an error that has the text.
func (c *cluster) wantRefused(command, text string) {
	c.t.Helper()
	r := try(c.t, c.dir, nil, c.client, append(c.flags(), strings.Fields(command)...)...)
	if r.status != 1 || !strings.Contains(r.stderr, text) {
		c.t.Errorf("%s: exit status %d, want 1 and %q: %s%s", command, r.status, text, r.stdout, r.stderr)
	}
}
