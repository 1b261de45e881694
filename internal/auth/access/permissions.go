package access

import (
	"cmp"
	"slices"
	"strings"

	"tidemark"
)

// Permissions are what one principal may do under one set of Rules. They never change, and are safe
// for concurrent use. A check costs one look-up for each part of a timeline's id, whatever the number
// of grants, and allocates nothing.
type Permissions struct {
	principal tidemark.Principal
	// everywhere is the effect of the grants without a scope.
	everywhere effect
	// scopes has the other grants by their scope, without a "/" at the end of a prefix. longest is the
	// length of its longest key.
	scopes  map[string]scope
	longest int
	// somewhere has each verb that some grant allows.
	somewhere tidemark.Verbs
	// asParticipant has the grants for participants, with all denials. It is nil if there is no such grant.
	asParticipant *Permissions
	// forUsers also has the grants that hold as the named user. It is nil if there is no such grant.
	forUsers *Permissions
	// onUsers has the grants with one of tidemark.UserVerbs. No other field has these verbs.
	onUsers []*tidemark.Grant
}

// effect is the sum of some grants.
type effect struct{ allow, deny tidemark.Verbs }

func (e effect) plus(other effect) effect { return effect{e.allow | other.allow, e.deny | other.deny} }
func (e effect) verbs() tidemark.Verbs    { return e.allow &^ e.deny }

// scope has the effects on the timeline with a name, and on those that begin with the name and "/".
type scope struct{ self, below effect }

var (
	// Unrestricted are the permissions of callers of a cluster without authentication.
	Unrestricted = &Permissions{everywhere: effect{allow: tidemark.AllVerbs}, somewhere: tidemark.AllVerbs}
	// None allow nothing.
	None = &Permissions{}
)

// Permissions collects the grants that apply to a principal, and further ones.
func (r *Rules) Permissions(principal tidemark.Principal, further ...tidemark.Grant) *Permissions {
	var ordinary, conditional, asUser, denials []*tidemark.Grant
	for grant := range r.GrantsOf(principal) {
		switch {
		case grant.Participants:
			conditional = append(conditional, grant)
		case grant.AsUser:
			asUser = append(asUser, grant)
		case grant.Deny:
			denials = append(denials, grant)
		default:
			ordinary = append(ordinary, grant)
		}
	}
	for i := range further {
		ordinary = append(ordinary, &further[i])
	}
	p := collect(principal, ordinary, denials)
	if len(conditional) > 0 {
		p.asParticipant = collect(principal, conditional, denials)
	}
	if len(asUser) > 0 {
		p.forUsers = collect(principal, slices.Concat(ordinary, asUser), denials)
		p.forUsers.asParticipant, p.somewhere = p.asParticipant, p.forUsers.somewhere
	}
	return p
}

func collect(principal tidemark.Principal, grants, denials []*tidemark.Grant) *Permissions {
	p := &Permissions{principal: principal, scopes: make(map[string]scope)}
	for _, grant := range slices.Concat(grants, denials) {
		p.add(grant)
	}
	if p.everywhere.verbs().Has(tidemark.VerbAdmin) {
		p.everywhere.allow |= tidemark.AllVerbs
		p.somewhere |= tidemark.AllVerbs
	}
	return p
}

// deniedWithRead are the other verbs that show the messages of a timeline. A denial of read must hide them.
const deniedWithRead = tidemark.VerbTail | tidemark.VerbChanges | tidemark.VerbInspect

func (p *Permissions) add(g *tidemark.Grant) {
	verbs := g.Verbs &^ tidemark.UserVerbs
	if verbs != g.Verbs {
		p.onUsers = append(p.onUsers, g)
	}
	e := effect{allow: verbs}
	if g.Deny {
		e = effect{deny: verbs}
	}
	if e.deny.Has(tidemark.VerbRead) {
		e.deny |= deniedWithRead
	}
	if e.deny.Has(tidemark.VerbRevise) { // such a denial keeps messages as they are
		e.deny |= tidemark.VerbModerate
	}
	name := strings.ReplaceAll(g.Scope, tidemark.CallerPlaceholder, string(p.principal))
	if !g.Deny && name != g.Scope && strings.Contains(string(p.principal), "/") {
		return // inbox/{sub} would give the principal alice/x a part of what belongs to alice
	}
	p.somewhere |= e.allow
	if name == "" {
		p.everywhere = p.everywhere.plus(e)
		return
	}
	onlyBelow := false
	if !g.Exact {
		name, onlyBelow = strings.CutSuffix(name, "/")
	}
	s := p.scopes[name]
	if !onlyBelow {
		s.self = s.self.plus(e)
	}
	if !g.Exact {
		s.below = s.below.plus(e)
	}
	p.scopes[name], p.longest = s, max(p.longest, len(name))
}

// Principal returns whose permissions these are. It is empty for Unrestricted and None.
func (p *Permissions) Principal() tidemark.Principal { return p.principal }

