package chat

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"tidemark"
	"tidemark/client"
)

const (
	conversationPrefix = "conv/"
	// maxMembers is one page of ListParticipants.
	maxMembers   = 1000
	maxTitleSize = 60
	// maxOpenGroups is how many the directory shows.
	maxOpenGroups = 100
)

// group is what the attributes of a conversation say. Devices get them with their list of conversations.
type group struct {
	// Title is empty for a direct conversation.
	Title string `json:"title"`
	// Open lets anybody join.
	Open bool `json:"open"`
	// HideHistory shows a newcomer only what follows its join.
	HideHistory bool `json:"hide_history"`
}

func groupOf(attributes map[string]string) group {
	if attributes["between"] != "" {
		return group{}
	}
	if attributes["title"] == "" && attributes["name"] != "" {
		// A name without a title may be that of a personal chat.
		return group{Title: attributes["name"], HideHistory: true}
	}
	return group{attributes["title"], attributes["open"] == "true", attributes["history"] == "hidden"}
}

// describe writes the attributes of a conversation. A direct one has its two users instead of a title.
func describe(ctx context.Context, c *client.Client, id tidemark.TimelineID, g group, users []string) error {
	attributes := map[string]string{"title": g.Title}
	if g.HideHistory {
		attributes["history"] = "hidden"
	}
	if g.Open {
		attributes["open"] = "true"
	}
	if g.Title == "" {
		attributes = map[string]string{"between": strings.Join(users, " ")}
	}
	_, err := c.UpdateTimeline(ctx, id, attributes)
	return err
}

// publish enters an open group into the directory.
func publish(ctx context.Context, c *client.Client, id tidemark.TimelineID, g group) error {
	if !g.Open {
		return nil
	}
	_, err := c.UpdateTimeline(ctx, openPrefix+id, map[string]string{"title": g.Title})
	return err
}

// about is a title with the sorted principals of the first members.
type about struct {
	Title   string   `json:"title"`
	Members []string `json:"members"`
}

// id is always the same, so two people have one direct conversation.
func (a about) id() tidemark.TimelineID {
	encoded, _ := json.Marshal(a) // strings always can
	return tidemark.TimelineID(fmt.Sprintf("%s%.12x", conversationPrefix, sha256.Sum256(encoded)))
}

// everybody returns the change that adds the first members with all history, and fails if there ever were others.
func (a about) everybody(creator tidemark.Principal) tidemark.ParticipantChange {
	change := tidemark.ParticipantChange{
		ExpectedVersion: new(uint64), AddedBy: creator, Direct: new(a.Title == "" && len(a.Members) == 2),
		ReadersReact: new(false),
	}
	for _, member := range a.Members {
		join := tidemark.Join{User: tidemark.Principal(member), First: 1}
		if join.User == creator && a.Title != "" {
			join.Role = tidemark.Moderator
		}
		change.Add = append(change.Add, join)
	}
	return change
}

// principals returns those of some names, sorted and without doubles.
func (b *Backend) principals(names []string) (users []string, err error) {
	for _, name := range names {
		user, err := b.principal(name)
		if err != nil {
			return nil, err
		}
		users = append(users, string(user))
	}
	slices.Sort(users)
	return slices.Compact(users), nil
}

// create makes a group whose moderator is the caller, or without a title a direct conversation. It returns the id.
func (b *Backend) create(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	r.Title = strings.TrimSpace(r.Title)
	members, err := b.principals(append(r.Members, nameOf(caller)))
	switch {
	case err != nil:
		return nil, err
	case len(members) > maxMembers:
		return nil, tidemark.Invalid("members", "must be at most %d", maxMembers)
	case utf8.RuneCountInString(r.Title) > maxTitleSize:
		return nil, tidemark.Invalid("title", "must have at most %d characters", maxTitleSize)
	case r.Title == "" && (len(members) != 2 || r.Open || r.HideHistory):
		return nil, tidemark.Invalid("title", "is needed unless two people talk in private")
	}
	a := about{r.Title, members}
	if a.Title == "" {
		return a.id(), b.createDirect(ctx, caller, a)
	}
	id := tidemark.TimelineID(conversationPrefix + strings.ToLower(rand.Text()))
	// The attributes come first: a device asks for them when it learns of its join.
	if err := describe(ctx, b.cluster, id, r.group, nil); err != nil {
		return nil, err
	}
	created := notice("%s created the group", nameOf(caller))
	if _, err := b.cluster.SetParticipants(ctx, id, a.everybody(caller), created); err != nil {
		return nil, err
	}
	return id, publish(ctx, b.cluster, id, r.group)
}

// createDirect adds both users the first time. Later it adds only the caller, because the other may have left.
func (b *Backend) createDirect(ctx context.Context, caller tidemark.Principal, a about) error {
	if err := describe(ctx, b.cluster, a.id(), group{}, a.Members); err != nil {
		return err
	}
	conversation, err := b.cluster.Conversation(ctx, a.id())
	if err != nil {
		return err
	}
	change := a.everybody(caller)
	change.ExpectedVersion = nil // both may start it at the same moment
	if conversation.Version != 0 {
		change.Add = []tidemark.Join{{User: caller, First: 1, MarkRead: true}}
	}
	_, err = b.cluster.SetParticipants(ctx, a.id(), change)
	return err
}

// rename lets a moderator change the title of a group. Devices get it with their dialogs.
func (b *Backend) rename(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	title := strings.TrimSpace(r.Title)
	if title == "" || utf8.RuneCountInString(title) > maxTitleSize {
		return nil, tidemark.Invalid("title", "must have 1 to %d characters", maxTitleSize)
	}
	var renamed group
	err := b.change(ctx, r.Conversation, func(g *roster) (d decision, _ error) {
		if renamed = g.group; g.Title != title {
			d.notice = notice("%s renamed the group to %s", nameOf(caller), title)
		}
		return d, g.need(caller, tidemark.Moderator)
	})
	if err != nil {
		return nil, err
	}
	renamed.Title = title
	if err := describe(ctx, b.cluster, r.Conversation, renamed, nil); err != nil {
		return nil, err
	}
	return r.Conversation, publish(ctx, b.cluster, r.Conversation, renamed)
}

// openGroups returns the ids and titles of groups that anybody may join.
func (b *Backend) openGroups(ctx context.Context, _ tidemark.Principal, _ request) (any, error) {
	groups := []map[string]string{}
	for entry, err := range b.cluster.Timelines(ctx, openPrefix) {
		if err != nil {
			return nil, err
		}
		id := strings.TrimPrefix(string(entry.ID), openPrefix)
		groups = append(groups, map[string]string{"id": id, "title": entry.Attributes["title"]})
		if len(groups) == maxOpenGroups {
			break
		}
	}
	return groups, nil
}
