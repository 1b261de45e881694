//go:build !race

package fsm

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/internal/query"
)

func TestRefusedTrimsAndDeletions(t *testing.T) {
	t.Parallel()
	post := plainPost(sceneRoom, "m")
	deleting := func(last tidemark.SeqID) DeleteTimeline { return DeleteTimeline{sceneRoom, &last} }
	tidy := func(first, last tidemark.SeqID) Tidy { return Tidy{Timeline: sceneRoom, First: first, Last: last} }
	cleanUp := func(n int) CleanUp {
		c := CleanUp{References: make([]query.Reference, n)}
		for i := range c.References {
			c.References[i] = query.Reference{Inbox: 1, SeqID: 1}
		}
		return c
	}
	runRefusals(t, []refusalCase{
		{name: "a trim of no timeline", command: Trim{sceneRoom, 2}, once: post, kind: tidemark.ErrTimelineNotFound},
		{name: "a deletion of no timeline", command: deleting(1), once: post, kind: tidemark.ErrTimelineNotFound},
		{name: "a tidy of no timeline", command: tidy(1, 1), once: post, idle: true, kind: tidemark.ErrTimelineNotFound},
		{
			name: "a trim to 0", in: inGroup, command: Trim{sceneRoom, 0}, twin: Trim{sceneRoom, 1}, idle: true,
			invalid: "first_seq_id", says: "limit is 1 to 5",
		}, {
			name: "a trim beyond the next message", in: inGroup, command: Trim{sceneRoom, 6}, twin: Trim{sceneRoom, 5},
			invalid: "first_seq_id", says: "limit is 1 to 5",
		}, {
			name: "a deletion with another last SeqID", in: inGroup, command: deleting(3), twin: deleting(4),
			kind: tidemark.ErrSequenceConflict, says: "is 3, but the last sequence id is 4",
		}, {
			name: "a tidy backwards", in: inGroup, command: tidy(2, 1), twin: tidy(2, 2),
			invalid: "last_seq_id", says: "with a first of 2",
		}, {
			name: "a long tidy", in: inGroup, command: tidy(1, 1001), twin: tidy(1, 1000),
			invalid: "last_seq_id", says: "limit is 1000",
		}, {
			name: "a long clean-up", command: cleanUp(10_001), twin: cleanUp(10_000), idle: true, invalid: "references", says: "limit is 10000",
		}, {
			name: "a trim of no feed", level: LevelChangeFeed - 1, command: TrimChanges{1}, once: RaiseLevel{LevelChangeFeed}, idle: true,
			kind: tidemark.ErrUpgradeIncomplete,
		}, {
			name: "a trim of the feed to 0", command: TrimChanges{0}, twin: TrimChanges{1}, idle: true, invalid: "first_index", says: "is 0",
		}, {
			name: "a trim of the feed beyond its entry", in: inGroup, command: TrimChanges{4}, twin: TrimChanges{3},
			invalid: "first_index", says: "limit is 1 to 3",
		},
	})
}

