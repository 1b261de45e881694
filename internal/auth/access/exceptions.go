package access

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"tidemark"
)

// Exceptions identifies the timelines with a prefix on which one of the verbs is not allowed. It is nil if no grant
// makes such an exception. It changes whenever those timelines do, and not with grants of other verbs or scopes.
func (p *Permissions) Exceptions(verbs tidemark.Verbs, prefix string) []byte {
	missing := verbs &^ p.above(prefix).verbs()
	var lines []string
	if missing != 0 {
		lines = append(lines, fmt.Sprintf("%d %d", missing, p.above(prefix).deny&verbs))
	}
	relevant := func(e effect) effect { return effect{e.allow & missing, e.deny & verbs} }
	for name, s := range p.scopes {
		s = scope{relevant(s.self), relevant(s.below)}
		if s != (scope{}) && strings.HasPrefix(name, prefix) {
			lines = append(lines, fmt.Sprintf("%q %d", name, s))
		}
	}
	if len(lines) == 0 {
		return nil
	}
	slices.Sort(lines)
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return sum[:16]
}
