package fsm

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/api/coder"
	"tidemark/internal/raftlog"
)

const (
	rule20Blocks, rule20BlockChanges = 1000, 100

	_ uint = rule20Blocks - tidemark.MaxBlocks
	_ uint = rule20BlockChanges - tidemark.MaxBlockChanges
)

// ErrNotAccepted refuses what a block stops. It does not say that there is one.
var ErrNotAccepted = fmt.Errorf("%w: this cannot be delivered", tidemark.ErrPermissionDenied)

// UpdateBlocks blocks and unblocks users for one user. It needs LevelBlocks. Its result is an AckResult that has at
// most an error.
type UpdateBlocks struct {
	User tidemark.Principal
	tidemark.BlockChange
}

// Encode returns the command for AppendEntry.
func (u UpdateBlocks) Encode() []byte {
	return encode(&command{kind: kindUpdateBlocks, updateBlocks: &u})
}

func (u *UpdateBlocks) fields(c *coder.Coder) {
	coder.Text(c, 1, &u.User)
	coder.Texts(c, 2, &u.Block)
	coder.Texts(c, 3, &u.Unblock)
}

// blocking changes blocks, and judges by them.
type blocking struct{ *transition }

func (t blocking) update(c *UpdateBlocks) (AckResult, error) {
	if err := t.check(c); err != nil {
		return AckResult{}, err
	}
	count, written, err := t.batch.Blocks().Change(c.User, &c.BlockChange, rule20Blocks)
	if count > rule20Blocks {
		return AckResult{}, invalid("block", "would make %d blocked users; limit is %d users", count, rule20Blocks)
	}
	t.delivered += written / deliveredBytes
	return AckResult{}, err
}

func (t blocking) check(c *UpdateBlocks) error {
	switch n := len(c.Block) + len(c.Unblock); {
	case t.batch.Level() < LevelBlocks:
		return refusef("%w: blocks need feature level %d", tidemark.ErrUpgradeIncomplete, LevelBlocks)
	case n > rule20BlockChanges:
		return invalid("block", "and unblock have %d users; limit is %d users", n, rule20BlockChanges)
	case slices.Contains(c.Block, c.User):
		return invalid("block", "has the user itself")
	}
	for _, user := range c.Block {
		if err := checkName(string(user), rule9NameBytes, whole, "block"); err != nil {
			return err
		}
	}
	return checkName(string(c.User), rule9NameBytes, whole, "user")
}

// closes reports whether a timeline is the inbox of a user who has blocked a sender, or that of one of its devices.
func (t blocking) closes(inbox tidemark.TimelineID, sender string) (bool, error) {
	owner, isInbox := strings.CutPrefix(string(inbox), tidemark.InboxPrefix)
	owner, _, _ = strings.Cut(owner, "/")
	if !isInbox || sender == "" || owner == tidemark.UserOf(sender) {
		return false, nil
	}
	return t.batch.Blocks().Has(tidemark.Principal(owner), sender)
}

// open returns those of the inboxes that take a sender's messages. It does not modify its argument.
func (t blocking) open(inboxes []tidemark.TimelineID, sender string) ([]tidemark.TimelineID, error) {
	open := inboxes
	for i, inbox := range slices.Backward(inboxes) {
		closed, err := t.closes(inbox, sender)
		if err != nil {
			return nil, err
		}
		if !closed {
			continue
		}
		if len(open) == len(inboxes) {
			open = slices.Clone(inboxes)
		}
		open = slices.Delete(open, i, i+1)
	}
	return open, nil
}

// judgeText is for an append or an edit. The head is zero if the timeline does not exist.
func (t blocking) judgeText(head *tidemark.Head, d *tidemark.Draft) error {
	c, err := t.batch.Dialogs().Conversation(d.Timeline)
	if err != nil {
		return err
	}
	if !c.Direct {
		return t.judgeInboxes(d, d.Timeline)
	}
	if !c.WithoutFanOut { // the set is in memory
		set, err := t.batch.Recipients(head.Number)
		if err != nil {
			return err
		}
		if len(set.Inboxes) == int(c.Count) {
			return t.judgeInboxes(d, set.Inboxes...)
		}
	}
	participants, err := t.batch.Participants(head, int(c.Count))
	for i := 0; i < len(participants) && err == nil; i++ {
		err = t.judgeInboxes(d, tidemark.InboxOf(participants[i].User))
	}
	return err
}

func (t blocking) judgeInboxes(d *tidemark.Draft, inboxes ...tidemark.TimelineID) error {
	for _, inbox := range inboxes {
		if closed, err := t.closes(inbox, d.Sender); err != nil {
			return err
		} else if closed {
			return refuseIn(d.Timeline, ErrNotAccepted)
		}
	}
	return nil
}

// judgeJoins returns a refusal if a new participant has blocked who adds it, or the sender of the first message
// that it would get in a direct conversation. A change for a user that adds and removes nobody counts as its message.
func (t blocking) judgeJoins(c *SetParticipants, p *participantPlan) error {
	if by := c.Change.AddedBy; by != "" && len(c.Change.Add)+len(c.Change.Remove) == 0 {
		return t.judgeText(&p.head, &tidemark.Draft{Timeline: c.Timeline, Sender: string(by)})
	}
	others := []string{string(c.Change.AddedBy), string(c.Actor)}
	if p.after.Direct && c.Message != nil {
		others = append(others, c.Message.Draft.Sender)
	}
	for i := range p.edits {
		if p.edits[i].before.Role != 0 {
			continue
		}
		user := p.edits[i].after.User
		for _, other := range others {
			if closed, err := t.closes(tidemark.InboxOf(user), other); err != nil {
				return err
			} else if closed {
				return refusef("add %q: %w", user, ErrNotAccepted)
			}
		}
	}
	return nil
}

// blocks counts the bytes of the whole set, which the command writes again. Its names join those of later changes.
func (s scale) blocks(c *UpdateBlocks) (raftlog.Load, error) {
	added := 0
	for _, user := range c.Block {
		added += len(user) + binary.MaxVarintLen16
	}
	stored, err := s.store.BlockBytes(c.User)
	return raftlog.Load{
		Weight: 1 + dialogWrites + (stored+added)/deliveredBytes, Timeline: tidemark.TimelineID(c.User),
		Joins: (added + deliveredBytes - 1) / deliveredBytes, Reach: 1, Growth: freesIf(added == 0, raftlog.Adds),
	}, err
}
