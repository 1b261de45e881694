// Package imday simulates what the users of an instant messenger do in a day: who talks to whom,
// how large groups are, which conversations are active, and which operation comes next. The same
// seed gives the same day. The package makes no calls.
//
// The shape is that of 1,000,000 users, and stays the same with fewer: each user has five direct
// conversations of their own (and is in ten), and there is one group for every five users. Group
// sizes have a long tail (Pareto): half of the groups have at most five members, one in a thousand
// has a thousand, the largest has 5,000. The activity of conversations differs as much (Zipf): of
// 50,000 the most active one gets one message in sixty, and the less active half gets one in twenty
// together.
package imday

import (
	"iter"
	"math"
	"math/rand/v2"
	"slices"
)

const (
	// MinUsers is enough for groups, and MaxUsers is the number of users of the full scale.
	MinUsers = 10
	MaxUsers = 1_000_000
	// directPerUser is the number of direct conversations for each user, and usersPerGroup the
	// number of users for each group.
	directPerUser = 5
	usersPerGroup = 5
	// smallestGroup and LargestGroup bound the members of a group. Their number has a Pareto
	// distribution with exponent sizeExponent.
	smallestGroup = 3
	LargestGroup  = 5000
	sizeExponent  = 1.2
	// The conversation of rank k by activity gets a share of (k + heatFlat)^-heatExponent of the
	// messages. Without heatFlat, the most active one would get a seventh of all.
	heatExponent = 1.1
	heatFlat     = 10
)

// Day is who talks to whom. Users and conversations are numbered from 0: direct conversations
// first, then groups, each from the most to the least active.
type Day struct {
	Users  int
	seed   uint64
	direct [][2]int32
	groups []group
	// ofUser holds the direct conversations of each user.
	ofUser [][]int32
}

// group has as members the first size users of a walk over all users.
type group struct {
	size int
	walk Walk
}

// NewDay returns the day with the seed.
func NewDay(users int, seed uint64) *Day {
	d := &Day{Users: users, seed: seed, ofUser: make([][]int32, users)}
	random := d.random(0)
	for i := range users * directPerUser {
		pair := NewWalk(users, random.IntN)
		a, b := int32(pair.At(0)), int32(pair.At(1))
		d.direct = append(d.direct, [2]int32{a, b})
		d.ofUser[a], d.ofUser[b] = append(d.ofUser[a], int32(i)), append(d.ofUser[b], int32(i))
	}
	for range users / usersPerGroup {
		d.groups = append(d.groups,
			group{groupSize(random.Float64(), min(users, LargestGroup)), NewWalk(users, random.IntN)})
	}
	return d
}

// random returns a source of random numbers for one use.
func (d *Day) random(use uint64) *rand.Rand { return rand.New(rand.NewPCG(d.seed, use)) }

// groupSize is the inverse of the distribution of group sizes, cut off at the largest.
func groupSize(share float64, largest int) int {
	low, high := math.Pow(smallestGroup, sizeExponent), math.Pow(float64(largest)+1, sizeExponent)
	return min(int(math.Pow(low/(1-share*(1-low/high)), 1/sizeExponent)), largest)
}

// Direct is the number of direct conversations, and Groups the number of groups.
func (d *Day) Direct() int { return len(d.direct) }
func (d *Day) Groups() int { return len(d.groups) }

// Conversations is the number of all conversations.
func (d *Day) Conversations() int { return d.Direct() + d.Groups() }

// IsGroup reports whether a conversation is a group.
func (d *Day) IsGroup(conversation int) bool { return conversation >= d.Direct() }

// Size is the number of members of a conversation.
func (d *Day) Size(conversation int) int {
	if d.IsGroup(conversation) {
		return d.groups[conversation-d.Direct()].size
	}
	return 2
}

// Member is the i-th member of a conversation, from 0.
func (d *Day) Member(conversation, i int) int {
	if d.IsGroup(conversation) {
		return d.groups[conversation-d.Direct()].walk.At(i)
	}
	return int(d.direct[conversation][i])
}

// Members yields each member of a conversation once, with its index.
func (d *Day) Members(conversation int) iter.Seq2[int, int] {
	return func(yield func(int, int) bool) {
		for i := range d.Size(conversation) {
			if !yield(i, d.Member(conversation, i)) {
				return
			}
		}
	}
}

// DirectOf returns the direct conversations of a user.
func (d *Day) DirectOf(user int) []int32 { return d.ofUser[user] }

// Memberships is the number of members of all groups together.
func (d *Day) Memberships() (sum int) {
	for _, g := range d.groups {
		sum += g.size
	}
	return sum
}

// Largest is the number of members of the largest group.
func (d *Day) Largest() int {
	return slices.MaxFunc(d.groups, func(a, b group) int { return a.size - b.size }).size
}

// History returns the number of messages that each conversation has when the day begins: at least
// one, more for active conversations, and mean on average.
func (d *Day) History(mean int) []int {
	random := d.random(1)
	history := make([]int, d.Conversations())
	for _, part := range [][]int{history[:d.Direct()], history[d.Direct():]} {
		heat := newHeat(random, len(part))
		for range len(part) * (mean - 1) {
			part[heat.Uint64()]++
		}
	}
	for i := range history {
		history[i]++
	}
	return history
}

func newHeat(random *rand.Rand, n int) *rand.Zipf {
	return rand.NewZipf(random, heatExponent, heatFlat, uint64(n-1))
}

// Walk visits each number below n once, in steps of a constant size from a random start.
type Walk struct{ start, step, n int }

// NewWalk returns a random walk. random returns a random number below its argument.
func NewWalk(n int, random func(int) int) Walk {
	w := Walk{start: random(n), step: 1, n: n}
	if n > 2 {
		for w.step = 1 + random(n-1); gcd(w.step, n) > 1; w.step = 1 + random(n-1) {
		}
	}
	return w
}

// At is the number that the walk visits after i steps.
func (w Walk) At(i int) int { return (w.start + i*w.step) % w.n }

func gcd(a, b int) int {
	for b > 0 {
		a, b = b, a%b
	}
	return a
}
