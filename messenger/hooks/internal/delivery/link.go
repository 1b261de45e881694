// Package delivery gets the events of a hook to its endpoint: in order and at least once, around events that keep
// failing, and with a gap where the change feed cannot continue. It does not decide which events there are.
package delivery

import (
	"context"
	"log/slog"

	"google.golang.org/grpc"

	"tidemark/client"
	"tidemark/internal/overload/ratelog"
	"tidemark/messenger/hooks/hook"
)

// readAhead is two pages of the change feed. What a node sends ahead is dropped when the feed is opened anew.
const readAhead = 512 << 10

// Link is a server's connection to the cluster and to the endpoint. It is safe for concurrent use.
type Link struct {
	Options *hook.Options
	Logger  *slog.Logger
	Lines   ratelog.Lines[string]
	Metrics *hook.Metrics
	Cluster *client.Client
	// Principal is the sender of what the server appends. Any other one would need the verb append-as.
	Principal string

	notifications Notifications
	expiry        expiryGuard
	endpoint      *endpoint
}

// Notifications bring events with a badge up to date after they were held or refused.
type Notifications interface {
	// RefreshCounts sets the counts of now, and returns how many events come before the first unwanted one.
	RefreshCounts(context.Context, []hook.Event) (int, error)
	// SetMention says in an event how its message mentions the user.
	SetMention(*hook.Event, *client.Message)
	// IsSilenced reports whether an event must be dropped, once it has its counts and its message.
	IsSilenced(hook.Event) bool
	// RecordDoubt is called when events were settled out of turn.
	RecordDoubt(context.Context, []hook.Event) error
}

// Connect completes a link that has Options, Logger and Metrics.
func (s *Link) Connect(notifications Notifications) (err error) {
	o := s.Options
	own := []client.Option{
		client.WithLogger(o.Logger), client.WithObserver(s.observe), client.WithWithheld(),
		client.WithDialOptions(grpc.WithStaticStreamWindowSize(readAhead)),
	}
	if s.Cluster, err = o.Credentials.Client(o.Endpoints, append(own, o.ClientOptions...)...); err != nil {
		return err
	}
	s.notifications = notifications
	s.expiry = expiryGuard{cluster: s.Cluster}
	s.endpoint = newEndpoint(o, s.Metrics)
	return nil
}

// Close disconnects from the cluster. Call it after all streams have ended.
func (s *Link) Close() error {
	s.endpoint.http.CloseIdleConnections()
	return s.Cluster.Close()
}
