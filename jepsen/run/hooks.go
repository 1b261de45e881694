//go:build linux

package run

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"tidemark/jepsen/internal/hooked"
	"tidemark/jepsen/internal/jsonfile"
	"tidemark/jepsen/nemesis"
	"tidemark/jepsen/workload"
)

// journalName is where the receiver keeps what it takes, below the folder of a run.
const journalName = "nodes/receiver.jsonl"

// startHooks starts the receiver and the hook servers of the run, and adds their nemeses.
func (r *run) startHooks() (err error) {
	if r.Hooks == 0 {
		return nil
	}
	secret := r.path(filepath.Join("nodes", "hooks.secret"))
	text := "whsec_" + base64.StdEncoding.EncodeToString([]byte(rand.Text()))
	if err := os.WriteFile(secret, []byte(text), 0o600); err != nil {
		return err
	}
	var address string
	r.receiver, address, err = r.host.StartReceiver(r.Harness, "receiver", secret, r.path(journalName))
	if err != nil {
		return err
	}
	for i := range r.Hooks {
		server, err := r.host.StartHookServer(fmt.Sprint("h", i+1),
			"--name", workload.HookName, "--url", "http://"+address, "--insecure", "--secret-file", secret,
			"--events", hooked.TypeMessage+","+hooked.TypeUndelivered, "--prefix", workload.HookPrefix,
			"--undelivered-after", workload.HookDelay.String(), "--from-start",
			// Shorter than most faults, so that a standby takes over and a request is given up.
			"--lease", "2s", "--request-timeout", "2s", "--max-backoff", "1s")
		if err != nil {
			return err
		}
		r.hookServers = append(r.hookServers, server)
	}
	r.nemeses = append(r.nemeses, nemesis.OfHooks(r.hookServers, r.receiver)...)
	return nil
}

// startHookedChat has users chat until the load ends, and then judges what the receiver has heard of that.
func (r *run) startHookedChat(ctx context.Context, clients *sync.WaitGroup) error {
	if r.Hooks == 0 {
		return nil
	}
	forming, cancel := context.WithTimeout(ctx, formTimeout)
	defer cancel()
	chat, err := workload.NewHookedChat(forming, r.env, r.operator, r.path(journalName))
	if err != nil {
		return err
	}
	clients.Go(func() {
		record, err := chat.Run(ctx)
		if err != nil {
			r.troubles.note("not-recovered", "hooks", err)
			return
		}
		r.troubles.note("not-saved", "hooks", jsonfile.Write(r.path(hooked.File), record))
		found, counts := hooked.Check(record)
		r.troubles.add(found...)
		r.hookCounts = counts.String()
		if counts.Idle() {
			r.troubles.note("nothing-done", "hooks", fmt.Errorf("they had only %s", counts))
		}
	})
	return nil
}

// stopHooks kills the hook servers and the receiver. It is a failure of the run if one has ended by itself.
func (r *run) stopHooks() {
	for _, server := range r.hookServers {
		r.troubles.note("hook-ended", server.Name, server.Close())
	}
	if r.receiver != nil {
		r.troubles.note("hook-ended", r.receiver.Name, r.receiver.Close())
	}
}
