package service_test

import (
	"errors"
	"testing"

	"tidemark"
	"tidemark/fsm"
	"tidemark/testbed/bubble"
)

// The archive has to move each entry, so each one must count for its pace. Retries and refusals make none.
func TestRevisionsCountAsAppended(t *testing.T) { bubble.Run(t, testRevisionsCountAsAppended) }
func testRevisionsCountAsAppended(t *testing.T) {
	o := startOutage(t, 0, nil)
	service := o.node.Server.Service()
	before := service.Appended()
	revise := func(id tidemark.MessageID, redact bool) error {
		draft := tidemark.Draft{Timeline: "edited", ID: id, ClientTime: tidemark.NoTime}
		_, err := service.Revise(o.ctx, &fsm.Revise{Draft: draft, SeqID: 1, Redact: redact})
		return err
	}
	for range 2 {
		must(o.Append(o.ctx, message("edited", 1)))(t)
	}
	if err := errors.Join(revise("e", false), revise("e", false), revise("r", true), revise("r", true)); err != nil {
		t.Fatal(err)
	}
	if revise("late", false) == nil {
		t.Error("a redacted message was edited")
	}
	entries := uint64(must(o.node.Store.Head("edited"))(t).Last)
	if got := service.Appended() - before; got != entries {
		t.Errorf("%d of %d entries are counted", got, entries)
	}
}
