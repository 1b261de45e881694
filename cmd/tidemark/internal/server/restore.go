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
	"tidemark/housekeeping/archive"
	"tidemark/internal/raftlog"
	"tidemark/node"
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
	// Repeated are the removals after Parent that the state has.
	Repeated Repeated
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
	if err := r.restoreFiles(directory, cfg, files, until, logger); err != nil {
		return r, errors.Join(err, directory.AbandonRestore())
	}
	return r, directory.FinishRestore()
}

// restoreFiles restores r.Files into the directory, and repeats the later removals that any of the files have.
func (r *Restored) restoreFiles(
	directory *raftnode.Directory, cfg Config, files []backup.File, until backup.Until, logger *slog.Logger,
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
	p.Machine = offlineMachine(p.Store, logger)
	var reader backupReader
	defer reader.close()
	for _, file := range r.Files {
		logger.Info("restoring", "file", file.Name, "up_to_index", file.To)
		if err := reader.restore(p.Machine, &file, until); err != nil {
			return fmt.Errorf("restore %s: %w", file.Name, backup.AsDamaged(err))
		}
	}
	a := p.Machine.Applied()
	r.Parent, r.Time, r.ArchiveGrace = a.Position(), a.Time, a.ArchiveGrace
	if until != (backup.Until{}) && !until.UndoRemovals {
		later := laterState{restored: p, reader: &reader, options: options, logger: logger}
		if r.Repeated, err = later.repeatRemovals(files, r.Files[len(r.Files)-1].To); err != nil {
			return fmt.Errorf("repeat the removals after %v, which --undo-removals leaves out: %w", until, err)
		}
	}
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
	return raftnode.RestoreAmended(node.New(s.nodeConfig()).RaftConfig(p), r.Parent.Index, r.Repeated.amendment)
}

// backupReader applies backups. It keeps the last one open, because a pipe cannot be opened again to read on.
type backupReader struct {
	name    string
	content io.Closer
	entries *increment.Reader
	// beyond is the entry of that backup at which a replay has stopped, or nil.
	beyond *raftlog.Entry
	// applied, if it is not nil, is called with each entry and its results.
	applied func(data []byte, results []any) error
}

func (b *backupReader) close() {
	if b.content != nil {
		b.content.Close()
	}
	b.content, b.beyond = nil, nil
}

// restore applies a backup up to until.
func (b *backupReader) restore(machine *fsm.Machine, file *backup.File, until backup.Until) error {
	if b.beyond != nil && b.name == file.Name {
		return b.replay(machine, until)
	}
	b.close()
	content, err := file.Content()
	if err != nil {
		return err
	}
	if b.name, b.content = file.Name, content; file.Full {
		return install(machine, content)
	}
	if b.entries, err = increment.NewReader(content); err != nil {
		return err
	}
	return b.replay(machine, until)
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

func offlineMachine(store *pebblestore.Store, logger *slog.Logger) *fsm.Machine {
	return fsm.New(store, fsm.Options{Logger: logger, Fatal: func(err error) { panic(applyFailure{err}) }})
}

// apply is ApplyBatch of an offlineMachine, with an error in place of the panic.
func apply(machine *fsm.Machine, entries []raftlog.Entry) (results [][]any, err error) {
	defer func() {
		if fault := recover(); fault != nil {
			failure, ok := fault.(applyFailure)
			if !ok {
				panic(fault)
			}
			err = failure.err
		}
	}()
	return machine.ApplyBatch(entries), nil
}

// replayBytes is how much of an increment is applied in one batch.
const replayBytes = 4 << 20

// replay applies the entries of the open increment, up to until or to the first one that cannot be read.
func (b *backupReader) replay(machine *fsm.Machine, until backup.Until) error {
	applied := machine.Applied().Index
	for {
		var entries []raftlog.Entry
		var unread error
		for bytes := 0; unread == nil && bytes < replayBytes; {
			var entry raftlog.Entry
			if entry, unread = b.nextWanted(until, applied); unread == nil {
				entries, bytes = append(entries, entry), bytes+len(entry.Data)
			}
		}
		results, err := apply(machine, entries)
		for i := 0; err == nil && b.applied != nil && i < len(results); i++ {
			err = b.applied(entries[i].Data, results[i])
		}
		switch {
		case err != nil || unread == io.EOF:
			return err
		case unread != nil:
			return unread
		}
	}
}

// nextWanted returns the next entry, or io.EOF at the end of the increment and before the first
// entry beyond until. An entry that is already applied is never beyond it.
func (b *backupReader) nextWanted(until backup.Until, applied uint64) (e raftlog.Entry, err error) {
	if b.beyond != nil {
		e, b.beyond = *b.beyond, nil
	} else if e, err = b.entries.Next(); err != nil || e.Index <= applied {
		return e, err
	}
	var at tidemark.Time
	if until.Time != 0 && e.Kind == raftlog.EntryCommands {
		at, err = fsm.TimeOf(e.Data)
	}
	if err == nil && ((until.Index > 0 && e.Index > until.Index) || (at != 0 && until.Precedes(at))) {
		held := e
		b.beyond, err = &held, io.EOF
	}
	return e, err
}
