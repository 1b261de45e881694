package server

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

	"tidemark"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/fsm"
	"tidemark/internal/archive"
	"tidemark/internal/node"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/raftnode/increment"
	"tidemark/raftnode/logstore"
)

// Restored is the result of Restore.
type Restored struct {
	// Parent is the position from which the new cluster continues.
	Parent tidemark.Position
	// Time is the latest server time in what was restored; 0 if it is unknown.
	Time tidemark.Time
	// Files are the backups that were used.
	Files []backup.File
	// Aging has the prefixes of the retention policies that remove messages or cursors by age.
	Aging []string
	// Archived is in the archive of the former cluster.
	Archived Archived
	// ArchiveIndex names the objects of that. ArchiveGrace is the former cluster's, or 0 if it is not known.
	ArchiveIndex archive.Index
	ArchiveGrace time.Duration
}

// Restore writes the state of backups into the empty data directory cfg.DataDir. It makes the node
// cfg.NodeID, with cfg.LogStore, one of the first members of a new cluster, which are
// cfg.InitialCluster. After an error the directory is empty again. If it cannot be emptied, as
// after a crash, no node starts with it. Restore can be repeated in any case.
func Restore(cfg Config, files []backup.File, until backup.Until, logger *slog.Logger) (r Restored, err error) {
	if err := cfg.check(); err != nil {
		return r, err
	}
	if r.Files, err = backup.Chain(files, until); err != nil {
		return r, err
	}
	directory, err := raftnode.ClaimForRestore(cfg.DataDir, cfg.NodeID, logstore.Kind(cfg.LogStore))
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, directory.Close()) }()
	if err := r.restoreFiles(directory, cfg, until, logger); err != nil {
		return r, errors.Join(err, directory.AbandonRestore())
	}
	return r, directory.FinishRestore()
}

// restoreFiles restores r.Files into the directory.
func (r *Restored) restoreFiles(
	directory *raftnode.Directory, cfg Config, until backup.Until, logger *slog.Logger,
) (err error) {
	s := &server{cfg: cfg, logger: logger, base: logger}
	p := &node.Parts{Directory: directory}
	options := pebblestore.DefaultOptions()
	options.Logger, options.MemtableBytes = logger, int(cfg.StoreBuffer)
	options.Fatal = func(message string) { s.fatal(node.StoreError(message)) }
	if p.Store, err = pebblestore.Open(node.StoreDir(cfg.DataDir), options); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.Store.Close()) }()
	p.Machine = fsm.New(p.Store, fsm.Options{Logger: logger, Fatal: func(err error) { panic(applyFailure{err}) }})
	for _, file := range r.Files {
		logger.Info("restoring", "file", file.Name, "up_to_index", file.To)
		if err := restoreFile(p.Machine, &file, until); err != nil {
			return fmt.Errorf("restore %s: %w", file.Name, backup.AsDamaged(err))
		}
	}
	a := p.Machine.Applied()
	r.Parent, r.Time, r.ArchiveGrace = a.Position(), a.Time, a.ArchiveGrace
	if r.Archived, err = archivedIn(p.Store); err != nil {
		return err
	}
	if r.ArchiveIndex, err = archive.IndexOf(p.Store); err != nil {
		return err
	}
	policies, _, err := p.Store.Policies()
	if err != nil {
		return err
	}
	for _, p := range policies {
		if p.MaxAge > 0 || p.CursorMaxIdle > 0 {
			r.Aging = append(r.Aging, p.Prefix)
		}
	}
	return raftnode.Restore(node.New(s.nodeConfig()).RaftConfig(p))
}

func restoreFile(machine *fsm.Machine, file *backup.File, until backup.Until) error {
	content, err := file.Content()
	if err != nil {
		return err
	}
	defer content.Close()
	if file.Full {
		return install(machine, content)
	}
	return replay(machine, content, until)
}

// install replaces the state with a full backup.
func install(machine *fsm.Machine, file io.Reader) error {
	incoming, err := machine.ReceiveSnapshot()
	if err != nil {
		return err
	}
	if _, err = io.Copy(incoming, file); err == nil {
		_, err = incoming.Finish()
	}
	if err == nil {
		err = machine.InstallSnapshot(incoming)
	}
	return errors.Join(err, incoming.Abort())
}

// applyFailure is the panic of a state machine that cannot apply an entry.
type applyFailure struct{ err error }

// replayBytes is how much of an increment is applied in one batch.
const replayBytes = 4 << 20

// replay applies the entries of an increment, up to until.
func replay(machine *fsm.Machine, file io.Reader, until backup.Until) (err error) {
	defer func() {
		if fault := recover(); fault != nil {
			failure, ok := fault.(applyFailure)
			if !ok {
				panic(fault)
			}
			err = failure.err
		}
	}()
	reader, err := increment.NewReader(file)
	if err != nil {
		return err
	}
	applied := machine.Applied().Index
	var entries []raftlog.Entry
	for bytes := 0; ; {
		entry, err := nextWanted(reader, until, applied)
		if err == io.EOF {
			machine.ApplyBatch(entries)
			return nil
		}
		if err != nil {
			return err
		}
		if entries, bytes = append(entries, entry), bytes+len(entry.Data); bytes >= replayBytes {
			machine.ApplyBatch(entries)
			entries, bytes = entries[:0], 0
		}
	}
}

// nextWanted returns the next entry, or io.EOF at the end of the increment and before the first
// entry beyond until. An entry that is already applied is never beyond it.
func nextWanted(reader *increment.Reader, until backup.Until, applied uint64) (raftlog.Entry, error) {
	e, err := reader.Next()
	switch {
	case err != nil || e.Index <= applied:
		return e, err
	case until.Index > 0 && e.Index > until.Index:
		return e, io.EOF
	case until.Time == 0 || e.Kind != raftlog.EntryCommands:
		return e, nil
	}
	at, err := fsm.TimeOf(e.Data)
	if err == nil && at > until.Time {
		err = io.EOF
	}
	return e, err
}
