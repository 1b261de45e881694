package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// SetPolicy replaces the retention policy of its prefix.
func (s *Service) SetPolicy(ctx context.Context, p tidemark.Policy) (w Written[fsm.SetPolicyResult], err error) {
	if err := Within("policy", p.Validate()); err != nil {
		return w, err
	}
	if err := s.guard.authorize(ctx, setsPolicy(p.Prefix)); err != nil {
		return w, err
	}
	level := fsm.LevelPolicies
	if p.CursorMaxIdle > 0 || p.CompactRevisionsAfter > 0 {
		level = fsm.LevelTidy
	}
	if p.ArchiveAfter > 0 {
		level = fsm.LevelArchive
	}
	if err := s.levels.need(ctx, level); err != nil {
		return w, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (Written[fsm.SetPolicyResult], error) {
		if archive := s.options.Archive; p.ArchiveAfter > 0 && (archive == nil || !archive.Configured()) {
			return Written[fsm.SetPolicyResult]{}, tidemark.Invalid("policy.archive_after",
				"needs an archive: start every node with --archive")
		}
		w, err := proposeAct[fsm.SetPolicyResult](ctx, s.trail, fsm.SetPolicy{Policy: p}.Encode(), "policy.set",
			describePolicy(&p))
		if err == nil {
			err = w.Result.Err
		}
		return w, err
	})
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

// PolicyTrial is what a policy would trim now.
type PolicyTrial struct {
	TimelinesSeen, TimelinesTrimmed uint64
	MessagesTrimmed                 uint64
	// Truncated says that there is more than was looked at.
	Truncated bool
	Shown
}

// maxTried bounds the timelines that TryPolicy looks at.
const maxTried = 10_000

// errEnough ends a walk over timelines.
var errEnough = errors.New("that is enough")

// TryPolicy counts what a policy would trim, and changes nothing.
func (s *Service) TryPolicy(ctx context.Context, p tidemark.Policy) (trial PolicyTrial, err error) {
	if err := Within("policy", p.Validate()); err != nil {
		return trial, err
	}
	if _, _, err := s.guard.awaitAllowed(ctx, &Consistency{}, setsPolicy(p.Prefix)); err != nil {
		return trial, err
	}
	// One time for all timelines: a wait for the archive must not age those that come after it.
	now := tidemark.Time(s.node.Now().UnixNano())
	err = query.EachTimeline(s.store, p.Prefix, func(id tidemark.TimelineID) error {
		if !id.SelectedBy(p.Prefix) {
			return nil
		}
		if trial.TimelinesSeen == maxTried {
			trial.Truncated = true
			return errEnough
		}
		trial.TimelinesSeen++
		point, err := s.guard.history.reads(ctx).TrimPoint(id, &p, now)
		if errors.Is(err, tidemark.ErrTimelineNotFound) {
			return nil
		}
		if point.Messages > 0 {
			trial.TimelinesTrimmed++
			trial.MessagesTrimmed += point.Messages
			trial.Truncated = trial.Truncated || p.MaxBytes > 0 &&
				point.First == point.Head.First+raftlog.MaxTrimMessages
		}
		return errors.Join(err, ctx.Err())
	})
	if err != nil && !errors.Is(err, errEnough) {
		return trial, err
	}
	trial.Shown = s.gate.shown(&Consistency{}, s.store.Applied().Index, 0)
	return trial, nil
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
