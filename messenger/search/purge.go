package search

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/document"
	"github.com/blevesearch/bleve/v2/index/scorch"
	"github.com/blevesearch/bleve/v2/index/scorch/mergeplan"
	segmentapi "github.com/blevesearch/scorch_segment_api/v2"

	"tidemark/internal/failstop/pause"
)

const (
	// spacerID is the id of a document without fields, which no query finds. See rewrite.
	spacerID = "spacer"
	// removalTimeout bounds the wait for the queries that still read a replaced file.
	removalTimeout = 6 * queryTimeout
	removalPoll    = 200 * time.Millisecond
)

// rewriteDeleted plans a merge for each segment with deleted documents, and leaves the others alone. No number of
// segments is within the budget that merge gives it, and Bleve skips a single segment that has nothing to drop.
var rewriteDeleted = mergeplan.MergePlanOptions{MaxSegmentSize: mergeplan.MaxSegmentSizeLimit, SegmentsPerMergeTask: 1}

// purge returns when no file has a document that was removed or replaced before the call. It writes nothing if there
// is no such document. It must not be called concurrently.
func (x *index) purge(ctx context.Context) error {
	// A merge that is under way may still copy such a document into a new file. An empty plan waits for its end.
	if err := x.merge(ctx, mergeplan.MergePlanOptions{}); err != nil {
		return err
	}
	var files []os.DirEntry
	var b *background
	err := x.use(func(bleve.Index) (err error) {
		b = x.background
		files, err = os.ReadDir(x.storePath())
		return err
	})
	if err != nil {
		return err
	}
	if err := x.rewrite(ctx); err != nil {
		return err
	}
	b.succeeded(purging)
	return x.awaitRemoval(ctx, files)
}

func (x *index) storePath() string { return filepath.Join(x.path, "store") }

// rewrite replaces the segments that have deleted documents.
func (x *index) rewrite(ctx context.Context) error {
	if err := x.merge(ctx, rewriteDeleted); err != nil {
		return err
	}
	skipped := false
	err := x.view(func(reader *snapshot) error {
		skipped = len(reader.segments) == 1 && reader.segments[0].LiveSize() < reader.segments[0].FullSize()
		return nil
	})
	if !skipped {
		return err
	}
	// Bleve plans no merge for an index of one segment. The spacer makes a second one.
	if err := x.touch(document.NewDocument(spacerID)); err != nil {
		return err
	}
	return x.merge(ctx, rewriteDeleted)
}

// merge does not hold x.mu while it waits: a clear that needs the lock would block all queries.
func (x *index) merge(ctx context.Context, plan mergeplan.MergePlanOptions) error {
	var engine *scorch.Scorch
	var b *background
	if err := x.use(func(bleve.Index) error { engine, b = x.engine, x.background; return nil }); err != nil {
		return err
	}
	if err := b.await(ctx, b.forced); err != nil { // Bleve takes one at a time
		return err
	}
	ctx, abandon := context.WithCancelCause(ctx)
	defer abandon(nil)
	// The merger calls this at each attempt. It repeats a failed merge until that succeeds, as an empty plan does.
	plan.CalcBudget = func(int64, int64, *mergeplan.MergePlanOptions) int {
		if ctx.Err() != nil {
			return math.MaxInt
		}
		b.mergesFor(abandon)
		return 0
	}
	// ForceMerge returns no error of the merge, and ignores ctx while it waits for its turn.
	var refused error
	done := make(chan struct{})
	b.forced = done
	go func() {
		defer close(done)
		refused = engine.ForceMerge(ctx, &plan)
	}()
	if err := b.await(ctx, done); err != nil {
		return err
	}
	return errors.Join(refused, context.Cause(ctx))
}

// touch writes a batch, which may be empty.
func (x *index) touch(documents ...*document.Document) error {
	return x.write(func(changes *bleve.Batch) error {
		for _, d := range documents {
			if err := changes.IndexAdvanced(d); err != nil {
				return err
			}
		}
		return nil
	})
}

// awaitRemoval returns when each of files that holds a segment is gone, or part of the index.
func (x *index) awaitRemoval(ctx context.Context, files []os.DirEntry) error {
	ctx, cancel := context.WithTimeout(ctx, removalTimeout)
	defer cancel()
	for {
		err := x.view(func(reader *snapshot) error {
			files = slices.DeleteFunc(files, func(file os.DirEntry) bool {
				_, err := file.Info()
				return os.IsNotExist(err) || filepath.Ext(file.Name()) != ".zap" || reader.usesFile(file.Name())
			})
			return nil
		})
		if err != nil || len(files) == 0 {
			return err
		}
		if err := x.touch(); err != nil { // Bleve removes old files only after a write
			return err
		}
		if !pause.For(ctx, removalPoll) {
			return fmt.Errorf("purge: the replaced file %s is still there: %w", files[0].Name(), ctx.Err())
		}
	}
}

func (s *snapshot) usesFile(name string) bool {
	return slices.ContainsFunc(s.segments, func(s segment) bool {
		file, ok := s.Segment().(segmentapi.PersistedSegment)
		return ok && filepath.Base(file.Path()) == name
	})
}
