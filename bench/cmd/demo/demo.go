package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/verify"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/load"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/measure"
)

// config says what to show.
type config struct {
	// binary is the tidemark that the nodes run.
	binary string
	// input is the file to import, see package exchange.
	input string
	// out receives a line about each thing that happens.
	out io.Writer
	// nodeArgs are further arguments of each node.
	nodeArgs []string
}

const (
	// limit bounds the whole demo.
	limit = 3 * time.Minute
	// inFlight is small, so that most of the input is sent after the leader has died.
	inFlight = 256
	// killAfter says when the leader is killed: after 1/killAfter of the input.
	killAfter = 3
	// stopTimeout is more than a node takes to stop in order.
	stopTimeout = 30 * time.Second
	// pollInterval is the time between two questions to the same node.
	pollInterval = 50 * time.Millisecond
)

// demo is one run.
type demo struct {
	cfg     config
	input   []tidemark.Draft
	begin   time.Time
	cluster *localcluster.Cluster
	// client speaks to the whole cluster.
	client *client.Client
	sent   *verify.Sent
	// position is the largest log index of an acknowledged append.
	position uint64
}

// run runs the demo, and leaves nothing running. It removes the nodes' data unless it fails: then the
// error says where they are.
func run(ctx context.Context, cfg config) (err error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	input, err := measure.ReadChat(cfg.input)
	if err != nil {
		return err
	}
	if len(input) < killAfter*inFlight {
		return fmt.Errorf("%s has %d messages; at least %d are needed to kill a leader in the middle", cfg.input,
			len(input), killAfter*inFlight)
	}
	dir, err := os.MkdirTemp("", "tidemark-demo-")
	if err != nil {
		return err
	}
	d := &demo{cfg: cfg, input: input, begin: time.Now(), sent: verify.NewSent()}
	if d.cluster, err = localcluster.New(cfg.binary, dir, 3, 0); err != nil {
		return errors.Join(err, os.RemoveAll(dir))
	}
	for _, node := range d.cluster.Nodes {
		node.Args = append(node.Args, cfg.nodeArgs...)
	}
	err = d.show(ctx, len(input))
	stopping, stop := context.WithTimeout(context.Background(), stopTimeout)
	defer stop()
	if err = errors.Join(err, d.cluster.Stop(stopping)); err != nil {
		return fmt.Errorf("%w\nthe nodes' logs and data are kept in %s", err, dir)
	}
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	d.say("stopped all nodes and removed their data")
	return nil
}

func (d *demo) say(format string, args ...any) {
	fmt.Fprintf(d.cfg.out, "%6.1fs  %s\n", time.Since(d.begin).Seconds(), fmt.Sprintf(format, args...))
}

func (d *demo) show(ctx context.Context, total int) (err error) {
	d.say("starting three nodes: %s", strings.Join(d.cluster.Endpoints(), ", "))
	if err := d.cluster.Start(ctx); err != nil {
		return err
	}
	if d.client, err = client.New(d.cluster.Endpoints()); err != nil {
		return err
	}
	defer d.client.Close()
	leader, err := d.leader(ctx, "")
	if err != nil {
		return err
	}
	input := d.cfg.input
	if fromRoot, err := filepath.Rel("..", input); err == nil {
		input = fromRoot // of the repository, where people are
	}
	d.say("%s leads; importing %d messages from %s", leader.ID, total, input)
	dead, err := d.importAndKill(ctx, total)
	if err != nil {
		return err
	}
	if err := d.restart(ctx, dead); err != nil {
		return err
	}
	return d.compare(ctx)
}

// leader waits until a majority of the nodes follows one leader, other than not, and returns it.
func (d *demo) leader(ctx context.Context, not string) (*localcluster.Node, error) {
	for {
		votes := map[string]int{}
		for _, node := range d.cluster.Nodes {
			if !node.Running() {
				continue
			}
			if status, err := d.status(ctx, node); err == nil {
				votes[status.GetLeaderId()]++
			}
		}
		for id, n := range votes {
			if node := d.cluster.Node(id); node != nil && id != not && 2*n > len(d.cluster.Nodes) {
				return node, nil
			}
		}
		if err := pause(ctx); err != nil {
			return nil, fmt.Errorf("no leader was elected: %w", err)
		}
	}
}

func pause(ctx context.Context) error { return load.SleepUntil(ctx, time.Now().Add(pollInterval)) }

func (d *demo) status(ctx context.Context, node *localcluster.Node) (*pb.StatusResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	return d.client.Cluster().At(node.Listen).Status(ctx)
}
