package rush

import (
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"unicode/utf8"

	"tidemark/internal/exchange"
)

const (
	// groupShare of a user's conversations are groups. Their sizes have a Pareto distribution with groupExponent.
	groupShare    = 0.25
	smallestGroup = 3
	groupExponent = 1.2
	// The liveliest conversations get ranks times as many messages as the quietest of the same size.
	ranks = 20
	// crowdSize is the size of the group in which receipts are counted.
	crowdSize = 40
)

// population is who talks to whom. Users and conversations have numbers from 0, and the first users are online.
type population struct {
	Shape
	// userPrefix and timelinePrefix make names of the numbers.
	userPrefix, timelinePrefix string
	conversations              []conversation
	// of has the conversations of each user who is online.
	of [][]int
	// direct marks the conversations of two users, so that blocks judge their messages.
	direct bool
}

type conversation struct {
	members []int
	// online counts the members who have a device connected.
	online int
	// appeal is how much each member likes to open it.
	appeal float64
}

// crowd is the conversation of the first crowdSize users who are online.
const crowd = 0

// newPopulation returns the same conversations for the same shape.
func newPopulation(shape Shape, userPrefix, timelinePrefix string) *population {
	p := &population{Shape: shape, userPrefix: userPrefix, timelinePrefix: timelinePrefix}
	p.of = make([][]int, shape.Online)
	random := rand.New(rand.NewPCG(shape.Seed, 0))
	first := make([]int, min(crowdSize, shape.Online, shape.LargestGroup))
	for user := range first {
		first[user] = user
	}
	p.add(first, ranks)
	places := float64(shape.Users * shape.Conversations)
	// Users begin direct conversations in turn, so that everybody has one.
	for n := range max(shape.Online, int(places*(1-groupShare)/2)) {
		user := n % shape.Users
		other := (user + 1 + random.IntN(shape.Users-1)) % shape.Users
		p.add([]int{user, other}, 1+random.IntN(ranks))
	}
	everybody := random.Perm(shape.Users)
	for left := int(places * groupShare); left > 0; {
		size := smallestGroup / math.Pow(1-random.Float64(), 1/groupExponent)
		members := everybody[:int(min(size, float64(shape.LargestGroup), float64(shape.Users)))]
		for i := range members {
			j := i + random.IntN(shape.Users-i)
			everybody[i], everybody[j] = everybody[j], everybody[i]
		}
		p.add(slices.Clone(members), 1+random.IntN(ranks))
		left -= len(members)
	}
	return p
}

// add gives a larger group more messages, but fewer for each member.
func (p *population) add(members []int, rank int) {
	c := conversation{members: members, appeal: 1 / (float64(rank) * math.Sqrt(float64(len(members))))}
	for _, user := range members {
		if user < p.Online {
			c.online++
			p.of[user] = append(p.of[user], len(p.conversations))
		}
	}
	p.conversations = append(p.conversations, c)
}

// choose returns the conversation that a user opens next.
func (p *population) choose(user int, random *rand.Rand) (chosen int) {
	sum := 0.0
	for _, c := range p.of[user] {
		appeal := p.conversations[c].appeal
		if sum += appeal; random.Float64()*sum < appeal {
			chosen = c
		}
	}
	return chosen
}

func (p *population) user(n int) string     { return p.userPrefix + strconv.Itoa(n) }
func (p *population) timeline(n int) string { return p.timelinePrefix + strconv.Itoa(n) }

// maxTexts bounds what is read of a large export.
const maxTexts = 100_000

// readTexts returns what people have written in an export.
func readTexts(file string) (texts [][]byte, err error) {
	export, err := exchange.Open(file)
	if err != nil {
		return nil, err
	}
	defer export.Close()
	for len(texts) < maxTexts {
		d, _, err := export.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, err
		}
		if d.Type != "system" && len(d.Payload) > 0 && utf8.Valid(d.Payload) {
			texts = append(texts, slices.Clone(d.Payload))
		}
	}
	if len(texts) == 0 {
		return nil, fmt.Errorf("%s has no message with text", file)
	}
	return texts, nil
}
