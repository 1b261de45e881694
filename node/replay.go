package node

import (
	"context"
	"time"

	"tidemark/internal/failstop/pause"
)

const (
	replayPoll = 250 * time.Millisecond
	// replayPatience ends the wait of a node that does not get ready, such as one without a leader.
	replayPatience = time.Minute
)

// compactAfterReplay calls start when the node is ready, unless ctx ends before. Until then the node applies the
// entries that its store lacks, and compactions would take the CPU and the disk from that.
func compactAfterReplay(ctx context.Context, ready func() error, start func()) {
	for began := time.Now(); pause.For(ctx, replayPoll); {
		if ready() == nil || time.Since(began) >= replayPatience {
			start()
			return
		}
	}
}
