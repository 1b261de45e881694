//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tm "tidemark"
	"tidemark/client"
	layer "tidemark/device"
	"tidemark/testbed/must"
)

const siteChat = "conv/site"

// sitePhone is a device in siteChat.
type sitePhone struct {
	*layer.Device
	t    *testing.T
	sent []string
}

func openSitePhone(p *production, name string, gateways ...string) *sitePhone {
	d := must.Get(layer.Open(layer.Options{
		Config: layer.Config{User: "user:" + name, Device: "phone"}, Store: new(layer.Memory),
		Dial:  layer.WebSocket(&http.Client{Transport: &http.Transport{TLSClientConfig: p.tls()}}, gateways...),
		Token: func(context.Context) (string, error) { return p.token(name), nil },
	}))
	p.t.Cleanup(d.Close)
	orFail(p.t, d.Follow(siteChat, layer.OnScreen))
	return &sitePhone{Device: d, t: p.t}
}

func (p *sitePhone) send(n int) {
	for range n {
		p.sent = append(p.sent, must.Get(p.Send(siteChat, layer.Content{Type: "text", Payload: []byte("hello")})))
	}
}

// await returns the first screen for which done holds. No screen may show a message twice.
func (p *sitePhone) await(done func(ids []string, pending []layer.Operation) bool) (ids []string, _ []layer.Operation) {
	p.t.Helper()
	var w layer.Window
	for w = range p.Window(testContext(p.t, 4*patience), siteChat, 0, 500) {
		ids = nil
		for _, m := range w.Messages {
			id := m.GetMessageId()
			pending := slices.ContainsFunc(w.Pending, func(o layer.Operation) bool { return o.ID == id })
			if pending || slices.Contains(ids, id) {
				p.t.Fatalf("the device shows %s twice", id)
			}
			if m.GetType() == "text" {
				ids = append(ids, id)
			}
		}
		if done(ids, w.Pending) {
			return ids, w.Pending
		}
	}
	p.t.Fatalf("the device stays at %d messages, with the outbox %+v", len(ids), w.Pending)
	return nil, nil
}

func (p *sitePhone) awaitCount(n int) (ids []string) {
	p.t.Helper()
	ids, _ = p.await(func(ids []string, _ []layer.Operation) bool { return len(ids) >= n })
	return ids
}

func siteMessages(t *testing.T, sdk *client.Client) (ids []string, times map[string]time.Time) {
	times = map[string]time.Time{}
	for m, err := range sdk.Messages(testContext(t, patience), siteChat) {
		orFail(t, err)
		if m.Type == "text" {
			ids = append(ids, string(m.ID))
			times[string(m.ID)] = m.ServerTime
		}
	}
	return ids, times
}

// The deployment of the production page loses its first site while devices send, and follows the page on regions.
func TestProductionSurvivesTheLossOfItsSite(t *testing.T) {
	p := startProduction(t)
	ctx, data := testContext(t, 10*patience), p.path("far1", "/var/lib/tidemark/data")
	must.Get(p.backend().SetParticipants(ctx, siteChat,
		tm.ParticipantChange{Add: []tm.Join{{User: "user:ann"}, {User: "user:bob"}}}))
	gateways := []string{"https://" + p.address("edge1", 7405), p.host("https://10.1.0.4:7405")}
	phones := []*sitePhone{openSitePhone(p, "ann", gateways...), openSitePhone(p, "bob", gateways...)}
	sendEach := func(n, awaited int) {
		for _, phone := range phones {
			phone.send(n)
		}
		for _, phone := range phones {
			phone.awaitCount(awaited)
		}
	}
	sendEach(5, 10)
	untilAllAnswer(t, func() result { return p.admin("audit", "--state") }) // the standby has these ten
	awaitText(t, data+"/CAUGHTUP", "incarnation")

	// The standby goes first, so that acknowledged messages are certainly lost.
	orFail(t, p.process("far1", "tidemark").Kill())
	sendEach(5, 20)
	acknowledged, times := siteMessages(t, p.backend())
	sendEach(40, 24)
	for _, voter := range []string{"n1", "n2", "n3"} {
		orFail(t, p.process(voter, "tidemark").Kill())
	}
	for _, process := range p.processes {
		orFail(t, process.Kill())
	}
	clear(p.processes)

	line := regexp.MustCompile(`(?m)^tidemark (recover .*)`).FindStringSubmatch(readRoot(t, "docs/operate/regions.md"))[1]
	said := p.succeeds(tidemark(t, "y\n", strings.Fields(p.rooted("far1", line))...))
	complete := must.Get(time.Parse(time.RFC3339, regexp.MustCompile(`before (\S+)`).FindStringSubmatch(said)[1]))
	if complete.Before(times[acknowledged[9]].Truncate(time.Millisecond)) || complete.After(times[acknowledged[10]]) {
		t.Errorf("the last kept message is of %v, and the first lost one of %v:\n%s",
			times[acknowledged[9]], times[acknowledged[10]], said)
	}
	p.start("far1", "tidemark")
	p.allReady()
	p.edit("  n1: 10.0.0.1\n  n2: 10.0.0.2\n  n3: 10.0.0.3\n", "  far2: 10.1.0.2\n  far3: 10.1.0.3\n",
		"10.0.0.4", "10.1.0.4", "10.0.0.5", "10.1.0.5",
		"[n1, n2, n3]", "[far1, far2, far3]", "  standby: [far1]\n", "", "[n3]", "[far3]")
	p.write()
	p.apply()
	p.install("far1", "far2", "far3", "edge1")
	p.start("far2", "tidemark")
	p.start("far3", "tidemark")
	eventually(t, 2*patience, func() error {
		list := p.admin("member", "list").stdout
		if len(regexp.MustCompile(`(?m)^far\d +true`).FindAllString(list, -1)) != 3 {
			return fmt.Errorf("the members are\n%s", list)
		}
		return nil
	})
	backend := p.backend()
	if kept, _ := siteMessages(t, backend); !slices.Equal(kept, acknowledged[:10]) {
		t.Fatalf("the standby has kept %v of %v", kept, acknowledged)
	}
	for _, unit := range []string{"tidemark-gateway", "tidemark-hooks@backend", "tidemark-search"} {
		p.start("edge1", unit)
	}
	p.allReady()
	p.heard("history_changed")

	// A device that shows this message has noticed the new history. One that had an append in flight cannot know
	// who took part at that time, so it holds its messages.
	must.Get(backend.Append(ctx, client.Draft{Timeline: siteChat, Sender: "chat-server", ID: "back", Type: "text"}))
	all := []string{"back"}
	for _, phone := range phones {
		all = append(all, phone.sent...)
		phone.await(func(ids []string, pending []layer.Operation) bool {
			for _, held := range pending {
				if held.Reason == "PARTICIPANTS_CHANGED" {
					t.Log("held for its user:", held.ID)
					_ = phone.Retry(siteChat, held.ID) // this screen may be older than an earlier retry
				}
			}
			return slices.Contains(ids, "back") && len(pending) == 0
		})
	}
	for _, phone := range phones {
		shown := phone.awaitCount(len(all))
		stored, _ := siteMessages(t, backend)
		if slices.Sort(all); !slices.Equal(shown, stored) || !slices.Equal(slices.Sorted(slices.Values(stored)), all) {
			t.Errorf("sent %v\nstored %v\nshown %v", all, stored, shown)
		}
	}
}
