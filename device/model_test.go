package device

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/device/internal/record"
	"tidemark/internal/planted"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/depth"
	"tidemark/testbed/must"
)

var (
	askedScripts = flag.Int("scripts", 0, "random scripts of TestModel; 0 follows the depth")
	firstSeed    = flag.Int("seed", 0, "seed of the first of them")
)

// replayVariable may have a command that runs the scripts on its input with another implementation.
const replayVariable = "TIDEMARK_REPLAY"

var modelTimelines = []string{"conv/a", "conv/b", "conv/c", "room"}

// dice makes the choices of one random script.
type dice struct {
	*world
	*rand.Rand
	backup *model
	evicts bool
	// harsh allows what the device learns of only when it connects: trims, deletions, restores.
	harsh bool
	// tags has the script use those, and terms also timers and collapsed threads.
	tags, terms bool
	// newer has gateways of version 2 among them.
	newer bool
}

// somewhere returns a timeline, and one of its SeqIds or 0.
func (d *dice) somewhere() (id string, seq uint64) {
	id = modelTimelines[d.IntN(len(modelTimelines))]
	if l := d.cluster.log(id); l != nil && l.last() > 0 {
		seq = 1 + d.Uint64N(l.last())
	}
	return id, seq
}

func (d *dice) elsewhere() {
	id, seq := d.somewhere()
	switch n := d.IntN(48); {
	case n >= 44 && !d.harsh:
		d.participate()
	case n >= 47 && d.cluster.log(id) != nil:
		d.invite(id, d.newID())
	case n >= 42:
		d.whisper(id)
	case d.cluster.refuses(id) && n >= 30:
	case n >= 40 && seq > 0:
		d.markUnreadElsewhere(id, seq)
	case n < 20 || seq == 0:
		d.write(id, []string{"bob#phone", "carol", "alice#laptop"}[d.IntN(3)], 1+d.IntN(4))
	case n < 30:
		d.revise(id, seq, []string{"", "edited-" + d.newID()}[d.IntN(2)])
	case n < 35:
		d.markElsewhere(id, seq, 0)
	case n < 36:
		d.markElsewhere(id, 0, seq+d.Uint64N(2))
	case !d.harsh:
	case n < 38:
		d.cluster.logs[id].first = max(d.cluster.logs[id].first, seq+uint64(d.IntN(2)))
	case n < 39:
		d.remove(id)
	case d.backup == nil:
		d.backup = d.cluster.clone()
	default:
		d.restore(d.backup)
	}
}

// participate changes the user's participation in one conversation.
func (d *dice) participate() {
	const id = "conv/c"
	role := []string{"reader", "writer", "moderator"}[d.IntN(3)]
	switch l := d.cluster.logs[id]; {
	case l == nil:
		d.join(id, role, 1)
	case l.role == "":
		d.join(id, role, []uint64{1, l.last() + 1}[d.IntN(2)])
	case d.IntN(2) == 0:
		d.join(id, role, 1+d.Uint64N(l.first))
	default:
		d.cluster.dismiss(id, tidemark.EventRemoved)
		d.push()
	}
}

func (d *dice) app() {
	id, seq := d.somewhere()
	switch n := d.IntN(26); {
	case n >= 25 && d.evicts:
		d.do(input{Do: "evict", Timeline: id})
	case n >= 24:
		d.do(input{Do: "window", Timeline: id, Count: d.IntN(6), Optimistic: true})
	case n >= 22:
		d.do(input{Do: "mark_unread", Timeline: id, Last: seq})
	case n >= 21:
		d.do(input{Do: []string{"clear", "hide", "forget"}[d.IntN(3)], Timeline: id})
	case n >= 20 && !d.harsh && d.IntN(2) == 0:
		d.do(input{Do: "submit", Operation: &Operation{Kind: Leave, ID: d.newID(), Timeline: "conv/c"}})
	case n < 6:
		d.submit(Append, id, d.newID(), 0)
		for d.newer && d.IntN(3) == 0 {
			d.submit(Append, id, d.newID(), 0)
		}
	case n < 7:
		d.submit(Append, id, reusedID, 0)
	case n < 10:
		d.submit([]Kind{Edit, Recall}[d.IntN(2)], id, d.newID(), seq)
	case n < 14:
		d.do(input{Do: "follow", Timeline: id, Priority: Priority(d.IntN(3))})
	case n < 16:
		d.do(input{Do: "load", Timeline: id, First: seq - min(seq, d.Uint64N(5)), Last: seq})
	case n < 19:
		d.do(input{Do: "mark_read", Timeline: id, Last: seq})
	case len(d.outbox.Operations()) > 0:
		op := d.outbox.Operations()[d.IntN(len(d.outbox.Operations()))]
		d.do(input{Do: []string{"retry", "discard"}[d.IntN(2)], Timeline: op.Timeline, ID: op.ID})
	}
}

