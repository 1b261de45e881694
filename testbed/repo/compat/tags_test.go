//go:build gates

package compat

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	// Each of the halves has one conversation with tags and one erased user. Their names have these prefixes.
	taggedPrefix = "conv/tagged/"
	erasedPrefix = "erased-"
	// appendRoot appends the first message of such a conversation. It has two replies, and bob and erin like it.
	appendRoot = "append %s root --sender alice --tag link --client-time 2020-01-01T00:00:00Z --message-id " + rootID
	rootID     = "0190a1b2-c3d4-7e5f-8a6b-7c8d9e0f1a2b"
	// lifetime outlasts the fixtures.
	lifetime = 90 * 365 * 24 * time.Hour
)

// halves name the data of a fixture that is in tables, and the data that is only in the Raft log.
var halves = []string{"flushed", "replayed"}

// hasTags reports whether a release has dialogs, tags, lifetimes, and jobs that erase users.
func hasTags(release Commit) bool { return slices.Index(Releases, release) >= 3 }

// wantPrinted runs a command, and fails the test unless its output has each text.
func (c *cluster) wantPrinted(command string, texts ...string) {
	c.t.Helper()
	printed := c.cli("%s --output jsonl", command)
	for _, text := range texts {
		if !strings.Contains(printed, text) {
			c.t.Errorf("%s does not print %s: %s", command, text, printed)
		}
	}
}

// wantTagsToContinue checks that new writes build on the ids, reactions, threads and settings of the release.
func wantTagsToContinue(c *cluster, release Commit) {
	c.t.Helper()
	wantLifetimes(c)
	for _, name := range halves {
		id := taggedPrefix + name
		c.wantPrinted(fmt.Sprintf(appendRoot, id), `"seq_id":"1"`, `"duplicate":true`)
		c.cli("append %s --sender bob --tag react/1/like", id)
		c.cli("append %s --sender erin --tag unreact/1/like", id)
		c.cli("append %s again-%s --sender alice --tag thread/1", id, name)
		c.wantPrinted("tags "+id+" --summary 1", `"key":"like","count":"1"`, `"replies":{"count":"3"`)
		// The append has asked for no fan-out, and frank had hidden the conversation.
		c.wantPrinted("read inbox/erin --all", "again-"+name)
		c.wantPrinted("dialogs frank --prefix "+id, `"muted":true`, `"unread":"1"`)
		wantRepliesToStay(c, release, id)
		c.cli("verify %s", id)

		_, erasure, err := c.Nodes[0].HTTPGet(within(c.t), "/v1/erasures?user="+erasedPrefix+name)
		if err != nil || !strings.Contains(erasure, "USER_ERASURE_STATE_DONE") {
			c.t.Errorf("the erasure of %s is %s, %v", erasedPrefix+name, erasure, err)
		}
	}
}

// wantRepliesToStay edits one reply of the release without its tags, and recalls another. A release without timers
// has stored the thread of each as a tag alone.
func wantRepliesToStay(c *cluster, release Commit, id string) {
	c.t.Helper()
	c.cli("revise %s 2 corrected --tag link", id)
	c.cli("redact %s 3", id)
	type message struct {
		SeqID  int `json:"seq_id,string"`
		Thread int `json:"thread_seq_id,string"`
		Body   string
	}
	thread := []message{{2, 1, "corrected"}, {3, 1, ""}, {4, 1, ""}}
	mainLine := []message{{1, 0, "root"}, {5, 0, "film"}}
	if !hasTimers(release) {
		// The release itself has taken message 4 out of the thread, when it erased its sender.
		thread = thread[:2]
		mainLine = slices.Insert(mainLine, 1, message{4, 0, ""})
	}
	for selection, want := range map[string][]message{
		fmt.Sprint("--tag thread/1 --limit ", len(thread)):      thread,
		fmt.Sprint("--without-replies --limit ", len(mainLine)): mainLine,
	} {
		var page struct{ Messages []message }
		check(c.t, json.Unmarshal([]byte(c.cli("read %s --from 1 %s", id, selection)), &page))
		if !slices.Equal(page.Messages, want) {
			c.t.Errorf("%s with %s has %+v, want %+v", id, selection, page.Messages, want)
		}
	}
	c.wantPrinted("tags "+id+" --summary 1", `"replies":{"count":"2"`)
}

func wantLifetimes(c *cluster) {
	c.t.Helper()
	for _, name := range halves {
		c.wantPrinted("timelines "+taggedPrefix+name, fmt.Sprintf(`"tidemark.lifetime":"%.0f"`, lifetime.Seconds()))
	}
}

// wantOfflineChanges checks that the cluster has the pin and the reaction that a released device has stored offline.
func wantOfflineChanges(c *cluster) {
	c.t.Helper()
	c.wantPrinted("dialog conv/replayed --user bob", `"pinned":true`)
	c.wantPrinted("tags conv/replayed --tag react/5/offline", `"count":"1"`)
}
