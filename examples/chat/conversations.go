package chat

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"tidemark"
	"tidemark/client"
)

// about is the first message of each conversation. The backend revises it when somebody joins. A device therefore
// learns titles and members as it learns everything else, and has them offline.
type about struct {
	// Title is empty for a direct conversation.
	Title   string   `json:"title"`
	Members []string `json:"members"`
}

const (
	aboutType                   = "about"
	aboutSeq     tidemark.SeqID = 1
	maxMembers                  = 100
	maxTitleSize                = 60
)

var userName = regexp.MustCompile(`^[\pL\pN_.|-]{1,32}$`)

func (a about) validate() error {
	for _, member := range a.Members {
		if !userName.MatchString(member) {
			return tidemark.Invalid("name", "must be 1 to 32 letters, digits or _.|-; it is %q", member)
		}
	}
	switch {
	case len(a.Members) == 0 || len(a.Members) > maxMembers:
		return tidemark.Invalid("members", "must be 1 to %d", maxMembers)
	case utf8.RuneCountInString(a.Title) > maxTitleSize:
		return tidemark.Invalid("title", "must have at most %d characters", maxTitleSize)
	case a.Title == "" && len(a.Members) != 2:
		return tidemark.Invalid("title", "is needed unless two people talk")
	}
	return nil
}

// newAbout sorts the members, and drops doubles.
func newAbout(title string, members []string) about {
	return about{strings.TrimSpace(title), slices.Compact(slices.Sorted(slices.Values(members)))}
}

func (a about) encode() []byte {
	encoded, _ := json.Marshal(a) // strings always can
	return encoded
}

func (a about) hash() string { return fmt.Sprintf("%.12x", sha256.Sum256(a.encode())) }

// id follows from the title and the first members. A request that is sent twice therefore makes one conversation, and
// two people have one direct conversation.
func (a about) id() tidemark.TimelineID { return tidemark.TimelineID("conv/" + a.hash()) }

// create makes a conversation unless it exists. Each of its steps is idempotent, so a retry completes it.
func (b *Backend) create(ctx context.Context, a about) (tidemark.TimelineID, error) {
	if err := a.validate(); err != nil {
		return "", err
	}
	id := a.id()
	if err := b.deliverTo(ctx, id, a.Members); err != nil {
		return "", err
	}
	draft := client.Draft{Timeline: id, ID: aboutType, Type: aboutType, Payload: a.encode()}
	if _, err := b.cluster.Append(ctx, draft, client.FanOut()); err != nil {
		return "", err
	}
	return id, b.list(ctx, id, a.Members)
}

// join adds members to a group.
func (b *Backend) join(ctx context.Context, id tidemark.TimelineID, users ...string) error {
	b.joining.Lock()
	defer b.joining.Unlock()
	first, err := b.cluster.Get(ctx, id, aboutSeq)
	if err != nil {
		return err
	}
	var before about
	if json.Unmarshal(first.Payload, &before) != nil || before.Title == "" {
		return tidemark.Invalid("conversation", "must be a group")
	}
	after := newAbout(before.Title, slices.Concat(before.Members, users))
	if err := after.validate(); err != nil || len(after.Members) == len(before.Members) {
		return err
	}
	if err := b.deliverTo(ctx, id, users); err != nil {
		return err
	}
	if err := b.list(ctx, id, users); err != nil {
		return err
	}
	// This comes last: until it is done, a retry does all again.
	_, err = b.cluster.Revise(ctx, id, aboutSeq, client.Content{Type: aboutType, Payload: after.encode()})
	return err
}

// deliverTo has the messages of a conversation go to the inboxes of users.
func (b *Backend) deliverTo(ctx context.Context, id tidemark.TimelineID, users []string) error {
	var change tidemark.RecipientChange
	for _, user := range slices.Compact(slices.Sorted(slices.Values(users))) {
		change.Add = append(change.Add, tidemark.TimelineID("inbox/"+user))
	}
	_, err := b.cluster.SetRecipients(ctx, id, change)
	return err
}

// list gives users a cursor in a conversation, which puts it into their lists.
func (b *Backend) list(ctx context.Context, id tidemark.TimelineID, users []string) error {
	for _, user := range users {
		item := client.AckItem{Timeline: id, Floor: 1, Read: aboutSeq}
		if _, err := b.cluster.Ack(ctx, tidemark.ReaderID(user), item); err != nil {
			return err
		}
	}
	return nil
}
