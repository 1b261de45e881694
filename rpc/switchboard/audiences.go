package switchboard

import (
	"math"
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// PollStore divides the users of a timeline into a few that it lists, and those who poll it. The board keeps the latter
// in memory while they are online, so the news of a channel costs nothing for a subscriber who is offline.
type PollStore interface {
	// JournaledUsers is a DialogUsers that may leave out the users who poll the timeline.
	JournaledUsers(id tidemark.TimelineID, after tidemark.Principal, limit int) ([]tidemark.Principal, error)
	// PolledTimelines returns the numbers of the timelines that a user polls.
	PolledTimelines(user tidemark.Principal) ([]uint64, error)
}

// SetPolls must be called before PassDialogs, which can then take the store's JournaledUsers.
func (b *Board) SetPolls(store PollStore) { b.polls = store }

// offline takes the place of the time since which a user is online.
const offline = math.MaxInt64

// takeMoves returns up to tickMoves users who have come or gone, each with the time since which it needs news.
func (b *Board) takeMoves() map[string]int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	moves := make(map[string]int64, min(tickMoves, len(b.moved)))
	for user := range b.moved {
		if len(moves) == tickMoves {
			b.desk.ring()
			break
		}
		moves[user] = offline
		for _, s := range b.users[user] {
			moves[user] = min(moves[user], max(s.began, s.line.since, b.toldEverybody))
		}
		delete(b.moved, user)
	}
	return moves
}

// noteMove has a user looked up again. The caller holds mu.
func (b *Board) noteMove(user string) {
	if b.polls != nil {
		b.moved[user] = struct{}{}
		b.desk.ring()
	}
}

// audiences has the online users who poll each timeline. It is not safe for concurrent use.
type audiences struct {
	listeners map[string]*listener
	of        map[uint64][]*listener
	// seats counts the items of all lists, and vacant those whose listener has gone.
	seats, vacant int
	// newsAt says when a timeline last had news, by the board's clock. Timelines share the slots, which costs only a
	// needless notice.
	newsAt [newsSlots]int64
}

const newsSlots = 1 << 14

// listener is a user for as long as it stays online.
type listener struct {
	user  string
	seats int
	gone  bool
}

// reset forgets all users.
func (a *audiences) reset() {
	a.listeners = map[string]*listener{}
	a.of = map[uint64][]*listener{}
	a.seats = 0
	a.vacant = 0
}

// take follows the news of a tick. A user who is not looked up yet will be found as the news has left it.
func (a *audiences) take(news []query.DialogNews, now int64) {
	for _, n := range news {
		switch l := a.listeners[string(n.User)]; {
		case n.User == "":
			a.newsAt[n.Number%newsSlots] = now
		case l == nil:
		case n.Kind == query.NewsPolled: // the look-up may have seen it, and two seats give one notice
			a.seat(l, n.Number)
		case n.Kind == query.NewsUnpolled:
			l.seats -= a.unseat(n.Number, func(other *listener) bool { return other == l })
		}
	}
}

func (a *audiences) seat(l *listener, number uint64) {
	a.of[number] = append(a.of[number], l)
	a.seats++
	l.seats++
}

// unseat takes listeners out of the audience of a timeline, and returns their number.
func (a *audiences) unseat(number uint64, leaves func(*listener) bool) int {
	before := a.of[number]
	after := slices.DeleteFunc(before, leaves)
	if a.of[number] = after; len(after) == 0 {
		delete(a.of, number)
	}
	a.seats -= len(before) - len(after)
	return len(before) - len(after)
}

// move takes the result of takeMoves. It returns notices for the users who have missed news since they came.
func (a *audiences) move(moves map[string]int64, store PollStore) (notices []notice) {
	for user, since := range moves {
		if a.leave(user); since == offline {
			continue
		}
		l := &listener{user: user}
		a.listeners[user] = l
		numbers, err := store.PolledTimelines(tidemark.Principal(user))
		missed := err != nil // the device gets the error when it asks
		for _, number := range numbers {
			a.seat(l, number)
			missed = missed || a.newsAt[number%newsSlots] >= max(since, 1)
		}
		if missed {
			notices = append(notices, notice{user: user})
		}
	}
	return notices
}

// leave frees the seats of a user together with many others, so that nobody has to remember where they are.
func (a *audiences) leave(user string) {
	l := a.listeners[user]
	if l == nil {
		return
	}
	delete(a.listeners, user)
	l.gone = true
	if a.vacant += l.seats; 2*a.vacant <= a.seats {
		return
	}
	for number := range a.of {
		a.vacant -= a.unseat(number, func(l *listener) bool { return l.gone })
	}
}
