package access

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"tidemark"
)

const read = tidemark.VerbRead

func rulesOf(grants ...tidemark.Grant) *Rules {
	r := NewRules()
	for _, g := range grants {
		r = r.With(tidemark.AccessRecord{Grant: &g})
	}
	return r
}

func assigned(p tidemark.Principal, role tidemark.Role) tidemark.AccessRecord {
	return tidemark.AccessRecord{Assignment: &tidemark.Assignment{Principal: p, Role: role}}
}

func TestScopes(t *testing.T) {
	for _, c := range []struct {
		principal tidemark.Principal
		scope     string
		exact     bool
		yes, no   []tidemark.TimelineID
	}{
		{"al", "conv/", false, []tidemark.TimelineID{"conv/1", "conv/1/x", "conv/"},
			[]tidemark.TimelineID{"conv", "convoy/1", "x/conv/1"}},
		{"al", "inbox/al", false, []tidemark.TimelineID{"inbox/al", "inbox/al/x"},
			[]tidemark.TimelineID{"inbox/alice", "inbox/"}},
		{"al", "inbox/{sub}", false, []tidemark.TimelineID{"inbox/al", "inbox/al/x"},
			[]tidemark.TimelineID{"inbox/alice", "inbox/{sub}", "inbox/al#x"}},
		{"al", "inbox/{sub}", true, []tidemark.TimelineID{"inbox/al"}, []tidemark.TimelineID{"inbox/al/x"}},
		{"al/x", "inbox/{sub}", false, nil, []tidemark.TimelineID{"inbox/al/x"}},
		{"al", "", false, []tidemark.TimelineID{"a", "a/b"}, []tidemark.TimelineID{tidemark.AuditTrail}},
		{"al", "_audit/", false, nil, []tidemark.TimelineID{tidemark.AuditTrail}},
	} {
		p := rulesOf(tidemark.Grant{Subject: tidemark.Everyone.Subject(), Verbs: read, Scope: c.scope,
			Exact: c.exact}).Permissions(c.principal)
		for _, id := range slices.Concat(c.yes, c.no) {
			if got, want := p.On(id).Has(read), slices.Contains(c.yes, id); got != want {
				t.Errorf("%s with %q (exact: %v) reads %s: %v", c.principal, c.scope, c.exact, id, got)
			}
		}
	}
}

func TestDenyWinsEvenOverAdmin(t *testing.T) {
	p := rulesOf(
		tidemark.Grant{Subject: "root", Verbs: tidemark.VerbAdmin},
		tidemark.Grant{Subject: "root", Verbs: read, Scope: "conv/board/minutes"},
		tidemark.Grant{Subject: "role:staff", Verbs: read, Scope: "conv/board", Deny: true},
	).With(assigned("root", "staff")).Permissions("root")
	if p.On("conv/board/minutes").Has(read) || !p.On("conv/board").Has(tidemark.VerbTrim) || !p.On("conv/1").Has(read) {
		t.Errorf("got %v, %v and %v", p.On("conv/board/minutes"), p.On("conv/board"), p.On("conv/1"))
	}
	if got := p.On(tidemark.AuditTrail); !got.Has(read) ||
		got&(tidemark.VerbAppend|tidemark.VerbTrim|tidemark.VerbDelete) != 0 {
		t.Errorf("an admin may %v on the audit trail", got)
	}
}

// matches is the definition of a scope.
func matches(g *tidemark.Grant, principal, id string) bool {
	scope := strings.ReplaceAll(g.Scope, "{sub}", principal)
	switch {
	case g.Exact:
		return id == scope
	case scope == "" || strings.HasSuffix(scope, "/"):
		return strings.HasPrefix(id, scope)
	}
	return id == scope || strings.HasPrefix(id, scope+"/")
}

