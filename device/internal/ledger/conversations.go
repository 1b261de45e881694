package ledger

import (
	"maps"
	"slices"
	"strings"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// The inbox refers to messages of conversations and to pushes alike. The former arrive in their conversation, and the
// inbox stores no content of them. The latter arrive in the inbox.

// pushes is the timeline in which gateways keep pushes by default. The device never asks what it is.
const pushes = "push"

// sources is what one connection has learnt about the timelines that inbox entries refer to.
type sources struct {
	// hasDialog has the cluster's answers, and unknown the timelines that wait for one.
	hasDialog, unknown map[string]bool
}

func newSources() sources { return sources{map[string]bool{}, map[string]bool{}} }

// IsConversation reports whether a timeline's messages are taken out of the inbox: the user has or has had a dialog
// there, or the id begins with Config.Conversations.
func (l *Ledger) IsConversation(id string) bool {
	if strings.HasPrefix(id, l.Config.Conversations) || l.sources.hasDialog[id] {
		return true
	}
	t := l.Timelines[id]
	return t != nil && (t.Conversation || t.Dialog.Exists || t.Listed || t.Role != "" || t.Left) && l.MayHaveDialog(id)
}

// RefersToConversation reports whether an entry is an inbox's reference to a conversation.
func (l *Ledger) RefersToConversation(m *pb.Message) bool {
	return m.GetSource() != nil && l.IsConversation(m.GetSource().GetTimeline())
}

// AwaitsSource reports whether only the cluster can tell if an entry is a push. UnknownSources then has its source.
// An entry about a participation answers that too, even if the user has since been removed and has no cursor.
func (l *Ledger) AwaitsSource(m *pb.Message) bool {
	if id := m.GetAttributes()["timeline"]; l.IsParticipation(m) && l.MayHaveDialog(id) && id != "" {
		l.SetSource(id, true)
	}
	id := m.GetSource().GetTimeline()
	_, answered := l.sources.hasDialog[id]
	if id == "" || id == pushes || answered || !l.MayHaveDialog(id) || l.IsConversation(id) {
		return false
	}
	l.sources.unknown[id] = true
	return true
}

// UnknownSources returns the sorted ids of the timelines that need a call of SetSource.
func (l *Ledger) UnknownSources() []string { return slices.Sorted(maps.Keys(l.sources.unknown)) }

// SetSource notes for this connection whether the user has or has had a dialog in a timeline.
func (l *Ledger) SetSource(id string, hasDialog bool) {
	delete(l.sources.unknown, id)
	l.sources.hasDialog[id] = hasDialog || l.sources.hasDialog[id]
}

// ReviewConversations marks the timelines that have turned out to be conversations. It removes the content of their
// messages from the inboxes, because no Clear or redaction would reach those copies.
func (l *Ledger) ReviewConversations() {
	found := map[string]bool{}
	for _, id := range append(l.Touched(), l.unreviewed...) {
		if t := l.Timelines[id]; t != nil && l.lacksMark(t) {
			l.Change(id).Conversation, found[id] = true, true
		}
	}
	l.unreviewed = nil
	for _, inbox := range []*Timeline{l.Timelines[l.Inbox()], l.Timelines[l.deviceInbox()]} {
		if inbox == nil || len(found) == 0 {
			continue
		}
		l.Walk(inbox, 1, func(m *pb.Message) bool {
			if found[m.GetSource().GetTimeline()] {
				l.Put(l.Change(inbox.ID), record.WithContent(m, nil))
			}
			return true
		})
	}
}

func (l *Ledger) lacksMark(t *Timeline) bool {
	return !t.Conversation && !strings.HasPrefix(t.ID, l.Config.Conversations) && l.IsConversation(t.ID)
}
