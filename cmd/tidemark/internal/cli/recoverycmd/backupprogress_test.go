package recoverycmd

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/cmd/tidemark/internal/cli/kit"
)

type slowWriter struct{}

func (slowWriter) Write(p []byte) (int, error) {
	time.Sleep(time.Minute)
	return len(p), nil
}

func TestSlowUploadIsNoStalledNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := &kit.App{Global: kit.GlobalFlags{Timeout: 10 * time.Second}}
		err := a.Watch(t.Context(), func(ctx context.Context, progress func()) error {
			w := &progressWriter{Writer: slowWriter{}, progress: progress}
			go w.excuseWrites(ctx, a.Global.Timeout, progress)
			if _, err := io.WriteString(w, "part"); err != nil || ctx.Err() != nil {
				t.Errorf("during the upload: %v, %v", err, ctx.Err())
			}
			<-ctx.Done() // Now the node stalls.
			return ctx.Err()
		})
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v", err)
		}
	})
}
