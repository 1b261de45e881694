package server

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"tidemark/housekeeping/archive"
	"tidemark/node"
	"tidemark/pebblestore"
)

// The default of each cache is one of so many parts of the memory. Together with the garbage collector's share, all
// caches take about a third. The rest is for calls, and for the kernel's cache of the tables.
const (
	CacheShare  = 16
	HeadsShare  = 8
	FilterShare = 128
	BufferShare = 64
	// leastBufferShare lowers the store's own default on a small machine.
	leastBufferShare = 32
	// archiveShare does the same for the cache of the archive, which serves only those who page through old messages.
	archiveShare = 64
)

// usualMemory is assumed where the system does not say.
const usualMemory = 4 << 30

// memoryOfMachine returns the memory of the machine, or that of the process's cgroup if that is less.
var memoryOfMachine = sync.OnceValue(func() uint64 {
	memory, err := memlimit.FromSystem()
	if err != nil {
		memory = usualMemory
	}
	if limit, err := memlimit.FromCgroup(); err == nil && limit > 0 {
		memory = min(memory, limit)
	}
	return memory
})

// fitMemory sets the caches for a machine with so much memory.
func (c *Config) fitMemory(memory uint64) {
	part := func(share uint64) uint64 { return min(max(memory/share&^(1<<20-1), 1<<20), maxStoreMemory) }
	c.StoreCache = part(CacheShare)
	c.StoreHeads = part(HeadsShare)
	c.IDFilter = part(FilterShare)
	c.StoreBuffer = min(uint64(pebblestore.DefaultOptions().MemtableBytes), part(leastBufferShare))
	c.Archive.Cache = min(archive.DefaultCacheBytes, part(archiveShare))
}

const (
	// largestDefaultBuffer bounds the replay after a crash.
	largestDefaultBuffer = 160 << 20
	// Each page seeks in the tables of the last flushes, so the block cache needs the size of cachedBuffers memtables.
	cachedBuffers = 4
	// A merge of those tables needs room on the disk for mergedBuffers. That takes less than half of what is free.
	mergedBuffers, freeDiskBuffers = 26, 64
	// So many times DiskReserve do not count as free. They cover the ballast, and what a disk needs to take appends.
	takenReserves = 4
)

// GrowStoreBuffer raises StoreBuffer as far as the memory, StoreCache and the free space at DataDir allow. Call it
// when those are set, unless the operator has chosen a size. Larger flushes leave compactions less to rewrite.
func (c *Config) GrowStoreBuffer() { c.growStoreBuffer(memoryOfMachine(), freeSpaceAt(c.DataDir)) }

func (c *Config) growStoreBuffer(memory, freeDisk uint64) {
	freeDisk -= takenReserves * min(c.DiskReserve, freeDisk/takenReserves)
	fits := min(largestDefaultBuffer, memory/BufferShare, c.StoreCache/cachedBuffers, freeDisk/freeDiskBuffers)
	grown := max(c.StoreBuffer, fits&^(1<<20-1))
	if c.DiskReserve > 0 {
		c.compactionRoom = mergedBuffers * (grown - c.StoreBuffer)
	}
	c.StoreBuffer = grown
}

// freeSpaceAt returns the free bytes for a directory, which need not exist yet. An unknown amount is no limit.
func freeSpaceAt(dir string) uint64 {
	for ; ; dir = filepath.Dir(dir) {
		if free, err := node.VolumeOf(dir).Free(); err == nil {
			return free
		}
		if dir == filepath.Dir(dir) {
			return math.MaxUint64
		}
	}
}

// cacheUse is what a store has counted of its caches.
type cacheUse struct {
	unfiltered              uint64
	headsWritten, headsRead uint64
	headsEvicted            bool
	blockHits, blockMisses  int64
	blockBytes              int64
}

func useOf(store *pebblestore.Store) cacheUse {
	m := store.Metrics()
	use := cacheUse{
		unfiltered: m.UnfilteredLookups,
		blockHits:  m.BlockCacheHits, blockMisses: m.BlockCacheMisses, blockBytes: m.BlockCacheBytes,
	}
	use.headsWritten, use.headsRead, use.headsEvicted = store.HeadLoads()
	return use
}

const (
	// Caches are judged by the last usePeriods periods of usePeriod: a minute.
	usePeriod  = 5 * time.Second
	usePeriods = 12
	// leastMisses in that time cost too little to speak of.
	leastMisses = 1000
)

// cache is one that a flag bounds.
type cache struct {
	flag  string
	limit func(*Config) uint64
	// short says what a limit has cost between two moments, or returns "" if it was enough.
	short func(before, now *cacheUse, limit uint64) string
}

var caches = []cache{
	{"--id-filter", func(c *Config) uint64 { return c.IDFilter }, func(before, now *cacheUse, _ uint64) string {
		if vain := now.unfiltered - before.unfiltered; vain >= leastMisses {
			return "lookups of new names read the tables"
		}
		return ""
	}},
	{"--store-heads", func(c *Config) uint64 { return c.StoreHeads }, func(before, now *cacheUse, _ uint64) string {
		read := now.headsRead - before.headsRead
		if now.headsEvicted && read >= leastMisses && read >= (now.headsWritten-before.headsWritten)/10 {
			return "more than a tenth of the writes read their timeline's head from the tables"
		}
		return ""
	}},
	{"--store-cache", func(c *Config) uint64 { return c.StoreCache }, func(before, now *cacheUse, limit uint64) string {
		misses := now.blockMisses - before.blockMisses
		if uint64(now.blockBytes) >= limit/2 && misses >= 10*leastMisses && misses > now.blockHits-before.blockHits {
			return "more than half of the blocks are read from the disk"
		}
		return ""
	}},
}

// shortages says which caches are too small. It is safe for concurrent use.
type shortages struct {
	cfg    *Config
	logger *slog.Logger

	mu sync.Mutex
	// uses has the last ones, the oldest first.
	uses []cacheUse
	// costs has what each flag that is too small costs.
	costs map[string]string
}

// watch runs until ctx ends.
func (s *shortages) watch(ctx context.Context, store *pebblestore.Store) {
	for tick := time.Tick(usePeriod); ; {
		s.observe(useOf(store))
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
	}
}

func (s *shortages) observe(now cacheUse) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.uses = append(s.uses[max(0, len(s.uses)-usePeriods):], now)
	costs := make(map[string]string)
	for _, c := range caches {
		cost := c.short(&s.uses[0], &now, c.limit(s.cfg))
		if cost == "" {
			continue
		}
		if costs[c.flag] = cost; s.costs[c.flag] == "" {
			s.logger.Warn("a cache is too small; raise its flag", "flag", c.flag, "bytes", c.limit(s.cfg), "cost", cost)
		}
	}
	s.costs = costs
}

func (s *shortages) has(flag string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.costs[flag] != ""
}

func (s *shortages) warnings() (warnings []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for flag, cost := range s.costs {
		warnings = append(warnings, fmt.Sprintf("%s is too small: %s", flag, cost))
	}
	slices.Sort(warnings)
	return warnings
}
