package workload

import (
	"context"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/jepsen/history"
)

const (
	groups = 2
	// membersOfGroup are how many inboxes a group has; half of them are also those of the next.
	membersOfGroup = 6
	// listedInbox is delivered to by some appends, by its name.
	listedInbox = "inbox/listed"
)

// Groups are the timelines that are fanned out.
func Groups() []string { return numbered("group/", groups) }

// inboxesOf are the inboxes of the recipient set of the group with the number, from 0 on.
func inboxesOf(group int) (inboxes []string) {
	for i := range membersOfGroup {
		inboxes = append(inboxes, fmt.Sprintf("inbox/%d", group*membersOfGroup/2+i+1))
	}
	return inboxes
}

// Inboxes are all inboxes that anything may have been delivered to.
func Inboxes() []string {
	inboxes := []string{listedInbox}
	for i := range groups {
		inboxes = append(inboxes, inboxesOf(i)...)
	}
	slices.Sort(inboxes)
	return slices.Compact(inboxes)
}

// fanouts appends to groups, and so to the inboxes of their members, and reads inboxes.
// The recipient set of a group is what it will be before anything is appended, so that
// each message has to be in each inbox of it.
func fanouts(ctx context.Context, t *Thread) {
	ready := make([]bool, groups)
	for t.pause(ctx) {
		t.enterAny(anyDoor)
		group := t.rand.IntN(groups)
		switch {
		case !ready[group]:
			ready[group] = t.setRecipients(ctx, group)
		case t.chance(0.6):
			t.fanOut(ctx, group)
		default:
			t.readInbox(ctx, t.oneOf(Inboxes()), t.level())
		}
	}
}

// setRecipients gives a group its set; whoever comes later finds it there.
func (t *Thread) setRecipients(ctx context.Context, group int) bool {
	ctx, cancel := context.WithTimeout(ctx, t.Patience)
	defer cancel()
	change := tidemark.RecipientChange{Replace: true}
	for _, inbox := range inboxesOf(group) {
		change.Add = append(change.Add, tidemark.TimelineID(inbox))
	}
	_, err := t.door.SDK.SetRecipients(ctx, tidemark.TimelineID(Groups()[group]), change)
	return err == nil
}

// fanOut appends one message, and asks again with the same draft if it does not know.
func (t *Thread) fanOut(ctx context.Context, group int) {
	draft := t.draft(Groups()[group])
	inboxes := inboxesOf(group)
	options := []client.AppendOption{client.FanOut(), client.AdvanceSenderCursor()}
	if t.chance(0.3) {
		options = append(options, client.FanOutTo(listedInbox))
		inboxes = append(inboxes, listedInbox)
	}
	op := history.Operation{Kind: history.KindFanOut, Inboxes: inboxes}
	outcome := t.appendAs(ctx, op, draft, options...)
	if outcome == history.Unknown {
		outcome = t.appendAs(ctx, op, draft, options...)
	}
	if outcome == history.OK {
		t.Board.sent(draft)
	}
}

// readInbox reads the end of an inbox.
func (t *Thread) readInbox(ctx context.Context, inbox, level string) {
	t.readAs(ctx, history.Operation{
		Kind: history.KindInbox, Level: level, Timeline: inbox,
		Start: history.Newest, Direction: history.Backward, Limit: maxPage,
	}, client.Newest(maxPage))
}
