package tidemark

import (
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// TagsAttribute is the key of the attribute that has a message's tags, with a line feed between two of them. The
// cluster indexes them; see docs/reference/tags.md. As an attribute, they are part of the digest for every reader of
// any version.
const TagsAttribute = "tidemark.tags"

// The limits of tags.
const (
	// MaxTags and MaxTagBytes bound those of one message, which then take half of MaxAttributesBytes.
	MaxTags, MaxTagBytes = 16, 128
	// MaxReactionKeys bounds the distinct reactions to one message, and MaxReactionKeyBytes each key. A page has all of
	// them beside the message.
	MaxReactionKeys, MaxReactionKeyBytes = 32, 64
	// MaxCountedTags bounds the tags of one count, and its messages. The answer then fits into a frame of a gateway.
	MaxCountedTags = 100
)

// MentionAll is the tag that mentions every user of a conversation.
const MentionAll = "@all"

const (
	tagSeparator  = "\n"
	threadPrefix  = "thread/"
	reactPrefix   = "react/"
	unreactPrefix = "unreact/"
)

// MentionTag returns the tag that mentions a user.
func MentionTag(user Principal) string { return "@" + string(user) }

// ThreadTag returns the tag of the replies to a message.
func ThreadTag(root SeqID) string { return threadPrefix + strconv.FormatUint(uint64(root), 10) }

// Reaction is what a silent message says of an earlier one. Of a user's reactions with one target and key, the last
// one decides.
type Reaction struct {
	Target SeqID
	// Key is an emoji or any other text of at most MaxReactionKeyBytes.
	Key string
	// Removed takes the reaction back.
	Removed bool
}

// Tag returns react/SEQ/KEY or unreact/SEQ/KEY.
func (r Reaction) Tag() string {
	prefix := reactPrefix
	if r.Removed {
		prefix = unreactPrefix
	}
	return prefix + strconv.FormatUint(uint64(r.Target), 10) + "/" + r.Key
}

// WithTags returns a copy of attributes that has exactly these tags, each once. With the tag of a reaction it also has
// SilentAttribute. The error is an *InvalidError.
func WithTags(attributes map[string]string, tags ...string) (map[string]string, error) {
	tagged := make(map[string]string, len(attributes)+1)
	maps.Copy(tagged, attributes)
	delete(tagged, TagsAttribute)
	var distinct []string
	for _, tag := range tags {
		if err := ValidateTag("tags", tag); err != nil {
			return nil, err
		}
		if !slices.Contains(distinct, tag) {
			distinct = append(distinct, tag)
		}
		if len(distinct) > MaxTags {
			return nil, errTooManyTags(len(tags))
		}
	}
	parsed, err := ParseTags(strings.Join(distinct, tagSeparator))
	if err != nil {
		return nil, err
	}
	if !parsed.None() {
		tagged[TagsAttribute] = parsed.text
	}
	if _, silent := tagged[SilentAttribute]; parsed.IsReaction() && !silent {
		tagged[SilentAttribute] = ""
	}
	return tagged, nil
}

func errTooManyTags(n int) error { return Invalid("tags", "has %d tags; limit is %d tags", n, MaxTags) }

// Tags are the valid tags of one message. The zero value has none.
type Tags struct {
	text string
	// Thread is the message that this one replies to, or 0.
	Thread SeqID
	// Reaction is zero unless the message is one.
	Reaction Reaction
}

// None reports whether there is no tag.
func (t Tags) None() bool { return t.text == "" }

// IsReaction reports whether the message gives a reaction, or takes one back.
func (t Tags) IsReaction() bool { return t.Reaction.Target != 0 }

// All yields the tags in the sender's order.
func (t Tags) All() iter.Seq[string] {
	return func(yield func(string) bool) {
		for tag, rest := "", t.text; rest != ""; {
			if tag, rest, _ = strings.Cut(rest, tagSeparator); !yield(tag) {
				return
			}
		}
	}
}

// Has reports whether tag is one of them.
func (t Tags) Has(tag string) bool {
	for own := range t.All() {
		if own == tag {
			return true
		}
	}
	return false
}

// Mention reports whether they mention a user, by name or by MentionAll.
func (t Tags) Mention(user Principal) bool { return t.Has(MentionAll) || t.Has(MentionTag(user)) }

// TagsOf returns the tags in the attributes of a stored message. It returns none if they are not valid, as in a
// message from before the attribute had a meaning.
func TagsOf(attributes map[string]string) Tags {
	tags, _ := ParseTags(attributes[TagsAttribute])
	return tags
}

// Tags returns those of a draft, or none and an *InvalidError.
func (d *Draft) Tags() (Tags, error) {
	tags, err := ParseTags(d.Attributes.Value(TagsAttribute))
	if tags.IsReaction() && (!d.Attributes.Silent() || UserOf(d.Sender) == "") {
		return Tags{}, Invalid("tags", "has a reaction, which needs a sender and the attribute %s", SilentAttribute)
	}
	return tags, err
}

// ParseTags parses the value of TagsAttribute, or returns no tags and an *InvalidError. The state machine uses it, so
// any change of what it accepts needs a feature level.
func ParseTags(text string) (t Tags, err error) {
	if text == "" {
		return t, nil
	}
	count := strings.Count(text, tagSeparator) + 1
	if count > MaxTags {
		return t, errTooManyTags(count)
	}
	seen := make([]string, 0, MaxTags)
	for tag := range strings.SplitSeq(text, tagSeparator) {
		one, err := parseTag("tags", tag)
		switch {
		case err != nil:
			return Tags{}, err
		case slices.Contains(seen, tag):
			return Tags{}, Invalid("tags", "has %q twice", tag)
		case one.Thread != 0 && t.Thread != 0:
			return Tags{}, Invalid("tags", "names two threads; a message can be in one")
		case one.IsReaction() && count > 1:
			return Tags{}, Invalid("tags", "has the reaction %q, which must be the only tag", tag)
		}
		seen = append(seen, tag)
		t = Tags{text, max(t.Thread, one.Thread), one.Reaction}
	}
	return t, nil
}

// ValidateTag returns an *InvalidError that names field unless a message could have the tag.
func ValidateTag(field, tag string) error {
	_, err := parseTag(field, tag)
	return err
}

func parseTag(field, tag string) (t Tags, err error) {
	switch {
	case tag == "" || len(tag) > MaxTagBytes:
		return t, Invalid(field, "has a tag of %d bytes; limit is 1 to %d bytes", len(tag), MaxTagBytes)
	case !isTagText(tag):
		return t, Invalid(field, "has %q; a tag must be valid UTF-8 without control characters", tag)
	}
	end := strings.IndexByte(tag, '/') + 1
	switch prefix, rest := tag[:end], tag[end:]; prefix {
	case threadPrefix:
		if t.Thread = parseSeqID(rest); t.Thread == 0 {
			return t, Invalid(field, "has %q; a thread's tag is thread/SEQ, with the SeqId of its root", tag)
		}
	case reactPrefix, unreactPrefix:
		target, key, _ := strings.Cut(rest, "/")
		t.Reaction = Reaction{Target: parseSeqID(target), Key: key, Removed: prefix == unreactPrefix}
		if !t.IsReaction() || key == "" || len(key) > MaxReactionKeyBytes {
			return t, Invalid(field, "has %q; a reaction's tag is %sSEQ/KEY, with a key of 1 to %d bytes",
				tag, prefix, MaxReactionKeyBytes)
		}
	}
	return t, nil
}

// isTagText decodes only what is not printable ASCII, because each node checks each tag.
func isTagText(tag string) bool {
	for i := range len(tag) {
		if tag[i] < ' ' || tag[i] > '~' {
			return utf8.ValidString(tag[i:]) && !strings.ContainsFunc(tag[i:], unicode.IsControl)
		}
	}
	return true
}

// parseSeqID returns 0 for all but the one spelling that a SeqID has in a tag.
func parseSeqID(text string) SeqID {
	n, err := strconv.ParseUint(text, 10, 63)
	if err != nil || text[0] == '0' {
		return 0
	}
	return SeqID(n)
}

// TagCount counts the messages with one tag that a reader can see.
type TagCount struct {
	Tag   string
	Count uint64
	// Last is the newest of them, or 0.
	Last SeqID
	// Read is the user's read mark for the tag. Unread counts the messages after it that are neither silent nor the
	// user's own, and FirstUnread is the oldest of those, or 0. All three are 0 without a user.
	Read, FirstUnread SeqID
	Unread            uint64
}

// ReactionCount counts the users who have given one reaction to a message.
type ReactionCount struct {
	Key   string
	Count uint64
	// Own says that the reader's user is one of them.
	Own bool
}

// MessageSummary is what later messages say of one message.
type MessageSummary struct {
	SeqID SeqID
	// Reactions are in the order in which their keys appeared. A redacted message has none.
	Reactions []ReactionCount
	// Replies counts the message's thread. Its Tag is empty.
	Replies TagCount
	// Following says that the reader's user follows the message's collapsed thread.
	Following bool
}

// Empty reports whether the message has neither reactions nor replies, and is not followed.
func (s *MessageSummary) Empty() bool {
	return !s.Following && len(s.Reactions) == 0 && s.Replies.Count == 0
}

// Mentions counts those of a user's unread messages that mention the user.
type Mentions struct {
	Unread uint64
	// Next is the oldest of them, or 0.
	Next SeqID
}

// TagMark says that a user has read the messages with a tag up to a SeqID.
type TagMark struct {
	Tag  string
	Read SeqID
}

// TagOptions are the options of a Range that concern tags.
type TagOptions struct {
	// Tags, if not empty, selects the messages that have one of them.
	Tags []string
	// WithoutReactions and WithoutReplies leave those messages out. They do not go with Tags.
	WithoutReactions, WithoutReplies bool
	// WithSummaries and WithPreviousDigests ask for those fields of the Page.
	WithSummaries, WithPreviousDigests bool
	// User is whose reactions and read marks the summaries have. It may be empty.
	User Principal
	// WithoutExpired leaves out the messages whose timers have run out, and the entries of their expiry. The root of
	// a thread that still has replies stays.
	WithoutExpired bool
}

// Gap stands for the reactions right before an entry, so that a reader which did not get them can go on. It is a hint
// that no digest covers.
type Gap struct {
	// After is the last entry before the reactions, and Digest is that of the last of them.
	After  SeqID
	Digest Digest
}

// ReactionLimits hold for the new reactions of a conversation. One that was given earlier stays, and can be taken back.
// The zero value sets no limit.
type ReactionLimits struct {
	// Keys has up to MaxReactionKeys allowed keys, with a line feed between two of them. Without any, all are allowed.
	Keys string
	// PerUser is how many reactions one user may have on one message, up to MaxReactionKeys. 0 sets no limit.
	PerUser uint32
}

// NewReactionLimits returns limits with a list of keys, or an *InvalidError.
func NewReactionLimits(perUser uint32, keys ...string) (ReactionLimits, error) {
	if err := validateReactionLimits(perUser, keys); err != nil {
		return ReactionLimits{}, err
	}
	return ReactionLimits{Keys: strings.Join(keys, tagSeparator), PerUser: perUser}, nil
}

// KeyList returns the allowed keys in the order in which they were given, or nil if all are allowed.
func (l ReactionLimits) KeyList() []string {
	if l.Keys == "" {
		return nil
	}
	return strings.Split(l.Keys, tagSeparator)
}

// Allows reports whether a new reaction may have the key.
func (l ReactionLimits) Allows(key string) bool { return l.Keys == "" || Tags{text: l.Keys}.Has(key) }

// Validate returns an *InvalidError unless the limits are valid. The state machine uses it, so any change of what it
// accepts needs a feature level.
func (l ReactionLimits) Validate() error { return validateReactionLimits(l.PerUser, l.KeyList()) }

func validateReactionLimits(perUser uint32, keys []string) error {
	const field = "reaction_limits.keys"
	if perUser > MaxReactionKeys {
		return Invalid("reaction_limits.per_user", "is %d; limit is %d reactions", perUser, MaxReactionKeys)
	}
	if len(keys) > MaxReactionKeys {
		return Invalid(field, "has %d keys; limit is %d keys", len(keys), MaxReactionKeys)
	}
	for i, key := range keys {
		switch {
		case key == "" || len(key) > MaxReactionKeyBytes:
			return Invalid(field, "has a key of %d bytes; limit is 1 to %d bytes", len(key), MaxReactionKeyBytes)
		case !isTagText(key):
			return Invalid(field, "has %q; a key must be valid UTF-8 without control characters", key)
		case slices.Contains(keys[:i], key):
			return Invalid(field, "has %q twice", key)
		}
	}
	return nil
}

// IsReaction reports whether the entry gives a reaction or takes one back. A reaction that was redacted or is withheld
// has no tags, and is just a silent entry.
func (m *Message) IsReaction() bool {
	if !m.Silent || m.Revises != nil {
		return false
	}
	tags, _ := m.Tags()
	return tags.IsReaction()
}