func TestRefusedAttributesAndPolicies(t *testing.T) {
	t.Parallel()
	set := func(attributes tidemark.Attributes) UpdateTimeline {
		return UpdateTimeline{Timeline: sceneRoom, Set: attributes}
	}
	policy := func(prefix string, readers int) SetPolicy {
		return SetPolicy{tidemark.Policy{Prefix: prefix, AckedBy: numbered[tidemark.ReaderID]("r", readers)}}
	}
	cases := []refusalCase{
		{
			name: "large attributes with the stored ones", in: scene{set(attributesOfSize("a", 4000))},
			command: set(attributesOfSize("b", 97)), twin: set(attributesOfSize("b", 96)), invalid: "set", says: "limit is 4096",
		}, {
			name: "an empty key", command: set(attributesOfSize("", 2)), twin: set(attributesOfSize("a", 2)),
			invalid: "attributes", says: "empty key",
		}, {
			name: "too many readers", command: policy("p", 17), twin: policy("p", 16), invalid: "acked_by", says: "limit is 16",
		}, {
			name: "too many policies", in: repeated(256, func(i int) encoder { return policy(fmt.Sprint(i), 1) }),
			command: policy("p", 1), once: SetPolicy{tidemark.Policy{Prefix: "0"}}, invalid: "prefix", says: "limit is 256",
		},
	}
	for _, key := range []string{tidemark.LifetimeAttribute, tidemark.TimerAttribute} {
		seconds := func(id tidemark.TimelineID, value string) UpdateTimeline {
			return UpdateTimeline{Timeline: id, Set: tidemark.Attributes{{Key: key, Value: value}}}
		}
		cases = append(cases, refusalCase{
			name: key + " is no number", command: seconds(sceneRoom, "60s"), twin: seconds(sceneRoom, "60"),
			invalid: "set", says: "whole number of seconds",
		}, refusalCase{
			name: key + " outside a conversation", command: seconds("inbox/walt", "60"), twin: seconds(sceneRoom, "60"),
			invalid: "set", says: "for conversations",
		})
	}
	runRefusals(t, cases)
}

func TestRefusedRecipients(t *testing.T) {
	t.Parallel()
	type inboxes = []tidemark.TimelineID
	add := func(ids ...tidemark.TimelineID) SetRecipients {
		return SetRecipients{sceneRoom, tidemark.RecipientChange{Add: ids}}
	}
	remove := func(ids ...tidemark.TimelineID) SetRecipients {
		return SetRecipients{sceneRoom, tidemark.RecipientChange{Remove: ids}}
	}
	replace := func(ids ...tidemark.TimelineID) SetRecipients {
		return SetRecipients{sceneRoom, tidemark.RecipientChange{Add: ids, Replace: true}}
	}
	expecting := func(version uint64) SetRecipients {
		return SetRecipients{sceneRoom, tidemark.RecipientChange{Add: inboxes{"b"}, ExpectedVersion: &version}}
	}
	many := numbered[tidemark.TimelineID]("i", 10_000)
	full := repeated(10, func(i int) encoder { return add(many[1000*i:][:1000]...) })
	runRefusals(t, []refusalCase{
		{
			name: "too many to add", command: add(many[:1001]...), twin: add(many[:1000]...), invalid: "add", says: "limit is 1000 ",
		}, {
			name: "too many to remove", command: remove(many[:1001]...), twin: remove(many[:1000]...), invalid: "remove", says: "limit is 1000 ",
		}, {
			name: "the timeline itself", command: add(sceneRoom), twin: add("a"), invalid: "add", says: "the timeline itself",
		}, {
			name: "another version", in: scene{add("inbox/walt")}, command: expecting(0), twin: expecting(1),
			kind: tidemark.ErrRecipientsConflict, says: "is 0, but the version is 1",
		}, {
			name: "a full set", in: full, command: add("a"), once: remove(many[0]), invalid: "add", says: "10001 recipients",
		}, {
			name:    "a full set for a participant",
			in:      full.then(roomChange(tidemark.ParticipantChange{ChannelAbove: new(uint64)})),
			command: roomJoin("walt", 0), once: remove(many[0]),
			invalid: "fan_out", says: "10001 inboxes",
		}, {
			name: "a participant's inbox", in: inGroup.then(add("inbox/otto")), command: remove("inbox/walt"), twin: remove("inbox/otto"),
			invalid: "remove", says: "a participant's inbox",
		}, {
			// The caller manages the set, so it may learn of the one inbox that it has to keep.
			name: "a set without a participant's inbox", in: inDirect,
			command: replace("a", "inbox/mona"), twin: replace("a", "inbox/mona", "inbox/walt"),
			invalid: "remove", says: "a participant's inbox", reveals: "walt",
		},
	})
}
