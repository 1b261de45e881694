package logstore

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/types"

	"tidemark/internal/files/durable"
)

const stableName = "stable.db"

// Open opens the store in o.Dir, or creates it. It reads and checks every entry before a library
// touches the files. Of a long log of kind WAL, it leaves the entries before Options.Durable to a
// check in the background, which calls Options.Fatal if it finds damage.
//
// The error wraps tidemark.ErrCorrupt if the store is damaged, and names the file; ErrOtherKind if
// the directory holds the other kind of log; tidemark.ErrNewerFormat if a newer version wrote it.
// In these cases nothing was changed. It wraps tidemark.ErrDiskFull if the disk is full.
//
// No other process may use the directory.
func Open(o Options) (*Store, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	s, err := open(o)
	if err != nil {
		return nil, fmt.Errorf("open raft log: %w", translate(err))
	}
	return s, nil
}

func open(o Options) (*Store, error) {
	path := filepath.Join(o.Dir, markName)
	s, found, err := find(o, path)
	if err != nil {
		return nil, err
	}
	if !found {
		if s, err = create(o, path); err != nil {
			return nil, err
		}
	}
	return openChecked(o, path, s)
}

// find reads the mark, and reports whether the directory holds a store that was completely created.
// It changes nothing.
func find(o Options, path string) (s slot, found bool, err error) {
	s, err = readMark(path)
	missing := errors.Is(err, fs.ErrNotExist)
	switch {
	case missing:
		err = refuseLeftovers(o, path)
	case err == nil && s.kind != o.Kind:
		err = fmt.Errorf("%w: %s holds a log of kind %s, but %s is configured;"+
			" configure %s, or rebuild the node with the other kind from the others",
			ErrOtherKind, o.Dir, s.kind, o.Kind, s.kind)
	}
	if err != nil {
		return s, false, err
	}
	found = !missing && !s.creating
	if !found && o.MustExist {
		return s, false, corrupt(o.Dir, "this node had a log, and there is none")
	}
	return s, found, nil
}

// refuseLeftovers returns an error if the mark is missing but other files of a store exist.
func refuseLeftovers(o Options, path string) error {
	for _, name := range []string{logName(WAL), logName(BoltDB), stableName} {
		switch found, err := exists(filepath.Join(o.Dir, name)); {
		case err != nil:
			return err
		case found:
			return corrupt(path, "the file is missing, but %s is there", name)
		}
	}
	return nil
}

// create makes a new directory, with a mark that says "creating". While the mark says that, nothing
// was stored, and a start may remove the other files and create them again.
func create(o Options, path string) (slot, error) {
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return slot{}, err
	}
	if err := durable.SyncDir(filepath.Dir(o.Dir)); err != nil {
		return slot{}, err
	}
	if err := createMark(path, slot{kind: o.Kind, creating: true}); err != nil {
		return slot{}, err
	}
	for _, name := range []string{logName(WAL), logName(BoltDB), stableName} {
		if err := os.RemoveAll(filepath.Join(o.Dir, name)); err != nil {
			return slot{}, err
		}
	}
	if o.Kind == WAL {
		if err := os.Mkdir(o.logPath(), 0o700); err != nil {
			return slot{}, err
		}
	}
	if err := durable.SyncDir(o.Dir); err != nil {
		return slot{}, err
	}
	return readMark(path)
}

// checked is what the scans found before a library opened the files.
type checked struct {
	log  chain
	tail walTail
	// unchecked are the segments that were left out.
	unchecked []types.SegmentInfo
	values    map[string]stableValue
}

// check reads and verifies the whole store, and changes nothing. visit, if not nil, is called for
// each entry as it was appended, including those of a torn append at the end, which do not count.
// It may leave out entries before needed.
func check(o Options, s slot, needed uint64, visit func(*raft.Log)) (checked, error) {
	c := checked{log: chain{want: s.bounds, visit: visit}, values: map[string]stableValue{}}
	if s.creating {
		return c, nil
	}
	stablePath := filepath.Join(o.Dir, stableName)
	for _, path := range []string{o.logPath(), stablePath} {
		if found, err := exists(path); err != nil {
			return c, err
		} else if !found {
			return c, corrupt(path, "it is missing")
		}
	}
	var err error
	if o.Kind == WAL {
		c.tail, c.unchecked, err = scanWAL(&o, &c.log, needed)
	} else {
		err = scanBolt(o.logPath(), &c.log)
	}
	if err != nil {
		return c, missingIsCorrupt(err)
	}
	if err := c.log.complete(); err != nil {
		return c, corrupt(o.logPath(), "%v", err)
	}
	c.values, err = scanStable(stablePath, s.stable)
	return c, err
}

