// Package gateway holds the connections of devices, and pushes to them what the cluster commits. It keeps nothing:
// a device may come back to any gateway. docs/reference/gateway.md describes it for its users.
// DESIGN.md describes its parts and their locks.
package gateway

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"
	"google.golang.org/grpc"

	"tidemark"
	"tidemark/internal/api/gatewayname"
	"tidemark/internal/api/relay"
	"tidemark/internal/auth/signin"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/overload"
	"tidemark/internal/overload/retryafter"
	"tidemark/messenger/gateway/internal/crew"
	"tidemark/messenger/gateway/internal/slowlink"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
)

// Options are what a Gateway is made of. Start from DefaultOptions.
type Options struct {
	// Name tells the gateway from the others in lists of sessions.
	Name string
	// Endpoints are client addresses of nodes.
	Endpoints []string
	// Credentials are the gateway's own. docs/operate/servers.md says which grants they need.
	// Without TLS the cluster lets everybody in, and a device says itself who its user is.
	Credentials signin.Credentials
	// Origins and LocalOnly are those of web.Options.
	Origins   []string
	LocalOnly bool

	// MaxConnections bounds the connections of a Listener, and MaxPerAddress those from one network of the size /24
	// or /48. 0 is no bound for the second: behind a proxy, all devices have one address.
	MaxConnections, MaxPerAddress int
	// Memory is the budget in bytes for requests and for what waits for devices, or 0 for 512 MiB. If slow devices hold
	// most of it, those with the most are disconnected.
	Memory int64
	// MaxDevices bounds the sessions of one user, at all gateways. Beyond it the oldest one is closed.
	MaxDevices int
	// SessionRate is how many sessions may begin in a second. Others wait, or are told when to come again.
	// It is also the pace at which sessions learn of a change of dialogs that concerns many.
	SessionRate int
	// Heartbeat is how often a device must send something.
	Heartbeat time.Duration
	// Compress accepts permessage-deflate from devices that offer it.
	Compress bool
	// TailLeader gets messages from the leader, which has them first. Otherwise any node serves them.
	// That saves a few milliseconds, but the leader alone then carries all subscriptions, and 11 streams for each
	// gateway. If the leader hangs, all messages wait for up to seven seconds. After a change of leader, the gateway
	// uses any node until it is restarted.
	TailLeader bool
	// Elsewhere are other gateways, such as https://b.example.com. A drain names one of them to each device.
	Elsewhere []string
	// ReceiptCountsAbove is the number of participants above which an open conversation gets counts of readers in
	// place of receipts, up to MaxReceiptCountsAbove. 0 means never.
	ReceiptCountsAbove int

	// Search has the URLs of search servers, as http://HOST:PORT or https://HOST:PORT. They get the tokens of users.
	Search []string
	// SearchAuthorities returns those that verify them. If it is nil, those of Credentials do.
	SearchAuthorities func() *x509.CertPool

	// BeforeAppend is asked before an append or an edit is stored.
	BeforeAppend BeforeAppend
	// AppendRate is how many writes a user may send in a second, or 0 for any number. A write that is much work counts
	// as several. AppendBurst is how many of them may come at once.
	AppendRate  float64
	AppendBurst int
	// SignalRate and SignalBurst are the same for signals.
	SignalRate  float64
	SignalBurst int
	// RestrictStreaming passes streamed text only from backends and UncheckedUsers. BeforeAppend implies it.
	RestrictStreaming bool
	// UncheckedUsers are exempt from BeforeAppend, AppendRate, SignalRate and RestrictStreaming.
	UncheckedUsers []string

	// Registerer takes the metrics, and Logger what operators should know. Both may be nil.
	Registerer prometheus.Registerer
	Logger     *slog.Logger

	// DialOptions are added to each connection to a node or a search server, such as another dialer or interceptors.
	DialOptions []grpc.DialOption
}

