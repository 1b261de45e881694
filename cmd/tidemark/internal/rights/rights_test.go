package rights

import (
	"testing"

	"tidemark"
)

// Each timeline below a scope would be one that any user can create.
func TestAUserAppendsOnlyWhereItTakesPartAndToOneTimeline(t *testing.T) {
	grants, err := Set{Name: User, Scope: "conv/"}.For(tidemark.Everyone.Subject())
	if err != nil || len(grants) == 0 {
		t.Fatal(grants, err)
	}
	for _, g := range grants {
		if g.Verbs.Has(tidemark.VerbAppend) && !g.Participants && !g.Exact {
			t.Errorf("the set has %q", g.String())
		}
	}
}
