package tidemark

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// InboxPrefix begins the id of each user's inbox.
const InboxPrefix = "inbox/"

// InboxOf returns the inbox of a user.
func InboxOf(user Principal) TimelineID { return TimelineID(InboxPrefix + user) }

// ParticipantRole says what a participant may do. The values are stored: never renumber them.
type ParticipantRole uint8

// Each role may do what the one before it may do. The zero value is the role of nobody.
const (
	// Reader reads and acknowledges: a subscriber of a channel, or a user who was muted.
	Reader ParticipantRole = iota + 1
	// Writer also appends, and revises its own messages.
	Writer
	// Moderator also redacts the messages of others. It can never write as them.
	Moderator
)

var roleNames = [...]string{"", "reader", "writer", "moderator"}

// ParseParticipantRole returns the role with a name, or an *InvalidError that names field.
func ParseParticipantRole(field, name string) (ParticipantRole, error) {
	i := slices.Index(roleNames[:], name)
	if i <= 0 {
		return 0, Invalid(field, "is %q; it must be reader, writer or moderator", name)
	}
	return ParticipantRole(i), nil
}

// String returns the name of the role. It is empty for the zero value.
func (r ParticipantRole) String() string {
	if r > Moderator {
		return fmt.Sprintf("role %d", uint8(r))
	}
	return roleNames[r]
}

// ParticipantVerbs are the verbs that a grant to participants can have.
const ParticipantVerbs = VerbRead | VerbTail | VerbAppend | VerbRevise | VerbAck

// Verbs returns the verbs of a grant to participants that hold for the role.
func (r ParticipantRole) Verbs() Verbs {
	switch r {
	case Reader:
		return VerbRead | VerbTail | VerbAck
	case Writer, Moderator:
		return ParticipantVerbs
	}
	return 0
}

// Participant is a user in a conversation.
type Participant struct {
	Timeline TimelineID
	User     Principal
	Role     ParticipantRole
	// First is the first SeqID that the user may see. To the user, the timeline looks as if it was trimmed there.
	First SeqID
	// JoinedTime is the cluster clock at the join.
	JoinedTime Time
}

// Conversation describes the participants of a timeline as a whole. It is zero if the timeline never had any.
type Conversation struct {
	// Version counts the changes of the participants and of the settings below.
	Version uint64
	// Count is the number of participants.
	Count uint64
	// WithoutFanOut keeps the inboxes of the participants out of the recipient set. It raises their limit from
	// MaxRecipients to MaxParticipants.
	WithoutFanOut bool
	// PrivateReadMarks hides the cursors of each participant from the others.
	PrivateReadMarks bool
	// AlwaysFanOut delivers every append to the recipient set, whether or not it asks for that.
	AlwaysFanOut bool
	// ReadersReact lets participants with the role Reader give reactions.
	ReadersReact bool
	// ModeratorsMentionAll refuses MentionAll from participants who are no moderators.
	ModeratorsMentionAll bool
	// CollapsedThreads makes replies count only for the followers of their thread, until those read the thread.
	CollapsedThreads bool
	// Direct allows at most two participants, and lets a block of one refuse the messages of the other.
	Direct bool
	// PrivateDeletions hides from other participants that a user has cleared or hidden the conversation.
	PrivateDeletions bool
	// QuietReactions delivers a reaction only to the inboxes of its sender and of its target's author.
	QuietReactions bool
	ReactionLimits ReactionLimits
	// ChannelAbove is the number of participants above which a join turns fan-out off, or 0 for never.
	ChannelAbove uint64
}

// IsSubscriber reports whether a participant with the role is in the audience of a channel. A subscriber learns
// nothing about the other participants, apart from their number and their posts.
func (c *Conversation) IsSubscriber(role ParticipantRole) bool {
	return c.WithoutFanOut && role == Reader
}

// Join adds a participant, or changes one.
type Join struct {
	User Principal
	// Role is 0 to keep a participant's role. A new participant is then a Writer.
	Role ParticipantRole
	// First is the first SeqID that the user may see: 1 for the whole history, or 0 for what follows the join.
	// A participant never loses history that it has, so a higher value changes nothing.
	First SeqID
	// MarkRead sets the read mark of a new participant to the last message before the join.
	MarkRead bool
}

