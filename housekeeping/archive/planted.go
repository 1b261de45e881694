package archive

import (
	"time"

	"tidemark/internal/planted"
)

// The bugs in this file are planted on purpose in test builds: see package planted.

// plantedUnverified takes the bucket's word for a put. If the bucket has dropped or damaged the object, the cluster
// deletes the only copy of the entries.
func plantedUnverified() bool { return planted.Is(planted.ArchivedUnverified) }

// plantedEarly halves the grace. No read of the cluster notices, but a backup loses objects that it was promised.
func plantedEarly(grace time.Duration) time.Duration {
	if planted.Is(planted.CollectedEarly) {
		return grace / 2
	}
	return grace
}
