package transfer

import (
	"context"
	"errors"
	"sync"

	"tidemark"
	"tidemark/client"
)

// maxInboxEntries bounds what an import reads of one inbox.
const maxInboxEntries = 100_000

// departures is what a user's inbox says of the conversations that the user has left.
type departures struct {
	mu sync.Mutex
	// events has tidemark.EventRemoved or EventDeleted for each such timeline, up to the SeqID read of the inbox.
	events map[tidemark.TimelineID]string
	read   tidemark.SeqID
	// looked says that the inbox was read once, and partial that it may have had further events.
	looked, partial bool
}

// departure returns the event with which a user has last left a timeline, or "". Unless certain is true, the inbox may
// have lost such an event. Without fresh, the answer may be as old as the import.
func (p *past) departure(
	ctx context.Context, user tidemark.Principal, id tidemark.TimelineID, fresh bool,
) (event string, certain bool, err error) {
	p.mu.Lock()
	d := p.inboxes[user]
	if d == nil {
		d = &departures{events: map[tidemark.TimelineID]string{}}
		p.inboxes[user] = d
	}
	p.mu.Unlock()
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.looked || fresh && !d.partial {
		if err := d.readOn(ctx, p, tidemark.InboxOf(user)); err != nil {
			return "", false, err
		}
		d.looked = true
	}
	return d.events[id], !d.partial, nil
}

func (d *departures) readOn(ctx context.Context, p *past, inbox tidemark.TimelineID) error {
	for entries := 0; entries < maxInboxEntries; {
		page, err := p.c.Read(ctx, inbox, client.From(d.read+1), client.Limit(historyMessages), client.Linearizable())
		switch {
		case errors.Is(err, tidemark.ErrTimelineNotFound):
			d.partial = !p.of(inbox).known
			return nil
		case errors.Is(err, tidemark.ErrPermissionDenied), errors.Is(err, tidemark.ErrArchiveDamaged):
			d.partial = true
			return nil
		case err != nil:
			return err
		}
		d.partial = d.partial || page.Timeline.First > d.read+1
		for i := range page.Messages {
			m := &page.Messages[i]
			event := m.Attributes["event"]
			left := event == tidemark.EventRemoved || event == tidemark.EventDeleted
			if left && m.Type == tidemark.ParticipationType {
				d.events[tidemark.TimelineID(m.Attributes["timeline"])] = event
			}
			d.read = m.SeqID
		}
		entries += len(page.Messages)
		p.progress()
		if !page.More || len(page.Messages) == 0 {
			return nil
		}
	}
	d.partial = true
	return nil
}