// OnCluster returns the verbs that are allowed without a scope.
func (p *Permissions) OnCluster() tidemark.Verbs { return p.everywhere.verbs() }

// Somewhere returns the verbs that may be allowed on some timeline.
func (p *Permissions) Somewhere() tidemark.Verbs { return p.somewhere &^ p.everywhere.deny }

// ForUsers returns the permissions in which the grants that hold as the named user count as ordinary ones, or p if
// there are none. In a conversation such a grant allows only what the named user may do. This package does not know
// that, so only Somewhere and Fingerprint count these grants otherwise.
func (p *Permissions) ForUsers() *Permissions { return cmp.Or(p.forUsers, p) }

// MayParticipate reports whether a grant for participants applies to the principal anywhere.
func (p *Permissions) MayParticipate() bool { return p.asParticipant != nil }

// AsParticipant returns the verbs that grants for participants allow on a timeline. They hold only if the principal
// is a participant there, and only as far as its role goes. This package does not know either.
func (p *Permissions) AsParticipant(id tidemark.TimelineID) tidemark.Verbs {
	if p.asParticipant == nil || id.Reserved() {
		return 0
	}
	return p.asParticipant.On(id)
}

// Denied returns the verbs that a grant denies on a timeline.
func (p *Permissions) Denied(id tidemark.TimelineID) tidemark.Verbs {
	return p.above(string(id)).plus(p.scopes[string(id)].self).deny
}

// auditorVerbs are what the verb audit allows on the trails. No other grant allows anything there.
const auditorVerbs = tidemark.VerbRead | tidemark.VerbTail | tidemark.VerbAck | tidemark.VerbChanges

// TrailVerbs are all that anybody can have on a trail.
const TrailVerbs = auditorVerbs | tidemark.VerbAckAny

// On returns the verbs that are allowed on a timeline.
func (p *Permissions) On(id tidemark.TimelineID) tidemark.Verbs {
	e := p.above(string(id)).plus(p.scopes[string(id)].self)
	if !id.IsTrail() {
		return e.verbs()
	}
	if !p.OnCluster().Has(tidemark.VerbAudit) {
		return 0
	}
	return (auditorVerbs | e.allow&TrailVerbs) &^ e.deny
}

// above returns the effect of the grants that apply to all timelines whose ids begin with prefix.
func (p *Permissions) above(prefix string) effect {
	e := p.everywhere
	for i := range min(len(prefix), p.longest+1) {
		if prefix[i] == '/' {
			e = e.plus(p.scopes[prefix[:i]].below)
		}
	}
	return e
}

// Below returns the verbs that are allowed on the timelines whose ids begin with prefix, and those of
// them that a grant denies on some of these timelines.
func (p *Permissions) Below(prefix string) (allowed, exceptions tidemark.Verbs) {
	allowed = p.above(prefix).verbs()
	for name, s := range p.scopes {
		if strings.HasPrefix(name, prefix) {
			exceptions |= s.self.deny | s.below.deny
		}
	}
	return allowed, allowed & exceptions
}

// Range is one timeline, or all timelines whose ids begin with a prefix.
type Range struct {
	Start string
	Exact bool
}

// Ranges returns where the timelines with a prefix are on which one of the verbs may be allowed. The
// ranges do not overlap, and are in byte order. With them, a listing costs as much as the caller may see.
func (p *Permissions) Ranges(verbs tidemark.Verbs, prefix string) []Range {
	if e := p.above(prefix); e.deny.Has(verbs) {
		return nil
	} else if e.allow&verbs != 0 {
		return []Range{{Start: prefix}}
	}
	var all []Range
	for _, trail := range []tidemark.TimelineID{tidemark.AuditTrail, tidemark.RemovalTrail} {
		if strings.HasPrefix(string(trail), prefix) && p.On(trail)&verbs != 0 {
			all = append(all, Range{string(trail), true})
		}
	}
	for name, s := range p.scopes {
		if !strings.HasPrefix(name, prefix) {
			continue
		}
		if s.self.allow&verbs != 0 {
			all = append(all, Range{name, true})
		}
		if s.below.allow&verbs != 0 {
			all = append(all, Range{Start: name + "/"})
		}
	}
	return disjoint(all)
}

// disjoint sorts ranges, and removes those that another one contains.
func disjoint(all []Range) (ranges []Range) {
	order := func(r Range) int { // of two with the same start, the prefix is the first
		if r.Exact {
			return 1
		}
		return 0
	}
	slices.SortFunc(all, func(a, b Range) int { return cmp.Or(strings.Compare(a.Start, b.Start), order(a)-order(b)) })
	for _, r := range slices.Compact(all) {
		if n := len(ranges); n == 0 || ranges[n-1].Exact || !strings.HasPrefix(r.Start, ranges[n-1].Start) {
			ranges = append(ranges, r)
		}
	}
	return ranges
}
