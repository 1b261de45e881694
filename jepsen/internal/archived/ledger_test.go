package archived

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/jepsen/backup"
)

func TestLedgerSeesThroughFaults(t *testing.T) {
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ledger, err := NewLedger(time.Second)
	must(err)
	encoder, err := zstd.NewWriter(nil)
	must(err)
	data := encoder.EncodeAll(slices.Concat(Text("m1", bytes.Repeat([]byte("x"), 999)), Text("m2", nil)), nil)
	faulty := buckettest.NewFaulty(ledger)
	for name, fault := range map[string]buckettest.Fault{
		"good": buckettest.None, "dropped": buckettest.Drop, "damaged": buckettest.Damage,
		"c.1/owner.json": buckettest.None,
	} {
		faulty.Set(fault)
		must(faulty.Put(ctx, name, bytes.NewReader(data), int64(len(data))))
	}
	_, err = ledger.Get(ctx, "good")
	must(err)
	b := &backup.Backup{Runs: []backup.Run{{Object: "good"}}}
	for _, second := range []int{2, 3, 1, 2} {
		b.Time = at(second)
		ledger.See(b)
	}
	if tidy, err := ledger.Compare(ctx, b, 0); tidy || err != nil {
		t.Errorf("with an orphan, tidy is %v, %v", tidy, err)
	}
	must(ledger.Delete(ctx, "damaged"))
	if tidy, err := ledger.Compare(ctx, b, 0); !tidy || err != nil {
		t.Errorf("without an orphan, tidy is %v, %v", tidy, err)
	}
	objects := ledger.Record().Objects
	good, damaged := objects["good"], objects["damaged"]
	if len(objects) != 2 || ledger.Gets() != 1 || damaged.Intact || damaged.Deleted.IsZero() {
		t.Errorf("%d objects and %d gets; the damaged one is %+v", len(objects), ledger.Gets(), damaged)
	}
	if !good.Intact || good.Served.IsZero() || !slices.Equal(good.Texts, []string{"m1", "m2"}) ||
		*good.Run != (Run{From: at(1), Until: at(3)}) {
		t.Errorf("the good object is %+v, with %+v", good, good.Run)
	}
}
