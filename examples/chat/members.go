package chat

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"tidemark"
	"tidemark/client"
)

// roster is a conversation with its participants. One that does not exist has none, so no answer tells whether a
// private group exists.
type roster struct {
	group
	id         tidemark.TimelineID
	attributes map[string]string
	settings   tidemark.Conversation
	members    map[tidemark.Principal]tidemark.Participant
}

func (b *Backend) roster(ctx context.Context, id tidemark.TimelineID) (*roster, error) {
	if !strings.HasPrefix(string(id), conversationPrefix) {
		return nil, tidemark.Invalid("conversation", "must begin with %s; it is %q", conversationPrefix, id)
	}
	r := &roster{id: id, members: map[tidemark.Principal]tidemark.Participant{}}
	attributes, err := b.attributes(ctx, id)
	if err != nil || len(attributes) == 0 {
		return r, err
	}
	r.group, r.attributes = groupOf(attributes), attributes
	// The version is read first, so it is never newer than the members.
	r.settings, err = b.cluster.Conversation(ctx, id)
	if err != nil {
		return nil, err
	}
	for member, err := range b.cluster.Participants(ctx, id) {
		if err != nil {
			return nil, err
		}
		r.members[member.User] = member
	}
	return r, nil
}

// need refuses a user who has less than a role.
func (r *roster) need(user tidemark.Principal, role tidemark.ParticipantRole) error {
	switch has := r.members[user].Role; {
	case has == 0:
		return forbidden("you are no member of this conversation")
	case has < role:
		return forbidden("only a %s may do that", role)
	}
	return nil
}

// decision is a change of a group, and the notice that tells its members. Without a notice nothing changes.
type decision struct {
	tidemark.ParticipantChange
	notice client.ParticipantsOption
}

// notice is silent: it is unread to nobody, and no preview.
func notice(format string, args ...any) client.ParticipantsOption {
	draft := client.Draft{Sender: string(Service), Type: "notice", Payload: fmt.Appendf(nil, format, args...)}
	draft.Timer.Given = true // it lasts, whatever the timer
	return client.Announce(draft.Silently())
}

// change applies a decision only to the members that it has seen, and otherwise decides again. So a moderator who is
// removed at the same moment removes nobody, however many backends run.
func (b *Backend) change(ctx context.Context, id tidemark.TimelineID, decide func(*roster) (decision, error)) error {
	for {
		r, err := b.roster(ctx, id)
		if err != nil {
			return err
		}
		d, err := decide(r)
		if err != nil || d.notice == nil {
			return err
		}
		d.Messenger = true // an imported group may lack these settings
		d.ReadersReact = cmp.Or(d.ReadersReact, &r.settings.ReadersReact)
		d.ExpectedVersion = &r.settings.Version
		_, err = b.cluster.SetParticipants(ctx, id, d.ParticipantChange, d.notice)
		if !errors.Is(err, tidemark.ErrRecipientsConflict) {
			return err
		}
	}
}

// admit returns the joins of those users who are no members yet. Only a moderator brings back one who was removed.
func (b *Backend) admit(
	ctx context.Context, r *roster, by tidemark.Principal, users ...string,
) (joins []tidemark.Join, err error) {
	var banned []tidemark.Principal
	for _, name := range users {
		join := tidemark.Join{User: tidemark.Principal(name), First: 1, MarkRead: true}
		if r.members[join.User].Role != 0 {
			continue
		}
		if r.HideHistory {
			join.First = 0 // from the join on
		}
		joins = append(joins, join)
		if is, err := b.isBanned(ctx, r.id, join.User); err != nil {
			return nil, err
		} else if is {
			banned = append(banned, join.User)
		}
	}
	if len(r.members)+len(joins) > maxMembers {
		return nil, forbidden("a group has at most %d members", maxMembers)
	}
	for _, user := range banned {
		if r.members[by].Role != tidemark.Moderator {
			return nil, forbidden("%s was removed from this group, and only a moderator can undo that", nameOf(user))
		}
		if err := b.liftBan(ctx, r.id, user); err != nil {
			return nil, err
		}
	}
	return joins, nil
}

// join adds the caller to an open group. The first one in an empty group is its moderator.
func (b *Backend) join(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	return r.Conversation, b.change(ctx, r.Conversation, func(g *roster) (d decision, err error) {
		if !g.Open {
			return d, forbidden("this is no open group: a member must add you")
		}
		if d.Add, err = b.admit(ctx, g, caller, string(caller)); len(d.Add) == 0 {
			return d, err
		}
		if len(g.members) == 0 {
			d.Add[0].Role = tidemark.Moderator
		}
		d.notice = notice("%s joined", nameOf(caller))
		return d, nil
	})
}

// add lets a member bring others into a group.
func (b *Backend) add(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	users, err := b.principals(r.Members)
	if err != nil {
		return nil, err
	}
	return r.Conversation, b.change(ctx, r.Conversation, func(g *roster) (d decision, err error) {
		if err := g.need(caller, tidemark.Writer); err != nil {
			return d, err
		}
		if g.Title == "" {
			return d, tidemark.Invalid("conversation", "must be a group")
		}
		if d.Add, err = b.admit(ctx, g, caller, users...); len(d.Add) == 0 {
			return d, err
		}
		d.AddedBy = caller
		var names []string
		for _, join := range d.Add {
			names = append(names, nameOf(join.User))
		}
		d.notice = notice("%s added %s", nameOf(caller), strings.Join(names, ", "))
		return d, nil
	})
}

// remove lets a moderator take another member out of a group.
func (b *Backend) remove(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	user, err := b.principal(r.User)
	if err != nil {
		return nil, err
	}
	if user == caller {
		return nil, tidemark.Invalid("user", "must be somebody else: leave the group instead")
	}
	return r.Conversation, b.change(ctx, r.Conversation, func(g *roster) (d decision, err error) {
		if err := g.need(caller, tidemark.Moderator); err != nil || g.members[user].Role == 0 {
			return d, err
		}
		d.Remove = []tidemark.Principal{user}
		d.notice = notice("%s removed %s", nameOf(caller), nameOf(user))
		// The ban comes first, so there is no moment in which the user could join again.
		return d, b.ban(ctx, g.id, user, caller)
	})
}

// leave takes the caller out of a conversation. The last moderator hands its role on.
func (b *Backend) leave(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	return r.Conversation, b.change(ctx, r.Conversation, func(g *roster) (d decision, _ error) {
		if g.members[caller].Role == 0 {
			return d, nil
		}
		d.Remove = []tidemark.Principal{caller}
		d.notice = notice("%s left", nameOf(caller))
		if heir := g.heir(caller); heir != "" {
			d.Add = []tidemark.Join{{User: heir, Role: tidemark.Moderator}}
			d.notice = notice("%s left, and %s is now a moderator", nameOf(caller), nameOf(heir))
		}
		return d, nil
	})
}

// heir returns the writer who has been in a group longest, if it has no moderator but the one who leaves.
func (r *roster) heir(leaving tidemark.Principal) tidemark.Principal {
	var heir tidemark.Participant
	for user, m := range r.members {
		switch {
		case user == leaving || m.Role == tidemark.Reader:
		case m.Role == tidemark.Moderator || r.Title == "":
			return ""
		case heir.User == "" || m.JoinedTime < heir.JoinedTime || m.JoinedTime == heir.JoinedTime && user < heir.User:
			heir = m
		}
	}
	return heir.User
}
