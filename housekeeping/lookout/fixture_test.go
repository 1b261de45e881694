package lookout

import (
	"os"
	"path/filepath"
	"testing"

	"tidemark/testbed/must"
)

// reportsOfLevel22 is a stored file. Never change it: a new format adds another.
const reportsOfLevel22 = `{"daily":{"plan":{"at":"2000-01-01T00:00:00Z","since":"2000-01-01T00:00:00Z",` +
	`"every_nanos":300000000000,"keep_for_nanos":2592000000000000}}}`

func TestStoredReportsSayHowLongBackupsAreKept(t *testing.T) {
	inWorld(t, func(w *world) {
		must.Get(0, os.WriteFile(filepath.Join(w.dir, "n1"), []byte(reportsOfLevel22), 0o600))
		w.start("n1")
		if kept, known := w.nodes["n1"].Backups.KeptFor(); kept != 30*day || !known {
			t.Errorf("backups are kept for %v, known: %v", kept, known)
		}
	})
}
