package service

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/fsm"
)

// SetPolicy replaces the retention policy of its prefix.
func (s *Service) SetPolicy(ctx context.Context, p tidemark.Policy) (w Written[fsm.SetPolicyResult], err error) {
	if err := Within("policy", p.Validate()); err != nil {
		return w, err
	}
	if err := s.guard.authorize(ctx, setsPolicy(p.Prefix)); err != nil {
		return w, err
	}
	if p.Exact || p.FirstLimit {
		if err := s.levels.need(ctx, fsm.LevelViews); err != nil {
			return w, err
		}
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (Written[fsm.SetPolicyResult], error) {
		if archive := s.options.Archive; p.ArchiveAfter > 0 && (archive == nil || !archive.Configured()) {
			return Written[fsm.SetPolicyResult]{}, tidemark.Invalid("policy.archive_after",
				"needs an archive: start every node with --archive")
		}
		p, err := s.admitPolicy(ctx, p)
		if err != nil {
			return Written[fsm.SetPolicyResult]{}, err
		}
		w, err := proposeAct[fsm.SetPolicyResult](ctx, s.trail, fsm.SetPolicy{Policy: p}.Encode(), "policy.set",
			describePolicy(&p))
		return w, cmp.Or(err, w.Result.Err)
	})
}

// admitPolicy returns the policy to store. It reads the stored policies only if the result depends on them.
func (s *Service) admitPolicy(ctx context.Context, p tidemark.Policy) (tidemark.Policy, error) {
	if admitted, err := resolvePolicy(p, nil); err == nil {
		return admitted, nil
	}
	// A new leader may not have applied the last change yet.
	if _, err := s.gate.await(ctx, &Consistency{}); err != nil {
		return p, err
	}
	stored, _, err := s.store.Policies()
	if err != nil {
		return p, err
	}
	p, err = resolvePolicy(p, stored)
	return p, Within("policy", err)
}

// resolvePolicy gives a policy the kind of match of the stored one that it replaces. It refuses a policy that can mean
// two things or that matches nothing, unless that policy is stored already.
func resolvePolicy(given tidemark.Policy, stored []tidemark.Policy) (tidemark.Policy, error) {
	var old *tidemark.Policy
	if i := slices.IndexFunc(stored, func(p tidemark.Policy) bool { return p.Prefix == given.Prefix }); i >= 0 {
		old = &stored[i]
	}
	p := given.Replacing(old)
	switch {
	case p.Empty() || (old != nil && p.Equal(*old)):
		return p, nil
	case strings.HasPrefix(p.Prefix, tidemark.HooksPrefix):
		return p, tidemark.Invalid("prefix", "must not begin with %q: hooks trim their own state, and no policy does",
			tidemark.HooksPrefix)
	case old == nil && p.Partial && !given.Partial:
		return p, tidemark.Invalid("prefix", `%q does not end in "/": set exact (--exact) for that one timeline, `+
			"or partial (--partial) for every id that begins with it", p.Prefix)
	case p.Limits() > 1 && !p.FirstLimit && !keepsLimits(&p, old):
		return p, tidemark.Invalid("first_limit", "must be set (--first-limit) with more than one of max_age, "+
			"max_messages and max_bytes, so that the first limit reached counts; to keep the newest messages "+
			"beyond a limit, give keep_at_least (--keep-at-least) in place of max_messages")
	}
	return p, nil
}

// keepsLimits reports whether a policy has the limits of old, which may be nil, and combines them in the same way. Such
// a policy can gain a protection or stop archiving, without having to delete more.
func keepsLimits(p, old *tidemark.Policy) bool {
	return old != nil && p.FirstLimit == old.FirstLimit &&
		p.MaxAge == old.MaxAge && p.MaxMessages == old.MaxMessages && p.MaxBytes == old.MaxBytes
}

// describePolicy returns the prefix and the conditions of a policy, with the names of the flags that set them.
func describePolicy(p *tidemark.Policy) string {
	var conditions []string
	short := func(d time.Duration) string { return strings.Replace(d.String(), "h0m0s", "h", 1) }
	add := func(set bool, format string, values ...any) {
		if set {
			conditions = append(conditions, fmt.Sprintf(format, values...))
		}
	}
	add(p.Exact, "exact")
	add(p.Partial && !p.Empty(), "partial")
	add(p.FirstLimit, "first-limit")
	add(p.MaxAge != 0, "max-age %s", short(p.MaxAge))
	add(p.MaxMessages != 0, "max-messages %d", p.MaxMessages)
	add(p.MaxBytes != 0, "max-bytes %d", p.MaxBytes)
	add(p.AckedByAll, "acked-by-all")
	add(p.KeepAtLeast != 0, "keep-at-least %d", p.KeepAtLeast)
	add(p.CursorMaxIdle != 0, "cursor-max-idle %s", short(p.CursorMaxIdle))
	add(p.CompactRevisionsAfter != 0, "compact-revisions-after %s", short(p.CompactRevisionsAfter))
	add(p.ArchiveAfter != 0, "archive-after %s", short(p.ArchiveAfter))
	add(p.KeepHot != 0, "keep-hot %d", p.KeepHot)
	for _, reader := range p.AckedBy { // last, because a long list is cut off
		add(true, "acked-by %q", reader)
	}
	add(p.Empty() && p.KeepAtLeast == 0, "no policy")
	return fmt.Sprintf("prefix %q with %s", p.Prefix, strings.Join(conditions, ", "))
}

// PolicyList is the answer of ListPolicies.
type PolicyList struct {
	Policies []tidemark.Policy
	Shown
}

// ListPolicies returns the retention policies that the caller may set, in byte order of their prefixes.
func (s *Service) ListPolicies(ctx context.Context, c Consistency) (list PolicyList, err error) {
	p, age, err := s.guard.awaitAllowed(ctx, &c, anybody)
	if err != nil {
		return list, err
	}
	var applied uint64
	if list.Policies, applied, err = s.store.Policies(); err != nil {
		return list, err
	}
	list.Policies = slices.DeleteFunc(list.Policies,
		func(policy tidemark.Policy) bool { return !coversPolicy(p, policy.Prefix) })
	list.Shown = s.gate.shown(&c, applied, age)
	return list, nil
}
