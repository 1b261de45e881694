package hooks

import (
	"context"
	"errors"
	"strings"

	"tidemark"
	"tidemark/client"
)

const (
	// settingsPrefix and a user's name are the timeline of the device layer's Set: the type of a message names a
	// setting, and its payload is the value.
	settingsPrefix = "settings/"
	// mutePrefix and a timeline name the setting that mutes it.
	mutePrefix = "mute/"
	// maxSettings and maxSettingsBytes bound what one user can make the server read.
	maxSettings, maxSettingsBytes = 10_000, 4 << 20
)

// mutedBy returns which timelines a user has muted.
func (s *Server) mutedBy(ctx context.Context, user string) (map[tidemark.TimelineID]bool, error) {
	muted := map[tidemark.TimelineID]bool{}
	size := 0
	for m, err := range s.cluster.Messages(ctx, tidemark.TimelineID(settingsPrefix+user), client.Newest(maxSettings)) {
		// What one user lacks must not stop the events of all.
		if isGone(err) || isDamaged(err) || errors.Is(err, tidemark.ErrPermissionDenied) {
			break
		}
		if err != nil {
			return nil, err
		}
		name, mutes := strings.CutPrefix(m.Type, mutePrefix)
		if _, known := muted[tidemark.TimelineID(name)]; mutes && !known && m.Revises == nil {
			muted[tidemark.TimelineID(name)] = string(m.Payload) == "true"
		}
		if size += len(m.Payload); size > maxSettingsBytes {
			break
		}
	}
	return muted, nil
}

// unreadCounts are those of a user, as seen from one conversation.
type unreadCounts struct {
	unread, badge uint64
	// floor is the first message that the user has not cleared.
	floor tidemark.SeqID
}

// countUnread goes through the user's list of conversations.
func (s *Server) countUnread(
	ctx context.Context, p place, muted map[tidemark.TimelineID]bool,
) (counts unreadCounts, err error) {
	user, _ := p.owner()
	for c, err := range s.cluster.ReaderCursors(ctx, tidemark.ReaderID(user)) {
		if err != nil {
			return counts, err
		}
		if c.Timeline == p.Timeline {
			counts.unread = c.Unread
			counts.floor = c.Floor
		}
		id := string(c.Timeline)
		isConversation := !strings.HasPrefix(id, tidemark.InboxPrefix) && !strings.HasPrefix(id, settingsPrefix)
		if isConversation && strings.HasPrefix(id, s.options.Prefix) && !muted[c.Timeline] {
			counts.badge += c.Unread
		}
	}
	return counts, nil
}

func (c unreadCounts) addTo(e *Event) {
	e.Unread = &c.unread
	e.Badge = &c.badge
}
