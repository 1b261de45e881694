package server

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tidemark"
	"tidemark/cmd/tidemark/internal/backup"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/node"
	"tidemark/pebblestore"
)

// Repeated are the removals after the moment of a restore that it has repeated.
type Repeated struct {
	// Erasures are jobs, which the new cluster does at its start.
	Redactions, Erasures, Revocations int
	// Undone has a sentence for each removal that was not repeated, and for each part of the files that was not read.
	Undone []string
	// amendment identifies the repeated removals, or is empty.
	amendment string
}

// laterState finds the removals that came after a restored state. It takes a scratch store to the end of the backups,
// because only applying a command tells whether it succeeded, and only a full backup covers the time before it.
type laterState struct {
	restored *node.Parts
	reader   *backupReader
	options  pebblestore.Options
	logger   *slog.Logger

	// parent is the restored state before any removal.
	parent  raftlog.Applied
	store   *pebblestore.Store
	machine *fsm.Machine
	// redactions are in the order of their discovery, which is the same on every node. known has their messages.
	redactions []fsm.Redaction
	known      map[fsm.Redaction]bool
	// users says of each user that was looked at whether it was erased later.
	users map[tidemark.Principal]bool
	done  Repeated
}

// repeatRemovals changes the restored state. end is where the last file of its chain ends.
func (l *laterState) repeatRemovals(files []backup.File, end uint64) (_ Repeated, err error) {
	l.parent, l.known, l.users = l.restored.Machine.Applied(), map[fsm.Redaction]bool{}, map[tidemark.Principal]bool{}
	dir := filepath.Join(l.restored.Directory.Path(), "later")
	if l.store, err = pebblestore.Open(dir, l.options); err != nil {
		return l.done, err
	}
	defer func() { err = errors.Join(err, l.store.Close(), os.RemoveAll(dir)) }()
	l.machine = offlineMachine(l.store, l.logger)
	if l.reader.beyond != nil {
		end = l.parent.Index
	}
	if err := l.advance(slices.Clone(files), end); err != nil || l.machine.Applied().Index == 0 {
		return l.done, err
	}
	sum := sha256.New()
	if err := l.revoke(sum); err != nil {
		return l.done, err
	}
	if err := l.redactAndErase(sum); err != nil {
		return l.done, err
	}
	if count := l.done.Redactions + l.done.Erasures + l.done.Revocations; count > 0 {
		l.done.amendment = fmt.Sprintf("%d later removals %x", count, sum.Sum(nil)[:8])
	}
	return l.done, nil
}

func (l *laterState) leftUndone(format string, args ...any) {
	l.done.Undone = append(l.done.Undone, fmt.Sprintf(format, args...))
}

// advance applies the files after an index. It goes past a damaged one, which may be the reason for the restore.
func (l *laterState) advance(files []backup.File, reached uint64) error {
	l.reader.applied = func(data []byte, results []any) error {
		made, err := fsm.RedactionsIn(data, results)
		for _, r := range made {
			err = errors.Join(err, l.noteRedaction(r))
		}
		for _, result := range results {
			if erased, ok := result.(fsm.ErasureResult); ok && erased.Job.User != "" {
				l.users[tidemark.Principal(strings.Clone(string(erased.Job.User)))] = true
			}
		}
		return err
	}
	for next := backup.Following(files, reached); next != nil; next = backup.Following(files, reached) {
		file := *next
		file.Progress = nil
		files = slices.DeleteFunc(files, func(f backup.File) bool { return f.Name == file.Name })
		l.logger.Info("looking for later removals", "file", file.Name, "up_to_index", file.To)
		if !file.Full && l.machine.Applied().Index == 0 {
			if err := l.copyRestored(); err != nil {
				return err
			}
		}
		switch err := backup.AsDamaged(l.reader.restore(l.machine, &file, backup.Until{})); {
		case errors.Is(err, backup.ErrDamaged):
			l.leftUndone("%s may have further removals: %v", file.Name, err)
			reached = max(reached, l.machine.Applied().Index)
		case err != nil:
			return fmt.Errorf("%s: %w", file.Name, err)
		default:
			reached = file.To
		}
		if file.Full && reached == file.To {
			if err := l.findInFullBackup(); err != nil {
				return err
			}
		}
	}
	if slices.ContainsFunc(files, func(f backup.File) bool { return f.To > reached }) {
		l.leftUndone("no backup continues from index %d, so the removals after that are not repeated", reached)
	}
	return nil
}

func (l *laterState) copyRestored() error {
	snapshot, err := l.restored.Machine.OpenSnapshot()
	if err != nil {
		return err
	}
	return errors.Join(install(l.machine, snapshot), snapshot.Close())
}

// findInFullBackup looks at each restored timeline in the later state.
func (l *laterState) findInFullBackup() error {
	for after, more := tidemark.TimelineID(""), true; more; {
		page, err := l.restored.Store.Heads("", after, tidemark.MaxListItems)
		if err != nil {
			return err
		}
		for _, info := range page.Timelines {
			if err := l.findRedactions(info.Head); err != nil {
				return err
			}
			after = info.Head.Timeline
		}
		more = page.More
	}
	return nil
}

