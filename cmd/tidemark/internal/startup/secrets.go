package startup

import (
	"context"
	"log/slog"
	"time"

	"tidemark/internal/auth/reload"
	"tidemark/internal/overload/ratelog"
)

// WatchSecrets logs whether each change of a file with signing secrets is in force, until ctx ends.
func WatchSecrets(ctx context.Context, file reload.Source, logger *slog.Logger) {
	var lines ratelog.Lines[string]
	for changes, tick := 0, time.Tick(watchInterval); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
		state := file.Reload()
		if state.Changes > changes {
			changes = state.Changes
			logger.Info("the new secrets are in force", "file", state.Names)
		}
		if state.Broken != nil {
			lines.Warn(logger, "", "the new secrets are not usable; the old ones stay in force", "error", state.Broken)
		}
	}
}
