package model

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tidemark/client"
	"tidemark/messenger/hooks"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/signature"
)

type hookServer struct {
	*hooks.Server
	stop func()
}

func (b *backend) startHook(w *world) {
	for range b.firstServers {
		b.startHookServer(w)
	}
}

func (b *backend) startHookServer(w *world) {
	o := hook.DefaultOptions()
	o.Name = "backend"
	o.Prefix = "conv/"
	o.URL = b.server.URL
	o.Transport = b.server.Client().Transport
	o.Signer = must(signature.New(signature.NewSecret()))
	o.Endpoints = w.live.cluster.Addresses()
	o.Credentials = w.live.credentials(w, "hooks")
	o.ClientOptions = []client.Option{network(w)}
	o.MaxBackoff = 2 * round
	o.Lease = 3 * time.Second
	o.UndeliveredAfter = 2 * round
	o.NotifyUnread = b.notifiesUnread
	o.ChannelPosts = b.channelPosts
	o.Workers = b.workers
	o.Events = append(o.Events, hook.TypeUndelivered, hook.TypeCorrected)
	server := must(hooks.New(o))
	ctx, cancel := context.WithCancel(w.ctx)
	ended := make(chan error, 1)
	go func() { ended <- server.Run(ctx) }()
	b.hookServers = append(b.hookServers, hookServer{server, func() {
		cancel()
		if err := errors.Join(<-ended, server.Close()); err != nil {
			w.t.Errorf("the hook server: %v", err)
		}
	}})
	await(server.Ready)
}

// stopHook stops all servers.
func (b *backend) stopHook() {
	for _, server := range b.hookServers {
		server.stop()
	}
	b.hookServers = nil
}

func restartHook(w *world) bool {
	w.backend.workers = map[int]int{0: 2, 2: 3, 3: 0}[w.backend.workers]
	w.log(w.live, "the hook restarts with %d workers on each server", w.backend.workers)
	w.backend.stopHook()
	w.backend.startHook(w)
	return true
}

// addHookServer may put a server with workers beside an active one without, as an upgrade does.
func (b *backend) addHookServer(w *world) {
	b.workers = 1 + w.IntN(2)
	w.log(w.live, "a hook server with %d workers joins %d others", b.workers, len(b.hookServers))
	b.startHookServer(w)
}

func joinHook(w *world) bool {
	notifyAcross(w, func() { w.backend.addHookServer(w) })
	return true
}

// crashHook ends one of several servers that have divided the users. The oldest one is mostly the active one.
func crashHook(oldest bool) func(*world) bool {
	return func(w *world) bool {
		b, i := w.backend, 0
		if b.divideUsers(w); !oldest {
			i = len(b.hookServers) - 1
		}
		notifyAcross(w, func() {
			w.log(w.live, "hook server %d of %d crashes", i+1, len(b.hookServers))
			check(b.hookServers[i].Cluster.Close()) // it makes no last report
			b.removeHookServer(i)
		})
		return true
	}
}

func (b *backend) removeHookServer(i int) {
	b.hookServers[i].stop()
	b.hookServers = slices.Delete(b.hookServers, i, i+1)
}

// divideUsers returns when at least two servers run, and each has a share of the users.
func (b *backend) divideUsers(w *world) {
	for len(b.hookServers) > 0 && b.hookServers[0].Options.Workers == 0 {
		w.log(w.live, "a hook server without workers stops")
		b.removeHookServer(0)
	}
	for len(b.hookServers) < 2 {
		b.addHookServer(w)
	}
	await(func() error {
		d := must(hooks.List(w.ctx, w.live.admin, "backend"))[0].Division
		if d == nil || len(d.Seats) != len(b.hookServers) {
			return fmt.Errorf("%d hook servers have the division %+v", len(b.hookServers), d)
		}
		return nil
	})
}

// notifyAcross requires the notifications of a message that waits, or is on its way, while the servers change.
func notifyAcross(w *world, change func()) {
	s, b, r := w.live, w.backend, w.someGroup()
	w.enrol(r, withoutDevices)
	listeners := slices.DeleteFunc(r.users(), func(u user) bool { return u != withoutDevices && !b.notifiesUnread })
	var names []string
	for _, u := range listeners {
		if unmute := (dialogChange{action: muting}); r.row(u).muted {
			s.updateDialog(w, r, u, unmute)
			r.changeDialog(u, unmute)
		}
		names = append(names, "@"+string(u))
	}
	s.post(w, r, "bot", names...)
	w.settle()
	time.Sleep(time.Duration(w.IntN(3)) * round)
	change()
	b.down.Store(false)
	for _, u := range listeners {
		b.awaitNotification(notification{u, r.id, r.last()}, true)
	}
}
