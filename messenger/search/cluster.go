package search

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/relay"
	"tidemark/internal/auth/authn"
)

// cluster makes calls in the name of the server, or in that of a caller.
type cluster struct {
	// callers sends the token in the context of each call, which overrides the server's certificate.
	own, callers *client.Client
	// secure says that callers sign in.
	secure bool
}

func dial(o *Options, observe func(client.Attempt)) (c *cluster, err error) {
	c = &cluster{secure: o.Credentials.TLS != nil}
	options := []client.Option{
		client.WithLogger(o.Logger), client.WithDrainTimeout(time.Second), client.WithObserver(observe),
	}
	if c.own, err = o.Credentials.Client(o.Endpoints, append(options, client.WithWithheld())...); err != nil {
		return nil, err
	}
	options = append(options, o.Credentials.OnBehalf(tokenKey{})...)
	if c.callers, err = client.New(o.Endpoints, options...); err != nil {
		return nil, errors.Join(err, c.own.Close())
	}
	return c, nil
}

func (c *cluster) close() error { return errors.Join(c.own.Close(), c.callers.Close()) }

// neededVerbs are what the server needs on a timeline to index it.
const neededVerbs = tidemark.VerbRead | tidemark.VerbChanges

// checkGrants fails unless the server may index a prefix. Without the verb read, listings would silently be empty.
func (c *cluster) checkGrants(ctx context.Context, prefix string) error {
	verbs, err := c.own.Access().Can(ctx, "", tidemark.TimelineID(prefix))
	if err == nil && !verbs.Has(neededVerbs) {
		return fmt.Errorf("%w: a search server needs %v on all timelines with the prefix %q",
			tidemark.ErrPermissionDenied, neededVerbs, prefix)
	}
	return err
}

type tokenKey struct{}

// signIn returns the context of calls in the name of the sender of an Authorization header. It only notes the token:
// the nodes verify it with each query.
func (c *cluster) signIn(ctx context.Context, authorization string) (context.Context, error) {
	if !c.secure {
		return ctx, nil
	}
	scheme, token, _ := strings.Cut(authorization, " ")
	if !strings.EqualFold(scheme, "Bearer") || token == "" || len(token) > authn.MaxTokenBytes ||
		strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return nil, tidemark.ErrUnauthenticated
	}
	return context.WithValue(ctx, tokenKey{}, token), nil
}

// told returns an error of the SDK without the addresses of nodes, which are not for callers.
func told(err error) error {
	if err = relay.Told(err); errors.Is(err, relay.ErrUnreachable) {
		return fmt.Errorf("%w that has told the search server in time what the caller may read", tidemark.ErrNoLeader)
	}
	return err
}
