package recoverycmd

import (
	"context"
	"io"
	"sync/atomic"
	"time"
)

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
