package scenario

import (
	"math"
	"slices"
	"time"

	"tidemark"
	"tidemark/jepsen/history"
)

// recalled stands for the revision of a recall, which removes all others.
const recalled = math.MaxUint64

// shown is what one node has shown so far.
type shown struct {
	// latest is when the last look began.
	latest time.Duration
	// first and last are the highest of the room, and firstAt is when the node first showed that start.
	first, last tidemark.SeqID
	firstAt     time.Duration
	// revised has the newest revision of each revised message.
	revised map[tidemark.SeqID]sighting
	// admitted has the passes that the node has accepted, and refused when it first refused each withdrawn one.
	admitted map[int]bool
	refused  map[int]time.Duration
}

type sighting struct {
	revision uint64
	at       time.Duration
}

func newShown() *shown {
	return &shown{
		first: 1, revised: map[tidemark.SeqID]sighting{}, admitted: map[int]bool{}, refused: map[int]time.Duration{},
	}
}

// check finds a node that shows a text, or accepts a pass, after it had shown that it was taken away. A node may
// forget everything else in a crash, and may know less than another one. After a fault that takes away synced
// data, the comparison begins anew.
func (r *RemovalRecord) check(v *Verdict, faults []history.Fault) {
	losses := named(faults, "wiped-minority", "wiped-majority", "rolled-back", "disk-corrupt", "log-corrupt")
	alone := named(faults, "kill-alone", "power-alone")
	v.Counts.Passes = len(r.Passes)
	v.Counts.Crashes = len(alone)
	nodes := map[string]*shown{}
	for i := range r.Looks {
		look := &r.Looks[i]
		s := nodes[look.Node]
		if s == nil || overlaps(losses, Span{s.latest, look.To}) {
			s = newShown()
			nodes[look.Node] = s
		}
		s.latest = look.From
		if look.Leaderless && (s.first > 1 || len(s.revised) > 0) && overlaps(alone, look.Span) {
			v.Counts.Alone++
		}
		if look.Pass == 0 {
			s.checkTexts(v, look)
			s.noteTexts(v, look)
		} else {
			s.checkPass(v, look, &r.Passes[look.Pass-1])
		}
	}
}

func named(faults []history.Fault, names ...string) []history.Fault {
	other := func(f history.Fault) bool { return !slices.Contains(names, f.Name) }
	return slices.DeleteFunc(slices.Clone(faults), other)
}

func overlaps(faults []history.Fault, span Span) bool {
	return slices.ContainsFunc(faults, func(f history.Fault) bool {
		return f.From <= span.To && (f.To == history.NeverHealed || f.To >= span.From)
	})
}

func (s *shown) checkTexts(v *Verdict, look *Look) {
	for _, text := range look.Texts {
		how, since := "", s.revised[text.Seq].at
		switch newest := s.revised[text.Seq].revision; {
		case text.Recalled:
		case text.Seq < s.first:
			how, since = "trimmed or deleted", s.firstAt
		case newest == recalled:
			how = "recalled"
		case newest > text.Revision:
			how = "edited"
		}
		if how != "" {
			v.add(TextReturned, string(removalRoom),
				"%s shows revision %d of message %d at %v, although it had shown that text as %s at %v",
				look.Node, text.Revision, text.Seq, rounded(look.To), how, rounded(since))
			s.first = 1 // one anomaly for each crash is enough
			clear(s.revised)
			return
		}
	}
}

func (s *shown) noteTexts(v *Verdict, look *Look) {
	s.last = max(s.last, look.Last)
	if look.First > s.first {
		s.first = look.First
		s.firstAt = look.To
		v.Counts.Removals++
	}
	for _, text := range look.Texts {
		if text.Recalled {
			text.Revision = recalled
		}
		if text.Revision > s.revised[text.Seq].revision {
			s.revised[text.Seq] = sighting{text.Revision, look.To}
			v.Counts.Removals++
		}
	}
}

func (s *shown) checkPass(v *Verdict, look *Look, pass *Pass) {
	since, refused := s.refused[look.Pass]
	switch {
	case look.Admitted && refused:
		v.add(AccessReturned, string(gateRoom), "%s lets %s read at %v, although it had refused that at %v (%s)",
			look.Node, pass.User, rounded(look.To), rounded(since), pass.Way)
		delete(s.refused, look.Pass)
	case look.Admitted:
		s.admitted[look.Pass] = true
	case !refused && pass.Mark != 0 && s.last >= pass.Mark:
		s.refused[look.Pass] = look.To
		if s.admitted[look.Pass] { // a pass that never worked shows nothing
			v.Counts.Refusals++
		}
	}
}

func rounded(d time.Duration) time.Duration { return d.Round(time.Millisecond) }