// ParticipantChange is a change of a timeline's participants. Applying it twice has the effect of applying it once.
type ParticipantChange struct {
	// Add and Remove have at most MaxParticipantChanges users together, each once.
	Add    []Join
	Remove []Principal
	// FanOut and PrivateReadMarks change the settings of the Conversation, unless they are nil.
	FanOut, PrivateReadMarks *bool
	// ExpectedVersion, if not nil, must equal Conversation.Version.
	ExpectedVersion *uint64
	// AlwaysFanOut, ReadersReact and ModeratorsMentionAll change those settings too, unless they are nil.
	AlwaysFanOut, ReadersReact, ModeratorsMentionAll *bool
	// CollapsedThreads, Direct and PrivateDeletions do so too.
	CollapsedThreads, Direct, PrivateDeletions *bool
	// Messenger gives an older conversation what a new one has, unless the change sets it otherwise: CollapsedThreads,
	// PrivateDeletions, ReadersReact, QuietReactions, and with fan-out AlwaysFanOut. Unless they are set already, it
	// also sets ReactionLimits.PerUser to 8, and ChannelAbove to MaxRecipients.
	Messenger bool
	// AddedBy is the user for whom a backend adds participants. The change fails if a new one has blocked that user.
	AddedBy Principal
	// QuietReactions, ReactionLimits and ChannelAbove change those settings, unless they are nil. ReactionLimits with
	// one limit keep the other, and empty ones remove both. ChannelAbove is at most MaxRecipients.
	QuietReactions *bool
	ReactionLimits *ReactionLimits
	ChannelAbove   *uint64
}

// Validate returns an *InvalidError unless the change is valid for the timeline.
func (c *ParticipantChange) Validate(timeline TimelineID) error {
	if err := timeline.Validate("timeline"); err != nil {
		return err
	}
	if strings.HasPrefix(string(timeline), InboxPrefix) {
		return Invalid("timeline", "must not begin with %q: an inbox has no participants", InboxPrefix)
	}
	n := len(c.Add) + len(c.Remove)
	if n > MaxParticipantChanges {
		return Invalid("add", "and remove have %d users; limit is %d users in one call: split the change",
			n, MaxParticipantChanges)
	}
	if c.AddedBy != "" {
		if err := c.AddedBy.Validate("added_by"); err != nil {
			return err
		}
	}
	if c.ChannelAbove != nil && *c.ChannelAbove > MaxRecipients {
		return Invalid("channel_above", "is %d; limit is %d participants", *c.ChannelAbove, MaxRecipients)
	}
	if c.ReactionLimits != nil {
		if err := c.ReactionLimits.Validate(); err != nil {
			return err
		}
	}
	seen := make(map[Principal]bool, n)
	check := func(field string, user Principal) error {
		if seen[user] {
			return Invalid(field, "has %q, which the change names twice", user)
		}
		seen[user] = true
		return user.ValidateUser(field)
	}
	for i, join := range c.Add {
		if err := check(fmt.Sprintf("add[%d].user", i), join.User); err != nil {
			return err
		}
		if join.Role > Moderator {
			return Invalid(fmt.Sprintf("add[%d].role", i), "is %d; it must be one of 0 to %d", join.Role, Moderator)
		}
	}
	for _, user := range c.Remove {
		if err := check("remove", user); err != nil {
			return err
		}
	}
	return nil
}

// ValidateUser is Validate for a principal that needs an inbox. That of al/ice would belong to al.
func (p Principal) ValidateUser(field string) error {
	if err := p.Validate(field); err != nil {
		return err
	}
	if strings.Contains(string(p), "/") {
		return Invalid(field, `has the user %q; with "/" in its name, its inbox would be another user's`, p)
	}
	return nil
}

// ParticipationType is the type of the silent message that tells a user's inbox of a change of its participation.
// Its attributes are "timeline" and "event", and for a participant "role" and "first_seq_id". A removal may say
// which redactions the inbox lacks: those up to the entry "missed_seq_id", or all later ones if "recalls" is "none".
const ParticipationType = "tidemark.participation"

// The values of the attribute "event" in a message of ParticipationType.
const (
	EventJoined  = "joined"
	EventChanged = "changed"
	EventRemoved = "removed"
	// EventDeleted says that the timeline was deleted, with all its participants.
	EventDeleted = "deleted"
	// EventCleared says that a former participant has cleared or hidden the conversation. It has the attributes
	// "floor_seq_id" and "hidden_before_seq_id" unless they are 0, as EventRemoved does.
	EventCleared = "cleared"
	// EventRetention says that the conversation of a former participant has a new "lifetime" in seconds, or 0 for none.
	// EventRemoved has that attribute too, unless it is 0.
	EventRetention = "retention"
)

// RemovalTrail is the timeline from which gateways learn that users have lost access to a conversation. Only a
// cluster with an AuditTrail has one, and it keeps only the newest entries. Each has the attribute "timeline".
const RemovalTrail TimelineID = "_audit/removals"