// DefaultOptions returns the defaults.
func DefaultOptions() Options {
	return Options{
		Name:           "gateway",
		MaxConnections: 100_000,
		MaxDevices:     16,
		// Receipts grow with the square of the readers.
		ReceiptCountsAbove: 32,
		// A session takes about a millisecond of processor time to begin, in the gateway and the cluster.
		SessionRate: 750,
		// Proxies and mobile networks commonly drop a connection that is idle for 30 seconds or more.
		Heartbeat:    25 * time.Second,
		BeforeAppend: BeforeAppend{Timeout: 2 * time.Second},
		AppendBurst:  20,
		// Typing takes a signal every few seconds, and the set-up of a call some dozens at once.
		SignalRate:  5,
		SignalBurst: 100,
		// Nothing records streamed text, so no moderator could find what a user has shown.
		RestrictStreaming: true,
	}
}

func (o *Options) restrictsStreaming() bool { return o.RestrictStreaming || o.BeforeAppend.URL != "" }

func (o *Options) check() error {
	if o.MaxConnections < 1 || o.MaxPerAddress < 0 || o.MaxDevices < 1 || o.SessionRate < 1 || o.Heartbeat <= 0 {
		return tidemark.Invalid("limits", "of connections, devices, sessions and the heartbeat must be positive")
	}
	if o.MaxDevices > tidemark.MaxUserSessions {
		return tidemark.Invalid("max_devices", "must be at most %d", tidemark.MaxUserSessions)
	}
	if o.ReceiptCountsAbove < 0 || o.ReceiptCountsAbove > MaxReceiptCountsAbove {
		return tidemark.Invalid("receipt_counts_above", "must be 0 to %d", MaxReceiptCountsAbove)
	}
	return gatewayname.Check(o.Name, o.Elsewhere)
}

// retryHorizon is the longest that a refused device waits for its slot.
const retryHorizon = time.Minute

// Gateway is an http.Handler for devices and for those who push to them. Its methods are safe for concurrent use.
type Gateway struct {
	options Options
	cluster *cluster
	hub     *hub
	door    *web.Door
	// handler leads to the door.
	handler     http.Handler
	metrics     *metrics
	begins      *rate.Limiter
	began       time.Time
	connections *overload.Pool
	memory      *overload.Budget
	attachment  *attachment
	screens     screens
	reactions   *reactions
	audiences   *audiences
	gaps        gapReads
	// A change for everybody has its own queue, so it does not delay those that name their users.
	named, everybody *noticeQueue
	// backlog is that of the Listener, or nil.
	backlog atomic.Pointer[overload.Backlog]
	// accessChanges counts the changes of access that the gateway has heard of, and removals those of participants.
	accessChanges, removals atomic.Uint64
	trail                   trailReader
	// allDialogs counts the notices for everybody.
	allDialogs atomic.Uint64
	// checks has a token for each question about a change of access that is in flight.
	checks chan struct{}
	// writers run the writers of all sessions.
	writers *crew.Crew

	// ctx ends with Close, or when the gateway cannot go on.
	ctx        context.Context
	stop       context.CancelCauseFunc
	background sync.WaitGroup

	mu sync.Mutex // guards the fields below
	// sessions are all that are open. users has those that are signed in, the oldest first.
	sessions map[*session]struct{}
	users    map[string][]*session
	// registered counts the sessions that have signed in.
	registered uint64
	watched    map[string]*watched
	// gathered has the receipts for the next tick, by timeline and reader.
	gathered map[string]map[string]*pb.Receipt
	openings map[string][]*opening
	draining bool
}

