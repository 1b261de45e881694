package suite

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"tidemark/bench/system"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/load"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/measure"
)

// Patience bounds a call, a start and a stop. A stall is a result, and must not end the run.
const Patience = 10 * time.Minute

// onCluster starts and fills a cluster, calls use, and stops it. It removes the nodes' data, which can fill a disk,
// also after a failure. Their logs then stay.
func (r *Runner) onCluster(ctx context.Context, name string, build Build, c Cluster, fill Fill, use Work) error {
	kept, err := r.store(ctx, name, build, c, fill)
	if err != nil {
		return err
	}
	t := &Turn{Build: build, Driver: r.Builds[0].Path, Dir: filepath.Join(r.Dir, "turns", name), runner: r}
	if err := errors.Join(os.RemoveAll(t.Dir), os.MkdirAll(t.Dir, 0o755)); err != nil {
		return err
	}
	if t.Cluster, err = localcluster.New(build.Path, t.Dir, c.Nodes, 0); err != nil {
		return err
	}
	err = t.startFilled(ctx, c, fill, kept)
	if err == nil {
		err = use(ctx, t)
	}
	err = errors.Join(err, t.KillAll())
	for _, cleanup := range slices.Backward(t.cleanups) {
		err = errors.Join(err, cleanup())
	}
	if err == nil {
		return os.RemoveAll(t.Dir)
	}
	for _, node := range t.Nodes {
		err = errors.Join(err, os.RemoveAll(node.DataDir))
	}
	return fmt.Errorf("%w\nthe servers' logs are kept in %s", err, t.Dir)
}

// startFilled starts the cluster with the data of a fill. kept is what Runner.store has returned for it.
func (t *Turn) startFilled(ctx context.Context, c Cluster, fill Fill, kept string) (err error) {
	var then Work
	switch {
	case kept == "":
		then = fill.Work
	case fill.Warm != nil:
		err = t.copyCluster(ctx, kept)
	default:
		err = t.restore(ctx, kept)
		// A restored store begins with a search for removed text, which no load should pay for.
		then = func(ctx context.Context, t *Turn) error { return t.Erase(ctx) }
	}
	if err == nil && c.Nodes > 0 {
		err = t.startCluster(ctx, c)
	}
	if err != nil || then == nil {
		return err
	}
	return then(ctx, t)
}

func (t *Turn) startCluster(ctx context.Context, c Cluster) (err error) {
	if err := t.configure(c); err != nil {
		return err
	}
	if err := syncDisk(t.Dir); err != nil {
		return err
	}
	if _, err := t.start(ctx); err != nil {
		return err
	}
	starting, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	if c.Secure {
		if t.Plan.Credentials, err = t.Certificates.FirstKey(starting, t.Endpoints()); err != nil {
			return err
		}
	}
	if t.SDK, err = t.Client(t.Plan.Credentials.Token); err != nil {
		return err
	}
	if c.Gateway {
		addresses, err := localcluster.FreeAddresses(2)
		if err != nil {
			return err
		}
		gateway, err := t.StartGateway(starting, addresses[0], addresses[1])
		if err != nil {
			return err
		}
		t.Defer(gateway.Kill)
	}
	return nil
}

func (t *Turn) configure(c Cluster) (err error) {
	var prepared []string
	if c.Prepare != nil {
		if prepared, err = c.Prepare(t); err != nil {
			return err
		}
	}
	t.serveFlags = slices.Concat(c.Flags, prepared, t.runner.ServeFlags)
	t.Plan = measure.Plan{Timeout: Patience, Progress: func(text string) { t.Say("%s", text) }}
	t.Plan.Endpoints = t.Endpoints()
	for _, node := range t.Nodes {
		node.Args = slices.Concat(node.Args, t.serveFlags)
		t.Plan.HTTP = append(t.Plan.HTTP, node.HTTPListen)
	}
	if c.Secure {
		return t.Secure()
	}
	return nil
}

// syncDisk waits for the writes of earlier turns, which would slow down this one.
func syncDisk(dir string) error {
	disk, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer disk.Close()
	return unix.Syncfs(int(disk.Fd()))
}

// start starts all nodes, and returns the time until all were ready.
func (t *Turn) start(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	begin := time.Now()
	err := t.Start(ctx)
	return time.Since(begin), err
}