func (d *dice) network() {
	switch n := d.IntN(100); {
	case !d.connected:
		d.version2 = d.newer && d.IntN(5) > 0
		d.connect()
	case n == 99 && d.newer:
		d.do(input{Do: "flush", Confirm: d.IntN(2) == 0})
	case n < 25 && len(d.requests) > 0:
		d.syncLimit = 1 + d.Uint64N(8)
		d.serve()
	case n < 28 && len(d.requests) > 0:
		d.fail(d.IntN(2) == 0)
	case n < 55 && len(d.answers) > 0:
		d.answer()
	case len(d.news) == 0 || n > 94:
		d.pass(d.Int64N(700))
	case n < 80:
		d.deliver(d.Perm(len(d.news))[:1+d.IntN(min(3, len(d.news)))]...)
	case n < 90:
		d.lose(d.IntN(len(d.news)))
	case n < 93:
		if f := d.news[d.IntN(len(d.news))]; f.GetMessages() != nil {
			d.do(input{Do: "receive"}, f) // it comes again
		}
	default:
		d.damageCheckable(d.IntN(len(d.news)))
	}
}

// damageCheckable spares a message that the device has nothing to compare with.
func (d *dice) damageCheckable(at int) {
	for _, m := range d.news[at].GetMessages().GetMessages() {
		if t := d.ledger.Timelines[m.Timeline]; t != nil && len(t.Digest) > 0 && m.SeqId == t.Complete+1 && !t.Frozen() {
			d.damage(at)
			d.deliver(at)
		}
	}
}

func (d *dice) accident() {
	switch d.IntN(4) {
	case 0:
		d.disconnect()
	case 1:
		d.connected = false
		d.do(input{Do: "restart"})
	case 2:
		d.storeFails = true
	default:
		if d.connected {
			d.do(input{Do: "receive"}, messages(&pb.Message{Timeline: "stranger", SeqId: 1}))
		}
	}
}

// randomScript returns the world after a script, and the promise that was broken in it.
func randomScript(seed int, recording bool) (w *world, broken violation) {
	d := &dice{Rand: rand.New(rand.NewPCG(uint64(seed), 1)), harsh: seed%2 == 1}
	d.world = newWorld(script{
		Name:        fmt.Sprint("seed ", seed),
		MaxAttempts: []int{0, 0, 2}[d.IntN(3)], MaxAgeMillis: []int64{0, 0, 3000}[d.IntN(3)],
		MaxBehind: []uint64{0, 0, 6}[d.IntN(3)], ConditionalEdits: d.IntN(2) == 0, Pushes: d.IntN(4) == 0,
	})
	d.recording = recording
	d.evicts = seed%7 < 3
	d.cluster.upgrading = seed%8 == 7
	d.newer = seed%5 >= 2
	d.version2, d.crowded = d.newer, seed%5 == 4
	d.tags = seed%16 >= 8
	d.terms = d.tags && seed%3 == 1
	large := seed%11 == 3 || seed >= firstLargeSeed
	if large {
		d.enlarge()
	}
	defer func() {
		fault := recover()
		if broken, _ = fault.(violation); fault != nil && broken == "" {
			panic(fault)
		}
		w = d.world
	}()
	for range d.IntN(12) {
		d.elsewhere()
		if d.tags {
			d.useTags()
		}
		if d.terms {
			d.useTimers()
			d.useThreads()
		}
	}
	for range 100 + d.IntN(150) {
		switch n := d.IntN(100); {
		case n < 12:
			d.elsewhere()
		case n < 22:
			d.app()
		case n < 24:
			d.accident()
		case n >= 98 && seed%7 < 2:
			d.copyStore()
		case n < 30:
			d.changeDialog()
		case n < 42 && d.tags:
			d.useTags()
		case n < 50 && d.tags:
			d.look()
		case n < 54 && d.terms:
			d.useTimers()
		case n < 64 && d.terms:
			d.useThreads()
		case n >= 90 && large:
			d.useScale()
		case n < 66 && d.terms && !d.storeFails:
			d.settleFor(300)
		default:
			d.notice()
			d.network()
		}
	}
	d.storeFails, d.syncLimit, d.cluster.upgrading = false, 0, false
	if seed%3 != 0 {
		d.comeBack()
	}
	if d.tags { // the clock was wrong, so all that has expired must come back
		d.do(input{Do: "set_clock_offset"})
	}
	d.grantAll()
	d.settle()
	d.checkDialogs()
	if d.checkComplete(); !d.harsh {
		for _, id := range modelTimelines[:3] {
			d.checkUnread(id)
			if d.cluster.log(id) != nil { // at rest, no other change has the device count again
				d.revise(id, d.cluster.newest(id).GetSeqId(), "")
				d.settle()
				d.checkUnread(id)
			}
		}
	}
	if large && !d.harsh {
		d.checkLiveCounts()
	}
	d.disconnect()
	d.settle()
	d.checkEqual()
	d.checkUsage()
	d.require(d.Progress() == Progress{true, true, true}, "at rest the progress is %+v", d.Progress())
	for _, id := range modelTimelines {
		d.undoElsewhere(id)
	}
	if !d.harsh {
		d.actOffline()
		d.changeMind()
	}
	d.checkDialogs()
	return d.world, ""
}

