package imday

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"tidemark"
)

// Kind is what a user does.
type Kind int

const (
	// Direct sends a message to a direct conversation.
	Direct Kind = iota
	// Group sends a message to a group, and so to the inboxes of its members.
	Group
	// Read reads a page of a conversation.
	Read
	// Ack acknowledges what a user has read in a conversation.
	Ack
	// Sync asks for the news of a user whose device was offline.
	Sync
	// Kinds is the number of kinds.
	Kinds
)

var kindNames = [Kinds]string{"direct", "group", "read", "ack", "sync"}

// String is the name of the kind in a Mix.
func (k Kind) String() string { return kindNames[k] }

// Mix is the percentage of each kind of operation, by name.
type Mix map[string]int

// DefaultMix has one message to a group, of fourteen members on average, for five direct ones.
// Those who receive messages read and acknowledge them, often several at once.
func DefaultMix() Mix {
	return Mix{"direct": 20, "group": 4, "read": 36, "ack": 25, "sync": 15}
}

// Validate returns an error unless the kinds are known and add up to 100.
func (m Mix) Validate() error {
	sum := 0
	for _, name := range slices.Sorted(maps.Keys(m)) {
		if !slices.Contains(kindNames[:], name) {
			return tidemark.Invalid("mix", "must be of %v; %q is not", kindNames, name)
		}
		if m[name] < 0 {
			return tidemark.Invalid("mix", "must not be negative; %s is %d", name, m[name])
		}
		sum += m[name]
	}
	if sum != 100 {
		return tidemark.Invalid("mix", "must be 100 together; it is %d", sum)
	}
	return nil
}

// String has the shares in the order of the kinds.
func (m Mix) String() (text string) {
	for kind := range Kinds {
		text += fmt.Sprintf(", %s %d %%", kind, m[kind.String()])
	}
	return text[2:]
}

const (
	// Page is the number of messages that a read asks for.
	Page = 50
	// nearTail is the share of reads that start among the last Page messages. The others start
	// anywhere.
	nearTail = 0.9
	// groupShare is the share of groups among reads and acknowledgements: more people read a
	// message to a group.
	groupShare = 0.7
)

// Operation is something that a user does.
type Operation struct {
	Kind Kind
	// User is a member of Conversation. A Sync is about all conversations of the user.
	User, Conversation int
	// near says that a read starts near the end, and place where in the range of possible starts.
	near  bool
	place float64
}

// From is the SeqId at which a Read starts, in a conversation with the given last message.
func (o *Operation) From(last uint64) uint64 {
	if o.near {
		return last - uint64(o.place*float64(min(last, Page)))
	}
	return 1 + uint64(o.place*float64(last))
}

// Dice draws random operations. It is for one caller.
type Dice struct {
	day            *Day
	random         *rand.Rand
	direct, groups *rand.Zipf
	upTo           [Kinds]int // of a hundred
}

// NewDice returns the dice of a caller in a run.
func (d *Day) NewDice(mix Mix, run, caller int) *Dice {
	random := d.random(uint64(run)<<32 | uint64(caller) + 2)
	dice := &Dice{day: d, random: random, direct: newHeat(random, d.Direct()), groups: newHeat(random, d.Groups())}
	sum := 0
	for kind := range Kinds {
		sum += mix[kind.String()]
		dice.upTo[kind] = sum
	}
	return dice
}

// Next draws the next operation.
func (d *Dice) Next() Operation {
	hundredth := d.random.IntN(100)
	o := Operation{Kind: Kind(slices.IndexFunc(d.upTo[:], func(upTo int) bool { return hundredth < upTo }))}
	switch o.Kind {
	case Direct:
		o.Conversation = d.directConversation()
	case Group:
		o.Conversation = d.group()
	case Read:
		o.Conversation = d.conversation()
		o.near, o.place = d.random.Float64() < nearTail, d.random.Float64()
	case Ack:
		o.Conversation = d.conversation()
	case Sync:
		o.User = d.random.IntN(d.day.Users)
		return o
	}
	o.User = d.day.Member(o.Conversation, d.random.IntN(d.day.Size(o.Conversation)))
	return o
}

func (d *Dice) directConversation() int { return int(d.direct.Uint64()) }

func (d *Dice) group() int { return d.day.Direct() + int(d.groups.Uint64()) }

func (d *Dice) conversation() int {
	if d.random.Float64() < groupShare {
		return d.group()
	}
	return d.directConversation()
}
