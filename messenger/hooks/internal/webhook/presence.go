package webhook

import (
	"context"
	"maps"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/internal/delivery"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	presenceInterval = 2 * time.Second
	// presenceRest is how many times as long as a listing took the next one waits. Each page asks all gateways.
	presenceRest = 10
)

// presence compares the sessions of all gateways with those that the endpoint has heard of.
type presence struct {
	*delivery.Stream
	// online has the devices of each user as the endpoint knows them, and sent counts the requests that it took.
	online map[string]int
	sent   int
}

// Presence returns what the stream of presence repeats.
func Presence(s *delivery.Stream) delivery.Round {
	return (&presence{Stream: s, online: map[string]int{}}).sendChanged
}

// sendChanged is a round of StreamPresence.
func (p *presence) sendChanged(ctx context.Context) error {
	began := time.Now()
	now, complete, err := p.list(ctx)
	if err != nil {
		return err
	}
	rest := max(presenceInterval, presenceRest*time.Since(began))
	for user := range p.online {
		if _, listed := now[user]; !listed && complete {
			now[user] = 0
		}
	}
	var events []hook.Event
	for _, user := range slices.Sorted(maps.Keys(now)) {
		if devices := now[user]; devices > p.online[user] || complete && devices < p.online[user] {
			id := hook.IDOf(hook.TypePresence, p.History, p.Number, p.sent, user, devices)
			events = append(events, hook.Event{ID: id, Type: hook.TypePresence, User: user, Devices: &devices})
		}
	}
	for len(events) > 0 {
		n, err := p.Send(ctx, events)
		if err != nil {
			return err
		}
		p.sent++
		for _, e := range events[:n] {
			if p.online[e.User] = *e.Devices; *e.Devices == 0 {
				delete(p.online, e.User)
			}
		}
		events = events[n:]
	}
	p.Succeeded()
	pause.For(ctx, rest)
	return nil
}

// list counts the devices of each user. It is not complete if a gateway is silent, or may not have found a new leader
// yet. Nobody is called offline then.
func (p *presence) list(ctx context.Context) (devices map[string]int, complete bool, err error) {
	devices = map[string]int{}
	complete = true
	request := &pb.ListSessionsRequest{Limit: tidemark.MaxListedSessions}
	for {
		page, err := p.Cluster.Sessions().List(ctx, request)
		if err != nil {
			return nil, false, err
		}
		complete = complete && len(page.GetSilentGateways()) == 0
		for _, session := range page.GetSessions() {
			devices[session.GetUser()]++
			request.AfterUser = session.GetUser()
			request.AfterDevice = session.GetDevice()
		}
		if !page.GetTruncated() || len(page.GetSessions()) == 0 {
			break
		}
	}
	leader, err := p.Cluster.Sessions().Presence(ctx)
	return devices, complete && leader.GetComplete(), err
}
