//go:build gates

package compat

import (
	"fmt"
	"testing"
)

// Quiet reactions do not reach a user's inbox, and a removed user cannot pull them. Released devices still store the
// posts that follow them.
func TestReleasedDevicesKeepThePostsAfterQuietReactions(t *testing.T) {
	t.Parallel()
	c := describe(t, today(t), today(t), 1)
	c.start()
	_, gateway := c.startGateway()
	allDialogs(t, c.sdk(), "bob")
	devices := map[string]puppet{}
	for store, build := range devicePrograms {
		devices[store] = c.startPuppet(build(t, sources(t, Baseline())), store, gateway)
	}
	wantTexts := func(want string) {
		eventually(t, func() error {
			for name, device := range devices {
				if got := device.do(t, "conv/1", "texts 100"); got != want {
					return fmt.Errorf("%s has %q, want %q", name, got, want)
				}
			}
			return nil
		})
	}
	likeAndPost := func(text string) {
		c.cli("append conv/1 --sender alice --tag react/1/%s", text)
		c.cli("append conv/1 %s --sender alice", text)
	}
	c.cli("participants conv/1 --add alice --add bob --messenger")
	c.cli("append conv/1 a --sender alice")
	wantTexts("a")
	likeAndPost("b")
	wantTexts("ab")

	for _, device := range devices {
		device.do(t, "conv/1", "online 0")
	}
	likeAndPost("c")
	likeAndPost("d")
	c.cli("participants conv/1 --remove bob")
	for _, device := range devices {
		device.do(t, "conv/1", "online 1")
	}
	wantTexts("abcd")
}
