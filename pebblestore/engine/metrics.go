package engine

import "time"

// Metrics are the numbers of a store, for whoever exports them. Counters start at Open. Those "of the
// generation" start again when a snapshot is installed.
type Metrics struct {
	// DiskBytes is the size of the database on the disk, with its log.
	DiskBytes uint64
	// MemtableBytes is the size of all memtables.
	MemtableBytes uint64
	// MemTables counts the memtables that take writes or are being flushed: 1, or 2 during a flush.
	MemTables int64
	// BlockCacheBytes, Hits and Misses are those of the block cache, of the generation.
	BlockCacheBytes  int64
	BlockCacheHits   int64
	BlockCacheMisses int64
	// FilterHits counts the lookups that a bloom filter answered, and FilterMisses those that had to
	// read, of the generation.
	FilterHits   int64
	FilterMisses int64
	// TableSeeks counts the lookups and seeks that neither a memtable nor a filter or a cached row has spared.
	TableSeeks uint64
	// TableSteps counts the moves to a neighbouring key in the tables, by iterators that are closed.
	TableSteps uint64
	// BatchLookups counts what finished batches have asked of filters, memtables and tables.
	BatchLookups uint64

	// Flushes and Compactions count those that are complete, of the generation.
	Flushes     int64
	Compactions int64
	// CompactionsRunning is the number of compactions that run. CompactionDebtBytes is what they still
	// have to rewrite.
	CompactionsRunning  int64
	CompactionDebtBytes uint64
	// FlushedBytes and CompactedBytes were written to tables, of the generation.
	FlushedBytes   uint64
	CompactedBytes uint64
	// Tables and TableBytes are the tables in force. L0Tables and L0Sublevels are those that were not
	// merged yet, and ReadAmplification is how many tables a lookup may visit.
	Tables            int64
	TableBytes        int64
	L0Tables          int64
	L0Sublevels       int32
	ReadAmplification int

	// LogBytes is the size of Pebble's log, and LogBytesWritten what was written to it, of the
	// generation.
	LogBytes        uint64
	LogBytesWritten uint64

	// BackgroundErrors counts failed compactions, which are repeated.
	BackgroundErrors uint64
	// Corruptions counts damaged blocks.
	Corruptions uint64
	// WriteStalls counts how often writes waited for flushes or compactions, and WriteStalled is for how
	// long, in all.
	WriteStalls  uint64
	WriteStalled time.Duration
	// WriteSlowed is how long the writer has rested so that compactions keep up.
	WriteSlowed time.Duration
	// DiskSlow counts the operations on the disk that took longer than 2 s.
	DiskSlow uint64

	// UnfilteredLookups counts the lookups that read the disk in vain because Options.FilterBytes is too small.
	UnfilteredLookups uint64
	// FiltersLoading is the number of filters that are being filled from the disk, or 1 while saved ones are read.
	FiltersLoading int64

	// PurgePendingSince is the time of the oldest write whose old values may still be in a file, or zero.
	PurgePendingSince time.Time
	// PurgeDoneBytes of the PurgeTotalBytes of tables are behind the purge that runs. Both are 0 if none does.
	PurgeDoneBytes, PurgeTotalBytes uint64

	// OpenSnapshots is the number of snapshots that keep files from being removed.
	OpenSnapshots int64
	// Index and DurableIndex are those of the DB.
	Index        uint64
	DurableIndex uint64
}

// Metrics returns the present numbers. After Close only those of the store itself are not 0.
func (db *DB) Metrics() Metrics {
	m := Metrics{
		BackgroundErrors: db.events.backgroundErrors.Load(),
		Corruptions:      db.events.corruptions.Load(),
		WriteStalls:      db.events.writeStalls.Load(),
		WriteStalled:     time.Duration(db.events.stalledNanos.Load()),
		DiskSlow:         db.events.diskSlow.Load(),
		OpenSnapshots:    db.openSnapshots.Load(),
		Index:            db.Index(),
		DurableIndex:     db.DurableIndex(),
	}
	m.WriteSlowed = time.Duration(db.events.pace.slowedNanos.Load())
	m.UnfilteredLookups = db.events.unfiltered.Load()
	m.TableSeeks, m.TableSteps = db.events.diskReads.Load(), db.events.diskSteps.Load()
	m.BatchLookups = db.events.batchLookups.Load()
	db.purger.report(&m)
	g, err := db.acquire()
	if err != nil {
		return m
	}
	defer g.release()
	m.FiltersLoading = g.filters.loading.Load()
	p := g.db.Metrics()
	m.DiskBytes = p.DiskSpaceUsage()
	m.MemtableBytes = p.MemTable.Size + g.memtableSize()
	m.MemTables = g.memtableCount()
	m.BlockCacheBytes, m.BlockCacheHits, m.BlockCacheMisses = p.BlockCache.Size, p.BlockCache.Hits, p.BlockCache.Misses
	m.FilterHits, m.FilterMisses = p.Filter.Hits, p.Filter.Misses
	m.Flushes, m.Compactions = p.Flush.Count+int64(p.Ingest.Count), p.Compact.Count
	m.CompactionsRunning, m.CompactionDebtBytes = p.Compact.NumInProgress, p.Compact.EstimatedDebt
	total := p.Total()
	m.CompactedBytes = total.TableBytesCompacted
	for i := range p.Levels { // the total counts some of them twice, to include the log
		m.FlushedBytes += p.Levels[i].TableBytesFlushed + p.Levels[i].TableBytesIngested
	}
	m.Tables, m.TableBytes = total.TablesCount, total.TablesSize
	m.L0Tables, m.L0Sublevels, m.ReadAmplification = p.Levels[0].TablesCount, p.Levels[0].Sublevels, p.ReadAmp()
	m.LogBytes, m.LogBytesWritten = p.WAL.Size, p.WAL.BytesWritten
	return m
}

// memtableSize returns the memory of all memtables in bytes.
func (g *generation) memtableSize() uint64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	size := g.state.active.allocated.Load()
	if g.state.immutable != nil {
		size += g.state.immutable.allocated.Load()
	}
	return size
}

// memtableCount leaves out Pebble's own memtable: flushes bypass it, and ingest their tables.
func (g *generation) memtableCount() int64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.state.immutable != nil {
		return 2
	}
	return 1
}
