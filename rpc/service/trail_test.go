package service

import (
	"context"
	"errors"
	"log/slog"
	"testing"

	"tidemark"
	"tidemark/internal/auth/authn"
)

// While no leader takes records, acts are refused before one of them would be done without a record.
func TestNoActWithoutRoomForItsRecord(t *testing.T) {
	t.Parallel()
	trail := &auditTrail{
		auth: authn.New(authn.Options{}), logger: slog.New(slog.DiscardHandler),
		acts: make(chan queuedAct, maxQueuedActs),
	}
	ctx, cancel := context.WithCancel(authn.WithCaller(t.Context(), &authn.Caller{}))
	cancel() // nobody waits for a record
	done, refused := 0, 0
	for range 2 * maxQueuedActs {
		if errors.Is(trail.recorded(ctx, "backup", "", func() error { done++; return nil }), tidemark.ErrOverloaded) {
			refused++
		}
	}
	if done == 0 || done != len(trail.acts) || done+refused != 2*maxQueuedActs {
		t.Errorf("%d acts were done and %d refused; %d records wait", done, refused, len(trail.acts))
	}
}