// New connects to the cluster. It fails if it cannot follow the audit trail of a cluster with certificates before
// ctx ends: it would not hear of revocations.
func New(ctx context.Context, o Options) (_ *Gateway, err error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	g := &Gateway{
		options: o, sessions: map[*session]struct{}{}, users: map[string][]*session{},
		begins:  rate.NewLimiter(rate.Limit(o.SessionRate), max(1, o.SessionRate/10)),
		watched: map[string]*watched{}, began: time.Now(), named: newNoticeQueue(), everybody: newNoticeQueue(),
		trail:       trailReader{changed: make(chan struct{}, 1), removalsHeard: make(chan struct{})},
		screens:     screens{byTimeline: map[tidemark.TimelineID]map[*subscription]struct{}{}},
		openings:    map[string][]*opening{},
		checks:      make(chan struct{}, maxChecks),
		connections: overload.NewPool(int64(o.MaxConnections), overload.Caps{Network: int64(o.MaxPerAddress)}),
	}
	g.memory = overload.NewBudget(cmp.Or(o.Memory, overload.DefaultBudget), overload.Shares{})
	g.writers = crew.New(runtime.GOMAXPROCS(0))
	g.attachment = newAttachment(g)
	g.audiences = &audiences{gateway: g, byTimeline: map[string]*audience{}}
	if g.cluster, err = connect(o); err != nil {
		return nil, err
	}
	g.cluster.calls.memory = g.memory
	g.ctx, g.stop = context.WithCancelCause(context.Background())
	g.reactions = &reactions{ctx: g.ctx, cluster: g.cluster.own, tallies: map[tidemark.TimelineID]*tally{}}
	defer func() {
		if err != nil {
			g.Close()
		}
	}()
	if g.metrics, err = newMetrics(g); err != nil {
		return nil, err
	}
	if g.cluster.guard, err = newGuard(o, g.cluster, g.metrics); err != nil {
		return nil, err
	}
	if g.cluster.searches, err = newSearches(o); err != nil {
		return nil, err
	}
	if err := g.openDoor(); err != nil {
		return nil, err
	}
	if g.trail.heard, err = g.endOf(ctx, tidemark.AuditTrail); err != nil {
		return nil, err
	}
	g.trail.history = g.cluster.own.Position().History
	if g.trail.removals, err = g.endOf(ctx, tidemark.RemovalTrail); err != nil {
		return nil, err
	}
	if g.hub, err = newHub(g, g.trail.heard, g.trail.removals); err != nil {
		return nil, err
	}
	g.background.Go(g.checkIdleSessions)
	g.startNotices()
	g.cluster.probe(ctx)
	g.background.Go(func() { g.cluster.watch(g.ctx) })
	g.background.Go(func() { g.cluster.own.Sessions().Attach(g.ctx, g.attachment) })
	return g, nil
}

func (g *Gateway) openDoor() (err error) {
	o := &g.options
	streams := &frameStreams{gateway: g}
	g.door, err = web.New(web.Options{
		API: httpCalls{g.cluster}, Authenticate: g.authenticate, Origins: o.Origins, LocalOnly: o.LocalOnly,
		Retries: retryafter.New(o.SessionRate, retryHorizon), Events: g.serveEvents, Logger: o.Logger,
		Budget: func() *overload.Budget { return g.memory },
		Others: map[string]func(http.ResponseWriter, *http.Request, []byte) error{
			"GET " + connectPath: g.serveSocket, "POST /v1/push": g.servePush,
			"POST " + streamPath: streams.serveStream, "POST " + framesPath: streams.serveFrames,
			"POST " + streamPathV2: streams.serveStream,
		},
	})
	g.handler = slowlink.NewPacer(streams.countUploads(g.door))
	return err
}

// ServeHTTP implements http.Handler.
func (g *Gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if asksForSession(r) {
		defer g.endHandshake(r) // it may be refused before its turn
	} else {
		g.endHandshake(r) // it may wait for the cluster
	}
	g.handler.ServeHTTP(w, r)
}

// drainingError is tidemark.ErrStopping in the words of a gateway.
type drainingError struct{}

func (drainingError) Error() string { return "this gateway is draining; connect to another one" }
func (drainingError) Unwrap() error { return tidemark.ErrStopping }

var errDraining error = drainingError{}

// Ready returns why the gateway should get no new devices, or nil.
func (g *Gateway) Ready() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case g.draining || g.ctx.Err() != nil:
		return errDraining
	case !g.cluster.available.Load():
		return relay.ErrUnreachable
	}
	return nil
}

// Failed returns a context that ends when the gateway cannot go on, as when it has lost its own rights. Its cause
// says why. It also ends with Close.
func (g *Gateway) Failed() context.Context { return g.ctx }

