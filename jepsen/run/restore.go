//go:build linux

package run

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/jepsen/history"
	"tidemark/jepsen/host"
)

// Backups are restored on a few nodes, whose names begin with restoredPrefix: the old cluster still runs.
const (
	restoredNodes  = 3
	restoredPrefix = "r"
)

// backUpAll adds a last backup to those that were made under faults, so that they hold all that the run wrote.
func (r *run) backUpAll(ctx context.Context, end tidemark.Position) error {
	return untilDone(ctx, func() error {
		err := r.env.Archive.Add(ctx, r.operator)
		if last := r.env.Archive.End.Index; err == nil && last < end.Index {
			err = fmt.Errorf("the last backup ends at index %d, and the run at %d", last, end.Index)
		}
		return err
	})
}

// restore makes a new cluster of the backups, on nodes of other names and addresses, and reads all of it back. It holds
// what the old one held, so its nodes are judged as if they were members of that.
func (r *run) restore(ctx context.Context) (err error) {
	archive := &r.env.Archive
	if archive.Damage != nil {
		return archive.Damage
	}
	r.Logger.Info("restore", "backups", len(archive.Files), "index", archive.End.Index)
	h, err := host.New(host.Options{
		Binary: r.Binary, Dir: r.path("nodes"), Nodes: min(r.Nodes, restoredNodes), Prefix: restoredPrefix,
		Args: r.nodeArgs(), Env: r.nodeEnv(), Loopback: r.Loopback, Secure: r.Secure, Logger: r.Logger,
		Local: r.archive.server,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, h.Close()) }()
	var members []string
	for _, n := range h.Nodes() {
		members = append(members, string(n.ID())+"="+n.RaftAddress())
	}
	// Reading back has its own time for each node.
	forming, cancel := context.WithTimeout(ctx, readBackTimeout)
	defer cancel()
	var group errgroup.Group
	for _, n := range h.Nodes() {
		group.Go(func() error {
			args := []string{
				"restore", "--node-id", string(n.ID()), "--data-dir", n.DataDir(), "--initial-cluster",
				strings.Join(members, ","),
			}
			_, err := n.Run(forming, append(args, archive.Files...)...)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if err := h.Form(forming); err != nil {
		return err
	}
	now, err := r.positionOn(forming, h)
	if err != nil {
		return err
	}
	r.recorder.Amend(func(meta *history.Meta) {
		for _, n := range h.Nodes() {
			meta.ReadBack = append(meta.ReadBack, string(n.ID()))
		}
	})
	for _, n := range h.Nodes() {
		if err := r.readBackFrom(ctx, h, n, now); err != nil {
			return err
		}
	}
	return nil
}

// positionOn is where the cluster on h is. It has another history than the run.
func (r *run) positionOn(ctx context.Context, h *host.Host) (tidemark.Position, error) {
	r.mu.Lock()
	c, err := r.newClient(h, h.Endpoints())
	r.mu.Unlock()
	if err != nil {
		return tidemark.Position{}, err
	}
	page, err := c.Read(ctx, markTimeline, client.Newest(1))
	if err != nil {
		return tidemark.Position{}, err
	}
	return page.Position, nil
}
