package service

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// PolicyTrial is what would be trimmed now after a change of policies.
type PolicyTrial struct {
	TimelinesSeen, TimelinesTrimmed uint64
	MessagesTrimmed                 uint64
	// Truncated says that more may be trimmed than was counted.
	Truncated bool
	// Losses has the timelines that lose the most, of those that the caller may list.
	Losses []Loss
	Shown
}

// Loss is how many messages a timeline would lose.
type Loss struct {
	Timeline tidemark.TimelineID
	Messages uint64
}

const (
	// maxTried bounds the timelines that TryPolicies looks at, and maxLosses those that it names.
	maxTried  = 10_000
	maxLosses = 20
)

// errEnough ends a walk over timelines.
var errEnough = errors.New("that is enough")

// TryPolicies counts what would be trimmed after SetPolicy of each of the changes, in the timelines whose policy they
// set or remove. It refuses what SetPolicy would refuse as ambiguous, and changes nothing.
func (s *Service) TryPolicies(ctx context.Context, changes []tidemark.Policy) (PolicyTrial, error) {
	if limit := 2 * tidemark.MaxPolicies; len(changes) > limit { // enough to replace every policy with another
		return PolicyTrial{}, tidemark.Invalid("together_with", "has %d policies; limit is %d", len(changes)-1, limit-1)
	}
	for i := range changes {
		if err := Within(changeField(i), changes[i].Validate()); err != nil {
			return PolicyTrial{}, err
		}
	}
	caller, _, err := s.guard.awaitAllowed(ctx, &Consistency{}, func(p *access.Permissions) (err error) {
		for i := 0; i < len(changes) && err == nil; i++ {
			err = setsPolicy(changes[i].Prefix)(p)
		}
		return err
	})
	if err != nil {
		return PolicyTrial{}, err
	}
	// One time for all timelines: a wait for the archive must not age those that come after it.
	t := policyTrier{
		reads: s.guard.history.reads(ctx), caller: caller, now: tidemark.Time(s.node.Now().UnixNano()),
		changed: map[string]bool{}, seen: map[tidemark.TimelineID]bool{},
	}
	if t.before, _, err = s.store.Policies(); err != nil {
		return PolicyTrial{}, err
	}
	if err := t.change(changes); err != nil {
		return PolicyTrial{}, err
	}
	for i := range changes {
		if err := t.walk(ctx, s.store, changes[i].Prefix); err != nil {
			return PolicyTrial{}, err
		}
	}
	slices.SortStableFunc(t.Losses, func(a, b Loss) int { return cmp.Compare(b.Messages, a.Messages) })
	t.Losses = t.Losses[:min(len(t.Losses), maxLosses)]
	t.TimelinesSeen = uint64(len(t.seen))
	t.Shown = s.gate.shown(&Consistency{}, s.store.Applied().Index, 0)
	return t.PolicyTrial, nil
}

func changeField(i int) string {
	if i == 0 {
		return "policy"
	}
	return "together_with"
}

// policyTrier is the state of one TryPolicies.
type policyTrier struct {
	PolicyTrial
	reads interface {
		TrimPoint(tidemark.TimelineID, *tidemark.Policy, tidemark.Time) (query.TrimPoint, error)
	}
	caller        *access.Permissions
	now           tidemark.Time
	before, after []tidemark.Policy
	// changed has the prefixes of the changes.
	changed map[string]bool
	seen    map[tidemark.TimelineID]bool
}

func (t *policyTrier) change(changes []tidemark.Policy) error {
	t.after = slices.Clone(t.before)
	for i := range changes {
		p, err := resolvePolicy(changes[i], t.after)
		if err != nil {
			return Within(changeField(i), err)
		}
		t.changed[p.Prefix] = true
		t.after = slices.DeleteFunc(t.after, func(old tidemark.Policy) bool { return old.Prefix == p.Prefix })
		if !p.Empty() {
			t.after = append(t.after, p)
		}
	}
	return nil
}

// walk counts the timelines that the policy of a prefix matches, before or after the changes.
func (t *policyTrier) walk(ctx context.Context, store query.TimelineLister, prefix string) error {
	wide := func(p tidemark.Policy) bool { return p.Prefix == prefix && !p.Exact }
	onlyOne := !slices.ContainsFunc(t.before, wide) && !slices.ContainsFunc(t.after, wide)
	err := query.EachTimeline(store, prefix, func(id tidemark.TimelineID) error {
		switch {
		case onlyOne && string(id) != prefix: // The id that equals the prefix comes first.
			return errEnough
		case t.seen[id] || !id.SelectedBy(prefix):
			return ctx.Err()
		case len(t.seen) == maxTried:
			t.Truncated = t.Truncated || t.mayTrim(prefix)
			return errEnough
		}
		t.seen[id] = true
		return errors.Join(t.count(id), ctx.Err())
	})
	if errors.Is(err, errEnough) {
		return nil
	}
	return err
}

// mayTrim reports whether the policy that the timelines of a prefix have after the changes trims.
func (t *policyTrier) mayTrim(prefix string) bool {
	var longest *tidemark.Policy
	for i := range t.after {
		p := &t.after[i]
		if !p.Exact && strings.HasPrefix(prefix, p.Prefix) && (longest == nil || len(p.Prefix) > len(longest.Prefix)) {
			longest = p
		}
	}
	return longest != nil && longest.Trims()
}

func (t *policyTrier) count(id tidemark.TimelineID) error {
	old, p := query.PolicyOf(t.before, id), query.PolicyOf(t.after, id)
	if p == nil || (!t.changed[p.Prefix] && (old == nil || !t.changed[old.Prefix])) {
		return nil
	}
	point, err := t.reads.TrimPoint(id, p, t.now)
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		return nil
	}
	t.Truncated = t.Truncated || (p.MaxBytes > 0 && point.First >= point.Head.First+raftlog.MaxTrimMessages)
	if err != nil || point.Messages == 0 {
		return err
	}
	t.TimelinesTrimmed++
	t.MessagesTrimmed += point.Messages
	if t.caller.On(id)&either(tidemark.VerbRead, true) != 0 {
		t.Losses = append(t.Losses, Loss{id, point.Messages})
	}
	return nil
}
