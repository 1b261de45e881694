// Package engine is a storage engine for keys and values whose write-ahead log belongs to its caller. It is
// a memtable of its own in front of Pebble, which keeps and merges the tables on the disk.
//
// It promises that a store holds an exact prefix of the batches that were committed, with the record of the
// last of them, whatever crashes; that a view shows one commit; and that damaged bytes are named and refused.
// It knows nothing of what the keys and values mean: Layout describes what it has to know. It must not import
// the packages above it. DESIGN.md says why it is built as it is.
//
// # Words
//
//	table        the keys that share their first byte; a table on the disk is one of Pebble's files
//	memtable     the newest writes in memory; an immutable one is being flushed
//	section      the part of a memtable that has one table of keys
//	flush        turning a memtable into tables on the disk, which Pebble ingests
//	compaction   Pebble's merging of tables
//	purge        removing overwritten and deleted values from all files
//	view         the state behind one commit
//	generation   one Pebble database with its memtables; an installed snapshot is a new one
//
// # Files
//
//	CURRENT              names the generation that is in force; see current.go
//	generation-NNNNNN/   a Pebble database
//	  FILTERS            the filters of a large store, and the hashes of later flushes; see filterlog.go
//	checkpoint-NNNNNN/   hard links that keep an open snapshot alive
//	PURGE                the keys whose old values have to be removed; see purgelog.go
package engine
