package exchange

import (
	"maps"
	"strings"

	"tidemark"
)

// Tagging has the tags of a message in a form that outlasts new SeqIDs.
type Tagging struct {
	// Plain has the tags that name no message.
	Plain []string
	// Reply says that the message is in a thread.
	Reply bool
	// Key is set if the message is a reaction, which Removed takes back.
	Key     string
	Removed bool
	// To is the root of the thread or the target of the reaction. It is empty if the input lacks that message.
	To tidemark.MessageID
}

// TaggingOf returns the tags without their SeqID. The caller sets To.
func TaggingOf(tags tidemark.Tags) Tagging {
	t := Tagging{Reply: tags.Thread != 0, Key: tags.Reaction.Key, Removed: tags.Reaction.Removed}
	for tag := range tags.All() {
		if !tags.IsReaction() && tag != tidemark.ThreadTag(tags.Thread) {
			t.Plain = append(t.Plain, tag)
		}
	}
	return t
}

// IsReaction reports whether the message gives a reaction, or takes one back.
func (t *Tagging) IsReaction() bool { return t.Key != "" }

// Links reports whether a tag names another message.
func (t *Tagging) Links() bool { return t.Reply || t.IsReaction() }

// None reports whether there is no tag.
func (t *Tagging) None() bool { return !t.Links() && len(t.Plain) == 0 }

// Apply returns the attributes with these tags in place of their own. to is the SeqID of To, or 0 to leave that tag
// out. Apply keeps spare bytes of the attributes free, and counts the last tags as lost if they have no room.
func (t *Tagging) Apply(given tidemark.Attributes, to tidemark.SeqID, spare int) (_ tidemark.Attributes, lost int) {
	tags := t.Plain
	if to != 0 && t.IsReaction() {
		tags = []string{tidemark.Reaction{Target: to, Key: t.Key, Removed: t.Removed}.Tag()}
	} else if to != 0 {
		tags = append([]string{tidemark.ThreadTag(to)}, tags...)
	}
	all := map[string]string{}
	maps.Copy(all, given.Map())
	for n := min(len(tags), tidemark.MaxTags); n > 0; n-- {
		all[tidemark.TagsAttribute] = strings.Join(tags[:n], "\n")
		tagged := tidemark.AttributesFromMap(all)
		if tagged.Size()+spare <= tidemark.MaxAttributesBytes && tagged.Validate("attributes") == nil {
			return tagged, len(tags) - n
		}
	}
	delete(all, tidemark.TagsAttribute)
	return tidemark.AttributesFromMap(all), len(tags)
}
