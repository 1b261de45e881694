// Package blockset is the form in which the leader tells gateways whom a user has blocked: eight bytes for each
// blocked user, and no names.
package blockset

import (
	"hash/fnv"
	"slices"

	"tidemark"
)

// Set has the hashes of users in rising order. A collision can only block one user too many.
type Set []uint64

// Of returns the set of some users.
func Of(users []tidemark.Principal) Set {
	set := make(Set, len(users))
	for i, user := range users {
		set[i] = hashOf(string(user))
	}
	slices.Sort(set)
	return set
}

// Has reports whether a user, or the user of a device, is in the set.
func (s Set) Has(sender string) bool {
	if len(s) == 0 {
		return false
	}
	_, found := slices.BinarySearch(s, hashOf(tidemark.UserOf(sender)))
	return found
}

func hashOf(user string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(user))
	return h.Sum64()
}
