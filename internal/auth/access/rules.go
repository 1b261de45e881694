// Package access decides what a principal may do. It holds the grants, roles, API keys and
// revocations of one state of the cluster, and reads no clock, no disk and no network.
//
// Package authn decides who a caller is. Package rpc/service knows which call needs which verb.
package access

import (
	"iter"
	"strings"

	"github.com/tidwall/btree"

	"tidemark"
)

// Kind is the kind of a record, and the first byte of its name.
type Kind byte

// The kinds are stored: never change them.
const (
	Grants      Kind = 'g'
	Keys        Kind = 'k'
	Revocations Kind = 'n'
	Assignments Kind = 'r'
)

// The first bytes of the entries of Rules.index.
const (
	indexAdminGrants = "a"
	indexHashes      = "h"
	indexKeyHolders  = "k"
	indexMembers     = "m"
)

// separator ends a name within a longer one. Names have no control characters.
const separator = "\x00"

// NameOf returns the name that identifies a record. Records are stored and listed by it.
//
//	g  subject 0x00  scope 0x00  '0' + (1 if exact) + (2 if deny) + (4 if for participants) + (8 if as the named user)
//	k  name of the key 0x00
//	n  principal 0x00
//	r  principal 0x00  role
func NameOf(r tidemark.AccessRecord) string {
	switch {
	case r.Grant != nil:
		flags := '0'
		if r.Grant.Exact {
			flags++
		}
		if r.Grant.Deny {
			flags += 2
		}
		if r.Grant.Participants {
			flags += 4
		}
		if r.Grant.AsUser {
			flags += 8
		}
		return Prefix(Grants, string(r.Grant.Subject)) + r.Grant.Scope + separator + string(flags)
	case r.Key != nil:
		return Prefix(Keys, r.Key.Name)
	case r.Revocation != nil:
		return Prefix(Revocations, string(r.Revocation.Principal))
	}
	return Prefix(Assignments, string(r.Assignment.Principal)) + string(r.Assignment.Role)
}

// Prefix returns what the names of the records of a kind begin with. If owner is not empty, that is
// only those of one subject, key or principal.
func Prefix(kind Kind, owner string) string {
	if owner == "" {
		return string(rune(kind))
	}
	return string(rune(kind)) + owner + separator
}

// Rules are all access records of one state. They never change: With and Without return new Rules
// that share most memory with the old. Only one goroutine at a time may call these two; all other
// methods are safe for concurrent use. Nobody may change the records that they return.
type Rules struct {
	records *btree.Map[string, tidemark.AccessRecord]
	// index has some records again, under the names that indexNames returns.
	index *btree.Map[string, tidemark.AccessRecord]
}

// NewRules returns the rules that consist of the records.
func NewRules(records ...tidemark.AccessRecord) *Rules {
	r := &Rules{new(btree.Map[string, tidemark.AccessRecord]), new(btree.Map[string, tidemark.AccessRecord])}
	for _, record := range records {
		r.put(record)
	}
	return r
}

// With returns the rules with a record in place of the one with the same name.
func (r *Rules) With(record tidemark.AccessRecord) *Rules {
	next := &Rules{r.records.Copy(), r.index.Copy()}
	next.put(record)
	return next
}

// Without returns the rules without the record that has the name of the given one.
func (r *Rules) Without(record tidemark.AccessRecord) *Rules {
	next := &Rules{r.records.Copy(), r.index.Copy()}
	next.remove(NameOf(record))
	return next
}

func (r *Rules) put(record tidemark.AccessRecord) {
	name := NameOf(record)
	r.remove(name)
	r.records.Set(name, record)
	for _, other := range indexNames(record) {
		r.index.Set(other, record)
	}
}

func (r *Rules) remove(name string) {
	if old, found := r.records.Delete(name); found {
		for _, other := range indexNames(old) {
			r.index.Delete(other)
		}
	}
}

// indexNames returns the names by which a record is also found: a key by its hashes and its principal, an
// assignment by its role, and a grant that allows admin among its like.
func indexNames(r tidemark.AccessRecord) (names []string) {
	switch {
	case r.Key != nil:
		names = append(names, indexKeyHolders+string(r.Key.Principal)+separator+r.Key.Name)
		for _, hash := range []tidemark.KeyHash{r.Key.Current.Hash, r.Key.Previous.Hash} {
			if hash != (tidemark.KeyHash{}) {
				names = append(names, indexHashes+string(hash[:]))
			}
		}
	case r.Assignment != nil:
		names = append(names, indexMembers+string(r.Assignment.Role)+separator+string(r.Assignment.Principal))
	case r.Grant != nil && !r.Grant.Deny && r.Grant.Verbs.Has(tidemark.VerbAdmin):
		names = append(names, indexAdminGrants+NameOf(r))
	}
	return names
}

