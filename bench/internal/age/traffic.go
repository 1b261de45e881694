package age

import (
	"math"
	"math/rand/v2"
	"strconv"

	"github.com/google/uuid"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/measure"
)

// IDs is a kind of message id. A conversation has one kind for all its life, as in a real messenger. Random ids on top
// of time-ordered ones would sort after them, and look new without a look-up.
type IDs int

// The kinds. The number of a conversation modulo 2 is its kind.
const (
	TimeOrdered IDs = iota
	Random
)

var idKinds = []IDs{TimeOrdered, Random}

// String is the kind in reports.
func (k IDs) String() string { return [...]string{"time-ordered", "random"}[k] }

const (
	// One message in recallEvery is recalled, and one in ackEvery is marked as read.
	recallEvery, ackEvery = 200, 50
	// One conversation in fanOutEvery delivers to the inboxes of its two users. It is odd, so both kinds have some.
	fanOutEvery = 9
	// conversationsPerUser is about how many conversations a user has.
	conversationsPerUser = 10
	// The busiest conversation gets tailRatio times the messages of the quietest.
	tailRatio = 1000
	// scatter is a prime above mostConversations. Multiplying by it spreads the busy conversations over all keys.
	scatter = 2_654_435_761
)

// traffic makes the messages of a messenger. It is safe for concurrent use.
type traffic struct {
	conversations int
	texts         [][]byte
}

func newTraffic(chat string, conversations int) (*traffic, error) {
	drafts, err := measure.ReadChat(chat)
	if err != nil {
		return nil, err
	}
	if len(drafts) == 0 {
		return nil, tidemark.Invalid("chat", "%s has no messages", chat)
	}
	t := &traffic{conversations: conversations}
	for _, d := range drafts {
		t.texts = append(t.texts, d.Payload)
	}
	return t, nil
}

// choose returns a conversation of the kind. The chance of the n-th busiest falls with 1/n, after a flat top.
func (t *traffic) choose(ids IDs) int {
	ofKind := t.conversations / len(idKinds)
	rank := (math.Pow(tailRatio, rand.Float64()) - 1) / (tailRatio - 1) * float64(ofKind)
	return int(int64(rank)*scatter%int64(ofKind))*len(idKinds) + int(ids)
}

// chooseAny returns a conversation of either kind.
func (t *traffic) chooseAny() int { return t.choose(idKinds[rand.IntN(len(idKinds))]) }

// users returns the two users of a conversation.
func (t *traffic) users(conversation int) [2]string {
	all := 2 * t.conversations / conversationsPerUser
	first := conversation % all
	second := (first + 1 + conversation/all) % all
	return [2]string{"user" + strconv.Itoa(first), "user" + strconv.Itoa(second)}
}

// draft returns a new message of a conversation.
func (t *traffic) draft(conversation int) client.Draft {
	newID := uuid.NewV7
	if IDs(conversation%len(idKinds)) == Random {
		newID = uuid.NewRandom
	}
	return client.Draft{
		Timeline: timelineOf(conversation),
		ID:       tidemark.MessageID(uuid.Must(newID()).String()),
		Sender:   t.users(conversation)[rand.IntN(2)],
		Type:     "text",
		Payload:  t.texts[rand.IntN(len(t.texts))],
	}
}

func timelineOf(conversation int) tidemark.TimelineID {
	return tidemark.TimelineID("conv/" + strconv.Itoa(conversation))
}

func inboxOf(user string) tidemark.TimelineID { return tidemark.TimelineID("inbox/" + user) }

// oneIn is true with a chance of 1/n.
func oneIn(n int) bool { return rand.IntN(n) == 0 }
