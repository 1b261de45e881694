package fsm

import (
	"fmt"

	"tidemark"
	"tidemark/internal/auth/access"
)

const (
	// rule18Verbs are the verbs of feature level 18. That level adds the highest two.
	rule18Verbs = 1<<20 - 1
	// rule20Verbs are all verbs. Feature level 20 adds the highest one.
	rule20Verbs = rule18Verbs | tidemark.VerbModerate
	// rule18SignOutRecords is the number of access records from which only an admin adds one. The rest of
	// rule10AccessRecords stays free for admins.
	rule18SignOutRecords = 900_000

	_ uint = rule18Verbs - uint(tidemark.AllVerbs|tidemark.UserVerbs)
)

// ChangeAccess changes who may do what. It never takes the last admin away. It needs LevelAccess,
// and LevelInspect, LevelUserVerbs or LevelModeration for those verbs. Its result is a ChangeAccessResult.
type ChangeAccess struct {
	tidemark.AccessChange
	// FirstAdmin, if it is not empty, becomes an admin with this change if the cluster has none.
	FirstAdmin tidemark.Principal
	// Author, if it names a principal, must still be an admin when the change is applied. Otherwise an admin
	// could undo its own revocation with a change that was already on its way. To revoke an end user, the verb
	// sign-out on it is enough.
	Author Author
	// WallTime is what the leader's wall clock showed. The cluster clock can be behind the issuers of
	// certificates and tokens, so a revocation goes by the later one.
	WallTime tidemark.Time
}

// Author is the credential of the principal who asks for a change.
type Author struct {
	Principal tidemark.Principal
	// Issued is when its certificate or token was issued, and Key the hash of its API key. One of them is zero.
	Issued tidemark.Time
	Key    tidemark.KeyHash
}

// isValid reports whether the credential is still accepted.
func (a *Author) isValid(rules *access.Rules) bool {
	issued := a.Issued
	if a.Key != (tidemark.KeyHash{}) {
		key, version := rules.Key(a.Key)
		if key == nil || key.Principal != a.Principal {
			return false
		}
		issued = version.Issued
	}
	return !rules.Revoked(a.Principal, issued)
}

// mayActOn returns why the author may not use a verb on a user, or nil.
func (a *Author) mayActOn(rules *access.Rules, verb tidemark.Verbs, user tidemark.Principal) error {
	if !a.isValid(rules) {
		return refusef("%w: the caller's credentials were revoked", tidemark.ErrPermissionDenied)
	}
	return refuse(rules.MayActOn(rules.Permissions(a.Principal), verb, user))
}

// maySignOut returns why an author who is no admin may not make a change, or nil.
func (a *Author) maySignOut(rules *access.Rules, c *tidemark.AccessChange) error {
	if c.Action != tidemark.RevokePrincipal {
		return refusef("%w: the caller is no longer an admin", tidemark.ErrPermissionDenied)
	}
	user := tidemark.Principal(tidemark.UserOf(string(c.Principal)))
	if err := a.mayActOn(rules, tidemark.VerbSignOut, user); err != nil {
		return err
	}
	if rules.Len() >= rule18SignOutRecords && rules.NotBefore(c.Principal) == 0 {
		return invalid("change", "would make more than %d access records, which only an admin may",
			rule18SignOutRecords)
	}
	return nil
}

// ChangeAccessResult is the outcome of a ChangeAccess. Err is nil, or wraps tidemark.ErrInvalid,
// ErrPermissionDenied, ErrLastAdmin, ErrAccessRecordNotFound or ErrKeyExists; then nothing changed.
type ChangeAccessResult struct{ Err error }

// accessEdit writes or removes one record.
type accessEdit struct {
	record tidemark.AccessRecord
	remove bool
}

func (e accessEdit) on(rules *access.Rules) *access.Rules {
	if e.remove {
		return rules.Without(e.record)
	}
	return rules.With(e.record)
}

