package gateway

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/affinity"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/relay"
	"tidemark/internal/api/requests"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// callTimeout is longer than an election, so a device does not notice one.
	callTimeout = 10 * time.Second
	// maxAnswerBytes bounds what waits for a device that asks and does not read.
	maxAnswerBytes, maxAnswerCursors = 256 << 10, 400
	// probeInterval is how often the gateway asks whether the cluster has a leader.
	probeInterval = time.Second
)

// cluster makes calls in the name of the gateway, or in that of a device.
type cluster struct {
	// own has the tails. It is apart, so that nothing a device asks makes it distrust a node or wait for a stream.
	own, devices *client.Client
	shared       *multiplex.Client
	// secure says that callers sign in.
	secure    bool
	available atomic.Bool
	// count is told of each call that was passed on.
	count         func(ctx context.Context, request proto.Message, err error, took time.Duration)
	calls         calls
	crowd         crowdQueues
	conversations conversations
	tokens        knownTokens
	guard         *guard
	searches      searches
}

func connect(o Options) (c *cluster, err error) {
	c = &cluster{secure: o.Credentials.TLS != nil, calls: newCalls()}
	c.crowd = newCrowdQueues(c.calls)
	c.conversations = newConversations(c.calls)
	options := []client.Option{client.WithLogger(o.Logger), client.WithDrainTimeout(time.Second)}
	options = append(options, client.WithDialOptions(o.DialOptions...), client.WithEncodedTails())
	if o.TailLeader {
		options = append(options, client.WithTailOnLeader())
	}
	options = append(options, o.Credentials.OnBehalf(tokenKey{})...)
	// The first tail has most subscriptions, so gateways must not all begin with the same node.
	shuffled := slices.Clone(o.Endpoints)
	rand.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	if c.own, err = client.New(shuffled, append(slices.Clip(options), client.WithWithheld())...); err != nil {
		return nil, err
	}
	c.shared = multiplex.NewClient(tokenKey{})
	options = append(options, multiplex.Option(c.shared).(client.Option))
	if c.devices, err = client.New(o.Endpoints, options...); err != nil {
		return nil, errors.Join(err, c.own.Close())
	}
	return c, nil
}

func (c *cluster) close() {
	_, _ = c.own.Close(), c.devices.Close() // both always return nil
	c.searches.close()
}

type tokenKey struct{}

// withToken returns the context of calls in the name of a token's holder. The token may be empty.
func withToken(ctx context.Context, token string) context.Context {
	return context.WithValue(ctx, tokenKey{}, token)
}

// withOwnCredentials undoes withToken.
func withOwnCredentials(ctx context.Context) context.Context {
	return context.WithValue(ctx, tokenKey{}, nil)
}

func tokenOf(ctx context.Context) string {
	token, _ := ctx.Value(tokenKey{}).(string)
	return token
}

// Invoke implements grpc.ClientConnInterface. It passes on a call with the token of ctx.
func (c *cluster) Invoke(ctx context.Context, method string, request, reply any, _ ...grpc.CallOption) (err error) {
	switch request.(type) {
	case *pb.SearchRequest, *pb.EraseIndexRequest:
		return c.searches.invoke(ctx, c.searcher, request, reply)
	}
	boundAnswer(request)
	asked, answer, began := request.(proto.Message), reply.(proto.Message), time.Now()
	defer func() { c.count(ctx, asked, err, time.Since(began)) }()
	if err := requests.CheckSize(asked); err != nil {
		return err
	}
	if ctx, err = c.prepare(ctx, asked); err != nil {
		return err
	}
	if !c.guard.checksWrites() {
		return c.forward(ctx, method, asked, answer)
	}
	writes := writesOf(asked)
	payer, err := c.guard.judge(ctx, asked, writes)
	if err != nil {
		return err
	}
	defer c.guard.chargeDeliveries(payer, answer)
	if err := withhold(asked, writes); err != nil {
		return err
	}
	defer reportWithheld(answer, writes)
	return c.forward(ctx, method, asked, answer)
}

