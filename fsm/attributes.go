package fsm

import (
	"slices"
	"strconv"
	"time"

	"tidemark"
)

// updateTimeline applies one UpdateTimeline.
func (t *transition) updateTimeline(c *UpdateTimeline) (UpdateTimelineResult, error) {
	if err := checkName(string(c.Timeline), t.names().timeline, whole, "timeline"); err != nil {
		return UpdateTimelineResult{}, err
	}
	head, exists, err := t.batch.Head(c.Timeline)
	if err != nil {
		return UpdateTimelineResult{}, err
	}
	var before tidemark.Attributes
	if exists {
		if before, err = t.batch.Attributes(head.Number); err != nil {
			return UpdateTimelineResult{}, err
		}
	}
	after := merge(before, c)
	if size := after.Size(); size > rule1AttributesBytes {
		return UpdateTimelineResult{}, invalid("set",
			"would make %d bytes of attributes; limit is %d bytes", size, rule1AttributesBytes)
	}
	if err := checkAttributes(after, whole); err != nil {
		return UpdateTimelineResult{}, err
	}
	lifetime, named, reason := c.Lifetime()
	named = named && t.batch.Level() >= LevelLifetimes
	if named && reason != nil {
		return UpdateTimelineResult{}, refuse(reason)
	}
	if err := t.judgeUpdate(c); err != nil {
		return UpdateTimelineResult{}, err
	}
	if !exists {
		head = t.batch.CreateTimeline(c.Timeline, t.time)
	}
	if named {
		err = t.setLifetime(&head, lifetime)
	}
	if err == nil {
		err = t.onUpdate(c, &head)
	}
	if err == nil && !slices.Equal(before, after) {
		err = t.batch.SetAttributes(head.Number, after)
	}
	return UpdateTimelineResult{Head: head, Attributes: after}, err
}

// setLifetime also tells the former participants, whose devices get no dialog and no trim any more.
func (t *transition) setLifetime(head *tidemark.Head, lifetime time.Duration) error {
	before, err := t.batch.Lifetime(head.Number)
	if err == nil {
		err = t.batch.SetLifetime(head, lifetime)
	}
	if err != nil || lifetime == before || t.batch.Level() < LevelTerms {
		return err
	}
	formers, err := t.formerUsers(head)
	for i := 0; i < len(formers) && err == nil; i++ {
		former := tidemark.Participant{Timeline: head.Timeline, User: formers[i].User}
		err = t.tell(&former, tidemark.EventRetention, lifetimeNews(lifetime))
	}
	return err
}

func lifetimeNews(lifetime time.Duration) tidemark.Attribute {
	return tidemark.Attribute{Key: "lifetime", Value: strconv.FormatInt(int64(lifetime/time.Second), 10)}
}

// Apply parses lifetimes with the root package, so this limit must stay as it is until a new feature level.
const _ = uint(-(tidemark.MaxLifetime ^ 100*365*24*time.Hour))

// Lifetime reports whether the command sets or removes tidemark.LifetimeAttribute, and returns the new lifetime, which
// is 0 for a removal. The error is an *InvalidError.
func (u *UpdateTimeline) Lifetime() (lifetime time.Duration, named bool, err error) {
	return u.duration(tidemark.LifetimeAttribute, tidemark.ParseLifetime)
}

func (u *UpdateTimeline) duration(
	key string, parse func(field, value string) (time.Duration, error),
) (value time.Duration, named bool, err error) {
	if !slices.ContainsFunc(u.Set, func(a tidemark.Attribute) bool { return a.Key == key }) {
		return 0, slices.Contains(u.Remove, key), nil
	}
	if !u.Timeline.HasDialogs() {
		return 0, true, reasonOf(errNoConversation("set", "has "+key))
	}
	value, err = parse("set", u.Set.Value(key))
	return value, true, err
}

func errNoConversation(field, what string) error {
	return invalid(field, `%s, which is for conversations: the timeline must not begin with %q, %q or "_"`,
		what, tidemark.InboxPrefix, tidemark.SettingsPrefix)
}

// merge returns the attributes after an update, ordered by key.
func merge(before tidemark.Attributes, c *UpdateTimeline) tidemark.Attributes {
	var after tidemark.Attributes
	for _, attribute := range plantedAttributesReplaced(before) {
		changed := slices.ContainsFunc(c.Set, func(a tidemark.Attribute) bool { return a.Key == attribute.Key })
		if !changed && !slices.Contains(c.Remove, attribute.Key) {
			after = append(after, attribute)
		}
	}
	after = append(after, c.Set...)
	slices.SortFunc(after, func(a, b tidemark.Attribute) int {
		if a.Key < b.Key {
			return -1
		}
		return 1
	})
	return after
}
