package fsm

import (
	"cmp"
	"slices"

	"tidemark/internal/query"
)

// changeState applies the fields of a TendArchive that change only the state of the archive. Its error is a
// refusal.
func (a archiving) changeState(state *query.ArchiveState, c *TendArchive) error {
	if a.applied.History.Cluster.IsZero() {
		return invalid("cluster", "has no name yet")
	}
	if c.Claim != "" {
		if err := a.claim(state, c.Claim); err != nil {
			return err
		}
	}
	if len(c.Homes) > 0 {
		state.Homes = c.Homes
	}
	state.NextSeal = cmp.Or(state.NextSeal, c.Intend)
	if c.Begin {
		a.begin(state, c)
	}
	if c.Adopt != "" {
		if err := a.adopt(state, c); err != nil {
			return err
		}
	}
	state.Swept = max(state.Swept, min(c.Swept, state.Generation))
	state.Listed = max(state.Listed, min(c.Listed, state.Generation))
	if owner := a.former(state, c.SweptOwner); owner != nil {
		owner.Swept = true
	}
	if c.ComparedIn != 0 {
		state.Compared, state.ComparedIn, state.Missing = a.time, c.ComparedIn, c.Missing
	}
	if owner := a.former(state, c.Remove); owner != nil && owner.Foreign {
		removed := owner.History
		state.Owners = slices.DeleteFunc(state.Owners, func(o query.ArchiveOwner) bool { return o.History == removed })
	}
	return nil
}

// claim names the history. A history that has a name takes another one when it finds that it shares it with a copy.
func (a archiving) claim(state *query.ArchiveState, owner string) error {
	name, ok := query.ParseOwner(owner)
	if !ok || state.Owner(name) != nil && (name != a.applied.History || !state.NamedIn.IsZero()) {
		return invalid("claim", "is not a new name of an owner")
	}
	if state.NamedIn == a.applied.History {
		for i := range state.Owners {
			state.Owners[i].Adopted, state.Owners[i].Swept = 0, false
		}
	}
	state.DropInheritedAdoptions(a.applied)
	state.Name, state.NamedIn, state.Homes, state.NextSeal = name, a.applied.History, nil, 0
	return nil
}

func (a archiving) begin(state *query.ArchiveState, c *TendArchive) {
	state.Generation++
	state.Begun = a.time
	if c.Seal != 0 {
		state.Seal, state.NextSeal, state.Location = c.Seal, 0, c.Location
	}
	if own := state.Own(a.applied.History); state.Owner(own) == nil {
		state.Owners = append(state.Owners, query.ArchiveOwner{History: own})
		state.Swept = state.Generation
	}
}

func (a archiving) adopt(state *query.ArchiveState, c *TendArchive) error {
	name, ok := query.ParseOwner(c.Adopt)
	if ok && c.Foreign && state.Owner(name) == nil && state.Owner(state.Own(a.applied.History)) != nil {
		state.Owners = slices.Insert(state.Owners, 0, query.ArchiveOwner{History: name, Foreign: true})
	}
	owner := a.former(state, c.Adopt)
	if owner == nil {
		return invalid("owner", "is no cluster that this one was restored or recovered from")
	}
	owner.Adopted, owner.Swept = a.time, false
	return nil
}

// former returns the owner with a name, or nil if there is none or if it is this cluster.
func (a archiving) former(state *query.ArchiveState, name string) *query.ArchiveOwner {
	if owner, ok := query.ParseOwner(name); ok && owner != state.Own(a.applied.History) {
		return state.Owner(owner)
	}
	return nil
}
