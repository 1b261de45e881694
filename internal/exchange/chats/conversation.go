package chats

import (
	"cmp"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/exchange/staging"
)

// conversation is what the sources have in common.
type conversation struct {
	timeline                 tidemark.TimelineID
	source                   staging.Source
	name, description, topic string
	members                  []string
	// direct says that the members make the conversation, which nobody else can join. title replaces their names.
	direct bool
	title  string
}

// roster has the rule for members: a deactivated user joins nothing, and an archived conversation has only readers.
type roster struct {
	stage       *staging.Stage
	deactivated map[string]bool
	archived    map[tidemark.TimelineID]bool
	// names has those that the source shows for its users.
	names map[string]string
}

func newRoster(stage *staging.Stage) roster {
	return roster{stage, map[string]bool{}, map[tidemark.TimelineID]bool{}, map[string]string{}}
}

// nameOf returns what people call a user.
func (r *roster) nameOf(user string) string {
	return cmp.Or(r.stage.Users().Names[user], r.names[user], user)
}

func (r *roster) archive(timeline tidemark.TimelineID) {
	r.archived[timeline] = true
	r.stage.Remarks.Add("archived conversations, whose members become readers", 1)
}

func (r *roster) join(at staging.Place, id tidemark.TimelineID, user string, role tidemark.ParticipantRole) error {
	if r.deactivated[user] {
		r.stage.LeftOut.Add("memberships of deactivated users", 1)
		return nil
	}
	if r.archived[id] {
		role = tidemark.Reader
	}
	return r.stage.AddMember(at, id, user, role)
}

// describe adds a conversation with its members.
func (r *roster) describe(at staging.Place, c *conversation) error {
	var names []string
	for _, user := range c.members {
		names = append(names, r.nameOf(user))
		if err := r.join(at, c.timeline, user, 0); err != nil {
			return err
		}
	}
	attributes := map[string]string{staging.Description: c.description, staging.Topic: c.topic}
	if !c.direct {
		attributes[staging.Title] = c.name
	} else if users := r.stage.ListOf(c.members); strings.Count(users, " ") == 1 {
		attributes[staging.Between] = users
	} else {
		slices.Sort(names)
		attributes[staging.Title] = cmp.Or(c.title, strings.Join(slices.Compact(names), ", "))
		attributes["history"] = "hidden"
	}
	tidy(r.stage, attributes)
	return r.stage.Add(staging.Entry{
		Place: at, Kind: staging.Settings, Source: c.source, Name: c.name,
		Draft: tidemark.Draft{Timeline: c.timeline, Attributes: tidemark.AttributesFromMap(attributes)},
	})
}

// maxLabelBytes lets all names and descriptions of a timeline or a message fit into its attributes.
const maxLabelBytes = 900

// tidy removes empty attributes, and shortens long ones.
func tidy(stage *staging.Stage, attributes map[string]string) {
	for key, value := range attributes {
		if value == "" {
			delete(attributes, key)
		} else if len(value) > maxLabelBytes {
			attributes[key] = strings.ToValidUTF8(value[:maxLabelBytes], "")
			stage.LeftOut.Add("ends of long values of the attribute "+key, 1)
		}
	}
}
