package query

import "tidemark"

// PolicyOf returns the policy that holds for the timeline: the one with the longest prefix, or nil.
func PolicyOf(policies []tidemark.Policy, id tidemark.TimelineID) (longest *tidemark.Policy) {
	for i := range policies {
		p := &policies[i]
		if p.Matches(id) && (longest == nil || len(p.Prefix) > len(longest.Prefix)) {
			longest = p
		}
	}
	return longest
}
