package fsm

import "tidemark"

// changedSubscribers returns the participants who have become subscribers of a channel by a written plan, or who have
// ceased to be. Gateways must judge again what they push to those users.
func (t *transition) changedSubscribers(p *participantPlan) (users []tidemark.Principal, err error) {
	if t.batch.Level() < LevelViews {
		return nil, nil
	}
	edited := map[tidemark.Principal]bool{}
	for i := range p.edits {
		before, after := &p.edits[i].before, &p.edits[i].after
		edited[after.User] = true
		stays := before.Role != 0 && after.Role != 0
		if stays && p.before.IsSubscriber(before.Role) != p.after.IsSubscriber(after.Role) {
			users = append(users, after.User)
		}
	}
	if p.before.WithoutFanOut == p.after.WithoutFanOut {
		return users, nil
	}
	// With fan-out on either side, only this command's joins can exceed the limit of a set.
	all, err := t.batch.Participants(&p.head, rule3Recipients+rule13ParticipantChanges)
	for i := range all {
		if all[i].Role == tidemark.Reader && !edited[all[i].User] {
			users = append(users, all[i].User)
		}
	}
	return users, err
}

// skipReceipts keeps a participant from counting as a reader of the history that its join has marked as read, or that
// it gets only after its marks may have passed it.
func (t *transition) skipReceipts(head *tidemark.Head, edit *participantEdit) error {
	switch {
	case t.batch.Level() < LevelViews:
	case edit.markRead:
		return t.batch.SkipReceipts(head, edit.after.User, head.Last)
	case edit.after.First < edit.before.First:
		return t.batch.SkipReceipts(head, edit.after.User, edit.before.First-1)
	}
	return nil
}
