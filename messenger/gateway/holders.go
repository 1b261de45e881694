package gateway

import (
	"context"
	"crypto/sha256"
	"errors"
	"sync"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

// The holder of a share of the calls is the user, on all routes and with all of its tokens. A token that the cluster
// has not confirmed holds a share of its own. Without security all callers look alike, and have no cap.

const (
	// unconfirmed precedes a token that is a holder. No principal has it, so nobody takes a share by naming its user.
	unconfirmed = "\n"
	// The gateway remembers the users of up to maxKnownTokens tokens of HTTP calls, each for knownTokenLife.
	maxKnownTokens, knownTokenLife = 4096, time.Minute
	// namingPatience bounds the question for the user of a token. The call itself may succeed without an answer.
	namingPatience = time.Second
)

type holderKey struct{}

// holderOf returns whose share a call takes, or "" for nobody's.
func holderOf(ctx context.Context) string {
	if user, named := ctx.Value(holderKey{}).(string); named {
		return user
	}
	s, _ := ctx.Value(sessionKey{}).(*session)
	return s.holder(tokenOf(ctx))
}

// holder is holderOf for a call with a token. s may be nil.
func (s *session) holder(token string) string {
	switch {
	case token == "":
		return ""
	case s != nil && s.user != "" && s.gateway.cluster.secure:
		return s.user
	}
	return unconfirmed + token
}

// httpCalls is the cluster for calls that have come over HTTP, where no session knows the user.
type httpCalls struct{ *cluster }

// Invoke implements grpc.ClientConnInterface.
func (c httpCalls) Invoke(ctx context.Context, method string, request, reply any, _ ...grpc.CallOption) (err error) {
	switch request.(type) {
	case *pb.SearchRequest, *pb.EraseIndexRequest: // they take no place among the calls to the nodes
	default:
		if ctx, err = c.withHolder(ctx); err != nil {
			return err
		}
	}
	return c.cluster.Invoke(ctx, method, request, reply)
}

// withHolder returns the context of a call over HTTP with its user. The error is that of a token which does not hold.
func (c *cluster) withHolder(ctx context.Context) (context.Context, error) {
	token := tokenOf(ctx)
	if !c.secure || token == "" {
		return ctx, nil
	}
	key := sha256.Sum256([]byte(token))
	user := c.tokens.find(key)
	if user == "" {
		asking, cancel := context.WithTimeout(ctx, namingPatience)
		defer cancel()
		var refusal error
		err := c.admit(asking, pb.AccessService_WhoAmI_FullMethodName, func(ctx context.Context) error {
			who, err := c.devices.Access().WhoAmI(ctx)
			if user = who.GetPrincipal(); errors.Is(err, tidemark.ErrUnauthenticated) {
				refusal = relay.Told(err)
			}
			return err
		})
		if err != nil {
			return ctx, refusal
		}
		c.tokens.add(key, user)
	}
	return context.WithValue(ctx, holderKey{}, user), nil
}

// knownTokens has the users of tokens, by their hashes. It decides no right. It is safe for concurrent use.
type knownTokens struct {
	mu    sync.Mutex
	users map[[sha256.Size]byte]knownToken
}

type knownToken struct {
	user  string
	until time.Time
}

func (k *knownTokens) find(key [sha256.Size]byte) (user string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if known := k.users[key]; time.Now().Before(known.until) {
		return known.user
	}
	return ""
}

func (k *knownTokens) add(key [sha256.Size]byte, user string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.users == nil || len(k.users) >= maxKnownTokens {
		k.users = map[[sha256.Size]byte]knownToken{}
	}
	k.users[key] = knownToken{user, time.Now().Add(knownTokenLife)}
}
