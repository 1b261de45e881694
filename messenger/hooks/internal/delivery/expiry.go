package delivery

import (
	"context"
	"sync"
	"time"

	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// expiryClockAge is how long a reading of the cluster clock may judge expiries. A clock that was wrong must not take
// the text out of events for long after its reset.
const expiryClockAge = time.Second

// expiryGuard keeps a text out of requests from its expiry on. The cluster redacts or withholds it only some time
// later, and an event may have waited since it was read. It is safe for concurrent use.
type expiryGuard struct {
	cluster *client.Client

	mu                   sync.Mutex
	clusterTime, askedAt time.Time
}

// strip removes the content of the expired messages. It makes no call for messages that last.
func (g *expiryGuard) strip(ctx context.Context, events []hook.Event) error {
	for i := range events {
		m := events[i].Message
		if m == nil || m.ExpiresAt.IsZero() || m.Redacted {
			continue
		}
		now, err := g.now(ctx)
		if err != nil {
			return err
		}
		if hook.HasExpired(m.ExpiresAt, now) {
			m.Type = ""
			m.Body = ""
			m.Payload = nil
			m.Attributes = nil
			m.Tags = nil
			m.Redacted = true
			m.Expired = true
		}
	}
	return nil
}

func (g *expiryGuard) now(ctx context.Context) (time.Time, error) {
	g.mu.Lock()
	clusterTime, age := g.clusterTime, time.Since(g.askedAt)
	g.mu.Unlock()
	if age < expiryClockAge {
		return clusterTime.Add(age), nil
	}
	node, err := g.cluster.Cluster().Status(ctx)
	if err != nil {
		return time.Time{}, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.clusterTime = node.GetClusterTime().AsTime()
	g.askedAt = time.Now()
	return g.clusterTime, nil
}
