package deployment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/rights"
	pb "tidemark/rpc/tidemarkv1"
)

// Action is the kind of a Change.
type Action string

// The actions.
const (
	Add     Action = "add"
	Replace Action = "replace"
	Remove  Action = "remove"
	// Supersede removes an ordinary grant that the file has as the named user.
	Supersede Action = "remove superseded"
)

// Change is one difference between a cluster and the file.
type Change struct {
	Action Action `json:"action"`
	// Kind is grant, key or policy.
	Kind string `json:"kind"`
	What string `json:"what"`
	// Make makes the change.
	Make func(context.Context) (client.AccessChanged, error) `json:"-"`
	// Policy is what a change of a policy sets. It has no condition for a removal.
	Policy *tidemark.Policy `json:"-"`
}

// Plan has the changes that bring a cluster to what the file says. Their order makes it safe to stop after any one.
type Plan struct {
	Changes []Change
	// Notes are differences that no change repairs, and warnings about the file.
	Notes []string
	// Unusable names the keys of the directory that the cluster will not accept.
	Unusable []string

	file    *Deployment
	dir     *Directory
	cluster *client.Client
}

// Compare reads the cluster, and changes nothing.
func (d *Deployment) Compare(ctx context.Context, dir *Directory, cluster *client.Client) (*Plan, error) {
	if err := d.checkOwns(dir); err != nil {
		return nil, err
	}
	p := &Plan{Notes: slices.Clone(d.warnings), file: d, dir: dir, cluster: cluster}
	for _, compare := range []func(context.Context) error{p.grants, p.keys, p.policies, p.members} {
		if err := compare(ctx); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// Begin records in the directory what Compare has seen. Call it before the first change.
func (p *Plan) Begin() error { return p.dir.saveLedger() }

func (p *Plan) grants(ctx context.Context) error {
	access, want := p.cluster.Access(), rights.Collect(p.file.grants)
	have, err := rights.Stored(ctx, access, "")
	if err != nil {
		return err
	}
	plan := func(action Action, do func(context.Context, tidemark.Grant) (client.AccessChanged, error),
		grants ...[]tidemark.Grant,
	) {
		for _, g := range slices.Concat(grants...) {
			p.Changes = append(p.Changes, Change{action, "grant", g.String(),
				func(ctx context.Context) (client.AccessChanged, error) { return do(ctx, g) }, nil})
		}
	}
	// Denials come first and go last, so nobody gets more in between than before or after.
	plan(Add, access.Grant, want.Without(have, true), want.Without(have, false))
	plan(Supersede, access.Revoke, have.Supersede(want))
	plan(Remove, access.Revoke, have.Without(want, false), have.Without(want, true))
	return nil
}

func (p *Plan) keys(ctx context.Context) error {
	access := p.cluster.Access()
	have := make(map[string]*pb.ApiKey)
	for record, err := range access.Records(ctx, pb.AccessKind_ACCESS_KIND_KEYS, "") {
		if err != nil {
			return err
		}
		have[record.GetKey().GetName()] = record.GetKey()
	}
	for _, h := range p.file.holders() {
		key, err := p.dir.readKey(h.id)
		if h.id == admin && errors.Is(err, fs.ErrNotExist) {
			continue // The admin has its certificate, and the directory need not have a key for it.
		}
		if err != nil {
			return fmt.Errorf("%w; run `tidemark deploy write` first", err)
		}
		if err := p.key(ctx, h, key, have[key.name]); err != nil {
			return err
		}
		// The manual installs after it applies, so a --prune for something else would lock the holder out.
		if aged := p.dir.ledger.Aged[h.id]; have[key.name] == nil && have[aged] != nil {
			p.Notes = append(p.Notes,
				"The key "+aged+" stays in use. Install its successor, and then apply with --prune.")
			delete(have, aged)
		}
		delete(have, key.name)
	}
	for _, name := range slices.Sorted(maps.Keys(have)) {
		what := name + " of " + have[name].GetPrincipal()
		if slices.ContainsFunc(p.file.holders(), func(h holder) bool { return strings.HasPrefix(name, h.id+".") }) {
			what += ", which is in use until its successor is installed"
		}
		p.Changes = append(p.Changes, Change{Remove, "key", what,
			func(ctx context.Context) (client.AccessChanged, error) { return access.RevokeKey(ctx, name) }, nil})
	}
	return nil
}

// key compares a key with the cluster's record of it, which may be nil.
func (p *Plan) key(ctx context.Context, h holder, key apiKey, record *pb.ApiKey) error {
	unusable := func(why string) {
		p.Unusable = append(p.Unusable,
			fmt.Sprintf("the key %s %s; make a new one with `tidemark deploy write --renew %s`",
				key.name, why, h.renewedAs))
	}
	if record == nil {
		if _, had := p.dir.ledger.Keys[key.name]; had {
			unusable("was revoked, or lost in a restore")
		} else {
			p.Changes = append(p.Changes, Change{Add, "key", key.name + " of " + h.principal,
				func(ctx context.Context) (client.AccessChanged, error) { return p.addKey(ctx, h, key) }, nil})
		}
		return nil
	}
	var expires time.Time
	if record.GetExpiresAt() != nil {
		expires = record.GetExpiresAt().AsTime()
	}
	p.dir.ledger.Keys[key.name] = expires
	if due(expires, 0) {
		unusable("has expired")
	}
	if expires.IsZero() && p.file.keyLifetime > 0 {
		p.Notes = append(p.Notes, "The key "+key.name+" never expires. It gets key-lifetime when you renew it.")
	}
	for revoked, err := range p.cluster.Access().Records(ctx, pb.AccessKind_ACCESS_KIND_REVOCATIONS, h.principal) {
		if err != nil {
			return err
		}
		r := revoked.GetRevocation()
		if r.GetPrincipal() == h.principal && !record.GetIssuedAt().AsTime().After(r.GetNotBefore().AsTime()) {
			unusable("was revoked with all credentials of " + h.principal)
		}
	}
	return nil
}

func (p *Plan) addKey(ctx context.Context, h holder, key apiKey) (client.AccessChanged, error) {
	lifetime := p.file.keyLifetime
	changed, err := p.cluster.Access().AddKey(ctx, key.name, tidemark.Principal(h.principal), key.hash, lifetime)
	if err != nil {
		return changed, err
	}
	var expires time.Time
	if lifetime > 0 {
		expires = time.Now().Add(lifetime).UTC()
	}
	p.dir.ledger.Keys[key.name] = expires
	return changed, p.dir.saveLedger()
}

func (p *Plan) policies(ctx context.Context) error {
	have, err := p.cluster.Policies(ctx)
	if err != nil {
		return err
	}
	set := func(action Action, what string, policy tidemark.Policy) {
		p.Changes = append(p.Changes, Change{action, "policy", fmt.Sprintf("%q: %s", policy.Prefix, what),
			func(ctx context.Context) (client.AccessChanged, error) {
				return client.AccessChanged{}, p.cluster.SetPolicy(ctx, policy)
			}, &policy})
	}
	// The policy of a longer prefix shields its timelines from that of a shorter one. It comes first, and goes last.
	byPrefix := func(a, b tidemark.Policy) int { return cmp.Compare(a.Prefix, b.Prefix) }
	var narrowed []func()
	for _, want := range slices.Backward(slices.SortedFunc(slices.Values(p.file.policies), byPrefix)) {
		i := slices.IndexFunc(have, func(old tidemark.Policy) bool { return old.Prefix == want.Prefix })
		if i < 0 {
			set(Add, conditions(want), want)
			continue
		}
		old, next := have[i], want.Replacing(&have[i])
		replace := func() { set(Replace, conditions(next)+" (now "+conditions(old)+")", want) }
		if next.Exact && !old.Exact {
			narrowed = append(narrowed, replace) // It uncovers timelines, as a removal does.
		} else if !next.Equal(old) {
			replace()
		}
		have = slices.Delete(have, i, i+1)
	}
	for _, old := range slices.SortedFunc(slices.Values(have), byPrefix) {
		set(Remove, conditions(old), tidemark.Policy{Prefix: old.Prefix})
	}
	for _, replace := range slices.Backward(narrowed) {
		replace()
	}
	return nil
}

// conditions describes a policy by the names of its flags.
func conditions(p tidemark.Policy) string {
	var parts []string
	for name, value := range map[string]any{
		"max-age": p.MaxAge, "max-messages": p.MaxMessages, "max-bytes": p.MaxBytes, "acked-by-all": p.AckedByAll,
		"acked-by": fmt.Sprintf("%q", slices.Sorted(slices.Values(p.AckedBy))), "keep-at-least": p.KeepAtLeast,
		"cursor-max-idle": p.CursorMaxIdle, "compact-revisions-after": p.CompactRevisionsAfter,
		"archive-after": p.ArchiveAfter, "keep-hot": p.KeepHot,
		"exact": p.Exact, "partial": p.Partial, "first-limit": p.FirstLimit,
	} {
		if text := fmt.Sprint(value); !slices.Contains([]string{"0", "0s", "false", "[]"}, text) {
			if d, ok := value.(time.Duration); ok && d < time.Hour && d%time.Minute == 0 {
				text = fmt.Sprintf("%d min", d/time.Minute) // "6m0s" could be taken for months.
			}
			parts = append(parts, name+" "+strings.Replace(text, "h0m0s", "h", 1))
		}
	}
	slices.Sort(parts)
	return strings.Join(parts, ", ")
}

// members only reports: a node joins by itself, and removing one needs an operator's judgement.
func (p *Plan) members(ctx context.Context) error {
	members, err := p.cluster.Cluster().Members(ctx)
	if err != nil {
		return err
	}
	var voters []string
	missing := p.file.all(node)
	for _, m := range members {
		id := m.GetNodeId()
		if m.GetRole() == pb.MemberRole_MEMBER_ROLE_VOTER {
			voters = append(voters, id+"="+m.GetRaftAddress())
		}
		if i := slices.IndexFunc(missing, func(s *server) bool { return s.machine.name == id }); i >= 0 {
			p.noteRole(missing[i], m)
			missing = slices.Delete(missing, i, i+1)
		} else {
			p.Notes = append(p.Notes,
				fmt.Sprintf("The member %s is not in the file. `tidemark member remove %[1]s` removes it.", id))
		}
	}
	for _, s := range missing {
		p.Notes = append(p.Notes, fmt.Sprintf("The node %s is no member yet.", s.machine.name))
	}
	if p.dir.ledger.Founders == nil {
		p.dir.ledger.Founders = voters
	}
	if p.dir.ledger.sees(voters) {
		p.Notes = append(p.Notes, "One of the first voters has left the cluster. After this apply, run "+
			"`tidemark deploy write` again before you install: the present files could form a second cluster.")
	}
	return nil
}

// noteRole is needed because a node takes --standby only while it has no data.
func (p *Plan) noteRole(s *server, m *pb.Member) {
	if s.standby == m.GetStandby() {
		return
	}
	where := "the file, but not in the cluster"
	if m.GetStandby() {
		where = "the cluster, but not in the file"
	}
	p.Notes = append(p.Notes, fmt.Sprintf("The node %s is a standby in %s. "+
		"To change that, remove the member, and let it join with an empty data directory.", s.machine.name, where))
}
