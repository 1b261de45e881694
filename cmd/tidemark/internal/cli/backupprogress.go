package cli

import (
	"context"
	"io"
	"sync/atomic"
	"time"
)

// progressOfBytes starts a bar for work that has bytes and no messages. total is 0 if it is unknown.
func (a *app) progressOfBytes(verb string, total int64, bytes *atomic.Int64) *progressBar {
	p := &progressBar{app: a, verb: verb, inPercent: true}
	p.done = func() int64 {
		n := bytes.Load()
		p.bar.Describe(verb + ": " + byteText(uint64(n)))
		return n
	}
	return p.start(total)
}

// totalOf adds sizes. It returns 0 if one of them is 0, which stands for unknown.
func totalOf(sizes []int64) (total int64) {
	for _, size := range sizes {
		if size == 0 {
			return 0
		}
		total += size
	}
	return total
}

// aboveBar writes whole lines to standard error without disturbing a bar.
type aboveBar struct{ *progressBar }

func (w aboveBar) Write(p []byte) (int, error) {
	if w.bar != nil {
		_ = w.bar.Clear()
	}
	return w.app.Err.Write(p)
}

// progressWriter counts bytes, and calls progress for every write.
type progressWriter struct {
	io.Writer
	progress func()
	bytes    atomic.Int64
	writing  atomic.Bool
}

func (w *progressWriter) Write(p []byte) (int, error) {
	w.progress()
	w.writing.Store(true)
	defer w.writing.Store(false)
	n, err := w.Writer.Write(p)
	w.bytes.Add(int64(n))
	return n, err
}

// excuseWrites counts the wait in a write as progress, until ctx ends. A write waits for the upload of a whole part,
// which may take longer than the timeout of calls to the cluster. The bucket has a timeout of its own.
func (w *progressWriter) excuseWrites(ctx context.Context, timeout time.Duration, progress func()) {
	ticker := time.NewTicker(max(timeout/4, time.Millisecond))
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			if w.writing.Load() {
				progress()
			}
		}
	}
}
