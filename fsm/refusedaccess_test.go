//go:build !race

package fsm

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/erasure"
)

func grantOf(subject tidemark.Subject, verbs tidemark.Verbs, scope string) ChangeAccess {
	c := granting(tidemark.GrantVerbs, subject, verbs, false)
	c.Grant.Scope = scope
	return c
}

func withdrawalOf(subject tidemark.Subject, verbs tidemark.Verbs) ChangeAccess {
	return granting(tidemark.RevokeVerbs, subject, verbs, false)
}

func signOutOf(user tidemark.Principal) ChangeAccess {
	return changing(tidemark.RevokePrincipal, user, "", 0)
}

func TestRefusedChangesOfAccess(t *testing.T) {
	t.Parallel()
	const read, admin = tidemark.VerbRead, tidemark.VerbAdmin
	key := func(name string, hash byte) ChangeAccess { return changing(tidemark.CreateKey, "walt", name, hash) }
	lasting := func(lifetime, overlap time.Duration) ChangeAccess {
		return varied(changing(tidemark.RotateKey, "", "k", 2), func(c *ChangeAccess) { c.Lifetime, c.Overlap = lifetime, overlap })
	}
	role := func(action tidemark.AccessAction, name string) ChangeAccess { return changing(action, "walt", name, 0) }
	grants := repeated(1000, func(i int) encoder { return grantOf("walt", read, fmt.Sprint(i)) })
	firstAdmin := func(p tidemark.Principal) ChangeAccess {
		return varied(key("k", 1), func(c *ChangeAccess) { c.FirstAdmin = p })
	}
	oneAdmin, secondAdmin := scene{grantOf("mona", admin, "")}, grantOf("hugo", admin, "")
	const most = tidemark.MaxKeyLifetime
	runRefusals(t, []refusalCase{
		{
			name: "no verbs", command: grantOf("walt", 0, ""), twin: grantOf("walt", read, ""), invalid: "verbs", says: "must not be empty",
		}, {
			name: "a key without a hash", command: key("k", 0), twin: key("k", 1), invalid: "hash", says: "must be given",
		}, {
			name: "a role with a hash", command: changing(tidemark.AssignRole, "walt", "ops", 1), twin: role(tidemark.AssignRole, "ops"),
			invalid: "hash", says: "only then",
		}, {
			name: "a long lifetime", in: scene{key("k", 1)}, command: lasting(most+1, most), twin: lasting(most, most),
			invalid: "lifetime", says: "at most", alike: []encoder{lasting(most, most+1)},
		}, {
			name: "too many grants", in: grants, command: grantOf("walt", read, "new"), twin: grantOf("walt", tidemark.VerbTail, "0"),
			invalid: "subject", says: "more than 1000 grants",
		}, {
			name: "too many grants for the first admin", in: grants, command: firstAdmin("walt"), twin: firstAdmin("mona"),
			invalid: "subject", says: "more than 1000 grants",
		}, {
			name: "too many roles", in: repeated(16, func(i int) encoder { return role(tidemark.AssignRole, fmt.Sprint(i)) }),
			command: role(tidemark.AssignRole, "ops"), once: role(tidemark.UnassignRole, "0"), invalid: "principal", says: "more than 16 roles",
		}, {
			name: "no such grant", command: withdrawalOf("walt", read), once: grantOf("walt", read, ""), kind: tidemark.ErrAccessRecordNotFound,
		}, {
			name: "one verb that is not granted", in: scene{grantOf("walt", read, "")},
			command: withdrawalOf("walt", read|tidemark.VerbTail), once: grantOf("walt", tidemark.VerbTail, ""),
			kind: tidemark.ErrAccessRecordNotFound,
		}, {
			name: "no such assignment", command: role(tidemark.UnassignRole, "ops"), once: role(tidemark.AssignRole, "ops"),
			kind: tidemark.ErrAccessRecordNotFound,
		}, {
			name: "no key to rotate", command: lasting(0, 0), once: key("k", 1), kind: tidemark.ErrAccessRecordNotFound, says: "key k",
		}, {
			name: "no key to revoke, which makes no first admin", once: key("k", 1),
			command: varied(changing(tidemark.RevokeKey, "", "k", 0), func(c *ChangeAccess) { c.FirstAdmin = "mona" }),
			kind:    tidemark.ErrAccessRecordNotFound, says: "key k",
		}, {
			name: "the name of another key", in: scene{changing(tidemark.CreateKey, "mona", "k", 1)}, command: key("k", 2), twin: key("l", 2),
			kind: tidemark.ErrKeyExists, says: ": k",
		}, {
			name: "the hash of another key", in: scene{changing(tidemark.CreateKey, "mona", "k", 1)}, command: key("l", 1), twin: key("l", 2),
			kind: tidemark.ErrKeyExists, says: "has this hash",
		},
		{name: "the last admin's grant", in: oneAdmin, command: withdrawalOf("mona", admin), once: secondAdmin, kind: tidemark.ErrLastAdmin},
		{name: "the last admin's credentials", in: oneAdmin, command: signOutOf("mona"), once: secondAdmin, kind: tidemark.ErrLastAdmin},
		{
			name: "a denial for the last admin", in: oneAdmin, command: granting(tidemark.GrantVerbs, "mona", admin, true), once: secondAdmin,
			kind: tidemark.ErrLastAdmin,
		}, {
			name: "the last admin's role", in: scene{grantOf("role:ops", admin, ""), role(tidemark.AssignRole, "ops")},
			command: role(tidemark.UnassignRole, "ops"), once: secondAdmin, kind: tidemark.ErrLastAdmin,
		},
	})
}

