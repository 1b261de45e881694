package gateway

import (
	"context"
	"sync"

	"tidemark/internal/api/affinity"
	"tidemark/internal/api/forwarding"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/api/relay"
)

// readCall is one part of readTogether.
type readCall struct {
	relay.Call
	// undecoded is that of multiplex.Options.
	undecoded bool
	err       error
}

// readTogether does reads for one user, and sets the reply or the error of each. ctx is as for Invoke.
func (c *cluster) readTogether(ctx context.Context, user string, calls []readCall) {
	ctx = forwarding.Read(affinity.With(ctx, user))
	var running sync.WaitGroup
	for i := range calls {
		call := &calls[i]
		running.Go(func() {
			options := multiplex.Options{Reply: call.Reply, Undecoded: call.undecoded}
			call.err = c.Invoke(multiplex.WithOptions(ctx, options), call.Method, call.Request, call.Reply)
		})
	}
	running.Wait()
}
