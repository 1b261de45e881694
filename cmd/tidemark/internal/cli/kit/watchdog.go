package kit

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"tidemark/internal/failstop/pause"
)

// Watch runs f, which may take any time but must call progress at least once in --timeout.
// Otherwise Watch cancels its context.
func (a *App) Watch(ctx context.Context, f func(ctx context.Context, progress func()) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stalled := fmt.Errorf("%w: no progress for %v", context.DeadlineExceeded, a.Global.Timeout)
	// progress only notes the time, because some callers call it for each message.
	var last atomic.Int64
	progress := func() { last.Store(time.Now().UnixNano()) }
	progress()
	go func() {
		for idle := time.Duration(0); idle < a.Global.Timeout; idle = time.Since(time.Unix(0, last.Load())) {
			if !pause.For(ctx, a.Global.Timeout-idle) {
				return
			}
		}
		cancel(stalled)
	}()
	err := f(ctx, progress)
	if err != nil && errors.Is(context.Cause(ctx), stalled) {
		return errors.Join(stalled, err)
	}
	return err
}
