package transfer

import (
	"cmp"
	"context"
	"errors"
	"math"
	"strconv"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/settings"
	"tidemark/internal/api/wire"
)

// versionAttribute of a timeline has the version of the participants that an import has left. While that is their
// version, only imports have changed them.
const versionAttribute = "tidemark.import.version"

// prunedAttribute of a timeline says that an import has removed participants, whom an older export must not add again.
const prunedAttribute = "tidemark.import.pruned"

// deletionWitnesses is how many members are asked whether a timeline without messages was deleted. A deletion tells
// all participants.
const deletionWitnesses = 3

// membership applies the participants of a file to one timeline.
//
// While only imports have changed the participants, the file decides. After any other change the cluster does: the
// import then changes no role and no setting, and adds only users whose inboxes show that they have never left.
type membership struct {
	*past
	id tidemark.TimelineID
	// private says that the timeline is a chat of two users at most. load sets it if the timeline says so.
	private bool
	// doubtful says that the timeline may be another conversation than that of the file.
	doubtful bool
	// foreign says that the file does not decide even if only imports have changed the participants.
	foreign bool
	// declined says that a join of the file was left out.
	declined bool

	// The rest is set by load.
	loaded       bool
	conversation tidemark.Conversation
	present      map[tidemark.Principal]tidemark.Participant
	// absent says that there is no such timeline.
	absent bool
	// ours says that the file decides, and complete that nobody has ever left.
	ours, complete bool
}

func (m *membership) load(ctx context.Context) error {
	if err := m.lookAt(ctx, m.id); err != nil {
		return err
	}
	head, err := m.c.Timeline(ctx, m.id, client.Linearizable())
	m.absent = errors.Is(err, tidemark.ErrTimelineNotFound)
	if err != nil && !m.absent && !errors.Is(err, tidemark.ErrPermissionDenied) {
		return err
	}
	m.conversation = tidemark.Conversation{}
	if !m.absent {
		m.conversation, err = m.c.Conversation(ctx, m.id, client.Linearizable())
		if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
			return err
		}
	}
	m.present = map[tidemark.Principal]tidemark.Participant{}
	if m.conversation.Count > 0 {
		for p, err := range m.c.Participants(ctx, m.id, client.Linearizable()) {
			if err != nil {
				return err
			}
			m.present[p.User] = p
			m.progress()
		}
	}
	// A deletion resets the version, and a timeline that was created again looks like a trimmed one.
	was := m.of(m.id)
	original := !was.deleted && (was.first <= 1 || !wasTrimmed(&head))
	version := m.conversation.Version
	m.ours = head.Attributes[versionAttribute] == strconv.FormatUint(version, 10) || version == 0 && original
	m.complete = m.ours && head.Attributes[prunedAttribute] == "" || version == 1 && original
	m.private = m.private || sourceOf(&head).Private()
	m.loaded = true
	return nil
}

// apply makes the part of a change that the cluster has not decided against, and returns the users who have joined.
// The change must remove nobody.
func (m *membership) apply(ctx context.Context, change tidemark.ParticipantChange) (joined []tidemark.Join, err error) {
	if !m.loaded {
		if err := m.load(ctx); err != nil {
			return nil, err
		}
	}
	if m.foreign {
		m.ours, m.complete = false, false
	}
	if err := m.refuseDeleted(ctx, change.Add); err != nil {
		return nil, err
	}
	if change.Add, joined, err = m.sift(ctx, change.Add); err != nil {
		return nil, err
	}
	above := *cmp.Or(change.ChannelAbove, &m.conversation.ChannelAbove)
	if m.conversation.WithoutFanOut && above != 0 && m.conversation.Count > above {
		change.FanOut = nil // The group has become a channel, perhaps by an earlier import, and cannot turn back.
	}
	m.siftSettings(&change)
	if len(change.Add) == 0 && !hasSettings(&change) {
		return nil, nil
	}
	return joined, m.send(ctx, change)
}