// findRedactions reads the entries that a timeline got after its restored head.
func (l *laterState) findRedactions(head tidemark.Head) error {
	if user, isInbox := strings.CutPrefix(string(head.Timeline), tidemark.InboxPrefix); isInbox {
		if err := l.noteUser(user); err != nil {
			return err
		}
	}
	wanted := query.Range{Timeline: head.Timeline, Limit: tidemark.MaxPageMessages, MaxBytes: tidemark.MaxPageBytes}
	for wanted.Seq = head.Last + 1; ; {
		page, err := l.store.Read(wanted)
		if archived, ok := errors.AsType[*query.ArchivedError](err); ok && archived.Run.Inbox == "" {
			l.leftUndone("%s were archived later, and may have further redactions", &archived.Run)
			wanted.Seq = archived.Run.Object.Last + 1
			continue
		} else if ok || errors.Is(err, tidemark.ErrTimelineNotFound) {
			return nil // The references of an inbox follow the redactions of their sources.
		}
		for _, m := range page.Messages {
			if r := m.Revises; r != nil && r.Redacted && !r.Expired && m.Source == nil {
				redaction := fsm.Redaction{Timeline: head.Timeline, SeqID: r.SeqID, ID: m.ID, Sender: m.Sender}
				err = errors.Join(err, l.noteRedaction(redaction))
			}
			wanted.Seq = m.SeqID + 1
		}
		if err != nil || !page.More || len(page.Messages) == 0 {
			return err
		}
	}
}

// noteRedaction keeps a redaction if the restored state has its message. A SeqID never stands for two messages.
func (l *laterState) noteRedaction(r fsm.Redaction) error {
	message := fsm.Redaction{Timeline: r.Timeline, SeqID: r.SeqID}
	m, _, err := l.restored.Store.Get(r.Timeline, r.SeqID)
	switch {
	case l.known[message], errors.Is(err, tidemark.ErrTimelineNotFound), errors.Is(err, tidemark.ErrMessageNotFound):
		return nil
	case err != nil && !errors.Is(err, tidemark.ErrArchiveUnavailable):
		return err
	}
	l.known[message], l.redactions = true, append(l.redactions, r)
	return l.noteUser(m.Sender)
}

// noteUser looks whether the user of a name was erased later. The record of an erasure has only a hash of the user.
func (l *laterState) noteUser(name string) error {
	user := tidemark.Principal(tidemark.UserOf(name))
	job, _, err := l.store.Erasure(user)
	l.users[user] = l.users[user] || (job != nil && job.Version > l.parent.Index)
	return err
}

// revoke ends the secrets that the later state has ended, and copies its revocations of principals and devices. It adds
// no secret: a later one may be what the restore is to undo.
func (l *laterState) revoke(sum io.Writer) error {
	rules, later := l.restored.Store.Access(), l.store.Access()
	batch := l.restored.Store.NewBatch()
	defer batch.Discard()
	for record := range rules.Records(access.Prefix(access.Keys, ""), "") {
		key := *record.Key
		key.Current, key.Previous = survivorOf(key.Current, later), survivorOf(key.Previous, later)
		switch {
		case key == *record.Key:
			continue
		case key.Current == tidemark.KeyVersion{}:
			batch.DeleteAccess(record)
		default:
			batch.PutAccess(tidemark.AccessRecord{Key: &key})
		}
		l.done.Revocations++
		fmt.Fprintln(sum, key)
	}
	for record := range later.Records(access.Prefix(access.Revocations, ""), "") {
		if r := record.Revocation; r.NotBefore > rules.NotBefore(r.Principal) {
			batch.PutAccess(record)
			l.done.Revocations++
			fmt.Fprintln(sum, *r)
		}
	}
	batch.SetApplied(l.parent)
	return batch.Commit()
}

// survivorOf returns a secret with the end that later rules give it, or the zero value if they lack it.
func survivorOf(secret tidemark.KeyVersion, later *access.Rules) tidemark.KeyVersion {
	key, version := later.Key(secret.Hash)
	if key == nil {
		return tidemark.KeyVersion{}
	}
	if version.Expires != 0 && (secret.Expires == 0 || version.Expires < secret.Expires) {
		secret.Expires = version.Expires
	}
	return secret
}

// redactAndErase applies those commands to the restored state, as entries that follow it.
func (l *laterState) redactAndErase(sum io.Writer) error {
	for _, r := range l.redactions {
		result, err := l.repeat(r.Encode(), sum)
		switch revised, ok := result.(fsm.ReviseResult); {
		case err != nil:
			return err
		case ok && revised.Err == nil:
			l.done.Redactions++
		case !errors.Is(revised.Err, tidemark.ErrRedacted): // A message in the archive needs a running cluster.
			l.leftUndone("message %d of %q was redacted later; repeat that with `tidemark redact`", r.SeqID, r.Timeline)
		}
	}
	for _, user := range slices.Sorted(maps.Keys(l.users)) {
		if !l.users[user] {
			continue
		}
		result, err := l.repeat(fsm.EraseUser{User: user}.Encode(), sum)
		switch erased, ok := result.(fsm.ErasureResult); {
		case err != nil:
			return err
		case ok && erased.Err == nil:
			l.done.Erasures++
		default:
			l.leftUndone("the user %q was erased later; repeat that with `tidemark erase-user`", user)
		}
	}
	return nil
}

func (l *laterState) repeat(command []byte, sum io.Writer) (result any, err error) {
	fmt.Fprintf(sum, "%x\n", command)
	results, err := apply(l.restored.Machine, []raftlog.Entry{{
		Index: l.restored.Machine.Applied().Index + 1, Term: l.parent.Term, Kind: raftlog.EntryCommands,
		Data: fsm.AppendEntry(nil, l.parent.Time.Go(), [][]byte{command}),
	}})
	if err != nil {
		return nil, err
	}
	return results[0][0], nil
}
