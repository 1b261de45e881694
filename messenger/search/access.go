package search

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"
	"golang.org/x/sync/errgroup"

	"tidemark"
)

// The feed leaves out the timelines that the server is denied, and with them their redactions. Each response therefore
// identifies these exceptions. When they change, the index must drop the timelines that the server has lost, and read
// those that it has gained.

const (
	// unsettled stands for the exceptions while the index changes from one set of them to another.
	unsettled = "unsettled"
	// parallelChecks is how many timelines the nodes are asked about at once.
	parallelChecks = 16
)

// adjust makes the index hold the timelines that the server may follow now. It keeps the position. Changes that the
// reading has already seen come again, and replace their documents.
func (s *Server) adjust(ctx context.Context, exceptions []byte) error {
	if err := s.cluster.checkGrants(ctx, s.options.Prefix); err != nil {
		return err
	}
	at := *s.progress.Load()
	at.Exceptions = []byte(unsettled)
	kept, err := s.dropLost(ctx, at, exceptions)
	if err != nil {
		return err
	}
	if err := s.readAttributes(ctx); err != nil {
		return err
	}
	b := s.index.newBatch()
	b.since = at.Since
	err = s.readTimelines(ctx, b, exceptions, kept, func(partial tidemark.TimelineID) error {
		at.Partial = partial
		return s.commit(b, at)
	})
	if err != nil {
		return err
	}
	at.Exceptions = exceptions
	at.Partial = ""
	return s.commit(b, at)
}

// dropLost removes the messages of the timelines that the server may not follow, and of one that was read in part.
// It returns the timelines that stay.
func (s *Server) dropLost(ctx context.Context, at progress, exceptions []byte) (map[tidemark.TimelineID]bool, error) {
	kept, err := s.index.timelinesWithMessages()
	if err != nil {
		return nil, err
	}
	ids := slices.Collect(maps.Keys(kept))
	allowed := make([]bool, len(ids))
	checks, checking := errgroup.WithContext(ctx)
	checks.SetLimit(parallelChecks)
	for i, id := range ids {
		checks.Go(func() (err error) {
			allowed[i], err = s.mayFollow(checking, id, exceptions)
			return err
		})
	}
	if err := checks.Wait(); err != nil {
		return nil, err
	}
	b := s.index.newBatch()
	for i, id := range ids {
		if allowed[i] && id != at.Partial {
			continue
		}
		delete(kept, id)
		if err = b.removeThrough(id, math.MaxUint64); err == nil && b.full() {
			err = s.commit(b, at)
		}
		if err != nil {
			return nil, err
		}
	}
	s.options.Logger.Info("the access of the server has changed", "dropped_timelines", len(ids)-len(kept))
	return kept, s.commit(b, at)
}

// mayFollow reports whether the server may read a timeline and its changes.
func (s *Server) mayFollow(ctx context.Context, id tidemark.TimelineID, exceptions []byte) (bool, error) {
	if len(exceptions) == 0 {
		return true, nil
	}
	verbs, err := s.cluster.own.Access().Can(ctx, "", id)
	return verbs.Has(neededVerbs), err
}

// timelinesWithMessages returns the timelines of which the index has a message.
func (x *index) timelinesWithMessages() (map[tidemark.TimelineID]bool, error) {
	ids := map[tidemark.TimelineID]bool{}
	return ids, x.view(func(reader *snapshot) error {
		for _, segment := range reader.segments {
			m := matcher{segment: segment}
			messages := m.having(m.DocNumbersLive(), fieldTags, []string{tagMessages})
			if !m.ok(m.loadColumns()) {
				return m.failed
			}
			for doc := range roaring.Values(messages) {
				ids[tidemark.TimelineID(m.timelineOf(doc))] = true
			}
		}
		return nil
	})
}

// retryIfDenied keeps the denial of one timeline from ending the server. The feed reports it on the next attempt.
func retryIfDenied(err error) error {
	if errors.Is(err, tidemark.ErrPermissionDenied) {
		return fmt.Errorf("the server has just lost access to a timeline: %v", err)
	}
	return err
}
