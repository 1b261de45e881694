package client_test

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// The feed tells imported history from live messages, also if the history is a millisecond old, and if a live message
// has an old client time.
func TestChangesTellImports(t *testing.T) { bubble.Run(t, testChangesTellImports) }
func testChangesTellImports(t *testing.T) {
	c := dialReal(t, rpctest.Start(t, 1, rpctest.Options{}).Addresses())
	ctx := testContext(t)
	old := time.Now().Add(-time.Hour)
	history := []client.Message{
		{Draft: client.Draft{ID: "old"}, SeqID: 1, ServerTime: old},
		{Draft: client.Draft{ID: "recent"}, SeqID: 2, ServerTime: time.Now().Add(-time.Millisecond)},
	}
	if _, err := c.Import(ctx, "conv/1", tidemark.Digest{}, history); err != nil {
		t.Fatal(err)
	}
	mustAppend(t, c, client.Draft{Timeline: "conv/1", ID: "live", ClientTime: old})
	feed, err := c.Changes(client.ChangesOf("conv/"))
	if err != nil {
		t.Fatal(err)
	}
	defer feed.Close()
	for _, change := range takeChanges(ctx, t, feed, 3) {
		if want := change.Message.ID != "live"; change.Imported != want {
			t.Errorf("%s: Imported is %v", change.Message.ID, change.Imported)
		}
	}
}
