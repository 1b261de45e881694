package fsm

import "tidemark"

// A device must know who could read what it has written. The result of each write therefore has the version of the
// participants, and the device asks for them only when that changes. Nothing stored depends on it.

func (t *transition) appendWithVersion(a *Append) (AppendResult, error) {
	result, err := t.append(a)
	if err == nil {
		result.ParticipantsVersion, err = t.participantsVersion(a.Draft.Timeline)
	}
	return result, err
}

func (t *transition) reviseWithVersion(c *Revise) (ReviseResult, error) {
	result, err := t.revise(c)
	if err == nil {
		result.ParticipantsVersion, err = t.participantsVersion(c.Draft.Timeline)
	}
	return result, err
}

// participantsVersion returns 0 for a timeline without participants, and reads nothing for one that never had any.
func (t *transition) participantsVersion(id tidemark.TimelineID) (uint64, error) {
	c, err := t.knownConversation(id)
	if c.Count == 0 {
		return 0, err
	}
	return c.Version, err
}
