//go:build gates

package compat

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"

	"tidemark/messenger/hooks/signature"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
)

const (
	// eventsFile has the events that the release sends when its hook continues from the fixture's position.
	eventsFile = "events.json"
	// refusedTimeline has the one message whose event the fixture's hook keeps as refused.
	refusedTimeline = "conv/refused"
)

// hook is a server of the hook named backend, with its endpoint.
type hook struct {
	*child.Process
	c     *cluster
	admin string

	mu sync.Mutex
	// events are those that the endpoint has taken, each at its first arrival.
	events []map[string]any
}

// startHook starts a hook server. Its endpoint refuses the requests that takes returns false for.
func (c *cluster) startHook(binary string, takes func(body []byte) bool, flags ...string) *hook {
	c.t.Helper()
	h := &hook{c: c, admin: must(localcluster.FreeAddresses(1))(c.t)[0]}
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		switch {
		case err != nil:
			w.WriteHeader(http.StatusBadRequest)
		case !takes(body):
			w.WriteHeader(http.StatusUnprocessableEntity)
		default:
			h.take(body)
		}
	}))
	c.t.Cleanup(endpoint.Close)
	secret := filepath.Join(c.dir, "hooks.secret")
	check(c.t, os.WriteFile(secret, []byte(signature.NewSecret()), 0o600))
	cmd := exec.Command(binary, append(c.flags(), "hooks", "serve", "--name", "backend", "--prefix", "conv/",
		"--from-start", "--lease", "3s", "--url", endpoint.URL, "--secret-file", secret,
		"--hooks-admin-listen", h.admin)...)
	cmd.Args = append(cmd.Args, flags...)
	h.Process = must(child.Start("hook", filepath.Join(c.dir, "hook.log"), cmd, nil))(c.t)
	c.t.Cleanup(func() { check(c.t, h.Kill()) })
	check(c.t, h.WaitReady(within(c.t), func(ctx context.Context) error {
		return localcluster.Ready(ctx, http.DefaultClient, h.admin)
	}))
	return h
}

func (h *hook) take(body []byte) {
	var request struct{ Events []map[string]any }
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	if err := decoder.Decode(&request); err != nil {
		h.c.t.Errorf("the hook has sent %q: %v", body, err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, event := range request.Events {
		if !slices.ContainsFunc(h.events, func(taken map[string]any) bool { return taken["id"] == event["id"] }) {
			h.events = append(h.events, event)
		}
	}
}

// await waits for an event of the timeline, and returns it with those before it.
func (h *hook) await(timeline string) (before []any, event any) {
	h.c.t.Helper()
	eventually(h.c.t, func() error {
		h.mu.Lock()
		defer h.mu.Unlock()
		before = nil
		for _, taken := range h.events {
			if event = taken; taken["timeline"] == timeline {
				return nil
			}
			before = append(before, taken)
		}
		return fmt.Errorf("none of the hook's %d events is of %s", len(h.events), timeline)
	})
	return before, event
}

// pendingEvents runs the hook of a fixture, and returns what it sends: the events since its position, and then the one
// that it has kept as refused.
func (c *cluster) pendingEvents() []any {
	c.t.Helper()
	h := c.startHook(c.client, func([]byte) bool { return true })
	c.cli("append conv/end x")
	events, _ := h.await("conv/end")
	c.cli("hooks resend backend")
	_, refused := h.await(refusedTimeline)
	check(c.t, h.Stop(within(c.t)))
	return append(events, refused)
}

// wantHookToContinue checks that the tree sends what the release would: the same events with the same ids, and no gap.
func (f *fixture) wantHookToContinue(c *cluster) {
	c.t.Helper()
	want := must(documents(string(must(os.ReadFile(f.file(eventsFile)))(c.t))))(c.t)[0]
	compared := wantValues(c.t, "events", want, c.pendingEvents(), func(string) bool { return false })
	c.t.Logf("compared %d values of events", compared)
}