// Random grants allow what their definition says, and Ranges and Below agree with that.
func TestAgainstTheDefinition(t *testing.T) {
	names := []string{""}
	for i := 0; len(names[i]) < 4; i++ {
		for _, letter := range "a-/b" {
			names = append(names, names[i]+string(letter))
		}
	}
	slices.Sort(names)
	for seed := range uint64(300) {
		g := rand.New(rand.NewPCG(seed, 0))
		rules := NewRules().With(assigned("a", "r"))
		for range 1 + g.IntN(12) {
			scope := names[g.IntN(len(names))]
			scope = scope[:g.IntN(len(scope)+1)]
			if g.IntN(4) == 0 {
				scope = strings.ReplaceAll(scope, "a", "{sub}")
			}
			rules = rules.With(tidemark.AccessRecord{Grant: &tidemark.Grant{
				Subject: []tidemark.Subject{"a", "b", "role:r", "role:s", "role:everyone"}[g.IntN(5)],
				Verbs:   read, Scope: scope, Exact: scope != "" && g.IntN(3) == 0, Deny: g.IntN(4) == 0,
			}})
		}
		prefix := names[g.IntN(len(names))]
		prefix = prefix[:g.IntN(len(prefix)+1)]
		p := rules.Permissions("a")
		ranges := p.Ranges(read, prefix)
		below, exceptions := p.Below(prefix)
		last := 0
		for _, id := range names[1:] {
			allowed, denied := false, false
			for record := range rules.Records(Prefix(Grants, ""), "") {
				if g := record.Grant; g.Subject != "b" && g.Subject != "role:s" && matches(g, "a", id) {
					allowed, denied = allowed || !g.Deny, denied || g.Deny
				}
			}
			want, inside := allowed && !denied, strings.HasPrefix(id, prefix)
			if p.On(tidemark.TimelineID(id)).Has(read) != want {
				t.Fatalf("seed %d: %q is allowed: want %v", seed, id, want)
			}
			if inside && (below.Has(read) && !allowed || (below&^exceptions).Has(read) && !want) {
				t.Fatalf("seed %d: all below %q is said to be allowed, and %q is not", seed, prefix, id)
			}
			count := 0
			for i, r := range ranges {
				if r.Start == id || !r.Exact && strings.HasPrefix(id, r.Start) {
					if count++; i < last {
						t.Fatalf("seed %d: the ranges %v are out of order", seed, ranges)
					}
					last = i
				}
			}
			if count > 1 || want && inside && count == 0 || !inside && count > 0 {
				t.Fatalf("seed %d: %q is in %d of the ranges %v of %q", seed, id, count, ranges, prefix)
			}
		}
	}
}

func TestRulesNeverChange(t *testing.T) {
	key := tidemark.AccessRecord{Key: &tidemark.Key{Name: "k", Current: tidemark.KeyVersion{Hash: tidemark.KeyHash{1}}}}
	rotated := tidemark.AccessRecord{Key: &tidemark.Key{Name: "k",
		Current: tidemark.KeyVersion{Hash: tidemark.KeyHash{2}}}}
	first := NewRules(key)
	second := first.With(rotated)
	third := second.Without(key)
	for i, c := range []struct {
		rules    *Rules
		one, two bool
	}{{first, true, false}, {second, false, true}, {third, false, false}} {
		one, _ := c.rules.Key(tidemark.KeyHash{1})
		two, _ := c.rules.Key(tidemark.KeyHash{2})
		if none, _ := c.rules.Key(tidemark.KeyHash{}); one != nil != c.one || two != nil != c.two || none != nil {
			t.Errorf("rules %d have %v, %v and %v", i, one, two, none)
		}
	}
}

// crowded returns the permissions of a principal with as many grants as one can have.
func crowded() *Permissions {
	var records []tidemark.AccessRecord
	for role := range tidemark.MaxRoles {
		name := tidemark.Role(fmt.Sprint("r", role))
		records = append(records, assigned("alice", name))
		for i := range tidemark.MaxSubjectGrants {
			scope := fmt.Sprintf("tenant/%d/conv/%d", role, i)
			records = append(records,
				tidemark.AccessRecord{Grant: &tidemark.Grant{Subject: name.Subject(), Verbs: read, Scope: scope}})
		}
	}
	return NewRules(records...).Permissions("alice")
}

func TestCheckAllocatesNothing(t *testing.T) {
	p := crowded()
	if n := testing.AllocsPerRun(100, func() { p.On("tenant/7/conv/42/thread/1") }); n != 0 {
		t.Errorf("a check allocates %v times", n)
	}
}

func BenchmarkCheck(b *testing.B) {
	p := crowded()
	for b.Loop() {
		if !p.On("tenant/7/conv/42/thread/1").Has(read) {
			b.Fatal("denied")
		}
	}
}