func missingIsCorrupt(err error) error {
	var p *fs.PathError
	if errors.Is(err, fs.ErrNotExist) && errors.As(err, &p) {
		return corrupt(p.Path, "it is missing")
	}
	return err
}

// openChecked checks the files, and then lets the libraries open them. s is the slot of the mark
// that counts.
func openChecked(o Options, path string, s slot) (_ *Store, err error) {
	c, err := check(o, s, min(o.Durable(), s.last), nil)
	if err != nil {
		return nil, err
	}
	var undo []func() error
	defer func() {
		if err != nil {
			for _, f := range undo {
				err = errors.Join(err, f())
			}
		}
	}()
	stop := &failStop{slow: o.SlowCall, fatal: o.Fatal}
	l := &log{
		o: o, stop: stop, cache: newCache(o.CacheEntries, o.CacheBytes), changed: make(chan struct{}, 1),
		first: c.log.first, last: c.log.last, sum: c.log.sum, removeFile: os.Remove,
	}
	// The stable store comes first: it gives up when another process has the file open. raft-wal
	// would wait for ever.
	stablePath := filepath.Join(o.Dir, stableName)
	db, err := openBoltStore(stablePath)
	if err != nil {
		return nil, err
	}
	undo = append(undo, db.Close)
	if l.inner, err = settleAndOpen(o, c, stop); err != nil {
		return nil, err
	}
	undo = append(undo, l.inner.Close)
	if err := agree(o, l.inner, c.log); err != nil {
		return nil, err
	}
	if err := errors.Join(plantedSettleLate(o), syncNames(o)); err != nil {
		return nil, err
	}
	m, err := openMark(path, s, o.Disk)
	if err != nil {
		return nil, err
	}
	undo = append(undo, m.close)
	l.mark = m
	st := newStable(stablePath, db, c.values, m, stop, o.OnStableWrite)
	found := bounds{first: l.first, last: l.last, sum: l.sum, stable: st.seq, removal: s.removal}
	if err := m.finish(found); err != nil {
		return nil, err
	}
	store := &Store{log: l, stable: st, mark: m, stop: make(chan struct{})}
	store.background.Go(func() { l.syncMark(store.stop) })
	store.background.Go(func() { l.checkOld(c.unchecked, c.log.before, store.stop) })
	return store, nil
}

// settleAndOpen makes the checked log durable, and then lets the library open it. In this order:
// when the library opens a log whose last segment is full, it notes durably that this segment is
// sealed, and begins the next one. settle would then take the next one for the last.
func settleAndOpen(o Options, c checked, stop *failStop) (backend, error) {
	if err := settle(o); err != nil {
		return nil, err
	}
	return openBackend(o, c, stop)
}

// openBackend lets the library open the log that was checked.
func openBackend(o Options, c checked, stop *failStop) (b backend, err error) {
	if err := guarded(func() error {
		if o.Kind == WAL {
			b, err = openWAL(o, c.tail, stop)
		} else {
			b, err = openBolt(o.logPath())
		}
		return err
	}); err != nil {
		return nil, fmt.Errorf("%s: %w", o.logPath(), err)
	}
	return b, nil
}

// agree returns an error unless the library opened the same entries that were checked.
func agree(o Options, b backend, c chain) error {
	first, err := b.FirstIndex()
	if err != nil {
		return err
	}
	last, err := b.LastIndex()
	if err != nil {
		return err
	}
	if first != c.first || last != c.last {
		return corrupt(o.logPath(), "entries %d to %d were checked, but %d to %d were opened",
			c.first, c.last, first, last)
	}
	return nil
}
