package pebblestore

import (
	"fmt"
	"testing"

	"tidemark"
)

func TestAKnownSetOutlastsAJoin(t *testing.T) {
	known := newRecipientSets(1 << 20)
	known.put(1, &RecipientSet{Version: 1, Inboxes: []tidemark.TimelineID{"a", "c", "d"}})
	known.edited("conv", 1, &RecipientEdit{
		Version: 2, Count: 4, added: []tidemark.TimelineID{"bb", "e"}, removed: []tidemark.TimelineID{"c"},
	})
	size, _ := known.sizes.find("conv")
	if set := known.sets[1]; fmt.Sprint(set) != "&{2 [a bb d e]}" || size != 4 || known.bytes != memoryOf(set) {
		t.Errorf("got %v of the size %d in %d bytes", set, size, known.bytes)
	}
}
