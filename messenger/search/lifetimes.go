package search

import (
	"context"
	"maps"
	"slices"
	"time"

	"tidemark"
)

// The cluster's trim or redaction removes an expired message from the index. That may be late, so queries also leave
// out what has expired by this server's clock. The index lacks the messages that the cluster has withheld, and gets
// them if they return.

// lifetimes has those of the last listing, by timeline. It is never changed.
type lifetimes map[string]time.Duration

func (l lifetimes) note(timeline string, attributes map[string]string) {
	if lifetime := tidemark.LifetimeOf(attributes); lifetime > 0 {
		l[timeline] = lifetime
	}
}

// hasExpired judges a message by its server time.
func (l lifetimes) hasExpired(timeline string, nanos, now int64) bool {
	lifetime, has := l[timeline]
	return has && nanos <= now-int64(lifetime)
}

// loadLifetimes takes the lifetimes from the index, for the queries before the first listing.
func (s *Server) loadLifetimes(ctx context.Context) error {
	ids, err := s.indexedTimelines(ctx)
	if err != nil {
		return err
	}
	known := lifetimes{}
	err = s.index.view(func(reader *snapshot) error {
		for id := range ids {
			hit, err := load(reader, documentID(id, 0))
			if err != nil {
				return err
			}
			known.note(string(id), hit.GetAttributes())
		}
		return nil
	})
	s.lifetimes.Store(&known)
	return err
}

// addWithheld adds the withheld messages that a batch has noted.
func (p *progress) addWithheld(b *batch) {
	if len(b.withheld) == 0 {
		return
	}
	all := maps.Clone(b.withheld)
	for _, id := range p.Withheld {
		if noted, has := all[id]; !has || p.WithheldFrom[id] < noted {
			all[id] = p.WithheldFrom[id]
		}
	}
	p.Withheld = slices.Sorted(maps.Keys(all))
	p.WithheldFrom = all
}

// readWithheld reads timelines again from their first withheld message on, once that is no longer withheld. It looks
// once in each AttributesInterval.
func (s *Server) readWithheld(ctx context.Context) error {
	at := *s.progress.Load()
	if len(at.Withheld) == 0 || time.Since(s.lookedAtWithheld) < s.options.AttributesInterval {
		return nil
	}
	s.lookedAtWithheld = time.Now()
	b := s.index.newBatch()
	b.since = at.Since
	for _, id := range at.Withheld {
		if err := unlessGone(s.readAgain(ctx, b, id, max(at.WithheldFrom[id], 1))); err != nil {
			return retryIfDenied(err)
		}
	}
	at.Withheld = nil
	at.WithheldFrom = nil
	return s.commit(b, at)
}

// readAgain puts the messages of a timeline into b, or notes there that they are still withheld.
func (s *Server) readAgain(ctx context.Context, b *batch, id tidemark.TimelineID, from tidemark.SeqID) error {
	follows, err := s.mayFollow(ctx, id, s.progress.Load().Exceptions)
	if err != nil || !follows {
		return err
	}
	oldest, _, err := s.probe(ctx, id, from)
	if err != nil {
		return err
	}
	if oldest != nil && oldest.Withheld != nil {
		b.withheld[id] = oldest.SeqID
		return nil
	}
	timeline, err := s.cluster.own.Timeline(ctx, id)
	if err != nil {
		return err
	}
	return s.readTimeline(ctx, b, &timeline, from, func(tidemark.TimelineID) error { return s.write(b, nil) })
}
