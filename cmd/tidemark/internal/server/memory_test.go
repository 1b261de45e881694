package server

import (
	"fmt"
	"log/slog"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore/storetest"
)

func TestCachesFollowTheMemory(t *testing.T) {
	t.Parallel()
	for memory, want := range map[uint64]string{
		256 << 20: "16 8 32 2", 4 << 30: "256 20 512 32", 64 << 30: "4096 20 8192 512",
	} {
		var c Config
		c.fitMemory(memory)
		if got := fmt.Sprint(c.StoreCache>>20, c.StoreBuffer>>20, c.StoreHeads>>20, c.IDFilter>>20); got != want {
			t.Errorf("with %d MiB: %s MiB; want %s", memory>>20, got, want)
		}
	}
}

func TestBufferFollowsMemoryCacheAndDisk(t *testing.T) {
	t.Parallel()
	for _, mib := range []struct{ memory, cache, disk, want uint64 }{
		{256, 16, 1e6, 8},
		{1024, 64, 1e6, 20},
		{1024, 512, 1e6, 20},
		{4096, 256, 1e6, 64},
		{65536, 4096, 1e6, 160},
		{65536, 200, 1e6, 50},
		{65536, 0, 1e6, 20},
		{65536, 4096, 2049, 32},
		{65536, 4096, 0, 20},
	} {
		var c Config
		c.fitMemory(mib.memory << 20)
		c.StoreCache = mib.cache << 20
		c.DiskReserve = 1
		c.growStoreBuffer(mib.memory<<20, mib.disk<<20)
		if c.StoreBuffer != mib.want<<20 || c.compactionRoom != 26*(max(mib.want, 20)-20)<<20 {
			t.Errorf("%+v: %d bytes, and %d for compactions", mib, c.StoreBuffer, c.compactionRoom)
		}
	}
	if free := freeSpaceAt(t.TempDir() + "/not/yet"); free == 0 || free == math.MaxUint64 {
		t.Errorf("a new directory has %d bytes free", free)
	}
}

// A disk that takes appends with the least memtable does so with the chosen one, also once it has its ballast.
func TestBufferMakesNoDiskNearlyFull(t *testing.T) {
	t.Parallel()
	const memory = 64 << 30
	for _, reserve := range []uint64{256 << 20, 2 << 30, 20 << 30} {
		needed := 3*reserve + reserve/2
		for free := needed; free < needed+8<<30; free += 100 << 20 {
			c := Config{DiskReserve: reserve}
			c.fitMemory(memory)
			c.growStoreBuffer(memory, free)
			if free < needed+c.compactionRoom {
				t.Errorf("with a reserve of %d MiB and %d MiB free, a memtable of %d MiB makes the disk nearly full",
					reserve>>20, free>>20, c.StoreBuffer>>20)
				break
			}
		}
	}
}

// A store that has outgrown a cache names its flag, and only for as long as that costs something.
func TestShortagesNameTheirFlag(t *testing.T) {
	t.Parallel()
	for flag, cfg := range map[string]Config{
		"":              {StoreCache: 8 << 20, StoreHeads: 64 << 20, IDFilter: 1 << 20},
		"--id-filter":   {StoreCache: 8 << 20, StoreHeads: 64 << 20, IDFilter: 4 << 10},
		"--store-heads": {StoreCache: 8 << 20, StoreHeads: 64 << 10, IDFilter: 1 << 20},
	} {
		options := storetest.Options(t, vfs.NewMem())
		options.BlockCacheBytes = int64(cfg.StoreCache)
		options.ResidentBytes = int64(cfg.StoreHeads)
		options.FilterBytes = int64(cfg.IDFilter)
		store := storetest.OpenAt(t, storetest.Dir, options)
		machine := fsm.New(store, fsm.Options{})
		s := shortages{cfg: &cfg, logger: slog.New(slog.DiscardHandler)}
		s.observe(useOf(store))
		for index := range uint64(100) {
			commands := [][]byte{fsm.RaiseLevel{Level: fsm.Level}.Encode()}
			for i := range uint64(100) {
				n := 100*index + i
				draft := tidemark.Draft{
					Timeline:   tidemark.TimelineID(fmt.Sprint("conv/", n%1000)),
					ID:         tidemark.MessageID(fmt.Sprint(99_999 - n)),
					ClientTime: tidemark.NoTime,
				}
				commands = append(commands, fsm.Append{Draft: draft}.Encode())
			}
			data := fsm.AppendEntry(nil, time.Unix(1, 0), commands)
			machine.ApplyBatch([]raftlog.Entry{{Index: index + 1, Term: 1, Kind: raftlog.EntryCommands, Data: data}})
		}
		s.observe(useOf(store))
		warnings := s.warnings()
		named := len(warnings) == 1 && strings.HasPrefix(warnings[0], flag+" is too small") && s.has(flag)
		if flag == "" && len(warnings) > 0 || flag != "" && !named {
			t.Errorf("with too little for %q: %q", flag, warnings)
		}
		for range usePeriods {
			s.observe(useOf(store))
		}
		if warnings := s.warnings(); len(warnings) > 0 {
			t.Errorf("a minute later: %q", warnings)
		}
	}
}

// A log that is kept for days of incremental backups stays, unless the operator chooses the deadline.
func TestEraseWithin(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ given, trailing, want time.Duration }{
		{0, 10 * time.Minute, 24 * time.Hour},
		{0, 25 * time.Hour, 50 * time.Hour},
		{time.Hour, 25 * time.Hour, time.Hour},
	} {
		cfg := Config{EraseWithin: c.given, TrailingTime: c.trailing}
		if got := cfg.eraseWithin(); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
