//go:build gates

package compat

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/testbed/localcluster"
)

// sdk returns a client of the admin.
func (c *cluster) sdk() *client.Client {
	var credentials signin.Credentials
	if c.Certificates != nil {
		credentials = c.Certificates.AsAdmin
	}
	sdk := must(credentials.Client(c.Endpoints()))(c.t)
	c.t.Cleanup(func() { sdk.Close() })
	return sdk
}

// allDialogs waits until the cluster has dialogs, and returns those of a user.
func allDialogs(t *testing.T, sdk *client.Client, user tidemark.Principal) (page client.DialogPage) {
	t.Helper()
	eventually(t, func() (err error) {
		page, err = sdk.ListDialogs(within(t), user, "", client.HiddenDialogs(), client.DialogPageSize(1000))
		return err
	})
	return page
}

// wantDialogs checks that the dialogs of each user are the cursors and the roles that the release has listed.
func (f *fixture) wantDialogs(c *cluster) {
	t, sdk, compared := c.t, c.sdk(), 0
	for _, user := range []string{"alice", "bob", "carol"} {
		var cursors []struct {
			Timeline tidemark.TimelineID
			Read     json.Number `json:"read_seq_id"`
			Floor    json.Number `json:"floor_seq_id"`
			Unread   json.Number
		}
		check(t, json.Unmarshal(f.answers["cursors --by-activity --reader "+user+" --output jsonl"], &cursors))
		const format = "role %q, read %v, floor %v, unread %v"
		got, want := map[tidemark.TimelineID]string{}, map[tidemark.TimelineID]string{}
		var unread int64
		for _, k := range cursors {
			if k.Timeline.HasDialogs() {
				role := f.roleOf(t, user, k.Timeline)
				want[k.Timeline] = fmt.Sprintf(format, role, k.Read, cmp.Or(k.Floor, "0"), k.Unread)
				unread += must(k.Unread.Int64())(t)
			}
		}
		page := allDialogs(t, sdk, tidemark.Principal(user))
		for _, d := range page.Dialogs {
			role := ""
			if d.Role != 0 {
				role = d.Role.String()
			}
			got[d.Timeline] = fmt.Sprintf(format, role, d.Read, d.Floor, d.Unread)
		}
		if !maps.Equal(got, want) || page.Totals.Badge != uint64(unread) {
			t.Errorf("%s has the badge %d and %v; want %d and %v", user, page.Totals.Badge, got, unread, want)
		}
		compared += len(want)
	}
	if compared == 0 {
		t.Error("the fixture has no cursors of users")
	}
}

func (f *fixture) roleOf(t *testing.T, user string, id tidemark.TimelineID) string {
	var participants []struct{ User, Role string }
	if answer, found := f.answers["participants "+string(id)+" --output jsonl"]; found {
		check(t, json.Unmarshal(answer, &participants))
	}
	for _, p := range participants {
		if p.User == user {
			return p.Role
		}
	}
	return ""
}

// puppet is the process of a device that obeys commands; see testdata/device/main.go.
type puppet struct {
	commands io.Writer
	answers  *bufio.Reader
}

func (c *cluster) startPuppet(program []string, name, gateway string) puppet {
	t := c.t
	cmd := exec.CommandContext(t.Context(), program[0], slices.Concat(program[1:], []string{"obey", name, gateway})...)
	cmd.Dir = c.dir
	cmd.Stderr = t.Output()
	p := puppet{must(cmd.StdinPipe())(t), bufio.NewReader(must(cmd.StdoutPipe())(t))}
	check(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the context has killed it
	return p
}

// do returns what the device then shows of the conversation.
func (p puppet) do(t *testing.T, conversation, command string) string {
	must(fmt.Fprintln(p.commands, conversation, command))(t)
	return strings.TrimSpace(must(p.answers.ReadString('\n'))(t))
}

// A user has devices of the last release and of the tree, in Go and in TypeScript.
// What one of them does shows on all others and in the cluster, without a reconnect. That also holds while only the
// gateway or only the nodes are upgraded.
func TestDevicesOfTheLastReleaseShareDialogs(t *testing.T) {
	t.Parallel()
	t.Run("new servers", func(t *testing.T) { testSharedDialogs(t, today(t), today(t)) })
	old := released(t, Baseline())
	t.Run("old gateway", func(t *testing.T) { testSharedDialogs(t, today(t), old) })
	t.Run("old nodes", func(t *testing.T) { testSharedDialogs(t, old, today(t)) })
}

func testSharedDialogs(t *testing.T, nodes, gatewayProgram string) {
	c := describe(t, nodes, today(t), 1)
	c.start()
	at := must(localcluster.FreeAddresses(2))(t)
	process := must(localcluster.StartGateway(within(t), gatewayProgram, c.dir, "g1", at[0], at[1],
		"--endpoints", c.Nodes[0].Listen))(t)
	defer process.Kill()
	gateway := c.url(at[0])
	sdk, devices := c.sdk(), map[string]puppet{}
	allDialogs(t, sdk, "bob")
	for store, build := range devicePrograms {
		devices["new-"+store] = c.startPuppet(build(t, inTree(t)), "new-"+store, gateway)
		devices["old-"+store] = c.startPuppet(build(t, sources(t, Baseline())), "old-"+store, gateway)
	}
	for actor, acting := range devices {
		id := "conv/" + actor
		c.cli("participants %s --add alice --add bob", id)
		for _, step := range []struct {
			command       string
			read, unread  int
			muted, hidden bool
		}{
			{command: "append", unread: 1},
			{command: "append", unread: 2},
			{command: "read 2", read: 2},
			{command: "unread 2", read: 1, unread: 1},
			{command: "mute 1", read: 1, unread: 1, muted: true},
			{command: "hide 0", read: 1, muted: true, hidden: true},
			{command: "append", read: 1, unread: 1, muted: true},
			{command: "mute 0", read: 1, unread: 1},
			{command: "clear 0", read: 1},
			{command: "open 0", read: 1},
			{command: "burst 10", read: 1},
			{command: "append", read: 1, unread: 1},
			{command: "read 14", read: 14},
		} {
			if step.command == "append" {
				c.cli("append %s hello --sender alice --fan-out", id)
			} else {
				acting.do(t, id, step.command)
			}
			const format = "read %d, unread %d, muted %v, hidden %v"
			want := fmt.Sprintf(format, step.read, step.unread, step.muted, step.hidden)
			eventually(t, func() error {
				page := must(sdk.ListDialogs(within(t), "bob", "", client.HiddenDialogs(), client.DialogPrefix(id)))(t)
				d := page.Dialogs[0]
				shown := map[string]string{"cluster": fmt.Sprintf(format, d.Read, d.Unread, d.Muted, d.Hidden)}
				for name, device := range devices {
					shown[name] = device.do(t, id, "show 0")
				}
				if maps.DeleteFunc(shown, func(_, got string) bool { return got == want }); len(shown) > 0 {
					return fmt.Errorf("after %q of %s: got %q, want %q", step.command, actor, shown, want)
				}
				return nil
			})
		}
		var burst string
		for m, err := range sdk.Messages(within(t), tidemark.TimelineID(id)) {
			if check(t, err); m.Sender == "bob#"+actor {
				burst += string(m.Payload)
			}
		}
		if burst != "0123456789" {
			t.Errorf("the burst of %s has become %q", actor, burst)
		}
	}
}
