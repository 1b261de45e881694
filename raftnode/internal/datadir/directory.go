// Package datadir owns the files that say whose a data directory is and what happened to it: LOCK, NODE, CLUSTER, AGE,
// RECOVERING and RESTORING.
//
// raftnode exports Directory, so each of its exported methods is public API. What only the node may do with a
// directory is a function here.
package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/google/uuid"
	"golang.org/x/sys/unix"

	"tidemark"
	"tidemark/internal/files/durable"
	"tidemark/internal/files/filesystem"
	"tidemark/raftnode/logstore"
)

// The files of a data directory that belong to the node itself.
const (
	// lockFile is locked with flock(2) while a process uses the directory.
	lockFile = "LOCK"
	// IdentityFile says which node the directory belongs to.
	IdentityFile = "NODE"
	// RaftDir holds the log, the term and the vote.
	RaftDir = "raft"
	// RegistryFile holds the incarnations of the peers. It is outside RaftDir: if RaftDir is lost,
	// it still shows that the node was a member.
	RegistryFile = "PEERS"

	// dataFileMode is the permissions of the files that the node itself writes.
	dataFileMode = 0o640
)

const identityFormat = 1

// Identity is the content of the file NODE, which is written once.
type Identity struct {
	Format int    `json:"format"`
	NodeID string `json:"node_id"`
	// Incarnation is a new random id for each new directory. By it the peers recognize a node that
	// comes back under its id without its data.
	Incarnation string        `json:"incarnation"`
	LogStore    logstore.Kind `json:"log_store"`
	// Checksum is the result of sum. The first files of format 1 have none.
	Checksum string `json:"checksum,omitempty"`
}

// sum returns the CRC-32C, in hexadecimal, of the other fields. Without it, a damaged id would name
// another member, and a damaged incarnation would mean a node that lost its disk.
func (id Identity) sum() string {
	text := fmt.Sprintf("%d\n%s\n%s\n%s\n", id.Format, id.NodeID, id.Incarnation, id.LogStore)
	return fmt.Sprintf("%08x", crc32.Checksum([]byte(text), crc32.MakeTable(crc32.Castagnoli)))
}

// ReadIdentity reads the file NODE at the path name.
func ReadIdentity(name string) (id Identity, err error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return id, fmt.Errorf("read whose data directory it is: %w", err)
	}
	if err := json.Unmarshal(data, &id); err != nil {
		return id, fmt.Errorf("%w: %s: %w", ErrDamaged, name, err)
	}
	switch {
	case id.Format > identityFormat:
		return id, fmt.Errorf("%w: %s has format %d, this version knows %d",
			tidemark.ErrNewerFormat, name, id.Format, identityFormat)
	case id.Format < 1 || id.NodeID == "" || id.Incarnation == "":
		return id, fmt.Errorf("%w: %s lacks a format, a node id or an incarnation", ErrDamaged, name)
	case id.Checksum != "" && id.Checksum != id.sum():
		return id, fmt.Errorf("%w: %s: checksum is %s, of the content %s",
			ErrDamaged, name, id.Checksum, id.sum())
	}
	return id, nil
}

// Owner reads the file NODE without locking the directory. The error wraps fs.ErrNotExist if there is none.
func Owner(path string) (nodeID string, kind logstore.Kind, err error) {
	id, err := ReadIdentity(filepath.Join(path, IdentityFile))
	return id.NodeID, id.LogStore, err
}

// Directory is a data directory that this process has locked.
type Directory struct {
	path string
	lock *os.File
	id   Identity
	// fresh says that this call of Claim created the directory.
	fresh bool
}

// Claim locks a data directory for a node, and creates it if it does not exist. raftnode.Claim lists the errors.
func Claim(path, nodeID string, kind logstore.Kind) (*Directory, error) {
	return claim(path, nodeID, kind, true)
}

// ClaimExisting is like Claim, but creates nothing.
func ClaimExisting(path, nodeID string, kind logstore.Kind) (*Directory, error) {
	return claim(path, nodeID, kind, false)
}

