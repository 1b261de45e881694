package selftest

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// FaultKind is a sign of a fault that a client can see. The run cannot know the cause.
type FaultKind string

// The kinds of faults.
const (
	Silent    FaultKind = "silent"
	Restarted FaultKind = "restarted"
	Elected   FaultKind = "elected"
	Joined    FaultKind = "joined"
	Left      FaultKind = "left"
)

// Fault says how often the run has seen one kind of fault at one node.
type Fault struct {
	Kind  FaultKind `json:"kind"`
	Node  string    `json:"node"`
	Count int       `json:"count"`
	// Length is the sum of a node's silences.
	Length time.Duration `json:"length_ns,omitempty"`
}

func (f Fault) String() string {
	text := f.Node + " " + string(f.Kind)
	if f.Count > 1 {
		text += fmt.Sprintf(" %d times", f.Count)
	}
	if f.Length > 0 {
		text += " (" + duration(f.Length) + ")"
	}
	return text
}

// faults has one entry for each kind and node, in the order in which they were first added.
type faults []Fault

func (s *faults) add(kind FaultKind, node string, length time.Duration) {
	i := slices.IndexFunc(*s, func(f Fault) bool { return f.Kind == kind && f.Node == node })
	if i < 0 {
		i, *s = len(*s), append(*s, Fault{Kind: kind, Node: node})
	}
	(*s)[i].Count++
	(*s)[i].Length += length
}

// addSilence adds the time since a member's last answer, if that is long enough to be a silence.
func (s *faults) addSilence(m *member) {
	if length := time.Since(m.answered); length >= silence {
		s.add(Silent, m.id, length)
	}
}

func (s faults) String() string {
	if len(s) == 0 {
		return "no fault seen"
	}
	texts := make([]string, len(s))
	for i, f := range s {
		texts[i] = f.String()
	}
	return "faults seen: " + strings.Join(texts, ", ")
}
