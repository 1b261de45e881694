package node

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"

	"tidemark/housekeeping/archive"
	"tidemark/internal/files/filesystem"
)

// lateArchive passes the leader's questions to the archive, which opens after Raft.
type lateArchive struct {
	opened atomic.Pointer[archive.Archive]
}

func (l *lateArchive) answer(ctx context.Context, question []byte) ([]byte, error) {
	if a := l.opened.Load(); a != nil {
		return a.Answer(ctx, question)
	}
	return nil, errors.New("the node is starting")
}

// open opens the archive of parts that are open up to Raft.
func (l *lateArchive) open(n *Node, p *Parts) *archive.Archive {
	cfg := n.cfg.Archive
	cfg.Voters, cfg.Home = p.Raft, homeOf(p.Directory.Path())
	cfg.Born = filesystem.Born(filepath.Join(p.Directory.Path(), "NODE"))
	cfg.Fence = p.Raft.Fence()
	a := archive.New(cfg, p.Store, p.Raft, n.logger.With("floor", "archive"))
	l.opened.Store(a)
	return a
}

// homeOf returns the archive.Config.Home of a data directory, or nothing if the file system does not tell. The file
// NODE is written once and has a random id, so a copy has the same content in another file.
func homeOf(dataDir string) string {
	name := filepath.Join(dataDir, "NODE")
	content, err := os.ReadFile(name)
	if err != nil {
		return ""
	}
	info, err := os.Stat(name)
	if err != nil {
		return ""
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return ""
	}
	sum := sha256.Sum256(content)
	return fmt.Sprintf("%x/%d", sum[:8], stat.Ino)
}
