package device_test

import (
	"context"
	"fmt"
	"iter"
	"math"
	"net"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/internal/auth/signin"
	"tidemark/messenger/gateway"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// patience bounds each wait of a test.
const patience = time.Minute

func within(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return ctx
}

// until returns the first result of an observation that meets a condition. It never polls, so it also finds a change
// that wakes no observer.
func until[T any](t *testing.T, what string, results iter.Seq[T], met func(T) bool) (result T) {
	t.Helper()
	for result = range results {
		if met(result) {
			return result
		}
	}
	t.Fatalf("still not after %v: %s; the last result is %+v", patience, what, result)
	return result
}

func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	wait.Until(t, patience, what, condition)
}

// cluster is real nodes, and a client that may do everything.
type cluster struct {
	*rpctest.Cluster
	t           testing.TB
	credentials signin.Credentials
	sdk         *client.Client
}

func newCluster(t testing.TB, nodes int, o rpctest.Options) *cluster {
	c := &cluster{Cluster: rpctest.Start(t, nodes, o), t: t}
	if o.Secure {
		must.Get(c.Certificates.FirstKey(within(t), c.Addresses()))
		c.credentials = c.Certificates.AsAdmin
	}
	c.sdk = must.Get(c.credentials.Client(c.Addresses()))
	t.Cleanup(func() { c.sdk.Close() })
	return c
}

// transports has the ways to a cluster. Version 1 is what an app's own transport speaks.
var transports = map[string]func(*cluster) device.Dialer{
	"websocket": func(c *cluster) device.Dialer { return device.WebSocket(nil, c.gateway().URL) },
	"version1":  func(c *cluster) device.Dialer { return device.WebSocket(nil, c.gateway().URL).Version1() },
}

// byEachTransport runs a test with a new cluster of one node for each transport.
func byEachTransport(t *testing.T, test func(t *testing.T, c *cluster, dial device.Dialer)) {
	t.Parallel()
	for name, transport := range transports {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, 1, rpctest.Options{})
			test(t, c, transport(c))
		})
	}
}

// site is a gateway whose connections can be broken.
type site struct {
	net.Listener
	URL string
	// killed ends with kill, which breaks all connections without a goodbye.
	killed context.Context
	kill   context.CancelFunc
}

func (s *site) Accept() (net.Conn, error) {
	conn, err := s.Listener.Accept()
	if err == nil {
		context.AfterFunc(s.killed, func() { conn.Close() })
	}
	return conn, err
}

func (c *cluster) gateway() *site {
	o := gateway.DefaultOptions()
	o.Endpoints, o.Credentials = c.Addresses(), c.credentials
	g := must.Get(gateway.New(within(c.t), o))
	server := httptest.NewUnstartedServer(g)
	s := &site{Listener: server.Listener}
	s.killed, s.kill = context.WithCancel(context.Background())
	server.Listener = g.Listener(s)
	server.Start()
	s.URL = server.URL
	c.t.Cleanup(func() {
		s.kill()
		g.Close()
		server.Close()
	})
	return s
}

// join makes users members of a conversation.
func (c *cluster) join(timeline tidemark.TimelineID, users ...string) {
	for _, user := range users {
		inbox := tidemark.RecipientChange{Add: []tidemark.TimelineID{tidemark.TimelineID("inbox/" + user)}}
		must.Get(c.sdk.SetRecipients(within(c.t), timeline, inbox))
		must.Get(c.sdk.Ack(within(c.t), tidemark.ReaderID(user), client.AckItem{Timeline: timeline, Floor: 1}))
	}
}

// awaitDevices waits until the leader knows a user's devices.
func (c *cluster) awaitDevices(t *testing.T, user string, devices uint32) {
	t.Helper()
	eventually(t, "the leader knows the devices", func() bool {
		return must.Get(c.sdk.Sessions().Presence(within(t), user)).GetUsers()[0].GetDevices() == devices
	})
}

