//go:build e2e

package e2e

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/klauspost/compress/zstd"

	"tidemark/housekeeping/archive/bucket"
	"tidemark/testbed/must"
)

// objectNames returns those with a prefix, in order.
func objectNames(t *testing.T, b bucket.Bucket, prefix string) (names []string) {
	t.Helper()
	for object, err := range b.List(t.Context(), prefix) {
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, object.Name)
	}
	slices.Sort(names)
	return names
}

// readObject returns nil for an object that does not exist.
func readObject(t *testing.T, b bucket.Bucket, name string) []byte {
	t.Helper()
	body, err := b.Get(t.Context(), name)
	if errors.Is(err, bucket.ErrNotFound) {
		return nil
	} else if err != nil {
		t.Fatal(err)
	}
	defer body.Close()
	return must.Get(io.ReadAll(body))
}

// objectsWith returns the objects with a prefix that have a text, compressed or not.
func objectsWith(t *testing.T, b bucket.Bucket, prefix, text string) []string {
	t.Helper()
	return slices.DeleteFunc(objectNames(t, b, prefix), func(name string) bool {
		return !bytes.Contains(decompressed(t, readObject(t, b, name)), []byte(text))
	})
}

// decompressed returns the content of a run or of a full backup. Markers and increments are not compressed.
func decompressed(t *testing.T, object []byte) []byte {
	switch {
	case bytes.HasPrefix(object, []byte("\x28\xb5\x2f\xfd")):
		decoder := must.Get(zstd.NewReader(nil))
		defer decoder.Close()
		return must.Get(decoder.DecodeAll(object, nil))
	case bytes.HasPrefix(object, []byte("tmsnap\r\n")):
		return backupContent(t, object)
	}
	return object
}

// backupContent returns the files of a full backup, and each table as its records. pebblestore/engine/stream.go has
// the format.
func backupContent(t *testing.T, stream []byte) (content []byte) {
	const checksum = 4
	take := func(n int) []byte {
		taken := stream[:n]
		stream = stream[n:]
		return taken
	}
	take(8 + 4 + 8) // magic, format and total
	files := binary.BigEndian.Uint32(take(4))
	take(int(binary.BigEndian.Uint32(take(4))) + checksum)
	for range files {
		name := string(take(int(binary.BigEndian.Uint16(take(2)))))
		size := int(binary.BigEndian.Uint64(take(8 + checksum)))
		file := take(size + checksum)[:size]
		if strings.HasSuffix(name, ".sst") {
			file = tableContent(t, file)
		}
		content = append(content, file...)
	}
	return content
}

// tableContent returns all keys and values, also those that later ones hide.
func tableContent(t *testing.T, file []byte) (content []byte) {
	var options pebble.Options
	options.EnsureDefaults()
	table := must.Get(sstable.NewMemReader(file, options.MakeReaderOptions()))
	records := must.Get(table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles))
	for record := records.First(); record != nil; record = records.Next() {
		value, _, err := record.Value(nil)
		if err != nil {
			t.Fatal(err)
		}
		content = append(append(content, record.K.UserKey...), value...)
	}
	if err := errors.Join(records.Close(), table.Close()); err != nil {
		t.Fatal(err)
	}
	return content
}