// The types of the messages in RemovalTrail.
const (
	// RemovalOfUsers has one user on each line of its payload.
	RemovalOfUsers = "users"
	// RemovalOfReadMarks says that the read marks have become private.
	RemovalOfReadMarks = "read-marks"
)

// The limits of blocks.
const (
	// MaxBlocks bounds the users that one user has blocked. All of them then fit into one frame of a gateway.
	MaxBlocks = 1000
	// MaxBlockChanges bounds the users of one BlockChange.
	MaxBlockChanges = 100
)

// Blocks are the users that one user has blocked.
type Blocks struct {
	// Users are in byte order.
	Users []Principal
	// Version is the log index of the last change, or 0 if the user has never blocked anybody.
	Version uint64
}

// Has reports whether a user, or the user of a device, is blocked.
func (b Blocks) Has(sender string) bool {
	_, found := slices.BinarySearch(b.Users, Principal(UserOf(sender)))
	return found
}

// BlockChange blocks and unblocks users. Applying it twice has the effect of applying it once.
type BlockChange struct{ Block, Unblock []Principal }

// Validate returns an *InvalidError unless the change is valid for the user.
func (c *BlockChange) Validate(user Principal) error {
	if err := user.ValidateUser("user"); err != nil {
		return err
	}
	if n := len(c.Block) + len(c.Unblock); n == 0 || n > MaxBlockChanges {
		return Invalid("block", "and unblock have %d users; they must have 1 to %d together", n, MaxBlockChanges)
	}
	all := slices.Concat(c.Block, c.Unblock)
	for i, other := range all {
		field := "block"
		if i >= len(c.Block) {
			field = "unblock"
		}
		if err := other.Validate(field); err != nil {
			return err
		}
		switch {
		case other == user:
			return Invalid(field, "has the user itself")
		case slices.Contains(all[:i], other):
			return Invalid(field, "has %q, which the change names twice", other)
		}
	}
	return nil
}

// PresencePrefix and a user's name are the timeline whose grants say who may know whether the user is online. Presence
// itself is never stored.
const PresencePrefix = "presence/"

// These limits apply to what concerns the devices that are connected to gateways.
const (
	// MaxDeviceBytes bounds the name that tells the devices of a user apart.
	MaxDeviceBytes = 64
	// MaxSignalTimelines and MaxSignalBytes bound the timelines and the payload of one signal. The offer of a video
	// call fits.
	MaxSignalTimelines, MaxSignalBytes = 1000, 16 << 10
	// MaxPresenceUsers bounds the users of one question about presence.
	MaxPresenceUsers = 1024
	// MaxUserSessions is the most that gateways may allow one user.
	MaxUserSessions = 1024
	// MaxGatewayWatches bounds the users and timelines that the sessions of one gateway watch.
	MaxGatewayWatches = 500_000
	// MaxListedSessions bounds one list of sessions.
	MaxListedSessions = 1000
)

// TimerAttribute is the key of the attribute of a timeline that makes its later messages disappear. Its value is a
// whole number of seconds, up to MaxLifetime. A change of it leaves earlier messages as they are.
const TimerAttribute = "tidemark.timer"

// Timer says when a new message disappears. The zero value leaves that to the TimerAttribute of its timeline.
type Timer struct {
	// Given says that Seconds decides: the message disappears so long after its server time, or lasts if that is 0.
	Given   bool
	Seconds uint32
	// At, unless it is 0, is the expiry of a message that is sent again after a restore. It does not go with Given.
	At Time
}

// Validate returns an *InvalidError that names the API field after prefix, unless the timer is valid.
func (t Timer) Validate(prefix string) error {
	switch most := uint32(MaxLifetime / time.Second); {
	case t.Seconds > most:
		return Invalid(prefix+"timer_seconds", "is %d; limit is %d seconds", t.Seconds, most)
	case t.Seconds != 0 && !t.Given:
		return Invalid(prefix+"timer_seconds", "counts only if the timer is marked as given")
	case t.At < 0:
		return Invalid(prefix+"expires_at", "must be after 1970")
	case t.At != 0 && t.Given:
		return Invalid(prefix+"expires_at", "must not be set together with timer_seconds")
	}
	return nil
}

// ParseTimer parses the value of TimerAttribute, or returns 0 and an *InvalidError that names field.
func ParseTimer(field, value string) (time.Duration, error) {
	return parseSeconds(field, TimerAttribute, value)
}

// TimerOf returns the timer in the attributes of a timeline, or 0 if they have no valid one.
func TimerOf(attributes map[string]string) (timer time.Duration) {
	if value, set := attributes[TimerAttribute]; set {
		timer, _ = ParseTimer("", value)
	}
	return timer
}
