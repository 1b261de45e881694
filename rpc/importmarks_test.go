package rpc_test

import (
	"testing"

	"tidemark"
	"tidemark/testbed/bubble"
)

func TestImportedMarksNeedAckAny(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		importer := c.client(c.signIn("importer", tidemark.Grant{Verbs: tidemark.VerbImport, Scope: "conv/"}))
		wantRefusal(t, importer.ImportMarks(ctx, "conv/1", 1, "bob"), tidemark.ErrPermissionDenied, "ack-any")
		marker := c.client(c.signIn("marker", tidemark.Grant{Verbs: tidemark.VerbAckAny, Scope: "conv/"}))
		if err := marker.ImportMarks(ctx, "conv/1", 1, "stranger"); err != nil {
			t.Error(err)
		}
	})
}
