package chats

import (
	"cmp"
	_ "embed" // for the table of emoji
	"regexp"
	"strings"
	"sync"

	"tidemark/internal/exchange/staging"
)

//go:embed emoji.txt
var emojiTable string

// emojiStyle is the selector that keyboards add to some emoji, and that Telegram leaves out.
const emojiStyle = "\ufe0f"

// emoji has each emoji by its names, and by its form without emojiStyle.
var emoji = sync.OnceValue(func() map[string]string {
	all := map[string]string{}
	_, table, _ := strings.Cut(emojiTable, "\n---\n")
	for line := range strings.Lines(table) {
		words := strings.Fields(line)
		for _, word := range words {
			all[strings.ReplaceAll(word, emojiStyle, "")] = words[0]
		}
	}
	return all
})

// skinTone ends a name in Slack or in Mattermost.
var skinTone = regexp.MustCompile(`(::skin-tone-[\d-]+|(_(medium_light|medium_dark|light|medium|dark)_skin_tone)+)$`)

// keyOfName returns the emoji without a skin tone, or :name: for a custom one.
func keyOfName(name string) string {
	if name == "" {
		return ""
	}
	return cmp.Or(emoji()[skinTone.ReplaceAllString(name, "")], ":"+name+":")
}

// countedReaction is one emoji in an export of Slack or Telegram. Both may name fewer users than they count. The
// fields take any value, so that an odd reaction does not cost its message.
type countedReaction struct {
	Count int `json:"count"`
	// Name and Users are those of Slack.
	Name  any `json:"name"`
	Users any `json:"users"`
	// Emoji and Recent are those of Telegram. Custom and paid reactions have no Emoji.
	Emoji  any `json:"emoji"`
	Recent any `json:"recent"`
}

func (c *countedReaction) users() (users []string) {
	ids, _ := c.Users.([]any)
	for _, id := range ids {
		users = append(users, stringOf(id))
	}
	recent, _ := c.Recent.([]any)
	for _, one := range recent {
		users = append(users, telegramPeer(scalar(inner(one, "from_id"))))
	}
	return users
}

func (m *message) addReactions(stage *staging.Stage, counted []countedReaction) {
	for _, c := range counted {
		name, sign, users := stringOf(c.Name), stringOf(c.Emoji), c.users()
		key := cmp.Or(keyOfName(name), emoji()[strings.ReplaceAll(sign, emojiStyle, "")], sign)
		for _, user := range users {
			m.reactions = append(m.reactions, staging.Reaction{User: user, Key: key, Origin: user + " " + name + sign})
		}
		if c.Count > len(users) {
			stage.LeftOut.Add(staging.UnknownReactors, c.Count-len(users))
			m.moreReactions = true
		}
	}
}
