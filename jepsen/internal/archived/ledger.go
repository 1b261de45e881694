package archived

import (
	"bytes"
	"context"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/jepsen/backup"
)

// Text returns a payload by which the message or edit with an id is recognized in any object.
func Text(id string, rest []byte) []byte { return append([]byte("<text of "+id+">"), rest...) }

var textPattern = regexp.MustCompile(`<text of ([\w.-]+)>`)

// IDOf returns the id of a payload that is a Text without a rest.
func IDOf(payload []byte) (id string, ok bool) {
	if match := textPattern.FindSubmatch(payload); match != nil && len(match[0]) == len(payload) {
		return string(match[1]), true
	}
	return "", false
}

func isMarker(name string) bool { return strings.HasSuffix(name, "/owner.json") }

// Ledger is a bucket in memory that keeps a Record. Faults belong around it, so it sees what really happens to the
// objects. It is safe for concurrent use.
type Ledger struct {
	bucket.Bucket
	decoder *zstd.Decoder

	mu     sync.Mutex
	record Record
	gets   int
}

// NewLedger returns an empty bucket for nodes with a grace.
func NewLedger(grace time.Duration) (*Ledger, error) {
	decoder, err := zstd.NewReader(nil)
	record := Record{Grace: grace, Objects: map[string]*Object{}}
	return &Ledger{Bucket: buckettest.Memory(), decoder: decoder, record: record}, err
}

// object returns the entry of a name. The caller holds mu.
func (l *Ledger) object(name string) *Object {
	if l.record.Objects[name] == nil {
		l.record.Objects[name] = &Object{}
	}
	return l.record.Objects[name]
}

// Put implements bucket.Bucket.
func (l *Ledger) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	if isMarker(name) {
		return l.Bucket.Put(ctx, name, content, size)
	}
	data, err := io.ReadAll(content)
	if err != nil {
		return err
	}
	plain, damage := l.decoder.DecodeAll(data, nil) // The frame has a checksum.
	var texts []string
	for _, match := range textPattern.FindAllSubmatch(plain, -1) {
		texts = append(texts, string(match[1]))
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.Bucket.Put(ctx, name, bytes.NewReader(data), size); err != nil {
		return err
	}
	o := l.object(name)
	o.Intact, o.Texts = damage == nil && len(plain) > 0, texts
	setOnce(&o.Stored)
	return nil
}

// Get implements bucket.Bucket.
func (l *Ledger) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	content, err := l.Bucket.Get(ctx, name)
	if o := l.record.Objects[name]; err == nil && o != nil {
		l.gets++
		setOnce(&o.Served)
	}
	return content, err
}

// Delete implements bucket.Bucket.
func (l *Ledger) Delete(ctx context.Context, name string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	err := l.Bucket.Delete(ctx, name)
	if o := l.record.Objects[name]; err == nil && o != nil {
		setOnce(&o.Deleted)
	}
	return err
}

func setOnce(t *time.Time) {
	if t.IsZero() {
		*t = time.Now()
	}
}

// Gets returns how often the object of a run was served so far.
func (l *Ledger) Gets() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.gets
}

// See notes the runs of a backup. It may be of a node that lags.
func (l *Ledger) See(b *backup.Backup) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, run := range b.Runs {
		switch o := l.object(run.Object); {
		case o.Run == nil:
			o.Run = &Run{Timeline: run.Timeline, First: run.First, Last: run.Last, From: b.Time, Until: b.Time}
		case b.Time.Before(o.Run.From):
			o.Run.From = b.Time
		case b.Time.After(o.Run.Until):
			o.Run.Until = b.Time
		}
	}
}

// Compare sets the End of the record, and reports whether the bucket has a marker, and otherwise only objects that the
// backup needs.
func (l *Ledger) Compare(ctx context.Context, b *backup.Backup, waited time.Duration) (tidy bool, err error) {
	end := End{Waited: waited}
	for object, err := range l.List(ctx, "") {
		if err != nil {
			return false, err
		}
		end.Listed = append(end.Listed, object.Name)
	}
	for _, run := range b.Runs {
		end.Needed = append(end.Needed, run.Object)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.record.End = end
	return len(end.surplus()) == 0 && slices.ContainsFunc(end.Listed, isMarker), nil
}

// surplus returns the objects that no run has.
func (e *End) surplus() []string {
	needed := slices.Sorted(slices.Values(e.Needed))
	return slices.DeleteFunc(slices.Clone(e.Listed), func(name string) bool {
		_, found := slices.BinarySearch(needed, name)
		return found || isMarker(name)
	})
}

// Verified notes a verification.
func (l *Ledger) Verified(v Verification) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.record.Verified = append(l.record.Verified, v)
}

// Record returns a copy of the record so far.
func (l *Ledger) Record() *Record {
	l.mu.Lock()
	defer l.mu.Unlock()
	record := l.record
	record.Objects = make(map[string]*Object, len(l.record.Objects))
	for name, o := range l.record.Objects {
		object := *o
		if o.Run != nil {
			object.Run = new(*o.Run)
		}
		record.Objects[name] = &object
	}
	return &record
}
