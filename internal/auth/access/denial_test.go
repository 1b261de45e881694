package access

import (
	"testing"

	"tidemark"
)

func TestADenialOfReadHidesTheMessages(t *testing.T) {
	t.Parallel()
	const showing = tidemark.VerbRead | tidemark.VerbTail | tidemark.VerbChanges | tidemark.VerbInspect
	for _, allowed := range []tidemark.Verbs{showing | tidemark.VerbAppend, tidemark.VerbAdmin} {
		p := rulesOf(
			tidemark.Grant{Subject: "server", Verbs: allowed},
			tidemark.Grant{Subject: "role:everyone", Verbs: tidemark.VerbRead, Scope: "conv/board", Deny: true},
		).Permissions("server")
		for _, id := range []tidemark.TimelineID{"conv/board", "conv/board/minutes"} {
			if got := p.On(id); got&showing != 0 || !got.Has(tidemark.VerbAppend) {
				t.Errorf("with %v, it may %v on %s", allowed, got, id)
			}
		}
		if _, exceptions := p.Below("conv/"); !exceptions.Has(showing) || !p.On("conv/1").Has(showing) {
			t.Errorf("with %v, the exceptions are %v, and it may %v elsewhere", allowed, exceptions, p.On("conv/1"))
		}
	}
}
