package engine

import (
	"encoding/binary"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// recordOf returns the record of a commit at an index.
func recordOf(index uint64) []byte { return binary.BigEndian.AppendUint64(nil, index) }

// commit commits pairs of keys and values at an index.
func (db *DB) commitPairs(t testing.TB, index uint64, pairs ...string) {
	t.Helper()
	b, err := db.NewBatch()
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(pairs); i += 2 {
		b.Set([]byte(pairs[i]), []byte(pairs[i+1]))
	}
	if err := b.Commit(index, recordOf(index)); err != nil {
		t.Fatal(err)
	}
}

// value returns the present value of a key, or "none".
func (db *DB) value(t testing.TB, key string) string {
	t.Helper()
	v, err := db.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	it := v.Iterator()
	defer it.Close()
	value, err := it.Find([]byte(key))
	if err != nil {
		t.Fatal(err)
	}
	if value == nil {
		return "none"
	}
	return string(value)
}

// ordered is a key of the table Ordered.
func ordered(name string) string { return string(tableOrdered) + name }

func writeFileSync(fsys FS, path string, data []byte) error {
	file, err := fsys.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	if err == nil {
		err = file.Sync()
	}
	return errors.Join(err, file.Close())
}

// smallTables lets a small store have many tables and levels.
func smallTables(o *pebble.Options) {
	o.LBaseMaxBytes = 128 << 10
	for level := range o.TargetFileSizes {
		o.TargetFileSizes[level] = 32 << 10
	}
}
