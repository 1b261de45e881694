package device

import (
	"encoding/json"
	"os"
	"testing"

	"tidemark/internal/testbed/must"
)

// The fixture is what the first version with tags has stored. Never write it again: a new format adds another.
func TestAStoreWithTagsOpensWhole(t *testing.T) {
	var records Batch
	must.Get(0, json.Unmarshal(must.Get(os.ReadFile("testdata/store-with-tags.json")), &records.Puts))
	w := newWorld(script{})
	must.Get(0, w.store.Commit(&records))
	w.now = 60_000
	w.restart()
	all := w.observe(group, View{Count: 9})
	w.displays(all, "[2 a=2* replies=2:1:5,4,5]")
	w.require(!all.window.Loading, "the expired message is fetched")
	w.displays(w.observe(group, View{Tag: "thread/2", Count: 9}), "[4,5] tagged=2:1:5")
	w.mentioned(1, 5)
	w.pass(60_000)
	w.displays(all, "[]")
	w.require(len(w.outbox.Operations()) == 0, "the reaction has not expired")
}