// prepare does what only some kinds of request need, and returns the context of the call.
func (c *cluster) prepare(ctx context.Context, request proto.Message) (context.Context, error) {
	switch request := request.(type) {
	case *pb.ReviseRequest:
		return wire.ReplaceByHeader(ctx, request), nil
	case *pb.SignalRequest:
		if err := c.guard.judgeSignal(ctx, request); err != nil {
			return ctx, err
		}
		return ctx, c.guard.judgeStreamed(ctx, request)
	case *pb.UpdateDialogsRequest:
		return ctx, c.guard.judgeUpdates(ctx, request)
	case *pb.ListDialogsRequest:
		return affinity.With(ctx, request.GetUser()), nil
	case *pb.SyncDialogsRequest:
		return affinity.With(ctx, request.GetUser()), nil
	case *pb.GetUnreadRequest:
		if users := request.GetUsers(); len(users) > 0 {
			return affinity.With(ctx, users[0].GetUser()), nil
		}
	}
	return ctx, nil
}

func (c *cluster) forward(ctx context.Context, method string, request, reply proto.Message) error {
	return c.conversations.do(ctx, request, func() error {
		return c.admit(ctx, method, func(ctx context.Context) error {
			return relay.Told(c.devices.Forward(ctx, method, request, reply))
		})
	})
}

// admit runs a call for the token of ctx when it has its turn in the class of a method, and bounds its time.
func (c *cluster) admit(ctx context.Context, method string, call func(context.Context) error) error {
	bounded, cancel := context.WithTimeout(withToken(ctx, tokenOf(ctx)), callTimeout)
	defer cancel()
	return c.calls.do(bounded, holderOf(ctx), method, call)
}

// boundAnswer lowers the limits of a request. It returns the one on bytes, or nil if there is none.
func boundAnswer(request any) (maxBytes *uint32) {
	switch request := request.(type) {
	case *pb.SyncRequest:
		maxBytes = &request.MaxBytes
	case *pb.ReadRequest:
		maxBytes = &request.MaxBytes
	case *pb.ListDialogsRequest:
		maxBytes = &request.MaxBytes
	case *pb.SyncDialogsRequest:
		maxBytes = &request.MaxBytes
	case *pb.ListThreadsRequest:
		maxBytes = &request.MaxBytes
	case *pb.ListCursorsRequest:
		request.PageSize = min(request.GetPageSize(), maxAnswerCursors)
		maxBytes = &request.MaxBytes
	case *pb.ListParticipantsRequest:
		request.PageSize = min(request.GetPageSize(), maxAnswerCursors)
	}
	if maxBytes != nil && (*maxBytes == 0 || *maxBytes > maxAnswerBytes) {
		*maxBytes = maxAnswerBytes
	}
	return maxBytes
}

// NewStream implements grpc.ClientConnInterface. The door opens no stream, because the hub serves its events.
func (c *cluster) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, errors.ErrUnsupported
}

// whoIs asks the cluster who holds a token.
func (c *cluster) whoIs(ctx context.Context, token string) (*pb.WhoAmIResponse, error) {
	ctx, cancel := context.WithTimeout(withToken(ctx, token), callTimeout)
	defer cancel()
	who, err := c.devices.Access().WhoAmI(ctx)
	return who, relay.Told(err)
}

// presence returns that of the users whom the holder of a token may watch.
func (c *cluster) presence(ctx context.Context, token string, users []string) (*pb.GetPresenceResponse, error) {
	ctx, cancel := context.WithTimeout(withToken(ctx, token), callTimeout)
	defer cancel()
	known, err := c.devices.Sessions().Presence(ctx, users...)
	return known, relay.Told(err)
}

// may returns nil if the holder of a token has a verb on a timeline, by all changes of access so far. Without a
// timeline it only asks whether the token still holds.
func (c *cluster) may(
	ctx context.Context, token string, verb tidemark.Verbs, id tidemark.TimelineID,
) (client.Decision, error) {
	if !c.secure {
		return client.Decision{Verbs: verb}, nil
	}
	ctx, cancel := context.WithTimeout(withToken(ctx, token), callTimeout)
	defer cancel()
	d, err := c.devices.Access().Decide(ctx, "", id)
	if err != nil || id == "" {
		return d, relay.Told(err)
	}
	return d, allows(&d, verb)
}

// watch keeps available up to date until ctx ends.
func (c *cluster) watch(ctx context.Context) {
	for tick := time.Tick(probeInterval); ; c.probe(ctx) {
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
	}
}

// probe asks for a linearizable read, which only a cluster with a leader and a quorum answers. An election does not
// count as an outage: readiness would fail on all gateways at once.
func (c *cluster) probe(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout/2)
	defer cancel()
	_, err := c.own.Access().Can(ctx, "", "")
	c.available.Store(err == nil)
}
