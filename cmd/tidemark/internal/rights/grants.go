package rights

import (
	"cmp"
	"context"
	"slices"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
)

// Grants has the verbs of each grant. The keys have none.
type Grants map[tidemark.Grant]tidemark.Verbs

// Collect merges the grants that differ only in their verbs.
func Collect(grants []tidemark.Grant) Grants {
	all := make(Grants)
	for _, g := range grants {
		verbs := g.Verbs
		g.Verbs = 0
		all[g] |= verbs
	}
	return all
}

// Stored returns the cluster's grants of a subject, or of all subjects if it is empty.
func Stored(ctx context.Context, access *client.Access, subject tidemark.Subject) (Grants, error) {
	var all []tidemark.Grant
	for record, err := range access.Records(ctx, pb.AccessKind_ACCESS_KIND_GRANTS, string(subject)) {
		if err != nil {
			return nil, err
		}
		g := record.GetGrant()
		verbs, err := tidemark.ParseVerbs("a grant of the cluster", g.GetVerbs())
		if err != nil {
			return nil, err
		}
		all = append(all, tidemark.Grant{
			Subject: tidemark.Subject(g.GetSubject()), Verbs: verbs, Scope: g.GetScope(),
			Exact: g.GetExact(), Deny: g.GetDeny(), Participants: g.GetParticipants(), AsUser: g.GetAsUser(),
		})
	}
	return Collect(all), nil
}

// Without returns the grants with an effect that the other set lacks.
func (s Grants) Without(other Grants, deny bool) (rest []tidemark.Grant) {
	for g, verbs := range s {
		verbs &^= other[g]
		// One change must not mix verbs on users with others.
		for _, part := range []tidemark.Verbs{verbs & tidemark.UserVerbs, verbs &^ tidemark.UserVerbs} {
			if g.Verbs = part; part != 0 && g.Deny == deny {
				rest = append(rest, g)
			}
		}
	}
	slices.SortFunc(rest, func(a, b tidemark.Grant) int {
		return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.String(), b.String()))
	})
	return rest
}

// Supersede removes and returns the ordinary grants whose verbs want has only as the named user. They would let a
// frontend see more than that user may.
func (s Grants) Supersede(want Grants) []tidemark.Grant {
	older := make(Grants)
	for g, verbs := range want {
		if g.AsUser {
			g.AsUser = false
			older[g] = s[g] & verbs &^ want[g]
			s[g] &^= older[g]
		}
	}
	return older.Without(nil, false)
}
