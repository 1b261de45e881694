package engine

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/files/durable"
)

// The file CURRENT is the root of the store. It says which format the store has, before anything else is
// read, and which generation is in force. It is replaced as a whole, by one rename:
//
//	tidemark store 2
//	generation-000001 ready
//	durable 4711
//	crc32c 89abcdef
//
// The state is "creating" from before the directory of the first generation exists until its database is
// complete and synced. An empty store that was never finished therefore differs from one that lost its
// database, which is never replaced by an empty one.
//
// The third line is a log index that the database held durably. Sync raises it. It shows when a log or
// manifest loses its end later: Pebble takes most such damage for the end that a loss of power left.
//
// The last line is the checksum of the lines before it.
const (
	currentName    = "CURRENT"
	currentTmpName = currentName + durable.TempSuffix
	currentMagic   = "tidemark store "

	generationPrefix = "generation-"
	checkpointPrefix = "checkpoint-"
)

type current struct {
	format     uint32
	generation uint64
	creating   bool
	durable    uint64
}

func generationName(n uint64) string { return fmt.Sprintf("%s%06d", generationPrefix, n) }
func checkpointName(n uint64) string { return fmt.Sprintf("%s%06d", checkpointPrefix, n) }

// parseNumbered returns the number in a name that starts with prefix.
func parseNumbered(name, prefix string) (uint64, bool) {
	digits, ok := strings.CutPrefix(name, prefix)
	if !ok {
		return 0, false
	}
	n, err := strconv.ParseUint(digits, 10, 63)
	return n, err == nil && fmt.Sprintf("%s%06d", prefix, n) == name
}

func (c current) encode() string {
	state := "ready"
	if c.creating {
		state = "creating"
	}
	text := fmt.Sprintf("%s%d\n%s %s\ndurable %d\n", currentMagic, c.format, generationName(c.generation), state,
		c.durable)
	return text + fmt.Sprintf("crc32c %08x\n", crc32.Checksum([]byte(text), castagnoli))
}

// parseCurrent refuses a format above known by the first line alone, because later formats may change
// everything after it.
func parseCurrent(path, text string, known uint32) (current, error) {
	bad := func(why string) (current, error) {
		return current{}, fmt.Errorf("%w: %s: %s", tidemark.ErrCorrupt, path, why)
	}
	first, rest, _ := strings.Cut(text, "\n")
	version, ok := strings.CutPrefix(first, currentMagic)
	if !ok {
		return bad("is not the root of a store")
	}
	format, err := strconv.ParseUint(version, 10, 32)
	if err != nil || format == 0 {
		return bad("names no format")
	}
	if format > uint64(known) {
		return current{}, fmt.Errorf("%w: %s has store format %d; this version of tidemark knows %d",
			tidemark.ErrNewerFormat, path, format, known)
	}
	second, rest, _ := strings.Cut(rest, "\n")
	third, _, _ := strings.Cut(rest, "\n")
	name, state, _ := strings.Cut(second, " ")
	n, ok := parseNumbered(name, generationPrefix)
	durable, err := strconv.ParseUint(strings.TrimPrefix(third, "durable "), 10, 64)
	c := current{format: uint32(format), generation: n, creating: state == "creating", durable: durable}
	if !ok || err != nil || c.encode() != text {
		return bad("is damaged")
	}
	return c, nil
}

// readCurrent returns found == false if there is no CURRENT.
func readCurrent(fsys FS, dir string, known uint32) (c current, found bool, err error) {
	path := fsys.PathJoin(dir, currentName)
	file, err := fsys.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return current{}, false, nil
	}
	if err != nil {
		return current{}, false, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, 1<<10))
	if err != nil {
		return current{}, false, fmt.Errorf("read %s: %w", path, err)
	}
	c, err = parseCurrent(path, string(text), known)
	return c, err == nil, err
}

// writeCurrent replaces CURRENT durably. If inDoubt is true, a crash may leave the old file or the new
// one; err is then not nil.
func writeCurrent(fsys FS, dir string, c current) (inDoubt bool, err error) {
	err = durable.WriteFileFS(durableFS{fsys}, fsys.PathJoin(dir, currentName), []byte(c.encode()))
	return errors.Is(err, durable.ErrInDoubt), wrapDiskFull(err)
}

// durableFS adapts an FS to durable.FS.
type durableFS struct{ FS }

func (f durableFS) Create(name string) (durable.File, error) {
	return f.FS.Create(name, vfs.WriteCategoryUnspecified)
}

func (f durableFS) OpenDir(name string) (durable.File, error) { return f.FS.OpenDir(name) }

func syncDir(fsys FS, dir string) error {
	if err := durable.SyncDirFS(durableFS{fsys}, dir); err != nil {
		return wrapDiskFull(fmt.Errorf("sync directory %s: %w", dir, err))
	}
	return nil
}

// makeDirs creates dir and its missing parents, and syncs the directory that holds each of them, the
// topmost one last.
func makeDirs(fsys FS, dir string) error {
	var holders []string
	for at := dir; ; {
		parent := fsys.PathDir(at)
		if parent == at {
			break
		}
		holders = append(holders, parent)
		if _, err := fsys.Stat(parent); err == nil {
			break
		}
		at = parent
	}
	if err := fsys.MkdirAll(dir, 0o755); err != nil {
		return wrapDiskFull(fmt.Errorf("make directory %s: %w", dir, err))
	}
	for _, holder := range holders {
		if err := syncDir(fsys, holder); err != nil {
			return err
		}
	}
	return nil
}
