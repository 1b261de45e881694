package fsm

import (
	"errors"
	"fmt"

	"tidemark"
)

// plan is the outcome of an atomic batch, decided before anything is written: a verdict on each
// item, and each timeline as the items so far leave it.
type plan struct {
	verdicts []verdict
	// reasons says why each item is refused. It is nil while none is.
	reasons []error
	// timelines has a key for each timeline that an item names, with nil until it is read. It is only accessed by key,
	// so that map order never matters.
	timelines map[tidemark.TimelineID]*plannedTimeline
	// failed is the first item that fails, or whole if none does.
	failed itemIndex
}

type plannedTimeline struct {
	// head is marked as deleted for a deleted timeline until an item creates it again.
	head     tidemark.Head
	exists   bool
	added    added
	features plannedFeatures
}

// add plans one more message.
func (p *plannedTimeline) add() {
	p.head.Last++
	p.head.Deleted = false
}

// seen is the head as an append sees it: the last SeqID of a deleted timeline is 0.
func (p *plannedTimeline) seen() *tidemark.Head {
	head := p.head
	if head.Deleted {
		head.Last = 0
	}
	return &head
}

// added has the messages that earlier items append.
type added map[tidemark.MessageID]addedMessage

type addedMessage struct {
	seq   tidemark.SeqID
	draft *tidemark.Draft
}

// appendBatch applies one AppendBatch. It judges all items, and executes them only if none fails.
func (t *transition) appendBatch(b *AppendBatch) (AppendBatchResult, error) {
	p := plan{
		verdicts:  make([]verdict, len(b.Items)),
		timelines: make(map[tidemark.TimelineID]*plannedTimeline),
		failed:    whole,
	}
	for i := range b.Items {
		p.timelines[b.Items[i].Draft.Timeline] = nil
	}
	for i := range b.Items {
		if err := t.planItem(&p, &b.Items[i], itemIndex(i)); err != nil {
			return AppendBatchResult{}, err
		}
	}
	if p.failed != whole {
		return p.abort(), nil
	}
	t.delivered += len(b.Items)
	result := AppendBatchResult{Results: make([]AppendResult, len(b.Items))}
	for i := range b.Items {
		head, exists, err := t.batch.Head(b.Items[i].Draft.Timeline)
		if err != nil {
			return AppendBatchResult{}, err
		}
		if result.Results[i], err = t.execute(&b.Items[i], &head, exists, &p.verdicts[i]); err != nil {
			return AppendBatchResult{}, err
		}
	}
	return result, nil
}

// planItem judges one item, and notes in the plan if it is refused.
func (t *transition) planItem(p *plan, a *Append, item itemIndex) error {
	err := checkAppend(a, t.names(), item)
	if err == nil {
		err = item.within(t.planValidItem(p, a, &p.verdicts[item]))
	}
	reason := reasonOf(err)
	if reason == nil {
		return err
	}
	if p.failed == whole {
		p.failed = item
		p.reasons = make([]error, len(p.verdicts))
	}
	p.reasons[item] = reason
	return nil
}

// planValidItem adds an item to the plan, unless it is a retry. After the first failure, the last SeqID that a later
// item would see is unknown, so no later item fails for its expected SeqID.
func (t *transition) planValidItem(p *plan, a *Append, v *verdict) error {
	timeline, err := t.planTimeline(p, a.Draft.Timeline)
	if err != nil {
		return err
	}
	*v, err = t.judge(a, timeline.seen(), timeline.exists, timeline.added)
	if p.failed != whole && errors.Is(reasonOf(err), tidemark.ErrSequenceConflict) {
		err = nil
	}
	if err != nil || v.duplicate != 0 {
		return err
	}
	if err := t.judgeBatchItem(&a.Draft, &timeline.head, &timeline.features); err != nil {
		return err
	}
	timeline.add()
	timeline.added[a.Draft.ID] = addedMessage{timeline.head.Last, &a.Draft}
	return t.planFanOut(p, a, timeline)
}

// planFanOut counts the references that the item delivers, for the expected SeqIDs of later items. It reads no inbox
// that no item names: the leader rehearses many batches at once, outside the shares of their users.
func (t *transition) planFanOut(p *plan, a *Append, timeline *plannedTimeline) error {
	fanOut, err := t.plannedFanOut(a, &timeline.head, &timeline.features)
	if err != nil {
		return err
	}
	fanOut.Recipients = fanOut.Recipients && timeline.exists // a new timeline has no recipient set
	targets, _, err := t.targets(&fanOut, timeline.head.Number)
	if err != nil {
		return err
	}
	mentioned, err := t.addedInboxes(&a.Draft, timeline.head.Last)
	if err != nil {
		return err
	}
	for _, inbox := range union(targets, mentioned) {
		if _, named := p.timelines[inbox]; !named {
			continue
		}
		planned, err := t.planTimeline(p, inbox)
		if err != nil {
			return err
		}
		planned.add()
	}
	return nil
}

func (t *transition) planTimeline(p *plan, id tidemark.TimelineID) (*plannedTimeline, error) {
	if planned := p.timelines[id]; planned != nil {
		return planned, nil
	}
	head, found, err := t.batch.AnyHead(id)
	if err != nil {
		return nil, err
	}
	planned := &plannedTimeline{
		head: head, exists: found && !head.Deleted, added: make(added),
		features: newPlannedFeatures(),
	}
	p.timelines[id] = planned
	return planned, nil
}

// abort returns the result of a batch that failed.
func (p *plan) abort() AppendBatchResult {
	result := AppendBatchResult{Results: make([]AppendResult, len(p.verdicts))}
	for i := range p.verdicts {
		if result.Results[i].Err = p.reasons[i]; result.Results[i].Err == nil {
			result.Results[i].Err = tidemark.ErrBatchAborted
		}
	}
	result.Err = p.reasons[p.failed]
	if !errors.Is(result.Err, tidemark.ErrInvalid) { // an InvalidError already names the item
		result.Err = fmt.Errorf("%s: %w", p.failed, result.Err)
	}
	return result
}
