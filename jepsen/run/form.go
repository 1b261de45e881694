//go:build linux

package run

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/protobuf/proto"

	"tidemark/client"
	"tidemark/internal/auth/signin"
	"tidemark/jepsen/checker"
	"tidemark/jepsen/disk"
	"tidemark/jepsen/history"
	"tidemark/jepsen/host"
	"tidemark/jepsen/nemesis"
	"tidemark/jepsen/workload"
	pb "tidemark/rpc/tidemarkv1"
)

// formTimeout is how long the first start of all nodes may take.
const formTimeout = 60 * time.Second

// freeDoors are the SDK clients that choose their nodes themselves, and
// freeDoorsOfTrials those of a run that measures what such clients see.
const (
	freeDoors         = 2
	freeDoorsOfTrials = 4
)

// form starts the cluster and connects clients to it.
func (r *run) form(ctx context.Context) error {
	if err := r.openArchive(); err != nil {
		return err
	}
	options := host.Options{
		Binary: r.Binary, OldBinary: r.OldBinary, Dir: r.path("nodes"), Nodes: r.Nodes,
		Args: r.nodeArgs(), Env: r.nodeEnv(), Loopback: r.Loopback, Secure: r.Secure, Logger: r.Logger,
		Local: r.archive.server,
	}
	if r.wantsDisk() {
		if err := disk.Supported(); err != nil {
			r.Logger.Warn("no disks that can be harmed", "error", err)
		} else {
			options.NewDisk = r.newDisk
		}
	}
	r.recorder = history.NewRecorder(history.Meta{
		Name: "tidemark", Seed: r.Seed, Mix: r.Mix, Version: r.Version, CommandLine: r.CommandLine,
		Formed: r.Nodes, SilenceBound: r.silenceBound(), Long: r.Long,
	})
	r.clock = newWallClock(r.recorder.Started())
	r.logs = newLogs(r.Binary, r.Env, r.recorder)
	// A long run would read gigabytes of log before each start, and keep a hash of each entry.
	if !r.Long {
		options.Inspect = func(n host.Node) { r.logs.read(ctx, n) }
	}
	var err error
	if r.host, err = host.New(options); err != nil {
		return err
	}
	if r.nemeses, err = r.choose(r.host.Supports); err != nil {
		return err
	}
	r.env = &workload.Environment{
		Recorder: r.recorder, Board: workload.NewBoard(r.Hot, r.Cold), Seed: r.Seed, Patience: r.Patience,
		Archiving: r.Archive,
		Archive:   workload.Archive{Folder: r.path(backupsName)},
	}
	r.env.SetStage(r.Secure)
	if err := os.MkdirAll(r.env.Archive.Folder, 0o755); err != nil {
		return err
	}
	r.watch = newWatch(r)
	r.watch.enter(Forming)
	forming, cancel := context.WithTimeout(ctx, formTimeout)
	defer cancel()
	if err := r.host.Form(forming); err != nil {
		return err
	}
	if err := r.connect(); err != nil {
		return err
	}
	if err := r.startGateways(); err != nil {
		return err
	}
	if err := r.awaitFeed(forming); err != nil {
		return err
	}
	if err := r.startArchive(forming); err != nil {
		return err
	}
	return r.startHooks()
}

// awaitFeed waits until the cluster keeps a change feed, which it does once all members have said that they know it.
// The feed has nothing of what is appended before, and nobody who reads it later could tell that from a hole.
func (r *run) awaitFeed(ctx context.Context) error {
	kept := r.await(ctx, func() bool {
		feed, err := r.operator.Changes(client.ChangesFromNow())
		if err != nil {
			return false
		}
		defer feed.Close()
		_, err = feed.Next(ctx)
		return err == nil
	})
	if !kept {
		return fmt.Errorf("the cluster keeps no change feed: %w", ctx.Err())
	}
	return nil
}

// silenceBound is the bound on silences, or 0 if the mix has faults after which only time
// tells that a leader is lost, or whose nodes are slower than the bound assumes.
func (r *run) silenceBound() time.Duration {
	other := func(name string) bool { return name != "kill" && name != "partition" }
	if len(r.Mix) == 0 || slices.ContainsFunc(r.Mix, other) {
		return 0
	}
	return checker.DefaultSilence
}

// choose returns the nemeses of the mix.
func (r *run) choose(supports func(host.Feature) bool) ([]nemesis.Nemesis, error) {
	if r.Spikes || r.Soak {
		return nil, nil
	}
	if r.Trials > 0 {
		return nemesis.ChooseFailovers(r.Mix, supports)
	}
	return nemesis.Choose(r.Mix, supports)
}

// wantsDisk reports whether a nemesis of the mix needs disks, or loses more with them.
func (r *run) wantsDisk() bool {
	if r.Spikes {
		return true
	}
	if r.NoDisk {
		return false
	}
	if r.Trials > 0 {
		return slices.ContainsFunc(r.Mix, nemesis.FailoverHarmsDisk)
	}
	return nemesis.Want(r.Mix, host.FeatureDisk) || slices.Contains(r.Mix, "part-kill") ||
		slices.Contains(r.Mix, "pause-kill")
}

// newDisk mounts a disk at dir. What it holds is in a folder beside it.
func (r *run) newDisk(id host.NodeID, dir string) (host.Disk, error) {
	backing := filepath.Join(filepath.Dir(dir), "disk")
	if err := os.MkdirAll(backing, 0o755); err != nil {
		return nil, err
	}
	mounted, err := disk.Mount(backing, dir, disk.Options{Seed: r.Seed, Logger: r.Logger.With("disk", id)})
	if err != nil {
		return nil, err
	}
	return dataDisk{mounted}, nil
}