// ClaimReadOnly locks an existing data directory without writing to it.
func ClaimReadOnly(path string) (*Directory, error) {
	f, err := os.Open(filepath.Join(path, lockFile))
	if errors.Is(err, fs.ErrNotExist) { // a copy that no node has used
		f, err = os.Open(path)
	}
	if err != nil {
		return nil, fmt.Errorf("lock the data directory: %w", err)
	}
	d := &Directory{path: path}
	if d.lock, err = lockOpened(path, f); err != nil {
		return nil, err
	}
	if err = d.refuseRestoring(); err == nil {
		d.id, err = ReadIdentity(filepath.Join(path, IdentityFile))
	}
	if err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

func claim(path, nodeID string, kind logstore.Kind, create bool) (*Directory, error) {
	return claimAfter((*Directory).refuseRestoring, path, nodeID, kind, create)
}

// claimAfter is like claim, but calls prepare after it has locked the directory and before it reads
// any file in it.
func claimAfter(prepare func(*Directory) error, path, nodeID string, kind logstore.Kind, create bool,
) (*Directory, error) {
	if nodeID == "" {
		return nil, tidemark.Invalid("node-id", "must not be empty")
	}
	if _, err := logstore.ParseKind(string(kind)); err != nil {
		return nil, err
	}
	if create {
		if err := refuseNested(path); err != nil {
			return nil, err
		}
		if err := makeDurably(path); err != nil {
			return nil, fmt.Errorf("make the data directory: %w", err)
		}
	}
	lock, err := lockDirectory(path)
	if err != nil {
		return nil, err
	}
	d := &Directory{path: path, lock: lock}
	if err = prepare(d); err == nil {
		err = d.identify(nodeID, kind, create)
	}
	if err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

// makeDurably creates a directory and its missing parents, and makes their names durable. Without
// that, a loss of power could remove the directory together with files that were synced.
func makeDurably(path string) error {
	if _, err := os.Stat(path); err == nil || !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	parent := filepath.Dir(path)
	if err := makeDurably(parent); err != nil {
		return err
	}
	if err := os.Mkdir(path, 0o750); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return durable.SyncDir(parent)
}

func lockDirectory(path string) (*os.File, error) {
	name := filepath.Join(path, lockFile)
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, dataFileMode)
	if err != nil {
		return nil, fmt.Errorf("lock the data directory: %w", err)
	}
	return lockOpened(path, f)
}

// lockOpened locks f, which is the lock file of the directory. It closes f if that fails.
func lockOpened(path string, f *os.File) (*os.File, error) {
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		if errors.Is(err, unix.EWOULDBLOCK) {
			err = fmt.Errorf("data directory %s is in use by another process", path)
		} else {
			err = fmt.Errorf("lock %s: %w", f.Name(), err)
		}
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// identify reads the file NODE. If there is none and create is true, it writes one, unless the
// directory holds data.
func (d *Directory) identify(nodeID string, kind logstore.Kind, create bool) error {
	name := filepath.Join(d.path, IdentityFile)
	id, err := ReadIdentity(name)
	switch {
	case errors.Is(err, fs.ErrNotExist) && create:
		return d.create(name, nodeID, kind)
	case err != nil:
		return err
	case id.NodeID != nodeID:
		return fmt.Errorf("%w: %s belongs to node %s, and this is node %s",
			tidemark.ErrForeignData, d.path, id.NodeID, nodeID)
	case id.LogStore != kind:
		return fmt.Errorf("%w: %s keeps its log in %s, and %s is configured; "+
			"to change it, copy the data from other members with `tidemark rebuild`, or restore a backup elsewhere",
			logstore.ErrOtherKind, d.path, id.LogStore, kind)
	}
	d.id = id
	return nil
}

func (d *Directory) create(name, nodeID string, kind logstore.Kind) error {
	entries, err := os.ReadDir(d.path)
	if err != nil {
		return fmt.Errorf("read the data directory: %w", err)
	}
	for _, e := range entries {
		if e.Name() == RaftDir || e.Name() == "store" {
			return fmt.Errorf("%w: %s holds %s, but no file %s that says whose data it is",
				tidemark.ErrCorrupt, d.path, e.Name(), IdentityFile)
		}
	}
	d.id = Identity{Format: identityFormat, NodeID: nodeID, Incarnation: uuid.NewString(), LogStore: kind}
	d.id.Checksum = d.id.sum()
	d.fresh = true
	data, err := json.MarshalIndent(d.id, "", "  ")
	if err != nil {
		return err
	}
	if err := durable.WriteFile(name, append(data, '\n'), dataFileMode); err != nil {
		return fmt.Errorf("write whose data directory it is: %w", err)
	}
	return nil
}

// IdentityOf returns the content of the file NODE.
func IdentityOf(d *Directory) Identity { return d.id }

// Home returns the inode of the file NODE, or 0 if it is unknown. The file is written once, so a copy of the directory
// on the same volume has another home.
func Home(d *Directory) uint64 {
	var stat unix.Stat_t
	if unix.Stat(filepath.Join(d.path, IdentityFile), &stat) != nil {
		return 0
	}
	return stat.Ino
}

// Born returns when the file NODE was created, or 0 if that is unknown. It tells a copy on another volume, where the
// inode may be the same.
func Born(d *Directory) int64 { return filesystem.Born(filepath.Join(d.path, IdentityFile)) }

// Path returns the path of the directory.
func (d *Directory) Path() string { return d.path }

// Close unlocks the directory. Close everything in it before.
func (d *Directory) Close() error {
	// Closing alone leaves the lock with a child that this process has forked, until that runs its program.
	if raw, err := d.lock.SyscallConn(); err == nil {
		// Control fails for a file that is closed already, and Close reports that.
		_ = raw.Control(func(fd uintptr) { _ = unix.Flock(int(fd), unix.LOCK_UN) })
	}
	return d.lock.Close()
}

// IsNew reports whether the directory never belonged to a cluster, according to its files. A
// damaged directory is not new.
func (d *Directory) IsNew() bool {
	registered, err := Registered(d)
	return err == nil && !registered
}

// IsUnclaimed reports whether the file NODE is missing.
func IsUnclaimed(path string) bool {
	_, err := os.Stat(filepath.Join(path, IdentityFile))
	return errors.Is(err, fs.ErrNotExist)
}

// Registered reports whether a node with this directory has ever met its peers or belonged to a
// cluster.
func Registered(d *Directory) (bool, error) {
	for _, name := range []string{RegistryFile, ClusterFile} {
		_, err := os.Stat(filepath.Join(d.path, name))
		if !errors.Is(err, fs.ErrNotExist) {
			return err == nil, err
		}
	}
	return false, nil
}