// Drain refuses new sessions for good, and closes the open ones at even intervals over a time. When ctx ends it
// closes the rest at once. It returns their number.
func (g *Gateway) Drain(ctx context.Context, over time.Duration) int {
	g.mu.Lock()
	g.draining = true
	g.mu.Unlock()
	sessions, began := g.allSessions(), time.Now()
	for i, s := range sessions {
		if wait := time.Until(began.Add(over / time.Duration(len(sessions)) * time.Duration(i))); wait > 0 {
			pause.For(ctx, wait)
		}
		s.close(g.goodbyeOf(errDraining))
	}
	return len(sessions)
}

// Close closes all sessions, waits a moment for their goodbyes to leave, and disconnects from the cluster.
func (g *Gateway) Close() {
	g.Drain(context.Background(), 0)
	g.stop(errors.New("the gateway is closed"))
	g.background.Wait()
	g.cluster.guard.close()
	g.cluster.close()
}

func (g *Gateway) allSessions() []*session {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Collect(maps.Keys(g.sessions))
}

// admit counts a new session, or returns why it may not begin now. release must follow a success.
func (g *Gateway) admit(s *session, r *http.Request) error {
	if err := web.PortFull(r); err != nil {
		return err
	}
	turn := g.awaitTurn(r)
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case g.draining || g.ctx.Err() != nil:
		g.metrics.refused.WithLabelValues(refusedDraining).Inc()
		return errDraining
	case !turn:
		g.metrics.refused.WithLabelValues(refusedRate).Inc()
		return fmt.Errorf("%w: too many devices are connecting", tidemark.ErrOverloaded)
	}
	g.sessions[s], s.began = struct{}{}, time.Since(g.began)
	g.background.Add(1)
	g.metrics.sessions.WithLabelValues(s.link.name()).Inc()
	return nil
}

// release forgets a session whose goodbye was written.
func (g *Gateway) release(s *session) {
	s.account.Close()
	g.mu.Lock()
	defer g.mu.Unlock()
	if _, admitted := g.sessions[s]; !admitted {
		return
	}
	delete(g.sessions, s)
	g.unregister(s)
	g.setWatches(s, nil, false)
	if s.id != 0 {
		g.metrics.delivery.leave(s.version.Load())
	}
	g.metrics.sessions.WithLabelValues(s.link.name()).Dec()
	g.background.Done()
}

// unregister is called with mu held.
func (g *Gateway) unregister(s *session) {
	devices := g.users[s.user]
	at := slices.Index(devices, s)
	if at < 0 {
		return
	}
	if g.users[s.user] = slices.Delete(devices, at, at+1); len(devices) == 1 {
		delete(g.users, s.user)
	}
	g.attachment.tellSession(s, true)
}

// register makes a session one of a user. It closes an earlier one of the same device, or else the user's oldest
// if there are too many. The leader does the same for the sessions of all gateways, a moment later.
func (g *Gateway) register(s *session, user, device, appVersion string) {
	g.mu.Lock()
	if _, open := g.sessions[s]; !open {
		g.mu.Unlock()
		return
	}
	g.registered++
	s.id, s.user, s.device = g.registered, user, device
	s.version.Store(g.metrics.delivery.enter(cmp.Or(appVersion, unknownVersion)))
	devices := g.users[user]
	out, why := slices.IndexFunc(devices, func(other *session) bool { return other.device == device }), replaced
	if out < 0 && len(devices) >= g.options.MaxDevices {
		// A stream without a name may be what is left of an earlier connection of the same device.
		out, why = max(0, slices.IndexFunc(devices, func(other *session) bool { return other.unnamed })), tooManyDevices
	}
	var closed *session
	if out >= 0 {
		closed = devices[out]
	}
	if closed != nil && why == replaced && closed.began > s.began {
		closed = s // the device has given up on it while it signed in
	} else {
		if closed != nil {
			g.unregister(closed)
		}
		g.users[user] = append(g.users[user], s)
		g.attachment.tellSession(s, false)
	}
	g.mu.Unlock()
	if closed != nil {
		closed.close(why)
	}
}