// dataDisk is a disk with the node's directory in it: a damaged one is moved aside,
// which a mountpoint cannot be.
type dataDisk struct{ *disk.Disk }

func (d dataDisk) DataDir() string { return filepath.Join(d.Disk.DataDir(), "tidemark") }

// connect opens the doors: one to each node, and some that lead anywhere.
func (r *run) connect() error {
	if err := r.connectFree(); err != nil {
		return err
	}
	return r.openDoors()
}

func (r *run) connectFree() (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.operator, err = r.newClient(r.host, r.host.Endpoints()); err != nil {
		return err
	}
	count := freeDoors
	if r.Trials > 0 {
		count = freeDoorsOfTrials
	}
	for i := range count {
		sdk, err := r.newClient(r.host, r.host.Endpoints())
		if err != nil {
			return err
		}
		r.free = append(r.free, &workload.Door{Name: fmt.Sprintf("free-%d", i+1), SDK: sdk})
	}
	return r.connectPartial()
}

// openDoors opens a door to each node that is new, and closes those to nodes that
// were removed.
func (r *run) openDoors() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	open := slices.Clone(r.free)
	for _, n := range r.host.Nodes() {
		id := string(n.ID())
		if r.doors[id] == nil {
			door, err := r.doorTo(n)
			if err != nil {
				return err
			}
			r.doors[id] = door
			r.everyNode = append(r.everyNode, id)
		}
		open = append(open, r.doors[id])
	}
	r.env.SetDoors(open)
	return nil
}

// doorTo connects to a node. The caller holds mu.
func (r *run) doorTo(n host.Node) (*workload.Door, error) {
	sdk, err := r.newClient(r.host, []string{n.Endpoint()}, client.WithoutDiscovery())
	if err != nil {
		return nil, err
	}
	id := string(n.ID())
	door := &workload.Door{Name: "at-" + id, Node: id, SDK: sdk}
	if door.Unary, err = r.connectUnary(n, r.host.Credentials()); err == nil && r.Secure {
		door.Unsigned, err = r.connectUnary(n, signin.Credentials{TLS: r.host.Credentials().TLS})
	}
	return door, err
}

// connectUnary connects the generated API to a node. The caller holds mu.
func (r *run) connectUnary(n host.Node, credentials signin.Credentials) (pb.TimelineServiceClient, error) {
	conn, err := credentials.Dial("passthrough:///"+n.Endpoint(),
		grpc.WithContextDialer(r.host.Dial),
		// A node that was away is found again as soon as it is back.
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{
				BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second,
			},
			MinConnectTimeout: 2 * time.Second,
		}))
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", n.ID(), err)
	}
	r.conns = append(r.conns, conn)
	return pb.NewTimelineServiceClient(conn), nil
}

// readWholeLog gives a backward read the revision entries and reactions too, because the checkers follow the chain of
// digests. The SDK has no option for that.
func readWholeLog(
	ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	if r, ok := request.(*pb.ReadRequest); ok && r.GetDirection() == pb.Direction_DIRECTION_BACKWARD {
		r = proto.CloneOf(r)
		r.WithPreviousDigests = true
		request = r
	}
	return invoke(ctx, method, request, reply, conn, options...)
}

// newClient makes a client of nodes on h that ends with the run. The caller holds mu.
func (r *run) newClient(h *host.Host, endpoints []string, options ...client.Option) (*client.Client, error) {
	own := []client.Option{
		client.WithDialOptions(grpc.WithContextDialer(h.Dial), grpc.WithChainUnaryInterceptor(readWholeLog)),
		// A change feed would otherwise wait at an expired message while its trim waits for the clocks.
		client.WithWithheld(),
		// At the end, what was given up is not waited for.
		client.WithDrainTimeout(time.Second),
	}
	c, err := h.Credentials().Client(endpoints, append(own, options...)...)
	if err == nil {
		r.clients = append(r.clients, c)
	}
	return c, err
}

// leave gives back everything but the folder. The nodes end without being asked.
func (r *run) leave() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	// Each waits for what is under way, which may be lost: so all at once.
	errs := make([]error, len(r.clients))
	var group sync.WaitGroup
	for i, c := range r.clients {
		group.Go(func() { errs[i] = c.Close() })
	}
	group.Wait()
	for _, c := range r.conns {
		errs = append(errs, c.Close())
	}
	r.stopGateways()
	r.stopHooks()
	if r.host != nil {
		r.troubles.exits(r)
		errs = append(errs, r.host.Close())
	}
	if r.archive.server != nil {
		errs = append(errs, r.archive.server.Close())
	}
	return errors.Join(errs...)
}

// smallSegments lets every few appends begin a new segment of the log.
const smallSegments = "--log-segment-bytes=8KiB"

// nodeArgs are those of the options, and some more: policies are looked at every second, and not only every minute, and
// a nemesis that is about full memtables or the ends of segments gets to them.
func (r *run) nodeArgs() []string {
	args := append(r.archive.args(), "--retention-interval=1s")
	if slices.Contains(r.Mix, nemesis.Backlog) {
		args = append(args, "--store-buffer=1MiB")
	}
	if nemesis.WantSmallSegments(r.Mix) {
		args = append(args, smallSegments)
	}
	return append(args, r.Args...)
}
