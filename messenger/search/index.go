package search

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime/debug"
	"sync"
	"time"

	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/index/scorch"
	bolterrors "go.etcd.io/bbolt/errors"

	"tidemark"
)

// format changes when documents or terms do. An index of another format is built again.
const format = 3

// windowed is added to the format of an index that lacks old messages. A version without windows then builds it again.
const windowed = 1000

// smallSegment is the number of documents below which Bleve takes all segments for equally large. A batch from the feed
// has a few dozen. With Bleve's default of 2,000, it is often merged into a segment a hundred times its size.
const smallSegment = 100

// lockTimeout is how long opening waits for another process to close the index.
const lockTimeout = "1s"

// progress says what an index holds. It is stored in the same batch as the documents.
type progress struct {
	Format int
	// Unicode is the version of the tables that made the terms.
	Unicode string
	Prefix  string
	// Exceptions are those of the feed: the timelines that the index leaves out. See access.go.
	Exceptions []byte
	// Partial is a timeline of which the index lacks old messages. Exceptions is unsettled if there is one.
	Partial tidemark.TimelineID
	// Position is where the change feed continues. It is zero until the index is built.
	Position tidemark.ChangePosition
	// Complete is a time before which the index has every acknowledged change.
	Complete time.Time
	// The index has all messages from the server time Since on, and none before Expired. Both are in nanoseconds, and
	// 0 without a window.
	Since, Expired int64
	// Withheld are the timelines of which the index lacks messages that the cluster has withheld.
	Withheld []tidemark.TimelineID `json:",omitempty"`
	// WithheldFrom has the first of these messages in each. A stored index may lack it.
	WithheldFrom map[tidemark.TimelineID]tidemark.SeqID `json:",omitempty"`
}

func (p *progress) format() int {
	if p.Since > 0 {
		return format + windowed
	}
	return format
}

var keyProgress = []byte("progress")

// errInUse is the only error of opening an index that building it again does not repair.
var errInUse = errors.New("another process has the index open; stop it, or use another directory")

// index is a Bleve index that can be emptied while it is in use.
type index struct {
	path string
	// mu is held for writing only to replace or close bleve, which is nil if that has failed.
	mu    sync.RWMutex
	bleve bleve.Index
	// engine is the inside of bleve, and background follows its goroutines.
	engine     *scorch.Scorch
	background *background
	columns    *columnCache

	logger *slog.Logger
	// panicked has an error if a goroutine of Bleve has ended. The index then never writes or merges again.
	panicked chan error
}

// newIndex returns an index that is not open yet. It owns only a directory within dir, because clear removes that.
func newIndex(dir string) *index {
	return &index{
		path: filepath.Join(dir, "bleve"), logger: slog.New(slog.DiscardHandler), panicked: make(chan error, 1),
	}
}

// open opens the index, or creates it.
func (x *index) open() (err error) {
	b := &background{
		logger: x.logger, panicked: x.panicked, closing: make(chan struct{}), failing: map[string]failure{},
		// Bleve removes files only after a write. If that fails too, background has the error.
		tidy: func() { go func() { _ = x.touch() }() },
	}
	if _, taken := backgrounds.LoadOrStore(x.storePath(), b); taken {
		return fmt.Errorf("open %s: %w", x.path, errInUse)
	}
	defer func() {
		if err != nil {
			backgrounds.Delete(x.storePath())
		}
	}()
	opened, err := openBleve(x.path)
	// Without its description, the index was never used: its creation was interrupted.
	if errors.Is(err, bleve.ErrorIndexPathDoesNotExist) || errors.Is(err, bleve.ErrorIndexMetaMissing) {
		if err = createBleve(x.path); err == nil {
			opened, err = openBleve(x.path)
		}
	}
	if errors.Is(err, bolterrors.ErrTimeout) {
		err = errInUse
	}
	if err != nil {
		return fmt.Errorf("open %s: %w", x.path, err)
	}
	engine, err := opened.Advanced()
	if err != nil {
		return errors.Join(err, opened.Close())
	}
	x.bleve, x.engine, x.background, x.columns = opened, engine.(*scorch.Scorch), b, &columnCache{}
	backgrounds.Store(x.engine, b)
	return nil
}

// createBleve makes an empty index, and closes it. Bleve would store the settings of openBleve for all later openings,
// if they were those of the creation.
func createBleve(path string) error {
	if err := errors.Join(os.RemoveAll(path), os.MkdirAll(path, 0o700)); err != nil {
		return err
	}
	config := map[string]any{"bolt_timeout": lockTimeout}
	created, err := bleve.NewUsing(path, bleve.NewIndexMapping(), scorch.Name, scorch.Name, config)
	if err != nil {
		return err
	}
	return created.Close()
}

func openBleve(path string) (_ bleve.Index, err error) {
	// bbolt panics on a damaged file, and keeps its lock. That does not hinder clear, which makes a new file.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the index is damaged: %v; run `tidemark search rebuild`", cause)
		}
	}()
	return bleve.OpenUsing(path, map[string]any{
		"bolt_timeout": lockTimeout, "scorchMergePlanOptions": map[string]any{"FloorSegmentSize": smallSegment},
		"asyncErrorCallbackName": callbacks, "eventCallbackName": callbacks,
		// index.write waits for the disk instead. Bleve's own wait never ends while merges fail.
		"unsafe_batch": true,
	})
}

func (x *index) close() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.closeLocked()
}

func (x *index) closeLocked() (err error) {
	if x.bleve != nil {
		err, x.bleve = x.bleve.Close(), nil
		backgrounds.Delete(x.storePath())
		backgrounds.Delete(x.engine)
	}
	return err
}

// clear removes the files of the index, and opens an empty one.
func (x *index) clear() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if err := errors.Join(x.closeLocked(), os.RemoveAll(x.path)); err != nil {
		return err
	}
	return x.open()
}

// use calls f with the open index.
func (x *index) use(f func(bleve.Index) error) error {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if x.bleve == nil {
		return fmt.Errorf("%w: the index is closed", tidemark.ErrStopping)
	}
	return f(x.bleve)
}

// write makes the changes that fill puts into a batch durable. After errIndexFails, queries may see them, and they may
// still become durable.
func (x *index) write(fill func(*bleve.Batch) error) error {
	return x.use(func(to bleve.Index) error {
		return x.background.awaitWrite(func(durable func(error)) error {
			changes := to.NewBatch()
			if err := fill(changes); err != nil {
				return err
			}
			changes.SetPersistedCallback(durable)
			return to.Batch(changes)
		})
	})
}

// failure returns an error that wraps errIndexFails if the last write, merge or purge has failed.
func (x *index) failure() error {
	x.mu.RLock()
	defer x.mu.RUnlock()
	if x.background == nil {
		return nil
	}
	return x.background.errorOf(persisting, merging, purging)
}

// view calls f with a snapshot of the index.
func (x *index) view(f func(*snapshot) error) error {
	return x.use(func(bleve.Index) error {
		reader, err := x.columns.snapshotOf(x.engine)
		if err != nil {
			return err
		}
		defer reader.Close()
		return f(reader)
	})
}

// progress returns the zero value for an index that was never completed.
func (x *index) progress() (p progress, err error) {
	err = x.view(func(reader *snapshot) error {
		stored, err := reader.GetInternal(keyProgress)
		if err != nil || stored == nil {
			return err
		}
		return json.Unmarshal(stored, &p)
	})
	return p, err
}