// An author may have lost a right while its command was in flight.
func TestRefusedAuthors(t *testing.T) {
	t.Parallel()
	const admin = tidemark.VerbAdmin
	admins := scene{grantOf("mona", admin, ""), grantOf("hugo", admin, "")}
	hugo, hugoLater := Author{Principal: "hugo", Issued: sceneTime}, Author{Principal: "hugo", Issued: sceneTime + 1}
	hugosKey := func(hash byte) Author { return Author{Principal: "hugo", Key: tidemark.KeyHash{hash}} }
	by := func(a Author, c ChangeAccess) ChangeAccess { return varied(c, func(c *ChangeAccess) { c.Author = a }) }
	grant := grantOf("walt", tidemark.VerbRead, "")
	keyed := admins.then(changing(tidemark.CreateKey, "hugo", "h", 1), changing(tidemark.CreateKey, "mona", "m", 2))
	cases := []refusalCase{
		{
			name: "no admin", in: scene{admins[0], grantOf("hugo", tidemark.UserVerbs, "")}, command: by(hugo, grant), once: admins[1],
			says:  "no longer an admin",
			alike: []encoder{by(hugo, withdrawalOf("mona", admin)), by(hugo, withdrawalOf("otto", admin))},
		},
		{name: "a revoked admin", in: admins.then(signOutOf("hugo")), command: by(hugo, grant), twin: by(hugoLater, grant), says: "no longer an admin"},
		{
			name: "the key of another admin", in: keyed, command: by(hugosKey(2), grant), twin: by(hugosKey(1), grant),
			says: "no longer an admin", alike: []encoder{by(hugosKey(3), grant)},
		}, {
			name: "a key from before a revocation", in: keyed.then(signOutOf("hugo"), changing(tidemark.CreateKey, "hugo", "new", 3)),
			command: by(hugosKey(1), grant), twin: by(hugosKey(3), grant), says: "no longer an admin",
		},
	}
	for _, act := range []struct {
		verb, other tidemark.Verbs
		on          func(Author, tidemark.Principal) encoder
	}{
		{tidemark.VerbSignOut, tidemark.VerbEraseUser, func(a Author, user tidemark.Principal) encoder { return by(a, signOutOf(user)) }},
		{tidemark.VerbEraseUser, tidemark.VerbSignOut, func(a Author, user tidemark.Principal) encoder { return EraseUser{user, a, 0} }},
	} {
		allowed, waltsKey := scene{admins[0], grantOf("hugo", act.verb, "")}, changing(tidemark.CreateKey, "walt", "walts-key", 1)
		cases = append(cases, refusalCase{
			name: fmt.Sprint(act.verb, " is lacking"), in: scene{admins[0], grantOf("hugo", act.other, "")},
			command: act.on(hugo, "walt"), once: allowed[1], says: fmt.Sprint("needs ", act.verb),
			alike: []encoder{act.on(hugo, "mona")}, alsoIn: []scene{inGroup.then(waltsKey)},
		}, refusalCase{
			name: fmt.Sprint(act.verb, " on other users"), in: scene{admins[0], grantOf("hugo", act.verb, "ot")},
			command: act.on(hugo, "walt"), twin: act.on(hugo, "otto"), says: fmt.Sprint("needs ", act.verb),
		}, refusalCase{
			name: fmt.Sprint(act.verb, " after a revocation"), in: allowed.then(signOutOf("hugo")),
			command: act.on(hugo, "walt"), twin: act.on(hugoLater, "walt"), says: "credentials were revoked",
		}, refusalCase{
			name: fmt.Sprint(act.verb, " on a service"), in: allowed.then(waltsKey), command: act.on(hugo, "walt"), once: admins[1],
			says: "it needs admin", hides: "walts-key", alike: []encoder{act.on(hugo, "mona")},
		})
	}
	for i := range cases {
		cases[i].kind = tidemark.ErrPermissionDenied
	}
	runRefusals(t, cases)
}