// changeAccess applies one ChangeAccess.
func (t *transition) changeAccess(c *ChangeAccess) (ChangeAccessResult, error) {
	if c.Action < tidemark.GrantVerbs || c.Action > tidemark.RevokePrincipal || c.Grant.Verbs&^rule20Verbs != 0 {
		return ChangeAccessResult{}, fmt.Errorf("%w: change_access has the action %d and the verbs %#x",
			tidemark.ErrNewerFormat, c.Action, uint32(c.Grant.Verbs))
	}
	edits, err := planAccess(t.batch.Access(), c, t.time)
	for _, edit := range edits {
		if edit.remove {
			t.batch.DeleteAccess(edit.record)
		} else {
			t.batch.PutAccess(edit.record)
		}
	}
	return ChangeAccessResult{}, err
}

// planAccess returns the edits that a change makes, or why it makes none.
func planAccess(rules *access.Rules, c *ChangeAccess, now tidemark.Time) (edits []accessEdit, err error) {
	if err := checkAccess(c); err != nil {
		return nil, err
	}
	if c.FirstAdmin != "" && !rules.HasAdmin("") {
		first, err := addVerbs(rules,
			tidemark.Grant{Subject: tidemark.Subject(c.FirstAdmin), Verbs: tidemark.VerbAdmin})
		if err != nil {
			return nil, err
		}
		edits, rules = append(edits, first), first.on(rules)
	}
	if a := &c.Author; a.Principal != "" && !(a.isValid(rules) && rules.IsAdmin(a.Principal)) {
		if err := a.maySignOut(rules, &c.AccessChange); err != nil {
			return nil, err
		}
	}
	edit, err := editOf(rules, c, now)
	if err != nil {
		return nil, err
	}
	after, revoked := edit.on(rules), tidemark.Principal("")
	if c.Action == tidemark.RevokePrincipal {
		revoked = c.Principal
	}
	switch {
	case after.Len() > max(rules.Len(), rule10AccessRecords):
		return nil, invalid("change", "would make more than %d access records", rule10AccessRecords)
	case rules.HasAdmin("") && !after.HasAdmin(revoked):
		return nil, refusef("%w: make another principal an admin first", tidemark.ErrLastAdmin)
	}
	return append(edits, edit), nil
}

func editOf(rules *access.Rules, c *ChangeAccess, now tidemark.Time) (edit accessEdit, err error) {
	switch c.Action {
	case tidemark.GrantVerbs:
		return addVerbs(rules, c.Grant)
	case tidemark.RevokeVerbs:
		return removeVerbs(rules, c.Grant)
	case tidemark.AssignRole, tidemark.UnassignRole:
		return editRole(rules, &c.AccessChange)
	case tidemark.RevokePrincipal:
		return revokePrincipal(rules, c.Principal, max(now, c.WallTime)), nil
	}
	return editKey(rules, &c.AccessChange, now)
}

// revokePrincipal covers all keys of the principal, and what was revoked before, even if the cluster clock was set
// back since.
func revokePrincipal(rules *access.Rules, principal tidemark.Principal, now tidemark.Time) (edit accessEdit) {
	notBefore := max(now, rules.NotBefore(principal))
	for record := range rules.Records(access.Prefix(access.Keys, ""), "") {
		if key := record.Key; key.Principal == principal {
			notBefore = max(notBefore, key.Current.Issued, key.Previous.Issued)
		}
	}
	edit.record.Revocation = &tidemark.Revocation{Principal: principal, NotBefore: notBefore}
	return edit
}

func addVerbs(rules *access.Rules, g tidemark.Grant) (edit accessEdit, err error) {
	edit.record.Grant = &g
	if old, found := rules.Get(edit.record); found {
		g.Verbs |= old.Grant.Verbs
	} else if rules.Count(access.Grants, string(g.Subject)) >= rule10SubjectGrants {
		err = invalid("subject", "would have more than %d grants: use prefixes", rule10SubjectGrants)
	}
	return edit, err
}

// removeVerbs fails unless the grant has all the verbs: a mistyped revocation must not look like a success.
func removeVerbs(rules *access.Rules, g tidemark.Grant) (edit accessEdit, err error) {
	edit.record.Grant = &g
	old, found := rules.Get(edit.record)
	if !found || !old.Grant.Verbs.Has(g.Verbs) {
		return edit, refusef("%w: %s", tidemark.ErrAccessRecordNotFound, g.String())
	}
	g.Verbs = old.Grant.Verbs &^ g.Verbs
	edit.remove = g.Verbs == 0
	return edit, nil
}

