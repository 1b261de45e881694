package sim

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark/internal/planted"
	"tidemark/testbed/crashfs"
)

// CheckIdentity is that a node that lost its disks, or came back with older ones, takes no part.
const CheckIdentity = "identity"

// identityFaults are for Options.Identity. A node that comes back with older disks cannot get its
// own back later: others may
// have met the older ones since, at an age that its own do not have. It would have to be rebuilt,
// as the nemesis of package
// nemesis does. So that fault is only for servers that let such a node in.
var identityFaults = func() []fault {
	faults := []fault{
		{"wiped-minority", func(n *nemesis) (string, func()) { return n.wipe((len(n.cluster.Nodes) - 1) / 2) }},
		{"wiped-majority", func(n *nemesis) (string, func()) { return n.wipe(len(n.cluster.Nodes)/2 + 1) }},
	}
	if planted.Is(planted.RolledBackUnseen) {
		faults = append(faults, fault{"rolled-back", (*nemesis).takeBack})
	}
	return faults
}()

// estate is all that lies on a node's disks.
type estate struct {
	files *crashfs.FS
	log   logMedium
	// dir is Node.dir, and small the files in it.
	dir   string
	small map[string][]byte
}

// halt ends the process, and calls do before another one can start.
func (n *Node) halt(do func() error) error {
	n.booting <- struct{}{}
	defer func() { <-n.booting }()
	if p := n.alive(); p != nil {
		p.die(false)
	}
	return do()
}

// estate copies what lies on the disks of a node that does not run.
func (n *Node) estate() (estate, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	e := estate{
		files: n.files.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: n.rng}),
		log:   n.log.crash(false), dir: n.dir, small: map[string][]byte{},
	}
	entries, err := os.ReadDir(n.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return e, err
	}
	for _, entry := range entries {
		if !entry.Type().IsRegular() {
			continue
		}
		if e.small[entry.Name()], err = os.ReadFile(filepath.Join(n.dir, entry.Name())); err != nil {
			return e, err
		}
	}
	return e, nil
}

// own puts an estate in the place of what a node has, which does not run.
func (n *Node) own(e estate) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.files, n.log, n.dir = e.files, e.log, e.dir
	entries, err := os.ReadDir(e.dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = os.Mkdir(e.dir, 0o750)
	}
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if entry.Type().IsRegular() {
			err = errors.Join(err, os.Remove(filepath.Join(e.dir, entry.Name())))
		}
	}
	for name, content := range e.small {
		err = errors.Join(err, os.WriteFile(filepath.Join(e.dir, name), content, 0o600))
	}
	return err
}

// empty is an estate without anything.
func (n *Node) empty() estate {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.wipes++
	dir := fmt.Sprintf("%s.wiped-%d", n.dir, n.wipes)
	return estate{files: newFiles(n.rng), log: n.log.blank(dir), dir: dir}
}

// swap has a node live with another estate until the returned function is called.
func (n *nemesis) swap(node *Node, to estate, why string) (back func()) {
	var present estate
	fail := func(err error) {
		if err != nil {
			n.cluster.noteFailure(fmt.Errorf("swap the disks of %s: %w", node.ID, err))
		}
	}
	fail(node.halt(func() (err error) {
		if present, err = node.estate(); err != nil {
			return err
		}
		node.outsider.Store(true)
		return node.own(to)
	}))
	n.boot(node)
	return func() {
		if p := node.running(); p != nil && p.raft.Ready() == nil {
			n.cluster.found(CheckIdentity, "%s serves, which %s", node.ID, why)
		}
		fail(node.halt(func() error {
			node.outsider.Store(false)
			return node.own(present)
		}))
		n.boot(node)
	}
}

// awaitFormed waits until every node knows its cluster, and returns false if stop is closed before. Disks that
// were empty before they were taken away must not come back: their owner would have forgotten the cluster
// that it has formed meanwhile.
func (c *Cluster) awaitFormed(stop <-chan struct{}) bool {
	unaware := func(n *Node) bool {
		_, err := os.Stat(filepath.Join(n.dir, "CLUSTER"))
		return err != nil
	}
	for slices.ContainsFunc(c.Nodes, unaware) {
		if !sleepUnless(stop, 100*time.Millisecond) {
			return false
		}
	}
	return true
}

// wipe has nodes come back with empty disks.
func (n *nemesis) wipe(count int) (string, func()) {
	nodes := n.some(count)
	var backs []func()
	for _, node := range nodes {
		backs = append(backs, n.swap(node, node.empty(), "lost its disks"))
	}
	return names(nodes), func() {
		for _, back := range backs {
			back()
		}
	}
}

// takeBack has a node come back with what its disks held some seconds ago.
func (n *nemesis) takeBack() (string, func()) {
	node := n.some(1)[0]
	var old estate
	if err := node.halt(func() (err error) { old, err = node.estate(); return err }); err != nil {
		n.cluster.noteFailure(err)
		return node.ID, func() {}
	}
	n.boot(node)
	// Its peers hear within a second how old it is now, if they hear of it at all.
	time.Sleep(2*time.Second + time.Duration(n.rng.Int64N(int64(4*time.Second))))
	return node.ID, n.swap(node, old, "has forgotten what it acknowledged")
}