func TestRefusedErasures(t *testing.T) {
	t.Parallel()
	erase := EraseUser{User: "walt"}
	// A job has the index of its last change as its version, and a scene is the entry 1.
	record := func(version uint64, phase erasure.Phase) RecordErasure {
		return RecordErasure{User: "walt", Version: version, Progress: erasure.Progress{Phase: phase}}
	}
	counted := func(c encoder) CountErased { return CountErased{User: "walt", Command: c.Encode()} }
	runRefusals(t, []refusalCase{
		{
			name: "before their level", level: LevelUserErasure - 1, command: erase, once: RaiseLevel{LevelUserErasure},
			kind: tidemark.ErrUpgradeIncomplete, says: "erasures need",
		}, {
			name: "a device", command: EraseUser{User: "walt#phone"}, twin: erase,
			invalid: "user", says: `no "#"`, alike: []encoder{EraseUser{User: "walt/phone"}},
		}, {
			name: "a record of another version", in: scene{erase}, command: record(2, erasure.Done), twin: record(1, erasure.Done),
			invalid: "version", says: "running job",
		}, {
			name: "a record of no job", in: scene{erase}, twin: record(1, erasure.Done),
			command: varied(record(1, erasure.Done), func(c *RecordErasure) { c.User = "otto" }), invalid: "version", says: "running job",
		}, {
			name: "a record of a job that has ended", in: scene{erase, EraseUser{User: "otto"}, record(1, erasure.Done)},
			command: record(1, erasure.Done), twin: varied(record(1, erasure.Done), func(c *RecordErasure) { c.User = "otto" }),
			invalid: "version", says: "running job",
		}, {
			name: "a record of an unknown phase", in: scene{erase}, command: record(1, erasure.Done+1), twin: record(1, erasure.Done),
			invalid: "phase", says: "unknown",
		}, {
			name: "a refused write counts nothing", in: inGroup.then(erase),
			command: counted(redactionBy("walt", "r", 5)), twin: counted(redactionBy("walt", "r", 3)), kind: tidemark.ErrMessageNotFound,
		},
	})
}

// This is the one refusal that writes: the audit trail records the attempt.
func TestRefusedActsAreRecorded(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ refused, twin encoder }{
		{grantOf("walt", 0, ""), grantOf("walt", tidemark.VerbRead, "")},
		{SetPolicy{tidemark.Policy{Prefix: "\n"}}, SetPolicy{tidemark.Policy{Prefix: "p"}}},
		{Trim{sceneRoom, 6}, Trim{sceneRoom, 5}},
		{DeleteTimeline{Timeline: "other"}, DeleteTimeline{Timeline: sceneRoom}},
		{UpdateTimeline{}, UpdateTimeline{Timeline: sceneRoom}},
		{oldHistory(6, oldItem("m5")), oldHistory(5, oldItem("m5"))},
		{EraseUser{User: "walt#phone"}, EraseUser{User: "walt"}},
	} {
		t.Run(fmt.Sprintf("%T", c.twin), func(t *testing.T) {
			b := benchIn(t, Level, inGroup)
			results := b.resultsOf(t, c.refused, Act{ID: "a", Action: "act", Command: c.refused.Encode()})
			if !reflect.DeepEqual(results[0], results[1]) {
				t.Errorf("the command gets %+v, and its act %+v", results[0], results[1])
			}
			if outcome := b.lastOf(tidemark.AuditTrail).Attributes.Value("outcome"); outcome != Refused {
				t.Errorf("the refused act is recorded as %q", outcome)
			}
			b.play(t, Act{ID: "b", Action: "act", Command: c.twin.Encode()})
			if outcome := b.lastOf(tidemark.AuditTrail).Attributes.Value("outcome"); outcome != Done {
				t.Errorf("the twin is recorded as %q", outcome)
			}
		})
	}
}