// write appends messages of somebody who has no device.
func (c *cluster) write(timeline tidemark.TimelineID, texts ...string) {
	var drafts []client.Draft
	for _, text := range texts {
		drafts = append(drafts, client.Draft{Timeline: timeline, Sender: "zoe", Payload: []byte(text)})
	}
	must.Get(c.sdk.AppendBatch(within(c.t), drafts, client.FanOutEach()))
}

func numbers(first, last int) (texts []string) {
	for n := first; n <= last; n++ {
		texts = append(texts, fmt.Sprint(n))
	}
	return texts
}

// app is a device, and what it was told.
type app struct {
	*device.Device
	t       *testing.T
	options device.Options

	mu     sync.Mutex
	events []device.Event
}

// newApp returns an app that is not open yet, with an empty store.
func newApp(t *testing.T, dial device.Dialer, user, name string) *app {
	a := &app{t: t}
	a.options = device.Options{
		Config: device.Config{User: user, Device: name}, Store: &device.Memory{}, Dial: dial,
		OnEvent: func(e device.Event) {
			a.mu.Lock()
			defer a.mu.Unlock()
			a.events = append(a.events, e)
		},
	}
	return a
}

func (a *app) open() *app {
	a.Device = must.Get(device.Open(a.options))
	a.t.Cleanup(a.Close)
	return a
}

// start opens the app, and waits until it has the list of the user's conversations. There must be one.
func (a *app) start() *app {
	a.t.Helper()
	until(a.t, "the list", a.open().Timelines(within(a.t)), func(list []device.Timeline) bool {
		return slices.ContainsFunc(list, func(t device.Timeline) bool { return t.Listed })
	})
	return a
}

func (a *app) reaches(phase device.Phase) device.Status {
	a.t.Helper()
	return until(a.t, string(phase), a.Status(within(a.t)), func(s device.Status) bool { return s.Phase == phase })
}

func (a *app) say(timeline string, texts ...string) {
	for _, text := range texts {
		must.Get(a.Send(timeline, device.Content{Payload: []byte(text)}))
	}
}

func textsOf(messages []*pb.Message) (texts []string) {
	for _, m := range messages {
		texts = append(texts, string(m.GetPayload()))
	}
	return texts
}

// shows waits until a whole timeline has these messages, and nothing that is pending.
func (a *app) shows(timeline string, texts ...string) device.Window {
	a.t.Helper()
	what := fmt.Sprintf("%s shows %q", a.options.User, texts)
	return until(a.t, what, a.Window(within(a.t), timeline, 0, math.MaxInt), func(w device.Window) bool {
		return slices.Equal(textsOf(w.Messages), texts) && len(w.Pending) == 0 && !w.Loading
	})
}

// knows waits for a state of a timeline, and fetches nothing.
func (a *app) knows(timeline, what string, met func(device.Timeline) bool) {
	a.t.Helper()
	until(a.t, what, a.Window(within(a.t), timeline, 0, 0), func(w device.Window) bool { return met(w.Timeline) })
}

func (a *app) hasUnread(timeline string, unread uint64) {
	a.t.Helper()
	a.knows(timeline, fmt.Sprint(unread, " unread"), func(t device.Timeline) bool { return t.Unread == unread })
}

// told waits for a number of events of a kind, and returns all of that kind.
func (a *app) told(kind device.EventKind, least int) (events []device.Event) {
	a.t.Helper()
	eventually(a.t, fmt.Sprint(least, " events ", kind), func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		events = slices.DeleteFunc(slices.Clone(a.events), func(e device.Event) bool { return e.Kind != kind })
		return len(events) >= least
	})
	return events
}

// got checks all messages that have arrived so far.
func (a *app) got(texts ...string) {
	a.t.Helper()
	var arrived []*pb.Message
	for _, e := range a.told(device.Arrived, len(texts)) {
		arrived = append(arrived, e.New)
	}
	if !slices.Equal(textsOf(arrived), texts) {
		a.t.Errorf("%s got %q, want %q", a.options.User, textsOf(arrived), texts)
	}
}
