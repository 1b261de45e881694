package server

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/fsm"
	"tidemark/node"
	"tidemark/testbed/must"
)

func (s *source) changeAccess(c tidemark.AccessChange) {
	s.apply(fsm.ChangeAccess{AccessChange: c}.Encode())
}

// restoreAsPipes restores files that can be read only once.
func restoreAsPipes(t *testing.T, dir string, names []string, until backup.Until) Restored {
	t.Helper()
	cfg := DefaultConfig()
	cfg.NodeID, cfg.DataDir, cfg.InitialCluster = "n1", dir, map[string]string{"n1": "127.0.0.1:7401"}
	var files []backup.File
	for _, name := range names {
		file := must.Get(backup.OpenStream(name, must.Get(os.Open(name))))
		defer file.Close()
		files = append(files, file)
	}
	r, err := Restore(cfg, files, until, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestRestoreRepeatsLaterRemovals(t *testing.T) {
	t.Parallel()
	s := newSource(t, 5)
	for i, name := range []string{"kept", "revoked", "rotated"} {
		s.changeAccess(tidemark.AccessChange{Action: tidemark.CreateKey, Name: name, Principal: "app", Hash: tidemark.KeyHash{byte(i + 1)}})
	}
	full, begin := s.fullBackup(), s.machine.Applied().Index
	for i, sender := range []string{"ann", "ann", "bob"} {
		s.apply(fsm.Append{Draft: tidemark.Draft{
			Timeline: "conv/1", ID: tidemark.MessageID(fmt.Sprint("m", i)), Sender: sender, Payload: []byte("text"), ClientTime: tidemark.NoTime,
		}}.Encode())
	}
	point := s.machine.Applied().Index
	early := s.increment(begin)

	s.apply(fsm.Redaction{Timeline: "conv/1", SeqID: 1, ID: "r1", Sender: "ann"}.Encode())
	refused := tidemark.Draft{Timeline: "conv/1", ID: "r2", Sender: "eve", ClientTime: tidemark.NoTime}
	s.apply(fsm.Revise{Draft: refused, SeqID: 2, Redact: true, Participant: true}.Encode())
	s.apply(fsm.EraseUser{User: "bob"}.Encode())
	s.apply(fsm.CountErased{User: "bob", Command: fsm.Redaction{Timeline: "conv/1", SeqID: 3, ID: "r3"}.Encode()}.Encode())
	s.changeAccess(tidemark.AccessChange{Action: tidemark.RevokeKey, Name: "revoked"})
	s.changeAccess(tidemark.AccessChange{Action: tidemark.RotateKey, Name: "rotated", Hash: tidemark.KeyHash{9}, Overlap: time.Hour})
	s.changeAccess(tidemark.AccessChange{Action: tidemark.RevokePrincipal, Principal: "ann#phone"})
	laterFull := s.fullBackup()
	s.apply(fsm.DeleteTimeline{Timeline: "conv/1"}.Encode()) // the damage, after which no state shows the redactions
	whole := s.increment(begin)
	s.apply(fsm.Noop{}.Encode())
	later := s.increment(point)
	s.apply(fsm.Noop{}.Encode())
	cut := s.increment(begin)
	must.Get(0, os.Truncate(cut, must.Get(os.Stat(cut)).Size()-3))

	for name, c := range map[string]struct {
		files  []string
		undone int
	}{
		"the rest of an increment": {[]string{full, whole}, 0},
		"a later increment":        {[]string{full, early, later}, 0},
		"a later full backup":      {[]string{full, early, laterFull}, 0},
		"a damaged increment":      {[]string{full, cut}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			r := restoreAsPipes(t, dir, c.files, backup.Until{Index: point})
			if got := r.Repeated; got.Redactions != 2 || got.Erasures != 1 || got.Revocations < 3 || len(got.Undone) != c.undone {
				t.Errorf("repeated %+v", got)
			}
			store := openStore(t, node.StoreDir(dir))
			defer store.Close()
			must.Get(store.Check(nil))
			if a := store.Applied(); a.Parent != r.Parent || a.Parent.Index != point {
				t.Errorf("the state continues %v, want index %d", a.Parent, point)
			}
			var texts []string
			for seq := range tidemark.SeqID(3) {
				m, _, err := store.Get("conv/1", seq+1)
				texts = append(texts, string(must.Get(m, err).Payload))
			}
			if got := strings.Join(texts, ","); got != ",text," {
				t.Errorf("the texts are %q", got)
			}
			if job, _, err := store.Erasure("bob"); job == nil || err != nil {
				t.Errorf("bob is not erased: %v", err)
			}
			rules := store.Access()
			for hash, want := range map[byte]bool{1: true, 2: false, 3: true, 9: false} {
				key, version := rules.Key(tidemark.KeyHash{hash})
				if (key != nil) != want || (version.Expires != 0) != (hash == 3) {
					t.Errorf("the secret %d is %+v of %+v", hash, version, key)
				}
			}
			if rules.NotBefore("ann#phone") == 0 {
				t.Error("the device is signed in again")
			}
			if _, err := os.Stat(filepath.Join(dir, "later")); err == nil {
				t.Error("the scratch store is left")
			}
		})
	}
	undone := restoreAsPipes(t, filepath.Join(t.TempDir(), "data"), []string{full, whole}, backup.Until{Index: point, UndoRemovals: true})
	if undone.Repeated.amendment != "" {
		t.Errorf("repeated %+v", undone.Repeated)
	}
}
