package fsm

import (
	"errors"
	"fmt"

	"tidemark"
	"tidemark/pebblestore"
)

// plan is the outcome of an atomic batch, decided before anything is written: a verdict on each
// item, and each timeline as the items so far leave it.
type plan struct {
	verdicts []verdict
	// timelines is only accessed by key, so that map order never matters.
	timelines map[tidemark.TimelineID]*plannedTimeline
	// failed is the first item that fails, or whole if none does.
	failed itemIndex
}

type plannedTimeline struct {
	// head is marked as deleted for a deleted timeline until an item creates it again.
	head      tidemark.Head
	exists    bool
	added     added
	reactions plannedReactions
	held      heldReactions
	// senders has those of the added messages.
	senders map[tidemark.SeqID]string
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

// added has the messages that earlier items append, as the store will record them.
type added map[tidemark.MessageID]pebblestore.DedupeEntry

// appendBatch applies one AppendBatch. It judges all items, and executes them only if none fails.
func (t *transition) appendBatch(b *AppendBatch) (AppendBatchResult, error) {
	p := plan{
		verdicts:  make([]verdict, len(b.Items)),
		timelines: make(map[tidemark.TimelineID]*plannedTimeline),
		failed:    whole,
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

// planItem judges one item. After the first failure, the last SeqID that a later item would see is
// unknown, so no later item fails for its expected SeqID.
func (t *transition) planItem(p *plan, a *Append, item itemIndex) error {
	v := &p.verdicts[item]
	if v.err = checkAppend(a, t.names(), item); v.err == nil {
		timeline, err := t.planTimeline(p, a.Draft.Timeline)
		if err != nil {
			return err
		}
		if *v, err = t.judge(a, timeline.seen(), timeline.exists, timeline.added); err != nil {
			return err
		}
		if p.failed != whole && errors.Is(v.err, tidemark.ErrSequenceConflict) {
			v.err = nil
		}
		if v.err == nil && v.duplicate == 0 {
			if v.err, err = timeline.reactions.plan(t, &timeline.head, &a.Draft); err != nil {
				return err
			}
		}
		if v.err == nil && v.duplicate == 0 {
			if v.err, err = (reacting{t}).judgeLimits(timeline.head.Number, &a.Draft, timeline.held); err != nil {
				return err
			}
		}
		v.err = item.within(v.err)
		if v.err == nil && v.duplicate == 0 {
			timeline.add()
			timeline.senders[timeline.head.Last] = a.Draft.Sender
			timeline.added[a.Draft.ID] = pebblestore.DedupeEntry{
				SeqID: timeline.head.Last, Content: [16]byte(v.content[:]),
			}
			if err := t.planFanOut(p, a, timeline); err != nil {
				return err
			}
		}
	}
	if v.err != nil && p.failed == whole {
		p.failed = item
	}
	return nil
}

// planFanOut counts the references that the item delivers, for the expected SeqIDs of later items.
func (t *transition) planFanOut(p *plan, a *Append, timeline *plannedTimeline) error {
	var fanOut tidemark.FanOut
	target, err := reacting{t}.quietTarget(&a.Draft)
	switch {
	case err != nil:
	case target != 0:
		fanOut, err = reacting{t}.fanOut(a, &timeline.head, target, timeline.senders)
	default:
		fanOut, err = t.fanOutOf(a)
	}
	if err != nil {
		return err
	}
	fanOut.Recipients = fanOut.Recipients && timeline.exists // a new timeline has no recipient set
	targets, _, err := t.targets(&fanOut, timeline.head.Number)
	if err != nil {
		return err
	}
	mentioned, err := channeling{t}.mentioned(&a.Draft, timeline.head.Last)
	if err != nil {
		return err
	}
	for _, inbox := range union(targets, mentioned) {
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
		held: make(heldReactions), senders: make(map[tidemark.SeqID]string),
	}
	p.timelines[id] = planned
	return planned, nil
}

// abort returns the result of a batch that failed.
func (p *plan) abort() AppendBatchResult {
	result := AppendBatchResult{Results: make([]AppendResult, len(p.verdicts))}
	for i := range p.verdicts {
		if result.Results[i].Err = p.verdicts[i].err; result.Results[i].Err == nil {
			result.Results[i].Err = tidemark.ErrBatchAborted
		}
	}
	result.Err = p.verdicts[p.failed].err
	if !errors.Is(result.Err, tidemark.ErrInvalid) { // an InvalidError already names the item
		result.Err = fmt.Errorf("%s: %w", p.failed, result.Err)
	}
	return result
}
