package node

import (
	"bytes"
	"testing"
	"time"

	"tidemark/fsm"
)

// A node below that level stops at a seed, and a seed that repeats would give the salts back.
func TestEachEntryGetsItsOwnSeedOnceTheClusterHasTheLevel(t *testing.T) {
	t.Parallel()
	cfg, level := DefaultConfig(), fsm.LevelSalts-1
	encode := seeding(cfg.Raft.AppendEntry, func() uint32 { return level }, cfg.Seed)
	at, commands := time.Unix(1, 0), [][]byte{cfg.Raft.Noop}
	plain := fsm.AppendEntry(nil, at, commands)
	if got := encode(nil, at, commands); !bytes.Equal(got, plain) {
		t.Errorf("below the level, the entry is %x and not %x", got, plain)
	}
	level++
	first, second := encode(nil, at, commands), encode(nil, at, commands)
	if len(first) != len(fsm.AppendSeed(plain, fsm.Seed{})) || bytes.Equal(first, second) {
		t.Errorf("the entries are %x and %x", first, second)
	}
}
