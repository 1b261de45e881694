package fsm

import (
	"tidemark/internal/api/coder"
	"tidemark/internal/raftlog"
)

// Acks applies the Acks of many readers in order, each as if it were a command of its own. It needs LevelAcks. Its
// result is an AcksResult.
type Acks struct {
	Acks []Ack
	// AllTags makes the Read of each item with Participant hold for all tags too. An Ack with a failed item marks none.
	AllTags bool
}

// AcksResult is the outcome of an Acks, with one element for each Ack.
type AcksResult struct{ Results []AckResult }

// Encode returns the command for AppendEntry.
func (a Acks) Encode() []byte { return encode(&command{kind: kindAcks, acks: &a}) }

func (a *Acks) fields(c *coder.Coder) {
	for ack := range coder.Messages(c, 1, "ack", &a.Acks) {
		ack.fields(c)
	}
	coder.Flag(c, 2, &a.AllTags)
}

func (a *Acks) load() raftlog.Load {
	load := raftlog.Load{Weight: 1, Parts: len(a.Acks)}
	for i := range a.Acks {
		load.Weight += (1 + afterAckWrites(a)) * len(a.Acks[i].Items)
	}
	return load
}

func (t *transition) acks(c *Acks) (result AcksResult, err error) {
	result.Results = make([]AckResult, len(c.Acks))
	for i := range c.Acks {
		t.beginCommand() // a gateway compares the commands in the news of dialogs with the Acks of a session
		acked, err := t.ack(&c.Acks[i])
		if reason := reasonOf(err); reason != nil {
			result.Results[i].Err = reason
			continue
		}
		if err == nil {
			err = t.afterAck(c, &c.Acks[i], acked.Heads)
		}
		if err != nil {
			return AcksResult{}, err
		}
		result.Results[i] = acked
	}
	return result, nil
}
