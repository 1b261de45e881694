package device

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/depth"
)

// upToAnchor returns how many of the messages are not after the anchor of a view.
func upToAnchor(v View, all []*pb.Message) (n int) {
	for n < len(all) && (v.Around == 0 || all[n].SeqId <= v.Around) {
		n++
	}
	return n
}

// placeOf returns which of all messages that count a window has.
func placeOf(v View, all []*pb.Message) (first, end int) {
	n := upToAnchor(v, all)
	return max(0, n-v.Count), min(len(all), n+v.After)
}

// isFull reports whether a window has all that it asks for after its anchor. It then need not know what follows.
func isFull(v View, all []*pb.Message) bool {
	return v.Around != 0 && len(all)-upToAnchor(v, all) >= v.After
}

// countedBy returns the messages that use up the counts of a view.
func countedBy(v View, entries []*pb.Message) []*pb.Message {
	f := ledger.Filter{Tag: v.Tag, WithoutReplies: v.WithoutReplies}
	return slices.DeleteFunc(slices.Clone(entries), func(m *pb.Message) bool {
		return !f.Matches(TagsOf(m)) || v.Tag == "" && !record.IsAloud(m)
	})
}

// checkAround compares a window with the log. One that is loading may lack messages only at its two ends.
func (w *world) checkAround(o *observed) {
	l, v, got := w.cluster.logs[group], o.view(), o.window
	all := slices.DeleteFunc(countedBy(v, l.visible()), l.isLeftOut)
	shown := countedBy(v, got.Messages)
	first, end := placeOf(v, all)
	if got.Loading && !w.connected {
		first = max(first, upToAnchor(v, all)-upToAnchor(v, shown))
		end = min(end, first+len(shown))
	}
	same := func(a, b *pb.Message) bool { return a.SeqId == b.SeqId && string(a.Payload) == string(b.Payload) }
	what := fmt.Sprintf("%+v shows %s", v, describeWindow(got))
	w.require(slices.EqualFunc(shown, all[first:end], same), "%s, want %v", what, all[first:end])
	w.require(!got.Loading || !w.connected, "%s, and never loads", what)
	w.require((got.Older || got.Loading || first == 0) && (got.Newer || end == len(all)), "%s, but there is more", what)
	w.require(!got.Newer || got.Loading || isFull(v, all), "%s, and does not join the end", what)
}

// clutter adds entries, most of which use up a SeqId and are no message.
func (d *dice) clutter(times int) {
	l := d.cluster.logs[group]
	for range times {
		seq := 1 + d.Uint64N(l.last())
		switch e, n := l.entries[seq-1], d.IntN(12); {
		case n < 3 || seq < l.first || !record.IsAloud(e):
			d.write(group, "bob", 1)
		case n < 5:
			d.post(group, "bob", []string{"thread/1", "@alice"}[d.IntN(2)])
		case n < 7:
			d.react(seq, 1+d.IntN(6))
		case n < 8:
			d.whisper(group)
		case n < 10 && e.ExpiresAt != nil && e.Revision == nil:
			d.expire(group, seq)
		default:
			d.revise(group, seq, []string{"", "edited-" + d.newID()}[d.IntN(2)])
		}
	}
}

// wander opens a window anywhere, also beyond the end, and grows it while the conversation changes.
func (d *dice) wander() {
	l := d.cluster.logs[group]
	v := []View{{}, {}, {WithoutReplies: true}, {Tag: "thread/1"}, {Tag: "@alice"}}[d.IntN(5)]
	v.Around, d.observed = 1+d.Uint64N(l.last()+5), nil
	o := d.observe(group, v)
	for range 3 {
		o.Count, o.After, o.due = o.Count+d.IntN(4), o.After+d.IntN(6), true
		switch d.IntN(12) {
		case 0:
			l.first = min(l.first+d.Uint64N(15), l.last())
			d.disconnect()
		case 1:
			d.markElsewhere(group, 0, 1+d.Uint64N(l.last()/2))
		case 2, 3, 4:
			d.connected = false
			d.do(input{Do: "restart"})
			d.look()
			d.checkAround(o)
		}
		for range d.IntN(8) {
			d.look()
			d.clutter(d.IntN(2))
			d.network()
		}
		d.settle()
		d.checkAround(o)
		d.checkViews()
	}
}

// The seeds take turns with the versions of the protocol. Pages are cut short at random, as those from the archive are.
func TestWindowsAroundAnyEntry(t *testing.T) {
	for seed := range max(*askedScripts, depth.Pick(20, 200)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			d := &dice{Rand: rand.New(rand.NewPCG(uint64(seed), 2)), world: newWorld(script{})}
			d.terms, d.newer = seed%4 >= 2, seed%2 == 1
			d.version2, d.recording = d.newer, false
			d.tellStory(t, func(*world) {
				d.join(group, "writer", 1)
				d.write(group, "bob", 1)
				if d.terms {
					d.setTimer("1000")
				}
				d.clutter(80)
				d.settle()
				for range 5 {
					d.wander()
				}
			})
		})
	}
}
