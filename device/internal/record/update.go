package record

import (
	"cmp"
	"maps"

	"tidemark"
)

// DialogUpdate changes the user's settings in a conversation. A field that is nil changes nothing.
type DialogUpdate struct {
	Muted *bool `json:"muted,omitempty"`
	// MutedUntilMillis goes with a Muted that is true. It is the end of the mute since 1970, or 0 for none.
	MutedUntilMillis int64 `json:"muted_until_millis,omitempty"`
	Pinned           *bool `json:"pinned,omitempty"`
	MarkedUnread     *bool `json:"marked_unread,omitempty"`
	// Attributes are set key by key. An empty value removes its key. A dialog has at most 1,024 bytes of them.
	Attributes map[string]string `json:"attributes,omitempty"`
	// NotificationLevel goes with a Muted that is true, and is tidemark.NotifyMentions by default.
	// tidemark.NotifyEverything goes with one that is false.
	NotificationLevel tidemark.NotificationLevel `json:"notification_level,omitempty"`
}

// IsZero reports whether the update changes nothing.
func (u DialogUpdate) IsZero() bool {
	return u.Muted == nil && u.Pinned == nil && u.MarkedUnread == nil && len(u.Attributes) == 0
}

// Combined returns the update that does what u and a later one do. It shares no memory with the later one.
func Combined(u DialogUpdate, later DialogUpdate) DialogUpdate {
	if later.Muted != nil {
		u.Muted, u.MutedUntilMillis = new(*later.Muted), later.MutedUntilMillis
		u.NotificationLevel = BeyondMute(later.NotificationLevel)
	}
	if later.Pinned != nil {
		u.Pinned = new(*later.Pinned)
	}
	if later.MarkedUnread != nil {
		u.MarkedUnread = new(*later.MarkedUnread)
	}
	u.Attributes = Merged(u.Attributes, later.Attributes, func(_, _ string) bool { return false })
	return u
}

// Remaining returns what is left of an update after another one was sent.
func Remaining(u DialogUpdate, sent DialogUpdate) DialogUpdate {
	same := func(a, b *bool) bool { return a != nil && b != nil && *a == *b }
	if same(u.Muted, sent.Muted) && u.MutedUntilMillis == sent.MutedUntilMillis &&
		u.NotificationLevel == sent.NotificationLevel {
		u.Muted, u.MutedUntilMillis, u.NotificationLevel = nil, 0, 0
	}
	if same(u.Pinned, sent.Pinned) {
		u.Pinned = nil
	}
	if same(u.MarkedUnread, sent.MarkedUnread) {
		u.MarkedUnread = nil
	}
	wasSent := func(key, value string) bool { return hasPair(sent.Attributes, key, value) }
	u.Attributes = Merged(u.Attributes, nil, wasSent)
	return u
}

// Updated returns a dialog after an update.
func Updated(d Dialog, u DialogUpdate) Dialog {
	if u.Muted != nil {
		d.Muted, d.MutedUntilMillis, d.NotificationLevel = *u.Muted, u.MutedUntilMillis, u.NotificationLevel
		d.Timed = false
	}
	d.Pinned = *cmp.Or(u.Pinned, &d.Pinned)
	d.MarkedUnread = *cmp.Or(u.MarkedUnread, &d.MarkedUnread)
	if len(u.Attributes) > 0 {
		d.Attributes = Merged(d.Attributes, u.Attributes, func(key, _ string) bool {
			return hasPair(u.Attributes, key, "")
		})
	}
	return d
}

// SameSettings reports whether two dialogs are equal in all that an update can change.
func SameSettings(a, b Dialog) bool {
	return a.Muted == b.Muted && a.MutedUntilMillis == b.MutedUntilMillis && a.Pinned == b.Pinned &&
		a.NotificationLevel == b.NotificationLevel && a.MarkedUnread == b.MarkedUnread &&
		maps.Equal(a.Attributes, b.Attributes)
}

// Changes are those of the user in one conversation that could undo later ones.
type Changes struct {
	Settings DialogUpdate `json:"settings,omitzero"`
	Follows  []Following  `json:"follows,omitempty"`
	// UnreadFrom is the SeqId before which the read mark is moved back, or 0.
	UnreadFrom uint64 `json:"unread_from,omitempty"`
}

// IsZero reports whether there are none.
func (c Changes) IsZero() bool {
	return c.Settings.IsZero() && len(c.Follows) == 0 && c.UnreadFrom == 0
}

func hasPair(attributes map[string]string, key, value string) bool {
	found, has := attributes[key]
	return has && found == value
}

// Merged returns a new map with the pairs of two others that are not dropped, or nil if there are none.
func Merged(earlier, later map[string]string, dropped func(key, value string) bool) map[string]string {
	all := map[string]string{}
	maps.Copy(all, earlier)
	maps.Copy(all, later)
	maps.DeleteFunc(all, dropped)
	if len(all) == 0 {
		return nil
	}
	return all
}

// MuteOf returns the update that a setting's payload stands for.
func MuteOf(payload []byte) DialogUpdate { return DialogUpdate{Muted: new(string(payload) == "true")} }

// BeyondMute returns a level that says more than Muted does, or else 0. Only these are stored and sent.
func BeyondMute(level tidemark.NotificationLevel) tidemark.NotificationLevel {
	if level > tidemark.NotifyMentions {
		return level
	}
	return 0
}

// ChangedSettings returns the part of an update that names settings in which two dialogs differ, and the number of
// other settings in which they differ. That leaves out the end of a timed mute or of a reminder, which needs no update.
func ChangedSettings(a, b Dialog, u DialogUpdate) (named DialogUpdate, others uint64) {
	note := func(differs, ends bool, given *bool) *bool {
		if !differs {
			return nil
		}
		if given == nil && !ends {
			others++
		}
		return given
	}
	named = u
	named.Muted = note(a.Muted != b.Muted || a.MutedUntilMillis != b.MutedUntilMillis ||
		a.NotificationLevel != b.NotificationLevel, a.MutedUntilMillis > 0 && !b.Muted, u.Muted)
	named.Pinned = note(a.Pinned != b.Pinned, false, u.Pinned)
	named.MarkedUnread = note(a.MarkedUnread != b.MarkedUnread, a.MarkedUnread, u.MarkedUnread)
	same := func(key, _ string) bool { return a.Attributes[key] == b.Attributes[key] }
	named.Attributes = Merged(u.Attributes, nil, same)
	for key := range Merged(a.Attributes, b.Attributes, same) {
		if _, given := u.Attributes[key]; !given {
			others++
		}
	}
	return named, others
}
