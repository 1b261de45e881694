package experiments

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark/bench/internal/suite"
	"tidemark/bench/process"
	"tidemark/device"
	"tidemark/internal/auth/pki"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// So many apps connect at once. The more they are, the less idle nodes count, but the longer the fill takes.
	startingApps = 10
	// An app has started once it has its list, and no frame has passed for startQuiet. With news, it must also have
	// sent the acknowledgements that it delays.
	startQuiet, newsQuiet = 20 * time.Millisecond, 400 * time.Millisecond

	startBytes, startCPU = "bytes of all frames", "CPU of all nodes, less that of idle nodes"
)

func (d *dialogs) starts() suite.Experiment {
	short := circle{startingApps, shortList}
	long := circle{startingApps, d.long}
	return amongCircles(suite.Experiment{
		Name: "dialogs-starts",
		Method: fmt.Sprintf("The figures are for one start of an app that finds nothing new. The head of a column is "+
			"the number of its conversations. For %v, %d apps on the Go device layer connect again and again, each "+
			"time with a new token. The gateway and its three nodes use TLS.", d.startTime(), startingApps),
		Cluster: suite.Cluster{Nodes: 3, Secure: true, Gateway: true, Prepare: d.acceptTokens},
		Rounds:  3, UnpublishedBaseline: true,
		Goals: []suite.Goal{
			{Figure: startBytes, Variant: long.name(), Over: short.name(), AtMost: 1.5},
			{Figure: startCPU, Variant: long.name(), Over: short.name(), AtMost: 1.5},
		},
	}, d.startApps, short, long)
}

func (d *dialogs) startTime() time.Duration { return d.round * 3 / 2 }

func (d *dialogs) startApps(ctx context.Context, t *suite.Turn, c circle) error {
	trust, err := pki.Files{CA: t.Certificates.Files().CA}.ClientConfig()
	if err != nil {
		return err
	}
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: trust, DisableKeepAlives: true}}
	a := &apps{
		circle: c, token: d.token, stores: make([]device.Memory, c.users),
		dial: device.WebSocket(web, "https://"+t.Gateways[0].Listen),
	}
	if err := cmp.Or(a.start(ctx, newsQuiet), a.start(ctx, startQuiet)); err != nil {
		return err
	}
	a.bytes.Store(0)
	a.requests.Store(0)
	starts := 0.0
	used, took, err := nodesCPU(t, func() (err error) {
		for began := time.Now(); err == nil && time.Since(began) < d.startTime(); starts += float64(c.users) {
			err = a.start(ctx, startQuiet)
		}
		return err
	})
	if err != nil {
		return err
	}
	idle, idled, err := nodesCPU(t, func() error { return sleep(ctx, d.round/2) })
	if err != nil {
		return err
	}
	t.Record(startBytes, suite.Number, float64(a.bytes.Load())/starts)
	t.Record("requests, without hello and ping", suite.Number, float64(a.requests.Load())/starts)
	t.Record("CPU of all nodes", suite.Nanoseconds, used/starts)
	if net := used - idle*took/idled; net > 0 { // on a busy machine, too few apps may have started
		t.Record(startCPU, suite.Nanoseconds, net/starts)
	}
	return nil
}

// nodesCPU returns the CPU time of all nodes during some work, and how long that took, both in nanoseconds. It reads
// no metrics: that would cost a node as much as several starts of an app.
func nodesCPU(t *suite.Turn, work func() error) (used, took float64, err error) {
	var pids []int
	for _, node := range t.Nodes {
		pids = append(pids, node.PID())
	}
	began := time.Now()
	before, err := process.ExactCPU(pids)
	if err != nil {
		return 0, 0, err
	}
	if err := work(); err != nil {
		return 0, 0, err
	}
	after, err := process.ExactCPU(pids)
	return float64(after - before), float64(time.Since(began)), err
}

// apps are the devices of a circle's users.
type apps struct {
	circle
	token           func(user string) (string, error)
	dial            device.Dialer
	stores          []device.Memory
	bytes, requests atomic.Int64
}

// start runs all apps until they are up to date. None connects before all have read their stores, so the nodes get
// the same bursts whatever the length of the lists.
func (a *apps) start(ctx context.Context, quiet time.Duration) error {
	var opened sync.WaitGroup
	opened.Add(a.users)
	var running sync.WaitGroup
	failures := make([]error, a.users)
	for n := range a.users {
		running.Go(func() { failures[n] = a.run(ctx, n, quiet, &opened) })
	}
	running.Wait()
	return cmp.Or(failures...)
}

func (a *apps) run(ctx context.Context, n int, quiet time.Duration, opened *sync.WaitGroup) error {
	ctx, cancel := context.WithTimeout(ctx, suite.Patience)
	defer cancel()
	var current atomic.Pointer[watchedConn]
	d, err := device.Open(device.Options{
		Config: device.Config{User: a.user(n), Device: "phone"}, Store: &a.stores[n],
		Token: func(context.Context) (string, error) { return a.token(a.user(n)) },
		Dial: func(ctx context.Context) (device.Conn, error) {
			opened.Wait()
			conn, err := a.dial(ctx)
			if err != nil {
				return nil, err
			}
			current.Store(&watchedConn{Conn: conn, apps: a, inbox: "inbox/" + a.user(n), waiting: map[uint64]bool{}})
			return current.Load(), nil
		},
	})
	if opened.Done(); err != nil {
		return err
	}
	defer d.Close()
	_, err = suite.Until(ctx, "the app has its list, and asks for nothing more", func(context.Context) (bool, error) {
		conn := current.Load()
		return conn != nil && conn.hasStarted(quiet) && a.hasAll(ctx, d) && conn.hasStarted(quiet), nil
	})
	return err
}

// hasAll reports whether a device has the unread message of each conversation. It waits while the device is at work.
func (a *apps) hasAll(ctx context.Context, d *device.Device) bool {
	for list := range d.Timelines(ctx) {
		return device.TotalsOf(list).Unread == uint64(a.conversations)
	}
	return false
}

// watchedConn counts frames, and knows from them whether an app has started.
type watchedConn struct {
	device.Conn
	apps  *apps
	inbox string

	mu sync.Mutex // guards the fields below
	// waiting has the ids of the requests without an answer, and for each whether it asks for the list.
	waiting      map[uint64]bool
	listed, live bool
	lastFrame    time.Time
}

func (c *watchedConn) hasStarted(quiet time.Duration) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.listed && c.live && len(c.waiting) == 0 && time.Since(c.lastFrame) >= quiet
}

func (c *watchedConn) Send(ctx context.Context, f *pb.DeviceFrame) error {
	c.apps.bytes.Add(int64(proto.Size(f)))
	if f.GetHello() == nil && f.GetPing() == nil {
		c.apps.requests.Add(1)
		cursors := f.GetListCursors()
		c.mu.Lock()
		c.waiting[f.GetId()] = f.GetSyncDialogs() != nil || cursors != nil && len(cursors.GetTimelines()) == 0
		c.mu.Unlock()
	}
	return c.Conn.Send(ctx, f)
}

func (c *watchedConn) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	f, err := c.Conn.Receive(ctx)
	c.apps.bytes.Add(int64(proto.Size(f)))
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.waiting[f.GetId()] {
		more := f.GetSyncDialogs().GetHasMore() || f.GetListCursors().GetNextPageToken() != ""
		c.listed = f.GetProblem() == nil && !more
	}
	delete(c.waiting, f.GetId())
	c.live = c.live || f.GetCaughtUp().GetTimeline() == c.inbox
	c.lastFrame = time.Now()
	return f, err
}
