//go:build !race

package pebblestore

import (
	"encoding/hex"
	"reflect"
	"testing"

	"tidemark"
)

// The first three are the versions of the record that releases have stored. They have neither Exact nor FirstLimit, so
// they match as a prefix, and trim only what is beyond all their limits.
func TestPolicyRecords(t *testing.T) {
	t.Parallel()
	for record, want := range map[string]tidemark.Policy{
		"0101050607080103626f62": {
			AckedByAll: true, MaxAge: 5, MaxMessages: 6, MaxBytes: 7, KeepAtLeast: 8, AckedBy: []tidemark.ReaderID{"bob"},
		},
		"02000506000000090a":     {MaxAge: 5, MaxMessages: 6, CursorMaxIdle: 9, CompactRevisionsAfter: 10},
		"0300050600000000000b0c": {MaxAge: 5, MaxMessages: 6, ArchiveAfter: 11, KeepHot: 12},
		"01020006000000":         {Exact: true, MaxMessages: 6},
		"01040506000000":         {FirstLimit: true, MaxAge: 5, MaxMessages: 6},
	} {
		want.Prefix = "room/7"
		stored, _ := hex.DecodeString(record)
		if got, err := decodePolicy(appendPolicyKey(nil, want.Prefix), stored); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s is %+v, %v; want %+v", record, got, err, want)
		}
		if got := hex.EncodeToString(appendPolicy(nil, &want)); got != record {
			t.Errorf("%+v is stored as %s, want %s", want, got, record)
		}
	}
}
