package model

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"testing"

	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
)

var (
	firstSeed = flag.Uint64("model.first", 0, "the first seed of the model; 0 follows the depth")
	seeds     = flag.Uint64("model.seeds", 0, "how many seeds the model runs; 0 follows the depth")
)

// step is something that a user, the backend, an operator or a failure does.
type step struct {
	// times is how often each seed has it.
	times int
	// do returns false, and does nothing, if the step is not possible now.
	do func(*world) bool
}

var steps = []step{
	{30, appendMessage},
	{3, appendBatch},
	{3, retryAppend},
	{9, editMessage},
	{9, recallMessage},
	{8, markRead},
	{14, addParticipant},
	{8, removeParticipant},
	{2, readInbox},
	{1, trimInbox},
	{2, trimRoom},
	{2, deleteRoom},
	{3, setPolicy},
	{5, importHistory},
	{1, eraseUser},
	{4, switchPhone},
	{8, switchScreen},
	{4, sendBurst},

	{3, act(reading)},
	{3, act(rewinding)},
	{2, act(clearing)},
	{3, act(hiding)},
	{6, act(muting)},
	{2, act(pinning)},
	{3, act(reminding)},
	{1, act(filing)},
	{2, muteBySetting},
	{3, changeOffline},
	{5, appendPlainly},
	{2, switchAlwaysFanOut},
	{2, setTitle},
	{1, splitParticipant},

	{8, react},
	{4, markTags},
	{3, switchTagSettings},
	{2, mentionThroughMute},
	{2, switchLifetime},
	{1, expireOlder},
	{1, expireOffline},

	{4, switchTimer},
	{1, expireAcrossRestore},
	{4, switchCollapsed},
	{5, discuss},
	{3, act(readingMain)},
	{3, act(readingThread)},
	{2, act(following)},
	{3, act(leaving)},
	{3, act(leveling)},
	{1, notifyFollower},
	{2, deleteAfterLeaving},
	{1, leaveAndDelete},
	{2, deleteUnnoticed},
	{4, switchBlock},
	{2, mentionThroughBlock},
	{2, switchDirect},
	{2, takeDown},
	{8, readEverything},

	{3, switchQuiet(true)},
	{1, switchQuiet(false)},
	{1, reactToLimit},
	{1, resize(true)},
	{1, resize(false)},
	{1, postToChannel},
	{2, streamAnswer},
	{1, absence{posts: maxBehind}.step},
	{1, absence{posts: maxBehind + 1}.step},
	{1, absence{posts: maxBehind + 1, removed: true}.step},
	{1, absence{posts: 1, removed: true, anyPhone: true}.step},

	{5, pause},
	{1, outlastGrace},
	{2, restartNode},
	{1, restartGateway},
	{2, restartHook},
	{1, joinHook},
	{1, crashHook(true)},
	{1, crashHook(false)},
	{2, switchBackend},
	{1, failBucket},

	{6, takeBackup},
	{2, restoreInPlace},
	{2, restoreBeside},
	{1, eraseNow},
	{1, copyByExport},
	{8, judgeAll},
}

// postponements is how often a step that is not possible is tried again later.
const postponements = 4

func TestWholeProduct(t *testing.T) {
	first := cmp.Or(*firstSeed, depth.Pick[uint64](3, 1)) // seed 3 has three nodes
	for seed := first; seed < first+cmp.Or(*seeds, depth.Seeds(3)); seed++ {
		bubble.Subtest(t, fmt.Sprint("seed=", seed), func(t *testing.T) {
			defer reportFailure(t, seed)
			w := newWorld(t, seed)
			play(w)
			judgeAll(w)
			eraseNow(w)
			for _, u := range users {
				readEverythingAs(w, u)
			}
			judgeAll(w)
			w.backend.requireBadges()
			w.requireCrossings()
			storm(w)
		})
	}
}

// play does all steps in a random order.
func play(w *world) {
	type card struct {
		step
		tried int
	}
	var deck []card
	for _, s := range steps {
		deck = append(deck, slices.Repeat([]card{{step: s}}, s.times)...)
	}
	w.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
	for len(deck) > 0 && !w.t.Failed() {
		next := deck[0]
		deck = deck[1:]
		if next.do(w) {
			w.afterStep()
			w.passExpiries(longestStep)
		} else if next.tried++; next.tried <= postponements {
			deck = slices.Insert(deck, w.IntN(min(len(deck), 40)+1), next)
		}
	}
}
