package workload

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"

	"tidemark"
	"tidemark/client"
	"tidemark/jepsen/backup"
	pb "tidemark/rpc/tidemarkv1"
)

// restorePauses is how many pauses come between two backups: few, because nodes keep little of their logs.
const restorePauses = 10

// restores backs the cluster up all the time, as an operator's schedule does. What the backups hold is
// restored after the run, and judged there.
func restores(ctx context.Context, t *Thread) {
	for more := t.pause(ctx); more; more = t.pauses(ctx, restorePauses) {
		t.enterAny(func(door *Door) bool { return door.Node != "" })
		bounded, cancel := context.WithTimeout(ctx, backupPatience*t.Patience)
		// What fails is done by the next one, which goes on from the same place.
		_ = t.Archive.Add(bounded, t.door.SDK)
		cancel()
	}
}

// Archive is a folder with a full backup and the increments that follow on it. It is used by one goroutine at a time.
type Archive struct {
	Folder string
	// Files are the backups in their order, and End is where the last one ends.
	Files []string
	End   tidemark.Position
	// Damage is what was wrong with a backup that ended without an error, or nil.
	Damage error
}

// Add backs up what came since the last backup. If the log does not go back so far, or the history is another one, it
// begins anew with a full backup.
func (a *Archive) Add(ctx context.Context, sdk *client.Client) error {
	var stream bytes.Buffer
	full := len(a.Files) == 0
	if !full {
		after := &pb.LogPlace{ClusterId: a.End.History.Cluster.String(), Epoch: a.End.History.Epoch, Index: a.End.Index}
		_, err := sdk.Cluster().BackupAfter(ctx, after, &stream)
		full = errors.Is(err, tidemark.ErrLogTrimmed) || errors.Is(err, tidemark.ErrInvalid)
		if err != nil && !full {
			return err
		}
	}
	if full {
		stream.Reset()
		if _, err := sdk.Cluster().Backup(ctx, &stream); err != nil {
			return err
		}
	}
	return a.keep(stream.Bytes(), full)
}

// keep adds a backup; a full one takes the place of all.
func (a *Archive) keep(stream []byte, full bool) error {
	end, err := backup.End(stream)
	if err != nil {
		a.Damage = err
		return err
	}
	if full {
		for _, name := range a.Files {
			if err := os.Remove(name); err != nil {
				return err
			}
		}
		a.Files = nil
	}
	name := filepath.Join(a.Folder, strconv.FormatUint(end.Index, 10)+"-"+strconv.Itoa(len(a.Files))+".tmb")
	if err := os.WriteFile(name, stream, 0o644); err != nil {
		return err
	}
	a.Files, a.End = append(a.Files, name), end
	return nil
}
