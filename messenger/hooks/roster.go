package hooks

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"tidemark"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/internal/delivery"
)

// maxSeats keeps a division within the state. Further servers stand by.
const maxSeats = 8

// offerFormat has a counter, and then the fields of an offer.
const offerFormat = "%d %d %d %s"

// offer is what a server with workers says of itself.
type offer struct {
	workers int
	// assists is the term of another server in which its workers run, or 0.
	assists uint64
	// settings is the same for servers that would send the same events.
	settings string

	text    string
	changed time.Time
}

// roster knows which servers have workers. Each keeps changing its offer, and any of them removes one that has stayed
// the same for a lease by its own clock.
type roster struct {
	link         *delivery.Link
	id, settings string
	beats        int
	others       map[string]offer
}

func newRoster(link *delivery.Link) *roster {
	o := link.Options
	settings := hook.IDOf(
		o.Prefix, o.Events, o.WithoutContent, o.UndeliveredAfter, o.NotifyUnread, o.ChannelPosts, o.Lease)
	return &roster{link: link, id: fmt.Sprintf("%016x", rand.Uint64()), settings: settings[:8]}
}

func (r *roster) timeline() tidemark.TimelineID {
	return hook.TimelineOf(r.link.Options.Name) + "/servers"
}

// renew repeats this server's offer, and learns those of the others.
func (r *roster) renew(ctx context.Context, assists tidemark.SeqID) error {
	var silent []string
	for id, other := range r.others {
		if time.Since(other.changed) >= r.link.Options.Lease {
			silent = append(silent, id)
		}
	}
	r.beats++
	own := fmt.Sprintf(offerFormat, r.beats, r.link.Options.Workers, uint64(assists), r.settings)
	head, err := r.link.Cluster.UpdateTimeline(ctx, r.timeline(), map[string]string{r.id: own}, silent...)
	if errors.Is(err, tidemark.ErrInvalid) {
		// The timeline is full of offers. This server must learn them to remove those that are silent.
		head, _ = r.link.Cluster.Timeline(ctx, r.timeline()) // err already reports a failure
	}
	before := r.others
	r.others = map[string]offer{} // after a failure, the silence was this server's own
	for id, text := range head.Attributes {
		if known := before[id]; known.text == text {
			r.others[id] = known
		} else if id != r.id {
			r.others[id] = parseOffer(text)
		}
	}
	return err
}

// parseOffer returns one without settings for a text that is no offer.
func parseOffer(text string) offer {
	o := offer{text: text, changed: time.Now()}
	_, err := fmt.Sscanf(text, offerFormat, new(int), &o.workers, &o.assists, &o.settings)
	if err != nil || o.workers < 1 || o.workers > hook.MaxWorkers {
		o.settings = ""
	}
	return o
}

// leave spares the others the wait for a lease.
func (r *roster) leave(ctx context.Context) {
	if r.beats > 0 {
		r.beats = 0
		_, _ = r.link.Cluster.UpdateTimeline(ctx, r.timeline(), nil, r.id) // otherwise the offer runs out
	}
}

// seats returns this server, and the others that can work with it.
func (r *roster) seats() []hook.Seat {
	seats := []hook.Seat{{ID: r.id, Workers: r.link.Options.Workers}}
	for _, id := range slices.Sorted(maps.Keys(r.others)) {
		if other := r.others[id]; other.settings != r.settings {
			r.link.Lines.Warn(r.link.Logger, "settings", "a server with --workers has other flags, and gets no users")
		} else if len(seats) < maxSeats {
			seats = append(seats, hook.Seat{ID: id, Workers: other.workers})
		}
	}
	return seats
}

// isIdle reports whether the workers of all other servers have stopped.
func (r *roster) isIdle() bool {
	for _, other := range r.others {
		if other.assists != 0 {
			return false
		}
	}
	return true
}
