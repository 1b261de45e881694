package fsm

import (
	"tidemark"
	"tidemark/internal/query"
)

// trim applies one Trim.
func (t *transition) trim(c *Trim) (TrimResult, error) {
	head, err := t.existing(c.Timeline)
	if err != nil {
		return TrimResult{}, err
	}
	if c.First == 0 || c.First > head.Last+1 {
		return TrimResult{}, invalid("first_seq_id",
			"is %d; limit is 1 to %d, the next sequence id", c.First, head.Last+1)
	}
	before := head.First
	first := c.First
	if furthest := before + rule4TrimMessages; first > furthest {
		if first, err = t.batch.Archive().TrimStep(head, furthest); err != nil {
			return TrimResult{}, err
		}
	}
	if first > before {
		references, err := t.batch.Trim(head, first, t.goneReferences())
		if err != nil {
			return TrimResult{}, err
		}
		t.delivered += references
		t.batch.PutHead(*head)
		if err := t.onTrim(head, head.First >= c.First); err != nil {
			return TrimResult{}, err
		}
	}
	trimmed := uint64(head.First - before)
	t.delivered += int(trimmed)
	return TrimResult{Head: *head, Trimmed: trimmed}, nil
}

// deleteTimeline applies one DeleteTimeline.
func (t *transition) deleteTimeline(c *DeleteTimeline) (DeleteTimelineResult, error) {
	head, err := t.existing(c.Timeline)
	if err != nil {
		return DeleteTimelineResult{}, err
	}
	if c.Expected != nil && *c.Expected != head.Last {
		reason := &tidemark.SequenceConflictError{Expected: *c.Expected, Last: head.Last, First: head.First}
		return DeleteTimelineResult{}, refuse(reason)
	}
	participants, err := t.participantsToDismiss(head)
	if err != nil {
		return DeleteTimelineResult{}, err
	}
	result := DeleteTimelineResult{Head: *head}
	writes, left, err := t.batch.DeleteTimeline(head, t.goneReferences())
	if err != nil {
		return DeleteTimelineResult{}, err
	}
	t.delivered += writes
	if result.Left = left; left && t.batch.Level() < LevelCleanUp {
		if err := t.unsettle(); err != nil {
			return DeleteTimelineResult{}, err
		}
	}
	plantedDeleteRestarts(head)
	t.batch.PutHead(*head)
	return result, t.dismiss(participants)
}

// goneReferences returns how many references to removed messages one command may mark as gone.
func (t *transition) goneReferences() int {
	if t.batch.Level() < LevelMessageCounts {
		return 0
	}
	return rule9GoneReferences
}

// tidy applies one Tidy.
func (t *transition) tidy(c *Tidy) (TidyResult, error) {
	head, err := t.existing(c.Timeline)
	if err != nil {
		return TidyResult{}, err
	}
	if c.Last < c.First || c.Last-c.First >= rule9TidyEntries {
		return TidyResult{}, invalid("last_seq_id",
			"is %d, with a first of %d; limit is %d entries", c.Last, c.First, rule9TidyEntries)
	}
	t.delivered += int(c.Last-c.First) + 1
	if err := t.batch.Tidy(head, max(c.First, head.First), min(c.Last, head.Last), c.Compact); err != nil {
		return TidyResult{}, err
	}
	t.batch.PutHead(*head)
	return TidyResult{}, nil
}

// unsettle begins a search of all inboxes for references that are not marked although their messages are gone.
func (t *transition) unsettle() error {
	if t.batch.Level() < LevelSettle {
		return nil
	}
	some, err := t.batch.HasTimelines()
	if err == nil && some {
		t.batch.SetUnsettled(t.index)
	}
	return err
}

// settle applies one Settle. It changes nothing if the search was begun anew after its index.
func (t *transition) settle(c *Settle) (SettleResult, error) {
	unsettled, err := t.batch.Unsettled()
	switch {
	case err != nil || unsettled == 0 || unsettled > c.Index:
	case c.Timeline == "":
		t.batch.SetUnsettled(0)
	default:
		t.batch.SetSearch(query.Search{Index: unsettled, Timeline: c.Timeline, Next: c.Next})
	}
	return SettleResult{}, err
}

// existing returns the head of a timeline, or a refusal if there is none.
func (t *transition) existing(id tidemark.TimelineID) (*tidemark.Head, error) {
	if err := checkName(string(id), t.names().timeline, whole, "timeline"); err != nil {
		return nil, err
	}
	head, exists, err := t.batch.Head(id)
	if err == nil && !exists {
		return nil, refuseIn(id, tidemark.ErrTimelineNotFound)
	}
	return &head, err
}
