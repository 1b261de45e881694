package redis

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/redis/rueidis"

	"tidemark/bench/process"
	"tidemark/bench/system"
)

// replicas is the number of replicas of a replicated Redis.
const replicas = 2

// System is Redis Streams.
type System struct {
	// Replicated adds a WAIT 1 to each XADD: one of two replicas must have it.
	Replicated bool

	binary string
}

// The ways.
const (
	wayXAdd   = "XADD"
	wayXRange = "XRANGE"
)

// Describe implements system.System.
func (s *System) Describe() system.Description {
	if s.Replicated {
		return system.Description{
			Name: "redis-wait", Title: "Redis Streams (2 replicas, WAIT 1)", Nodes: 1 + replicas,
			Ways: map[system.Kind][]string{system.Append: {wayXAdd}, system.Steady: {wayXAdd}},
		}
	}
	return system.Description{
		Name: "redis", Title: "Redis Streams (one node)", Nodes: 1,
		Ways: map[system.Kind][]string{
			system.Append: {wayXAdd}, system.Steady: {wayXAdd}, system.Read: {wayXRange},
		},
	}
}

// Prepare implements system.System.
func (s *System) Prepare(ctx context.Context, _ system.Env) (version string, err error) {
	if s.binary, err = exec.LookPath("redis-server"); err != nil {
		return "", fmt.Errorf("%w: %w", system.ErrNotInstalled, err)
	}
	out, err := exec.CommandContext(ctx, s.binary, "--version").Output()
	if err != nil {
		return "", err
	}
	for field := range strings.FieldsSeq(string(out)) {
		if version, found := strings.CutPrefix(field, "v="); found {
			return version, nil
		}
	}
	return "", fmt.Errorf("redis-server --version says %q", out)
}

type cluster struct {
	process.Group
	primary string
}

// Start implements system.System.
func (s *System) Start(ctx context.Context, dir string) (_ system.Cluster, err error) {
	names := []string{"primary"}
	if s.Replicated {
		names = append(names, "replica1", "replica2")
	}
	addresses, err := process.FreeAddresses(len(names))
	if err != nil {
		return nil, err
	}
	dirs, err := system.Dirs(dir, names...)
	if err != nil {
		return nil, err
	}
	c := &cluster{primary: addresses[0]}
	defer func() {
		if err != nil {
			_ = c.Stop() // why it did not start says more
		}
	}()
	for i, name := range names {
		host, port, err := net.SplitHostPort(addresses[i])
		if err != nil {
			return nil, err
		}
		args := []string{"--bind", host, "--port", port, "--dir", dirs[i], "--appendonly", "yes",
			"--appendfsync", "always", "--save", "",
			// A replica that connects need not wait for others.
			"--repl-diskless-sync-delay", "0"}
		if i > 0 {
			primaryHost, primaryPort, err := net.SplitHostPort(c.primary)
			if err != nil {
				return nil, err
			}
			args = append(args, "--replicaof", primaryHost, primaryPort)
		}
		if _, err := c.Group.Start(process.Command{
			Name: name, Path: s.binary, Args: args, Log: filepath.Join(dir, name+".log"),
		}); err != nil {
			return nil, err
		}
	}
	for i, server := range c.Group {
		if err := server.WaitReady(
			ctx, func(ctx context.Context) error { return serves(ctx, addresses[i], i > 0) },
		); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// serves returns nil if the server answers and, if it is a replica, follows its primary.
func serves(ctx context.Context, address string, replica bool) error {
	client, err := connect(address, 1)
	if err != nil {
		return err
	}
	defer client.Close()
	info, err := client.Do(ctx, client.B().Info().Section("replication").Build()).ToString()
	if err == nil && replica && !strings.Contains(info, "master_link_status:up") {
		err = fmt.Errorf("the replica does not follow: %s", info)
	}
	return err
}

// connect returns a client from which dedicated connections can be taken.
func connect(address string, dedicated int) (rueidis.Client, error) {
	return rueidis.NewClient(rueidis.ClientOption{
		InitAddress: []string{address}, ForceSingleClient: true, DisableCache: true, BlockingPoolSize: dedicated,
	})
}

// Stop implements system.Cluster.
func (c *cluster) Stop() error { return c.Group.Stop(syscall.SIGTERM) }
