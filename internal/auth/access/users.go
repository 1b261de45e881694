package access

import (
	"fmt"
	"strings"

	"tidemark"
)

// OnUser returns the verbs of tidemark.UserVerbs that the grants allow on a principal. An admin has them on all.
func (p *Permissions) OnUser(user tidemark.Principal) tidemark.Verbs {
	var e effect
	if p.OnCluster().Has(tidemark.VerbAdmin) {
		e.allow = tidemark.UserVerbs
	}
	for _, g := range p.onUsers {
		switch {
		case !strings.HasPrefix(string(user), g.Scope), g.Exact && string(user) != g.Scope:
		case g.Deny:
			e.deny |= g.Verbs
		default:
			e.allow |= g.Verbs
		}
	}
	return e.verbs() & tidemark.UserVerbs
}

// MayActOn returns nil if the permissions allow one of tidemark.UserVerbs on a user, and otherwise an error that wraps
// tidemark.ErrPermissionDenied. Only an admin reaches a principal that is no end user, whatever its name.
//
// The state machine decides by this method, so its answer for given rules must never change.
func (r *Rules) MayActOn(p *Permissions, verb tidemark.Verbs, user tidemark.Principal) error {
	switch {
	case !p.OnUser(user).Has(verb):
		return fmt.Errorf("%w: it needs %v on the user", tidemark.ErrPermissionDenied, verb)
	case !p.OnCluster().Has(tidemark.VerbAdmin) && r.isService(user):
		return fmt.Errorf("%w: it needs admin, because the principal has an API key or a verb of a backend",
			tidemark.ErrPermissionDenied)
	}
	return nil
}

// isService reports whether a principal has an API key, or is allowed anything that end users are not.
func (r *Rules) isService(principal tidemark.Principal) bool {
	for g := range r.GrantsOf(principal) {
		if !g.Deny && g.Verbs&(BackendVerbs|tidemark.UserVerbs) != 0 {
			return true
		}
	}
	return r.hasKey(principal)
}

func (r *Rules) hasKey(principal tidemark.Principal) bool {
	for range scan(r.index, indexKeyHolders+string(principal)+separator, "") {
		return true
	}
	return false
}

// IsPrivileged reports whether a principal has an API key, or its name gives it a verb of an operator or a backend.
// Grants to everyone do not count, because any other name has them too.
func (r *Rules) IsPrivileged(principal tidemark.Principal) bool {
	const privileged = BackendVerbs | tidemark.UserVerbs | tidemark.VerbRecipients | tidemark.VerbPolicy
	for g := range r.GrantsOf(principal) {
		if !g.Deny && g.Verbs&privileged != 0 && g.Subject != tidemark.Everyone.Subject() {
			return true
		}
	}
	return r.hasKey(principal)
}