func editRole(rules *access.Rules, c *tidemark.AccessChange) (edit accessEdit, err error) {
	edit.record.Assignment = &tidemark.Assignment{Principal: c.Principal, Role: tidemark.Role(c.Name)}
	edit.remove = c.Action == tidemark.UnassignRole
	switch _, found := rules.Get(edit.record); {
	case found:
	case edit.remove:
		err = refusef("%w: %s", tidemark.ErrAccessRecordNotFound, c)
	case rules.Count(access.Assignments, string(c.Principal)) >= rule10Roles:
		err = invalid("principal", "would have more than %d roles", rule10Roles)
	}
	return edit, err
}

func editKey(rules *access.Rules, c *tidemark.AccessChange, now tidemark.Time) (edit accessEdit, err error) {
	key := &tidemark.Key{Name: c.Name, Principal: c.Principal, Current: tidemark.KeyVersion{Hash: c.Hash, Issued: now}}
	if c.Lifetime > 0 {
		key.Current.Expires = now + tidemark.Time(c.Lifetime)
	}
	edit = accessEdit{tidemark.AccessRecord{Key: key}, c.Action == tidemark.RevokeKey}
	old, found := rules.Get(edit.record)
	sameHash, _ := rules.Key(c.Hash)
	switch {
	case !found && c.Action != tidemark.CreateKey:
		return edit, refusef("%w: key %s", tidemark.ErrAccessRecordNotFound, c.Name)
	case found && c.Action == tidemark.CreateKey:
		return edit, refusef("%w: %s", tidemark.ErrKeyExists, c.Name)
	case sameHash != nil:
		return edit, refusef("%w: %s has this hash", tidemark.ErrKeyExists, sameHash.Name)
	case c.Action == tidemark.RotateKey:
		key.Principal = old.Key.Principal
	}
	// A revocation can be dated ahead of the cluster clock, and must not cover a secret that came after it.
	key.Current.Issued = max(now, rules.NotBefore(key.Principal)+1)
	if c.Action == tidemark.RotateKey && c.Overlap > 0 {
		key.Previous = old.Key.Current
		if end := now + tidemark.Time(c.Overlap); key.Previous.Expires == 0 || end < key.Previous.Expires {
			key.Previous.Expires = end
		}
	}
	return edit, nil
}

// checkAccess reports the first broken rule.
func checkAccess(c *ChangeAccess) error {
	ofGrant := c.Action <= tidemark.RevokeVerbs
	ofSecret := c.Action == tidemark.CreateKey || c.Action == tidemark.RotateKey
	for _, name := range []struct {
		field, value string
		limit        int
		needed       bool
	}{
		{"subject", string(c.Grant.Subject), rule9NameBytes, ofGrant},
		{"scope", c.Grant.Scope, rule9TimelineIDBytes, c.Grant.Exact},
		{"principal", string(c.Principal), rule9NameBytes,
			!ofGrant && c.Action != tidemark.RotateKey && c.Action != tidemark.RevokeKey},
		{"name", c.Name, rule9NameBytes, !ofGrant && c.Action != tidemark.RevokePrincipal},
		{"first_admin", string(c.FirstAdmin), rule9NameBytes, false},
	} {
		if name.value == "" && !name.needed {
			continue
		}
		if err := checkName(name.value, name.limit, whole, name.field); err != nil {
			return err
		}
	}
	switch {
	case ofGrant && c.Grant.Verbs == 0:
		return invalid("verbs", "must not be empty")
	case ofSecret == (c.Hash == tidemark.KeyHash{}):
		return invalid("hash", "must be given with a new secret, and only then")
	case max(c.Lifetime, c.Overlap) > rule10KeyLifetime:
		return invalid("lifetime", "and overlap must be at most %v", rule10KeyLifetime)
	}
	return nil
}
