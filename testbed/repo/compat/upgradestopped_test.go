//go:build gates && long

package compat

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/localcluster"
)

// livePrefix has the conversations of the load and of the hook.
const livePrefix = "conv/live/"

var lastWithoutDialogs = Releases[2]

// The stopped nodes of a messenger without dialogs are upgraded, and lose their leader while that reconciles the older
// data.
func TestUpgradeOfStoppedNodesToDialogs(t *testing.T) {
	installed := filepath.Join(t.TempDir(), "tidemark")
	check(t, os.Symlink(released(t, lastWithoutDialogs), installed))
	c, _ := startMessenger(t, installed)
	sdk := c.sdk()
	writeDrift(t, sdk)
	h := c.startNotifier(installed)
	for _, user := range []string{"reader", "leaver"} {
		c.notify(sdk, user)
		h.awaitLast(user, "undelivered, badge 1")
	}
	c.cli("participants %sleaver --remove leaver", livePrefix) // the release withdraws nothing for that
	appendUUIDs(t, sdk, 2)
	check(t, h.Stop(within(t)))
	c.notify(sdk, "waiter")

	check(t, c.Stop(within(t)))
	check(t, errors.Join(os.Remove(installed), os.Symlink(today(t), installed)))
	for _, node := range c.Nodes {
		check(t, node.Start())
	}
	c.killReconcilingLeader(sdk)
	h = c.startNotifier(installed)
	appendUUIDs(t, sdk, 4) // the timeline now has ids in both forms
	appendUUIDs(t, sdk, 4)

	c.cli("ack %sreader --reader reader --read 1", livePrefix)
	h.awaitLast("reader", "withdrawn, badge 0")
	h.awaitLast("waiter", "undelivered, badge 1")
	wantDriftRepaired(t, sdk)
	t.Log(c.cli("audit --state --output jsonl"))
	h.awaitLast("leaver", "withdrawn, badge 0")
	check(t, h.Stop(within(t)))
	c.stopAndCheck()
}

// A member that stays down does not keep the others from serving. If it returns with a program that is too old, it
// stops and says why.
func TestUpgradeOfKilledNodes(t *testing.T) {
	for _, upgraded := range []int{3, 2} {
		t.Run(fmt.Sprint(upgraded, " of 3"), func(t *testing.T) {
			installed := filepath.Join(t.TempDir(), "tidemark")
			install := func(binary string) {
				_ = os.Remove(installed) // there is none at first
				check(t, os.Symlink(binary, installed))
			}
			old := released(t, Releases[4])
			install(old)
			c := describe(t, installed, today(t), 3)
			c.start()
			sdk := c.sdk()
			appendUUIDs(t, sdk, 2)
			check(t, c.KillAll())

			install(today(t))
			for _, node := range c.Nodes[:upgraded] {
				check(t, node.Start())
			}
			appendUUIDs(t, sdk, 4)
			for _, node := range c.Nodes[upgraded:] {
				install(old)
				check(t, node.Start())
				eventually(t, func() error {
					if log := node.Log(); !strings.Contains(log, "feature level 21") {
						return fmt.Errorf("the node of 0.5 has not stopped at the new level:\n%s", log)
					}
					return nil
				})
				_ = node.Kill() // it may have ended
				install(today(t))
				check(t, node.Start())
			}
			check(t, c.WaitReady(within(t)))
			appendUUIDs(t, sdk, 5)
			c.stopAndCheck()
		})
	}
}

// appendUUIDs appends or retries the first messages of one timeline.
func appendUUIDs(t *testing.T, sdk *client.Client, last tidemark.SeqID) {
	for seq := tidemark.SeqID(1); seq <= last; seq++ {
		id := tidemark.MessageID(fmt.Sprintf("00000000-0000-4000-8000-%012d", uint64(seq)))
		if got := must(sdk.Append(within(t), client.Draft{Timeline: "retried", ID: id}))(t); got.SeqID != seq {
			t.Errorf("%s is message %d", id, got.SeqID)
		}
	}
}

var (
	reconcilingLine = regexp.MustCompile(`making dialogs of older data.*`)
	// wellUnderWay matches the refusal of a node that has reconciled a hundred timelines or more.
	wellUnderWay = regexp.MustCompile(`has done \d{3,} of \d+`)
)

// killReconcilingLeader returns when another node has finished that work, and the killed one is back.
func (c *cluster) killReconcilingLeader(sdk *client.Client) {
	t := c.t
	var leader *localcluster.Node
	eventually(t, func() error {
		for _, leader = range c.Nodes {
			if reconcilingLine.MatchString(leader.Log()) {
				return nil
			}
		}
		return errors.New("no node reconciles")
	})
	eventually(t, func() error {
		_, answer, err := leader.HTTPGet(within(t), "/v1/dialogs?user=alice&page_size=1")
		if !wellUnderWay.MatchString(answer) {
			return errors.Join(err, fmt.Errorf("the leader answers %s", answer))
		}
		return nil
	})
	check(t, leader.Kill())
	t.Logf("killed %s after: %s", leader.ID, reconcilingLine.FindString(leader.Log()))
	allDialogs(t, sdk, "alice")
	next := slices.IndexFunc(c.Nodes, func(n *localcluster.Node) bool {
		return n != leader && reconcilingLine.MatchString(n.Log())
	})
	if next < 0 {
		t.Fatal("the leader had finished before it was killed")
	}
	t.Logf("%s has continued: %s", c.Nodes[next].ID, reconcilingLine.FindString(c.Nodes[next].Log()))
	check(t, leader.Start())
	check(t, c.WaitReady(within(t)))
}

func (c *cluster) startNotifier(binary string, flags ...string) *hook {
	flags = append(flags, "--endpoints", strings.Join(c.Endpoints()[1:], ","),
		"--prefix", livePrefix, "--events", "undelivered", "--undelivered-after", "1s")
	return c.startHook(binary, func([]byte) bool { return true }, flags...)
}

// notify writes to a new user, in a conversation of its name.
func (c *cluster) notify(sdk *client.Client, user string) {
	c.cli("participants %s --add %s", livePrefix+user, user)
	check(c.t, say(within(c.t), sdk, tidemark.TimelineID(livePrefix+user), "hello"))
}

// awaitLast waits for the type of a user's last event that is no mere badge, and for its last badge.
func (h *hook) awaitLast(user, want string) {
	h.c.t.Helper()
	eventually(h.c.t, func() error {
		h.mu.Lock()
		defer h.mu.Unlock()
		var kind, badge any
		for _, event := range h.events {
			if event["type"] == "gap" {
				h.c.t.Fatalf("the hook has sent %v", event)
			}
			if event["user"] != user {
				continue
			}
			if badge = event["badge"]; event["type"] != "badge" {
				kind = event["type"]
			}
		}
		if got := fmt.Sprintf("%v, badge %v", kind, badge); got != want {
			return fmt.Errorf("the last event of %s is %q, want %q", user, got, want)
		}
		return nil
	})
}
