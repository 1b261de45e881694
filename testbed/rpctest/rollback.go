package rpctest

import (
	"errors"
	"os"

	"tidemark/fsm"
	"tidemark/node"
	"tidemark/pebblestore"
	"tidemark/raftnode"
)

// KeepState takes the place of a backup in a cluster of one node. It restarts the node to copy its store. The result
// stops the node, and replaces it by the only node of a cluster that is restored from the copy, at the same addresses.
// Start starts that.
func (n *Node) KeepState() (restore func()) {
	tb := n.cluster.tb
	tb.Helper()
	n.Stop()
	var putBack func() error
	if n.files != nil {
		kept := n.files.Copy()
		putBack = func() error { n.files = kept.Copy(); return nil }
	} else {
		kept := tb.TempDir()
		if err := os.CopyFS(kept, os.DirFS(n.storeDir())); err != nil {
			tb.Fatalf("copy the store of %s: %v", n.ID, err)
		}
		putBack = func() error { return os.CopyFS(n.storeDir(), os.DirFS(kept)) }
	}
	n.Start()
	n.cluster.WaitReady()
	return func() {
		tb.Helper()
		n.Stop()
		if err := errors.Join(os.RemoveAll(n.dir), n.restoreStore(putBack)); err != nil {
			tb.Fatalf("restore %s: %v", n.ID, err)
		}
	}
}

// restoreStore makes the store that putBack writes the first state of a new cluster.
func (n *Node) restoreStore(putBack func() error) (err error) {
	cfg := n.config(n.cluster.initial)
	p := &node.Parts{}
	if p.Directory, err = raftnode.ClaimForRestore(n.dir, n.ID, cfg.Raft.LogStore); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.Directory.Close()) }()
	if err := putBack(); err != nil {
		return err
	}
	if p.Store, err = pebblestore.Open(n.storeDir(), n.storeOptions()); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.Store.Close()) }()
	p.Machine = fsm.New(p.Store, fsm.Options{Logger: cfg.Logger, Fatal: cfg.Fatal})
	if err := raftnode.Restore(node.New(cfg).RaftConfig(p)); err != nil {
		return err
	}
	return p.Directory.FinishRestore()
}

// KeepImage restarts a node in virtual time to copy its disk. The result stops the node, and starts it from that copy,
// isolated from the others.
func (n *Node) KeepImage() (rollBack func()) {
	tb := n.cluster.tb
	tb.Helper()
	n.Stop()
	dir, files := tb.TempDir(), n.files.Copy()
	if err := os.CopyFS(dir, os.DirFS(n.dir)); err != nil {
		tb.Fatalf("copy the directory of %s: %v", n.ID, err)
	}
	n.Start()
	n.cluster.WaitReady()
	return func() {
		n.Stop()
		n.dir, n.files = dir, files
		n.Isolate()
		n.Start()
	}
}
