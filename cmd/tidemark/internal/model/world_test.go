package model

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
)

// All times are virtual. They are short, because idle servers cost CPU time too.
const (
	// round is the interval of housekeeping, and grace that of the archive.
	round = 250 * time.Millisecond
	grace = 16 * time.Second
	// patience is how long something may take that must happen.
	patience = 4 * grace
)

// world is all that one seed runs.
type world struct {
	*rand.Rand
	t     *testing.T
	ctx   context.Context
	began time.Time

	// live is the cluster of the users. drill is one that was restored beside it, or nil.
	live, drill *site
	sites       int
	bucket      bucket.Bucket
	backups     []savepoint
	// keys has the API key of each principal. Backups have their hashes, so they work in all clusters.
	keys map[user]string

	gateway *gatewayServer
	phones  []*phone
	tablets map[user]*tablet
	backend *backend
	exports map[roomID]*export
	// eager syncs after each step, and lazy only when all is judged.
	eager, lazy mirror
	// chosen is the room of the last step.
	chosen roomID
	// hurried says that a step does not wait for the devices and the badges.
	hurried bool

	// nodes is the size of the live cluster. bulk is the size of the next batch, or 0 for a small one.
	nodes, bulk int
	texts       int
	// entitled has all texts that a user was ever allowed to see, also in a history that a restore has undone.
	entitled map[user]map[string]bool
	// undone has the messages that were recalled in such a history.
	undone map[tidemark.MessageID]bool
	// expiries has the end of each message with a timer, in any history.
	expiries map[tidemark.MessageID]time.Time
	crossed  map[crossing]bool
}

func newWorld(t *testing.T, seed uint64) *world {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute)
	t.Cleanup(cancel)
	w := &world{
		Rand: rand.New(rand.NewPCG(seed, 1)), t: t, ctx: ctx, began: time.Now(), bucket: buckettest.Memory(),
		keys: map[user]string{}, exports: map[roomID]*export{}, entitled: map[user]map[string]bool{}, nodes: 1,
		undone: map[tidemark.MessageID]bool{}, tablets: map[user]*tablet{}, eager: newMirror(), lazy: newMirror(),
		hurried: seed%4 == 0, expiries: map[tidemark.MessageID]time.Time{}, crossed: map[crossing]bool{},
	}
	// Each expensive variant has a third of the seeds.
	switch seed % 3 {
	case 0:
		w.nodes = 3
	case 1:
		w.bulk = 1024 // it also fills a block of the index of tags
	}
	for _, u := range users {
		w.entitled[u] = map[string]bool{}
	}
	w.live = startSite(w, w.nodes, nil)
	w.live.grantAccess(w)
	w.live.signIn(w)
	w.gateway = newGateway(w)
	w.backend = newBackend(w, seed)
	for _, u := range users[:3] {
		w.phones = append(w.phones, newPhone(w, u))
		w.tablets[u] = newTablet(w, u)
	}
	applyPolicy(w, w.live, tidemark.Policy{Prefix: "conv/", ArchiveAfter: archiveAfter, KeepHot: 2})
	for range 6 {
		addParticipant(w)
		switchScreen(w)
		w.afterStep()
	}
	for range 2 {
		switchCollapsed(w)
	}
	return w
}

// afterStep waits for the trims that the step has made due, so the next step knows where each room begins. It then
// judges the lists, and the counts of the step's room.
func (w *world) afterStep() {
	w.learn()
	for _, s := range w.judged() {
		s.awaitRetention(w)
		s.learnExpiries(w)
		s.judgeCounts(w, s.rooms[w.chosen])
		s.judgeThreads(w, s.rooms[w.chosen])
		s.judgeBadges(w, s.rooms[w.chosen])
	}
	time.Sleep(time.Duration(1+w.IntN(40)) * time.Millisecond)
	if judgeLists(w); !w.hurried {
		judgeScreens(w)
	}
}

// settle comes between the writes of one step.
func (w *world) settle() {
	w.learn()
	w.live.awaitRetention(w)
}

