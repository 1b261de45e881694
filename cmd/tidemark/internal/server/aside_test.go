package server

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/node"
	"tidemark/rpc/tidemarkv1"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/must"
)

// lonely is a node that is a cluster of its own. The test sets the free space of its disk.
type lonely struct {
	*testing.T
	free   atomic.Uint64
	server *server
	client *client.Client
	ended  chan error
	stop   context.CancelFunc
	// ballast is the name of the file.
	ballast string
}

// setVolume is a real one whose free space the test sets.
type setVolume struct {
	node.Volume
	free *atomic.Uint64
}

func (v setVolume) Free() (uint64, error) { return v.free.Load(), nil }

const lonelyReserve = 100

func startLonely(t *testing.T, free uint64) *lonely {
	addresses := must.Get(localcluster.FreeAddresses(3))
	t.Cleanup(func() { localcluster.ReleaseAddresses(addresses...) })
	cfg := DefaultConfig()
	cfg.NodeID, cfg.DataDir, cfg.DiskReserve = "n1", t.TempDir(), lonelyReserve
	cfg.Listen, cfg.RaftListen, cfg.HTTPListen = addresses[0], addresses[1], addresses[2]
	cfg.InitialCluster = map[string]string{"n1": cfg.RaftListen}
	if err := cfg.check(); err != nil {
		t.Fatal(err)
	}
	n := &lonely{T: t, ended: make(chan error, 1), ballast: filepath.Join(cfg.DataDir, node.BallastName)}
	n.free.Store(free)
	logger := slog.New(slog.DiscardHandler)
	s := &server{cfg: cfg, logger: logger, base: logger, clock: time.Now}
	s.supervisor = startup.Supervise(logger, s.guard.reload)
	t.Cleanup(s.supervisor.Close)
	n.server = s
	wiring := s.nodeConfig()
	wiring.Volume = setVolume{node.VolumeOf(cfg.DataDir), &n.free}
	s.node = node.New(wiring)
	var err error
	if n.client, err = client.New([]string{cfg.Listen}, client.WithoutDiscovery()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.client.Close() })
	var ctx context.Context
	ctx, n.stop = context.WithCancel(context.Background())
	t.Cleanup(n.stop)
	go func() { n.ended <- s.node.Run(ctx) }()
	return n
}

// until repeats a call until it ends as expected.
func (n *lonely) until(what string, want error, call func(context.Context) error) {
	n.Helper()
	for deadline := time.Now().Add(time.Minute); ; {
		ctx, cancel := context.WithTimeout(n.Context(), time.Second)
		err := call(ctx)
		cancel()
		if errors.Is(err, want) {
			return
		}
		if time.Now().After(deadline) {
			n.Fatalf("%s: %v, want %v", what, err, want)
		}
	}
}

func (n *lonely) append(ctx context.Context) error {
	_, err := n.client.Append(ctx, client.Draft{Timeline: "conv/1", Payload: []byte("hello")})
	return err
}

func (n *lonely) read(level client.Consistency) func(context.Context) error {
	return func(ctx context.Context) error {
		page, err := n.client.Read(ctx, "conv/1", level)
		if err == nil && len(page.Messages) == 0 {
			return errors.New("nothing was read")
		}
		return err
	}
}

// tail asks only this node: the SDK would try the next one.
func (n *lonely) tail(ctx context.Context) error {
	conn, err := grpc.NewClient(n.client.Endpoints()[0], grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer conn.Close()
	stream, err := tidemarkv1.NewTimelineServiceClient(conn).Tail(ctx)
	if err != nil {
		return err
	}
	if _, err = stream.Recv(); status.Code(err) == codes.Unavailable && strings.Contains(err.Error(), tidemark.ErrDiskFull.Error()) {
		return tidemark.ErrDiskFull
	}
	return err
}

// reason returns why the node does not do everything, from its status.
func (n *lonely) reason(ctx context.Context) error {
	status, err := n.client.Cluster().At(n.client.Endpoints()[0]).Status(ctx)
	if err == nil && status.GetNotServingReason()+status.GetSparingReason() != "" {
		err = tidemark.ErrDiskFull
	}
	return err
}

func (n *lonely) end() {
	n.Helper()
	n.stop()
	if err := <-n.ended; err != nil {
		n.Error(err)
	}
}

// A disk that fills up costs a node first its appends and then its part in the cluster, but never
// its client port. Writes that free space work while there is some left for them.
func TestDiskThatFillsUp(t *testing.T) {
	t.Parallel()
	n := startLonely(t, 10*lonelyReserve)
	n.until("append", nil, n.append)
	ack := func(reader tidemark.ReaderID, read tidemark.SeqID) func(context.Context) error {
		return func(ctx context.Context) error {
			_, err := n.client.Ack(ctx, reader, client.AckItem{Timeline: "conv/1", Delivered: 1, Read: read})
			return err
		}
	}
	n.until("make a cursor", nil, ack("bob", 0))
	n.until("set a part of the disk aside", nil, func(context.Context) error { _, err := os.Stat(n.ballast); return err })

	n.free.Store(2 * lonelyReserve)
	n.until("append with little room", tidemark.ErrDiskFull, n.append)
	n.until("status with little room", tidemark.ErrDiskFull, n.reason)
	n.until("read with little room", nil, n.read(client.Linearizable()))
	n.until("move a mark with little room", nil, ack("bob", 1))
	n.until("make a cursor with little room", tidemark.ErrDiskFull, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second) // the SDK would wait for room
		defer cancel()
		return ack("carol", 1)(ctx)
	})
	n.until("set a policy with little room", nil, func(ctx context.Context) error {
		return n.client.SetPolicy(ctx, tidemark.Policy{Prefix: "conv/", MaxMessages: 5})
	})

	// The last node stays while anything is left.
	n.free.Store(lonelyReserve / 2)
	n.until("delete with less than the reserve", tidemark.ErrTimelineNotFound, func(ctx context.Context) error {
		_, err := n.client.DeleteTimeline(ctx, "conv/2")
		return err
	})
	if _, err := os.Stat(n.ballast); err != nil {
		t.Error(err)
	}

	n.free.Store(lonelyReserve / 8)
	n.until("linearizable read without room", tidemark.ErrDiskFull, n.read(client.Linearizable()))
	n.until("local read without room", nil, n.read(client.Local(0)))
	n.until("tail without room", tidemark.ErrDiskFull, n.tail)
	n.until("append without room", tidemark.ErrDiskFull, n.append)
	n.until("status without room", tidemark.ErrDiskFull, n.reason)
	if _, err := os.Stat(n.ballast); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the ballast was kept: %v", err)
	}

	n.free.Store(10 * lonelyReserve)
	n.until("append with room again", nil, n.append)
	n.end()
}

// A node that starts without disk space opens nothing, and says why.
func TestStartWithoutRoom(t *testing.T) {
	t.Parallel()
	n := startLonely(t, lonelyReserve/8)
	n.until("status", tidemark.ErrDiskFull, n.reason)
	n.until("local read", tidemark.ErrDiskFull, n.read(client.Local(0)))
	n.free.Store(10 * lonelyReserve)
	n.until("append", nil, n.append)
	n.end()
}