// Len returns the number of records.
func (r *Rules) Len() int { return r.records.Len() }

// Get returns the record that has the name of the given one.
func (r *Rules) Get(like tidemark.AccessRecord) (tidemark.AccessRecord, bool) {
	return r.records.Get(NameOf(like))
}

// Records yields the records whose names begin with prefix and are greater than after, in byte order
// of their names.
func (r *Rules) Records(prefix, after string) iter.Seq[tidemark.AccessRecord] {
	return scan(r.records, prefix, after)
}

func scan(of *btree.Map[string, tidemark.AccessRecord], prefix, after string) iter.Seq[tidemark.AccessRecord] {
	return func(yield func(tidemark.AccessRecord) bool) {
		of.Ascend(max(prefix, after), func(name string, record tidemark.AccessRecord) bool {
			return name == after || strings.HasPrefix(name, prefix) && yield(record)
		})
	}
}

// Count returns how many records of a kind a subject or principal has.
func (r *Rules) Count(kind Kind, owner string) (count int) {
	for range r.Records(Prefix(kind, owner), "") {
		count++
	}
	return count
}

// Key returns the key that has a secret with the hash, and that secret. The key is nil if there is
// none.
func (r *Rules) Key(hash tidemark.KeyHash) (*tidemark.Key, tidemark.KeyVersion) {
	record, found := r.index.Get(indexHashes + string(hash[:]))
	switch {
	case !found:
		return nil, tidemark.KeyVersion{}
	case record.Key.Current.Hash == hash:
		return record.Key, record.Key.Current
	}
	return record.Key, record.Key.Previous
}

// NotBefore returns the time up to which the credentials of a principal are revoked, or 0 if none are.
func (r *Rules) NotBefore(principal tidemark.Principal) tidemark.Time {
	if record, found := r.records.Get(Prefix(Revocations, string(principal))); found {
		return record.Revocation.NotBefore
	}
	return 0
}

// Revoked reports whether a credential of the principal that was issued at that time is revoked.
func (r *Rules) Revoked(principal tidemark.Principal, issued tidemark.Time) bool {
	notBefore := r.NotBefore(principal)
	return notBefore != 0 && issued <= notBefore
}

// SignedOut returns the devices of a principal that were signed out, in byte order.
func (r *Rules) SignedOut(principal tidemark.Principal) (devices []string) {
	user := string(principal) + "#"
	for record := range r.Records(Prefix(Revocations, "")+user, "") {
		devices = append(devices, strings.TrimPrefix(string(record.Revocation.Principal), user))
	}
	return devices
}

// Roles returns the roles that are assigned to a principal, in byte order.
func (r *Rules) Roles(principal tidemark.Principal) (roles []tidemark.Role) {
	for record := range r.Records(Prefix(Assignments, string(principal)), "") {
		roles = append(roles, record.Assignment.Role)
	}
	return roles
}

// GrantsOf yields the grants that apply to a principal: its own, those of its roles, and those of
// everyone.
func (r *Rules) GrantsOf(principal tidemark.Principal) iter.Seq[*tidemark.Grant] {
	return func(yield func(*tidemark.Grant) bool) {
		subjects := []tidemark.Subject{tidemark.Subject(principal), tidemark.Everyone.Subject()}
		for _, role := range r.Roles(principal) {
			subjects = append(subjects, role.Subject())
		}
		for _, subject := range subjects {
			for record := range r.Records(Prefix(Grants, string(subject)), "") {
				if !yield(record.Grant) {
					return
				}
			}
		}
	}
}

// HasAdmin reports whether a principal other than except has the verb admin. The state machine
// depends on the answer: it must stay the same in every version.
func (r *Rules) HasAdmin(except tidemark.Principal) bool {
	counts := func(p tidemark.Principal) bool { return p != except && r.IsAdmin(p) }
	for record := range scan(r.index, indexAdminGrants, "") {
		role, isRole := record.Grant.Subject.Role()
		if !isRole {
			if counts(tidemark.Principal(record.Grant.Subject)) {
				return true
			}
			continue
		}
		for member := range scan(r.index, indexMembers+string(role)+separator, "") {
			if counts(member.Assignment.Principal) {
				return true
			}
		}
	}
	return false
}

// IsAdmin reports whether the principal has the verb admin.
func (r *Rules) IsAdmin(principal tidemark.Principal) bool {
	return r.Permissions(principal).OnCluster().Has(tidemark.VerbAdmin)
}
