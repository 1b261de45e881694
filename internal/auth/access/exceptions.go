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

// Fingerprint is the same for two permissions only if they allow the verbs on the same timelines with a prefix:
// outright, as the named user, and to a participant. It is never empty.
func (p *Permissions) Fingerprint(verbs tidemark.Verbs, prefix string) string {
	outright := p.Exceptions(verbs, prefix)
	b := append([]byte{byte(len(outright))}, outright...)
	if p.forUsers != nil {
		wider := p.forUsers.Exceptions(verbs, prefix)
		b = append(append(b, '=', byte(len(wider))), wider...)
	}
	if p.asParticipant != nil {
		b = append(append(b, '+'), p.asParticipant.Exceptions(verbs, prefix)...)
	}
	return string(b)
}
