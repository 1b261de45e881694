package staging

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/exchange"
)

// What a stage counts as left out.
const (
	UnknownReactors = "reactions whose user the files do not name"
	UnknownMentions = "tags for mentions of unknown users and of groups"
	BadReactions    = "reactions without a usable emoji or name"
)

// ReactionPrefix begins the id of each message that stands for a Reaction.
const ReactionPrefix = "tidemark.import.reaction-"

// Reaction is one that a source lists with its message.
type Reaction struct {
	User, Key string
	// Origin is the user and the emoji as the source names them. It tells the reaction from the message's others, also
	// after a change of the users' names or of the table of emoji.
	Origin string
}

// ReactionID returns the message id of one of the entry's reactions. It is stored, so it must not change.
func (e *Entry) ReactionID(r Reaction) tidemark.MessageID {
	hash := sha256.Sum256([]byte(string(e.ID) + "\x00" + r.Origin))
	return tidemark.MessageID(fmt.Sprintf("%s%x", ReactionPrefix, hash[:12]))
}

// ReactionEntry returns the message for one of the entry's reactions. It has the time of the entry.
func (e *Entry) ReactionEntry(r Reaction) *Entry {
	return &Entry{
		Place: e.Place, Kind: Listed, Time: e.Time, Tagging: exchange.Tagging{Key: r.Key, To: e.ID},
		Draft: tidemark.Draft{
			Timeline: e.Timeline, ID: e.ReactionID(r), Sender: r.User, ClientTime: e.Time,
			Attributes: tidemark.Attributes{{Key: tidemark.SilentAttribute}},
		},
	}
}

// HasOwnTags reports whether the input has the tags as such. Other ones are what a reader has made of its source.
func (e *Entry) HasOwnTags() bool { return e.Attributes.Value(tidemark.TagsAttribute) != "" }

// MentionTags returns the tags for some users of the source, and for everybody.
func (s *Stage) MentionTags(users []string, everybody bool) (tags []string) {
	if everybody {
		tags = append(tags, tidemark.MentionAll)
	}
	for _, user := range users {
		if tag := tidemark.MentionTag(tidemark.Principal(user)); tag != tidemark.MentionAll {
			tags = append(tags, tag)
		} else {
			s.LeftOut.Add(unusableMentions, 1)
		}
	}
	return tags
}

const unusableMentions = "tags for mentions of users whose names cannot be tags"

// WordsForEverybody are those of the usual messengers.
var WordsForEverybody = []string{"all", "channel", "everyone", "here"}

// ScanMentions reports whether a text has one of the words for everybody after an @. It counts the other mentions
// that Users.Rename does not know.
func (s *Stage) ScanMentions(text string, known map[string]bool, words ...string) (everybody bool) {
	if !strings.Contains(text, "@") {
		return false
	}
	for _, match := range mention.FindAllString(text, -1) {
		switch user, ok := strings.CutPrefix(match, "@"); {
		case !ok || known[user] || s.Users().Names[user] != "":
		case slices.Contains(words, strings.ToLower(user)):
			everybody = true
		default:
			s.LeftOut.Add(UnknownMentions, 1)
		}
	}
	return everybody
}

// principalOf returns false if the name is not valid, or if the map has given it to another user.
func (s *Stage) principalOf(user string) (tidemark.Principal, bool) {
	principal := tidemark.Principal(s.Users().Principal(user))
	taken := s.Users().Names[user] == "" && len(s.bearers[user]) > 0
	return principal, !taken && principal.ValidateUser("user") == nil
}

// settleTags renames the mentioned users, and applies the limits of tags.
func (s *Stage) settleTags(e *Entry) {
	room := tidemark.MaxTags
	if e.Tagging.Reply {
		room--
	}
	var tags []string
	for _, tag := range e.Tagging.Plain {
		usable := true
		if user, ok := strings.CutPrefix(tag, "@"); ok && tag != tidemark.MentionAll {
			principal, known := s.principalOf(user)
			tag = tidemark.MentionTag(principal)
			usable = known && tag != tidemark.MentionAll && tidemark.ValidateTag("tags", tag) == nil
		}
		switch {
		case !usable:
			s.LeftOut.Add(unusableMentions, 1)
		case slices.Contains(tags, tag):
		case len(tags) == room:
			s.LeftOut.Add(fmt.Sprintf("tags for mentions beyond the %d tags of a message", tidemark.MaxTags), 1)
		default:
			tags = append(tags, tag)
		}
	}
	e.Tagging.Plain = tags
}

// settleReactions renames their users, and applies the limits of reactions.
func (s *Stage) settleReactions(e *Entry) {
	given := e.Reactions
	e.Reactions = nil
	keys, origins := map[string]bool{}, map[string]bool{}
	for _, r := range given {
		switch principal, known := s.principalOf(r.User); {
		case origins[r.Origin]:
		case !known:
			s.LeftOut.Add(UnknownReactors, 1)
		case tidemark.ValidateTag("tags", tidemark.Reaction{Target: 1, Key: r.Key}.Tag()) != nil:
			s.LeftOut.Add(BadReactions, 1)
		case !keys[r.Key] && len(keys) == tidemark.MaxReactionKeys:
			s.LeftOut.Add(fmt.Sprintf("reactions beyond the %d distinct ones of a message", len(keys)), 1)
		default:
			keys[r.Key] = true
			origins[r.Origin] = true
			r.User = string(principal)
			e.Reactions = append(e.Reactions, r)
		}
	}
	e.AllReactions = e.AllReactions && len(e.Reactions) == len(given)
}
