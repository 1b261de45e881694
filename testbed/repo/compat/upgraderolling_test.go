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
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"tidemark/client"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
)

// rushTime must outlast the upgrade, also on a busy machine.
const rushTime = 90 * time.Second

// A messenger of the latest release is upgraded in the order of docs/operate/upgrade.md, while devices chat and a
// frontend serves its users. Both have the tree's SDKs. Each fails unless every message arrives once and in order.
func TestRollingUpgrade(t *testing.T) {
	old := released(t, Baseline())
	installed := filepath.Join(t.TempDir(), "tidemark")
	check(t, os.Symlink(old, installed))
	c, rushFlags := startMessenger(t, installed)
	sdk := c.sdk()
	gateway, url := c.startGateway()
	h := c.startNotifier(installed)
	c.notify(sdk, "reader")
	h.awaitLast("reader", "undelivered, badge 1")
	appendUUIDs(t, sdk, 2)
	web := c.startFrontend(old)
	awaitRush := c.startRush(append(rushFlags, "--gateway-urls", url))
	began := time.Now()
	step := func(name string) {
		t.Logf("%v: %s; the frontend has sent %d messages", time.Since(began).Round(time.Second), name, web.awaitMore())
	}
	step("all servers run the release")

	check(t, errors.Join(os.Remove(installed), os.Symlink(today(t), installed)))
	check(t, gateway.Stop(within(t)))
	must(c.StartGateway(within(t), gateway.Listen, gateway.AdminListen))(t)
	check(t, h.Stop(within(t)))
	h = c.startNotifier(installed)
	c.notify(sdk, "between")
	h.awaitLast("between", "undelivered, badge 1")
	step("upgraded the gateway and the hook server")

	for _, node := range c.followersThenLeader(sdk) {
		check(t, node.Stop(within(t)))
		c.start()
		step("upgraded " + node.ID)
	}
	eventually(t, func() error { // the new grants wait for the feature level
		if r := try(t, c.dir, nil, c.client, append(c.flags(), strings.Fields(grantFrontend)...)...); r.status != 0 {
			return fmt.Errorf("%s: %s", grantFrontend, r.stderr)
		}
		return nil
	})
	step("granted frontend again")
	web.wantRemovedUserToBeRefused()

	check(t, c.followersThenLeader(sdk)[len(c.Nodes)-1].Kill())
	c.start()
	step("killed the leader")
	if time.Since(began) > rushTime {
		t.Errorf("the load of %v has ended before the upgrade", rushTime)
	}
	awaitRush()
	web.stopAndVerify(sdk)

	appendUUIDs(t, sdk, 4)
	c.cli("ack %sreader --reader reader --read 1", livePrefix)
	h.awaitLast("reader", "withdrawn, badge 0")
	t.Log(c.cli("audit --state --output jsonl"))
	check(t, h.Stop(within(t)))
	c.stopAndCheck()
}

func (c *cluster) followersThenLeader(sdk *client.Client) []*localcluster.Node {
	var leader *localcluster.Node
	eventually(c.t, func() error {
		status, err := sdk.Cluster().Status(within(c.t))
		if leader = c.Node(status.GetLeaderId()); leader == nil {
			return errors.Join(err, errors.New("there is no leader"))
		}
		return nil
	})
	followers := slices.DeleteFunc(slices.Clone(c.Nodes), func(n *localcluster.Node) bool { return n == leader })
	return append(followers, leader)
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