// send makes a change, and records that an import has made it.
func (m *membership) send(ctx context.Context, change tidemark.ParticipantChange) error {
	set, err := m.c.SetParticipants(wire.WithWholeEdit(ctx), m.id, change) // a file has both limits of reactions
	if err != nil {
		return err
	}
	for _, user := range change.Remove {
		delete(m.present, user)
	}
	for _, join := range change.Add {
		p := m.present[join.User]
		p.Role = cmp.Or(join.Role, p.Role, tidemark.Writer)
		p.First = cmp.Or(join.First, p.First, math.MaxInt64)
		m.present[join.User] = p
	}
	m.loaded = set.Version == m.conversation.Version+1 // Otherwise somebody else has changed them meanwhile.
	m.conversation = set.Conversation
	m.absent = false
	if m.loaded && m.ours {
		_, err = m.c.UpdateTimeline(ctx, m.id, map[string]string{versionAttribute: strconv.FormatUint(set.Version, 10)})
	}
	if errors.Is(err, tidemark.ErrInvalid) {
		err = nil // The attributes are full. Later imports take this change for one of the cluster.
	}
	return err
}

func hasSettings(change *tidemark.ParticipantChange) bool { return settings.AnyNamed(change) }

// refuseDeleted returns errDeleted if the joins would create a deleted timeline again.
func (m *membership) refuseDeleted(ctx context.Context, joins []tidemark.Join) error {
	switch {
	case !m.absent || m.overrule:
		return nil
	case m.of(m.id).deleted:
		return errDeleted
	}
	// A timeline that never had a message leaves no SeqID behind.
	for _, join := range joins[:min(len(joins), deletionWitnesses)] {
		if err := m.lookAtUsers(ctx, []string{string(join.User)}); err != nil {
			return err
		}
		event, _, err := m.departure(ctx, join.User, m.id, false)
		if err != nil {
			return err
		}
		if event != "" {
			return errDeleted
		}
	}
	return nil
}

// sift returns the joins to send, and those of them whose users are no participants yet.
func (m *membership) sift(ctx context.Context, joins []tidemark.Join) (send, joining []tidemark.Join, err error) {
	var users []string
	for _, join := range joins {
		if _, present := m.present[join.User]; !present {
			users = append(users, string(join.User))
		}
	}
	if err := m.lookAtUsers(ctx, users); err != nil {
		return nil, nil, err
	}
	for _, join := range joins {
		p, present := m.present[join.User]
		differs := join.Role != 0 && join.Role != p.Role || join.First != 0 && join.First < p.First
		switch {
		case present && !differs:
		case present && (m.ours || m.overrule):
			send = append(send, join)
		case present:
			m.declined = true
			m.leaveOut("roles and histories of participants, which the cluster has changed")
			m.warnf("%s stays a %s of %s with its history, because the cluster has changed the participants",
				join.User, p.Role, m.id)
		default:
			why, err := m.objection(ctx, join.User, len(m.present)+len(joining))
			if err != nil {
				return nil, nil, err
			}
			if why != "" {
				m.declined = true
				m.leaveOut("participants " + why)
				m.warnf("%s is not added to %s, as one of the participants %s; tidemark participants adds it",
					join.User, m.id, why)
				continue
			}
			send = append(send, join)
			joining = append(joining, join)
		}
	}
	return send, joining, nil
}

// objection says why a user must not join the others, or returns "".
func (m *membership) objection(ctx context.Context, user tidemark.Principal, others int) (string, error) {
	switch {
	case (m.private || m.conversation.Direct && !m.ours) && others >= 2:
		return "who would be the third in a personal chat", nil
	case m.erased(string(user)):
		return "who were erased", nil
	case m.complete || m.overrule:
		return "", nil
	}
	event, certain, err := m.departure(ctx, user, m.id, true)
	switch {
	case event != "":
		return "who have left or were removed in the cluster", err
	case !certain:
		return "who may have left, which their trimmed or unreadable inboxes do not tell", err
	case m.doubtful:
		return "of files that may be of another conversation", err
	}
	return "", err
}

// siftSettings drops the settings of a change that the conversation has already, and those that the cluster decides.
// A new conversation gets them all, because it starts with several of them on.
func (m *membership) siftSettings(change *tidemark.ParticipantChange) {
	if m.conversation.Version == 0 && (m.ours || m.overrule || len(change.Add) > 0) {
		return
	}
	always := change.AlwaysFanOut
	for s := range settings.Named(change) {
		wanted := m.conversation
		s.Apply(&wanted, change)
		switch {
		case wanted == m.conversation:
			s.Drop(change)
		case m.foreign:
			s.Drop(change)
			m.leaveOut("settings of files that may be of another conversation")
		case !m.ours && !m.overrule:
			s.Drop(change)
			m.leaveOut("settings of conversations, which the cluster has changed")
			m.warnf("%s keeps its setting of %s, because its participants were changed in the cluster", m.id, s.Title)
		}
	}
	if change.FanOut != nil { // turning that on would turn this on too
		change.AlwaysFanOut = always
	}
}
