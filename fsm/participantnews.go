package fsm

import (
	"fmt"
	"slices"
	"strings"

	"tidemark"
)

// A change of participants is told in two places. The user's inbox tells its devices, in order with its messages,
// however long they are offline. The removal trail tells gateways, before any message that follows the change.

// tell appends a message of tidemark.ParticipationType to the inbox of a user.
func (t *transition) tell(p *tidemark.Participant, event string, more ...tidemark.Attribute) error {
	attributes := append(tidemark.Attributes{{Key: "event", Value: event}}, more...)
	if p.Role != 0 {
		attributes = append(attributes,
			tidemark.Attribute{Key: "first_seq_id", Value: p.First.String()},
			tidemark.Attribute{Key: "role", Value: p.Role.String()})
	}
	attributes = append(attributes,
		tidemark.Attribute{Key: tidemark.SilentAttribute},
		tidemark.Attribute{Key: "timeline", Value: string(p.Timeline)})
	slices.SortFunc(attributes, func(a, b tidemark.Attribute) int { return strings.Compare(a.Key, b.Key) })
	t.delivered += 2 // the message and the participant's records
	return t.appendNews(&tidemark.Draft{
		Timeline: tidemark.InboxOf(p.User), Type: tidemark.ParticipationType, Attributes: attributes,
	})
}

// appendNews appends a valid draft without an id and a client time. It gives it an id that is not taken.
func (t *transition) appendNews(d *tidemark.Draft) error {
	head, exists, err := t.batch.Head(d.Timeline)
	if err != nil {
		return err
	}
	d.ClientTime = tidemark.NoTime
	if d.ID, err = t.freeID(&head, exists); err != nil {
		return err
	}
	_, err = t.execute(&Append{Draft: *d}, &head, exists, &verdict{})
	return err
}

// freeID returns a message id for an entry that the cluster writes by itself. The ids of a timeline rise, which spares
// the lookup. Somebody who may append there can have taken one.
func (t *transition) freeID(head *tidemark.Head, exists bool) (tidemark.MessageID, error) {
	for n := head.Last; ; n++ {
		id := tidemark.MessageID(fmt.Sprintf("~%011x.%x", t.index, uint64(n)))
		if !exists {
			return id, nil
		}
		if _, taken, err := t.batch.Lookup(head.Number, id); err != nil || !taken {
			return id, err
		}
	}
}

// recordRemovals adds users to the removal trail who have left a timeline, or have got more of its history.
func (t *transition) recordRemovals(id tidemark.TimelineID, users []tidemark.Principal) error {
	for some := range slices.Chunk(users, rule13ParticipantChanges) { // so many fit into a payload
		var lines strings.Builder
		for _, user := range some {
			lines.WriteString(string(user) + "\n")
		}
		if err := t.recordRemoval(id, tidemark.RemovalOfUsers, []byte(lines.String())); err != nil {
			return err
		}
	}
	return nil
}

// announceViews has the gateways judge all subscriptions again when a cluster with participants reaches LevelViews, as
// they do for any type of removal that they do not know. Below that level no node tells them who is a subscriber.
func (t *transition) announceViews(before, after uint32) error {
	if before < LevelParticipants || before >= LevelViews || after < LevelViews {
		return nil
	}
	return t.recordRemoval("", "views", nil)
}

// recordRemoval appends to the removal trail, and trims it. Without an audit trail there are no grants, and so
// nobody can lose access.
func (t *transition) recordRemoval(id tidemark.TimelineID, kind string, payload []byte) error {
	if _, secure, err := t.batch.Head(tidemark.AuditTrail); err != nil || !secure {
		return err
	}
	err := t.appendNews(&tidemark.Draft{
		Timeline: tidemark.RemovalTrail, Type: kind, Payload: payload,
		Attributes: tidemark.Attributes{{Key: "timeline", Value: string(id)}},
	})
	if err != nil {
		return err
	}
	trail, _, err := t.batch.Head(tidemark.RemovalTrail)
	if err == nil && trail.Entries() >= rule13Removals+rule4TrimMessages {
		_, err = t.trim(&Trim{Timeline: trail.Timeline, First: trail.First + rule4TrimMessages})
	}
	return err
}

// participantsToDismiss returns the participants of a timeline that is to be deleted, and the former ones, whose
// devices no redaction could reach afterwards. It returns a refusal if there are more than one command can tell.
func (t *transition) participantsToDismiss(head *tidemark.Head) ([]tidemark.Participant, error) {
	c, err := t.batch.Conversation(head.Number)
	if err != nil || c.Version == 0 {
		return nil, err
	}
	if c.Count > rule3Recipients {
		return nil, invalid("timeline",
			"has %d participants; a deletion tells at most %d: remove the others first", c.Count, rule3Recipients)
	}
	present, err := t.batch.Participants(head, rule3Recipients)
	if err != nil {
		return nil, err
	}
	former, err := t.formerUsers(head)
	return append(present, former...), err
}

// dismiss tells the participants of a timeline, and the gateways, that it was deleted.
func (t *transition) dismiss(participants []tidemark.Participant) error {
	if len(participants) == 0 {
		return nil
	}
	id := participants[0].Timeline
	users := make([]tidemark.Principal, len(participants))
	for i := range participants {
		users[i] = participants[i].User
		if err := t.tell(&tidemark.Participant{Timeline: id, User: users[i]}, tidemark.EventDeleted); err != nil {
			return err
		}
	}
	return t.recordRemovals(id, users)
}
