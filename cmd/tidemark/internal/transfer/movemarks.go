package transfer

import (
	"context"
	"fmt"
	"slices"

	"tidemark"
)

// marksRead reports whether there is a history without dialogs, and none that was appended like new messages.
func (t *movedTimeline) marksRead() bool {
	return !t.hasDialogs && t.last > 0 && (t.keepsTimes || t.ours == 0)
}

// noteMarks notes that each participant has read the imported history. If the stage has members, so has each one who
// joined after the last message: the history may have come with an earlier import.
func (t *movedTimeline) noteMarks(ctx context.Context) error {
	foreign := t.staysForeign() || t.members > 0 && t.followsLive()
	if !t.marksRead() || t.unchanged() || foreign || t.members == 0 && t.found.Participants == 0 {
		return nil
	}
	readers := map[tidemark.SeqID][]tidemark.Principal{}
	for p, err := range t.c.Participants(ctx, t.id) {
		if err != nil {
			return err
		}
		if read := t.readBy(&p); read >= max(p.First, 1) && !t.caughtUp[p.User] {
			readers[read] = append(readers[read], p.User)
		}
		t.Progress(0)
	}
	for read, users := range readers {
		for some := range slices.Chunk(users, tidemark.MaxListItems) {
			if err := t.c.ImportMarks(ctx, t.id, read, some...); err != nil {
				return fmt.Errorf("mark the history as read: %w", err)
			}
			t.Progress(0)
		}
	}
	return nil
}

// readBy returns how far a participant has read. A late message may follow live ones, which must stay unread. Only a
// survey finds those.
func (t *movedTimeline) readBy(p *tidemark.Participant) tidemark.SeqID {
	switch {
	case t.members > 0 && p.JoinedTime.Go().After(t.lastTime):
		return t.last
	case t.was.liveMessage > 0 && t.Update:
		return min(t.ours, t.was.liveMessage-1)
	case t.firstLate > 0 && !t.Update && !t.extended:
		return min(t.ours, t.firstLate-1)
	}
	return t.ours
}