// learn notes what each user may see now, and has read.
func (w *world) learn() {
	for _, r := range w.live.rooms {
		for u, m := range r.members {
			for _, e := range r.entries[r.start(m)-1:] {
				w.entitled[u][cmp.Or(e.text, e.reaction.Key)] = true
			}
		}
		for _, p := range w.phones {
			m := r.members[p.user]
			p.marks[r.id] = max(p.marks[r.id], m.read)
			p.replyMarks[r.id] = max(p.replyMarks[r.id], m.repliesRead, min(m.read, r.switched))
		}
	}
}

// judged returns the clusters that must have all their messages.
func (w *world) judged() []*site {
	if w.drill != nil && w.drill.thawed {
		return []*site{w.live, w.drill}
	}
	return []*site{w.live}
}

// someSite returns the cluster for a step.
func (w *world) someSite() *site {
	if sites := w.judged(); w.chance(6) {
		return sites[len(sites)-1]
	}
	return w.live
}

// someRoom mostly returns a room that exists.
func (w *world) someRoom(s *site) *room {
	for {
		if r := s.rooms[pick(w, roomIDs)]; r.exists || r.id != movedRoom || w.chance(20) {
			w.chosen = r.id
			return r
		}
	}
}

// someUser mostly returns a participant.
func (w *world) someUser(r *room) user {
	if len(r.members) == 0 || w.chance(8) {
		return pick(w, users)
	}
	return pick(w, r.users())
}

// chance is true once in so many times.
func (w *world) chance(times int) bool { return w.IntN(times) == 0 }

func pick[T any](w *world, among []T) T { return among[w.IntN(len(among))] }

// newText returns a text that no other message has, and that textPattern finds in any file.
func (w *world) newText() string {
	w.texts++
	return fmt.Sprintf("<text %d>", w.texts)
}

var textPattern = regexp.MustCompile(`<text \d+>`)

// log prints a step. The test shows it if it fails, or with -v.
func (w *world) log(s *site, format string, args ...any) {
	fmt.Fprintf(w.t.Output(), "%7.3fs %s: %s\n", time.Since(w.began).Seconds(), s.name, fmt.Sprintf(format, args...))
}

// await asks until there is no error. It asks ever less often, because a comparison reads everything.
func await(compare func() error) {
	deadline := time.Now().Add(patience)
	for interval := 10 * time.Millisecond; ; interval = min(interval*3/2, time.Second) {
		err := compare()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			failf("still after %v: %w", patience, err)
		}
		time.Sleep(interval)
	}
}

// failure is the panic that ends a seed.
type failure struct{ error }

func failf(format string, args ...any) { panic(failure{fmt.Errorf(format, args...)}) }

func check(err error) {
	if err != nil {
		panic(failure{err})
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// succeeds fails unless a call has the outcome that the reference wants, and reports whether that is a success.
func succeeds(got, want error) bool {
	// After a broken attempt, the SDK cannot know that this one was refused too. The judges see whether it was.
	if !errors.Is(got, want) && (want == nil || !errors.Is(got, tidemark.ErrOutcomeUnknown)) {
		failf("the answer is %v; want %v", got, want)
	}
	return want == nil
}

// difference returns an error that shows the first lines that differ, or nil.
func difference(what string, got, want []string) error {
	if slices.Equal(got, want) {
		return nil
	}
	equal := 0
	for equal < min(len(got), len(want)) && got[equal] == want[equal] {
		equal++
	}
	next := func(lines []string) []string { return lines[equal:min(len(lines), equal+5)] }
	return fmt.Errorf("%s, after %d equal lines: got %q, want %q", what, equal, next(got), next(want))
}

var ownFrames = regexp.MustCompile(`model/(\w+_test\.go:\d+)`)

// reportFailure must be deferred. It turns a failure into that of one seed.
func reportFailure(t *testing.T, seed uint64) {
	switch panicked := recover().(type) {
	case nil:
	case failure:
		var places []string
		for _, frame := range ownFrames.FindAllStringSubmatch(string(debug.Stack()), -1) {
			if !strings.HasPrefix(frame[1], "world_") {
				places = append(places, frame[1])
			}
		}
		t.Errorf("%v\nat %s", panicked, strings.Join(places, " < "))
	default:
		t.Errorf("%v\n%s", panicked, debug.Stack())
	}
	if t.Failed() {
		t.Logf("repeat it with -model.first %d -model.seeds 1", seed)
	}
}