// startReplay returns where scripts go, and what waits for the other implementation's verdict.
func startReplay(t *testing.T, command string, scripts int) (io.Writer, func()) {
	cmd := exec.Command("sh", "-c", command)
	var said strings.Builder
	cmd.Stdout, cmd.Stderr = &said, &said
	in := must.Get(cmd.StdinPipe())
	must.Get(0, cmd.Start())
	return in, func() {
		in.Close()
		err := cmd.Wait()
		if err != nil || !strings.Contains(said.String(), fmt.Sprint(scripts, " scripts agree")) {
			t.Errorf("%s: %v", command, err)
		}
		t.Log(said.String())
	}
}

func scriptCount() int { return cmp.Or(*askedScripts, depth.Pick(20, 300)) }

func TestModel(t *testing.T) {
	other, command := io.Discard, os.Getenv(replayVariable)
	if command != "" {
		var wait func()
		other, wait = startReplay(t, command, scriptCount()+1)
		defer wait()
		// This rare script has a main line with mentions, of which the first is not known.
		w, _ := randomScript(8761, true)
		_, _ = other.Write(append(record.Encode(w.script), '\n')) // wait reports a difference
	}
	seen, failures := map[string]int{}, 0
	for seed := *firstSeed; seed < *firstSeed+scriptCount() && failures < 5; seed++ {
		w, broken := randomScript(seed, command != "" || scriptCount() == 1)
		if broken != "" {
			t.Errorf("-seed %d -scripts 1: %s", seed, broken)
			failures++
		}
		for _, e := range w.events {
			seen[strings.Fields(e)[0]]++
		}
		if scriptCount() == 1 {
			t.Logf("%s", format(&w.script))
		}
		if _, err := other.Write(append(record.Encode(w.script), '\n')); err != nil {
			return // it has ended at a difference
		}
	}
	t.Logf("events: %v", seen)
	for _, kind := range []EventKind{
		Arrived, Loaded, Revised, Trimmed, Deleted, Diverged, Damaged, HistoryChanged, Joined, Changed, Left, Skipped,
		Expired,
	} {
		if seen[string(kind)] == 0 && scriptCount() >= 300 {
			t.Errorf("no script had the event %s", kind)
		}
	}
}

// These seeds have a removal before the inbox's first subscription, a receipt that is older than a MarkUnread, a
// conversation with collapsed threads that is deleted and created again, and a rejoin that the inbox skips. The
// next six have a backlog beside timers that are due only on the device, or beside an unsent mark. The next two
// reconnect between the verify and the count that follow a restore. Two have a backlog beside an unsent Clear with
// collapsed threads, and two get a dialog while its timeline is doubted. The last one rejoins with more history.
func TestRareScripts(t *testing.T) {
	for _, seed := range []int{
		1740, 3071, 1000273, 174, 427, 2620, 2140, 2602, 2860, 3304, 4439, 7555,
		5434, 7279, 6259, 6283, 8822,
	} {
		if _, broken := randomScript(seed, false); broken != "" {
			t.Errorf("seed %d: %s", seed, broken)
		}
	}
}

// TestPlantedBuild runs only in a build with a bug: see make device-bugs.
func TestPlantedBuild(t *testing.T) {
	at := slices.IndexFunc(planted.OfDevices(), planted.Is)
	if at < 0 {
		t.Skip("this build has no planted bug")
	}
	want := []string{
		"double echo", "hole forgotten", "ack before store", "unread differs", "old state", "needless wait", "timer off",
		"in no list", "no row", "pending hidden", "needless yield", "unheard", "not done", "no effect", "merge loses",
	}[at]
	story := map[string]string{
		"old state": "a-return-takes-the-state-first", "needless wait": "a-message-waits-only-for-its-dialog",
		"timer off": "an-early-answer-gets-the-timer", "in no list": "a-skipped-message-stays-pending",
		"no row": "a-hidden-conversation-leads-to-its-outbox", "pending hidden": "edits-and-recalls-show-at-once",
		"needless yield": "intentions-outlast-unrelated-changes", "unheard": "a-removal-drops-a-setting-with-an-event",
		"not done": "a-leave-yields-only-to-a-newer-join", "no effect": "a-call-has-an-effect-or-an-event",
		"merge loses": "an-edit-keeps-what-it-does-not-name",
	}[want]
	if story != "" && firstDifference(scripts+"/"+story+".json") == "" {
		t.Errorf("the script %s has not found %q", story, want)
	}
	var other violation
	for seed := range 1000 {
		_, broken := randomScript(seed, false)
		if other = cmp.Or(other, broken); strings.HasPrefix(string(broken), want) {
			t.Logf("%s is found by seed %d: %s", planted.OfDevices()[at], seed, broken)
			return
		}
	}
	t.Errorf("no script has found %q; the first violation is %q", want, other)
}