// Restart stops all servers in order, starts the nodes, and returns the time until all were ready.
func (t *Turn) Restart(ctx context.Context) (time.Duration, error) {
	stopping, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	if err := t.Stop(stopping); err != nil {
		return 0, err
	}
	return t.start(ctx)
}

// KillAndStart is Restart with SIGKILL to the nodes.
func (t *Turn) KillAndStart(ctx context.Context) (time.Duration, error) {
	if err := t.KillAll(); err != nil {
		return 0, err
	}
	return t.start(ctx)
}

// Settle waits until the nodes have ended their compactions and filled their filters.
func (t *Turn) Settle(ctx context.Context) error { return t.Plan.AwaitCompactions(ctx, Patience) }

// Erase has the nodes do now what they otherwise do within --erase-within. Then it settles.
func (t *Turn) Erase(ctx context.Context) error {
	erasing, cancel := context.WithTimeout(ctx, longPatience)
	defer cancel()
	if _, err := t.SDK.Cluster().Erase(erasing, nil); err != nil {
		return err
	}
	return t.Settle(ctx)
}

// StartOther starts another system without data, for a Standalone variant. Its servers stop with the turn, and their
// data is removed also after a failure. The error wraps system.ErrNotInstalled if the system is missing. Later parts
// of a load get the same servers.
func (t *Turn) StartOther(ctx context.Context, s system.System) (system.Servers, error) {
	if t.other != nil {
		return t.other, nil
	}
	version, err := s.Prepare(ctx, system.Env{Module: filepath.Join(t.runner.Repository, "bench"), Build: t.runner.Dir})
	if err != nil {
		return nil, err
	}
	name, _, _ := strings.Cut(s.Describe().Title, " (")
	t.measured.Version = name + " " + version
	dirs, err := system.Dirs(t.Dir, "other")
	if err != nil {
		return nil, err
	}
	t.Defer(func() error { return os.RemoveAll(dirs[0]) })
	// The servers may run as another user.
	if err := errors.Join(os.Chmod(t.Dir, 0o755), os.Chmod(dirs[0], 0o755)); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	cluster, err := s.Start(ctx, dirs[0])
	if err != nil {
		return nil, err
	}
	t.Defer(cluster.Stop)
	t.other = cluster
	return cluster, syncDisk(t.Dir)
}

// Join describes another node with the flags of the others. It does not start the node.
func (t *Turn) Join() (*localcluster.Node, error) {
	node, err := t.Cluster.Join()
	if err == nil {
		node.Args = append(node.Args, t.serveFlags...)
	}
	return node, err
}

// AddNode starts another node, and returns the time until it votes. It calls meanwhile, which may be nil, again and
// again until then. It removes the node afterwards.
func (t *Turn) AddNode(ctx context.Context, meanwhile func(context.Context) error) (time.Duration, error) {
	node, err := t.Join()
	if err != nil {
		return 0, err
	}
	if err := node.Start(); err != nil {
		return 0, err
	}
	took, err := Until(ctx, "the new node votes", func(ctx context.Context) (bool, error) {
		if !node.Running() {
			return false, errors.New("it has exited")
		}
		if meanwhile != nil {
			if err := meanwhile(ctx); err != nil {
				return false, err
			}
		}
		members, err := t.SDK.Cluster().Members(ctx)
		return slices.ContainsFunc(members, func(m *pb.Member) bool {
			return m.GetNodeId() == node.ID && m.GetRole() == pb.MemberRole_MEMBER_ROLE_VOTER
		}), err
	})
	if err != nil {
		return 0, err
	}
	_, err = t.SDK.Cluster().RemoveMember(ctx, node.ID)
	t.Nodes = t.Nodes[:len(t.Nodes)-1]
	return took, errors.Join(err, node.Kill(), os.RemoveAll(node.DataDir))
}

const (
	// longPatience bounds work whose time grows with the store.
	longPatience = time.Hour
	pollInterval = 20 * time.Millisecond
)

// Until asks until a condition holds, and returns how long that took. It fails at the first error, or after an hour.
func Until(ctx context.Context, what string, holds func(context.Context) (bool, error)) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, longPatience)
	defer cancel()
	for begin := time.Now(); ; {
		done, err := holds(ctx)
		if err == nil && done {
			return time.Since(begin), nil
		}
		if err == nil {
			err = load.SleepUntil(ctx, time.Now().Add(pollInterval))
		}
		if err != nil {
			return 0, fmt.Errorf("wait until %s: %w", what, err)
		}
	}
}
