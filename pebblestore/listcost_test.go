package pebblestore_test

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
)

func TestAListingLooksNoHeadUpAgain(t *testing.T) {
	t.Parallel()
	const timelines = 200
	fs := vfs.NewMem()
	s := storetest.Open(t, fs)
	raiseTo(t, s, pebblestore.LeanLevel)
	var drafts []tidemark.Draft
	for i := range timelines {
		drafts = append(drafts, draft(tidemark.TimelineID(fmt.Sprint("conv/", i)), "m", "text"))
	}
	commit(t, s, 2, drafts...)
	mustClose(t, s)
	s = storetest.Open(t, fs) // no head is in memory
	seeks := func() uint64 {
		if page, err := s.Timelines("", "", timelines); err != nil || len(page.Timelines) != timelines {
			t.Fatal(len(page.Timelines), err)
		}
		return s.Metrics().TableSeeks
	}
	before := seeks() // the cache of rows now has all else
	if read := seeks() - before; read > timelines/2 {
		t.Errorf("the listing of %d timelines has made %d seeks", timelines, read)
	}
}
