//go:build gates && long

package compat

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/child"
	"tidemark/internal/testbed/localcluster"
)

const (
	// rushTime must outlast the upgrade, also on a busy machine.
	rushTime = 5 * time.Minute
	// livePrefix has the conversations of the load and of the hook.
	livePrefix = "conv/live/"
)

// A messenger without dialogs is upgraded server by server during rush hour, and loses its leader while that reconciles
// the older data. The load fails unless each message arrives once and in order.
func TestRollingUpgradeToDialogs(t *testing.T) {
	installed := filepath.Join(t.TempDir(), "tidemark")
	check(t, os.Symlink(released(t, lastWithoutDialogs), installed))
	c, rushFlags := startMessenger(t, installed)
	sdk := c.sdk()
	gateway, url := c.startGateway()
	writeDrift(t, sdk)
	h := c.startNotifier(installed)
	for _, user := range []string{"reader", "leaver"} {
		c.notify(sdk, user)
		h.awaitLast(user, "undelivered, badge 1")
	}
	c.cli("participants %sleaver --remove leaver", livePrefix) // the release withdraws nothing for that
	appendUUIDs(t, sdk, 2)

	awaitRush := c.startRush(append(rushFlags, "--gateway-urls", url))
	began := time.Now()
	check(t, errors.Join(os.Remove(installed), os.Symlink(today(t), installed)))
	c.restartNodes(sdk)
	c.killReconcilingLeader(sdk)
	check(t, gateway.Stop(within(t)))
	must(c.StartGateway(within(t), gateway.Listen, gateway.AdminListen))(t)
	check(t, h.Stop(within(t)))
	c.notify(sdk, "waiter")
	h = c.startNotifier(installed)
	wantWithinRush(t, began)
	awaitRush()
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

func wantWithinRush(t *testing.T, began time.Time) {
	took := time.Since(began)
	if t.Logf("the upgrade took %v", took); took > rushTime*3/4 {
		t.Errorf("the load of %v may have ended before the upgrade", rushTime)
	}
}

// stopAndCheck stops the cluster, and checks the data directory of each node.
func (c *cluster) stopAndCheck() {
	t := c.t
	check(t, c.Stop(within(t)))
	for _, node := range c.Nodes {
		t.Log(c.cli("check --data-dir %s --output jsonl", node.DataDir))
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

// restartNodes restarts the followers, and then the leader. It does not wait for the last one to be ready.
func (c *cluster) restartNodes(sdk *client.Client) {
	t := c.t
	leader := c.Node(must(sdk.Cluster().Status(within(t)))(t).GetLeaderId())
	followers := slices.DeleteFunc(slices.Clone(c.Nodes), func(n *localcluster.Node) bool { return n == leader })
	for _, node := range append(followers, leader) {
		check(t, c.WaitReady(within(t)))
		check(t, node.Stop(within(t)))
		check(t, node.Start())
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

// startRush returns when the users write. The result waits for the load to end well.
func (c *cluster) startRush(flags []string) (await func()) {
	t := c.t
	var metrics []string
	for _, node := range c.Nodes {
		metrics = append(metrics, c.keepMetrics(node))
	}
	log := filepath.Join(c.dir, "rush.log")
	rush := must(child.Start("rush", log, exec.Command(c.client, slices.Concat(flags, []string{
		"--users", "100", "--online", "50", "--conversations", "8", "--rates", "20", "--duration", rushTime.String(),
		"--conversation-prefix", livePrefix, "--http", strings.Join(metrics, ","),
	})...), nil))(t)
	t.Cleanup(func() {
		check(t, rush.Kill())
		t.Logf("%s", must(os.ReadFile(log))(t))
	})
	ctx, cancel := context.WithTimeout(t.Context(), commandTimeout)
	t.Cleanup(cancel)
	check(t, rush.WaitReady(ctx, func(context.Context) error {
		if !strings.Contains(string(must(os.ReadFile(log))(t)), "messages in flight") {
			return errors.New("the users do not write yet")
		}
		return nil
	}))
	return func() { check(t, rush.WaitSuccess(ctx)) }
}

// keepMetrics returns the address of a proxy that repeats a node's last answers while that is down. The load would end
// at a node that it cannot measure.
func (c *cluster) keepMetrics(node *localcluster.Node) string {
	var mu sync.Mutex
	last := map[string]string{}
	proxy := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if status, body, err := node.HTTPGet(r.Context(), r.RequestURI); err == nil && status == http.StatusOK &&
			len(body) > len(last[r.RequestURI])/2 { // a node that starts has few metrics
			last[r.RequestURI] = body
		}
		_, _ = io.WriteString(w, last[r.RequestURI]) // the load reports a broken connection
	}))
	files := must(c.Certificates.IssueNode("metrics-"+node.ID, []string{"127.0.0.1"}, time.Hour))(c.t)
	proxy.TLS = &tls.Config{Certificates: []tls.Certificate{must(tls.LoadX509KeyPair(files.Cert, files.Key))(c.t)}}
	proxy.StartTLS()
	c.t.Cleanup(proxy.Close)
	return proxy.Listener.Addr().String()
}
