package history

import (
	"slices"
	"time"
)

// History is all that a run recorded.
type History struct {
	Meta       Meta
	Operations []Operation
	Faults     []Fault
	Samples    []Sample
	// Events are the turns in the lives of the nodes' processes, in order.
	Events []Event
	// Logs are entries of the nodes' Raft logs, as they were whenever a node did not run
	// and at the end. What was there before is not told again.
	Logs []LogEntry
}

// Injected returns the faults that have happened, in a new slice.
func (h *History) Injected() []Fault {
	return slices.DeleteFunc(slices.Clone(h.Faults), func(f Fault) bool { return f.Missed })
}

// Meta says what was run.
type Meta struct {
	Name string   `json:"name,omitempty"`
	Seed uint64   `json:"seed"`
	Mix  []string `json:"mix,omitempty"`
	// Nodes are the ids of all nodes that ever took part.
	Nodes []string `json:"nodes,omitempty"`
	// Formed is how many nodes the cluster was formed with. If Nodes are more, members
	// have changed. 0 if that is not known.
	Formed int `json:"formed,omitempty"`
	// SilenceBound is how long no append may be acknowledged while a majority of nodes
	// is up and connected. 0 does not judge that.
	SilenceBound time.Duration `json:"silence_bound_ns,omitempty"`
	// Long says that the store grew so much that a node's first seconds do not show what it normally holds.
	Long bool `json:"long,omitempty"`
	// LoadEnded is when clients were told to stop, 0 if that is not known.
	LoadEnded time.Duration `json:"load_ended_ns,omitempty"`
	// ReadBack are the nodes of which final reads were to be made, named as in
	// Operation.Node. If it is empty, it is those of which there are final reads.
	ReadBack []string `json:"read_back,omitempty"`
	// CommandLine reproduces the run.
	CommandLine string    `json:"command_line,omitempty"`
	Version     string    `json:"version,omitempty"`
	Started     time.Time `json:"started,omitzero"`
	// PeakLoad is the highest load average over a minute that the host had during the run, and Processors how many
	// the run could use. Both are 0 if they are not known.
	PeakLoad   float64 `json:"peak_load,omitempty"`
	Processors int     `json:"processors,omitempty"`
}

// NeverHealed is the To of a fault that was not healed.
const NeverHealed = time.Duration(-1)

// Fault is one thing that a nemesis did.
type Fault struct {
	// Name is the nemesis's, and Target the nodes or links that it hit.
	Name   string `json:"name"`
	Target string `json:"target,omitempty"`
	// From and To are when injecting began and when healing had ended, since the run began.
	From   time.Duration `json:"from_ns"`
	To     time.Duration `json:"to_ns"`
	Detail string        `json:"detail,omitempty"`
	// Whole are the groups of nodes that the fault left up and able to reach each other,
	// as after a partition. Nil says that nobody can tell, as of a fault in several steps.
	Whole [][]string `json:"whole,omitempty"`
	// Violations are what the nemesis saw the cluster do that it must not.
	Violations []Violation `json:"violations,omitempty"`
	// Missed says that the attempt did no harm, as when there was no leader to cut off. Detail has the reason.
	Missed bool `json:"missed,omitempty"`
}

// Violation is something that the nemesis of a fault saw and that must not be.
type Violation struct {
	// Checker is the name of the checker that reports it, Summary one sentence for a person.
	Checker string `json:"checker"`
	Summary string `json:"summary"`
}

// Sample is what a node said about itself at a time. A number that could not be
// had is 0.
type Sample struct {
	At           time.Duration `json:"at_ns"`
	Node         string        `json:"node"`
	AppliedIndex uint64        `json:"applied_index,omitempty"`
	CommitIndex  uint64        `json:"commit_index,omitempty"`
	Term         uint64        `json:"term,omitempty"`
	// Leader is the node that it takes for the leader.
	Leader string `json:"leader,omitempty"`
	// Ready says that it called itself able to serve.
	Ready bool `json:"ready,omitempty"`
	// MemoryBytes is the resident set of the process.
	MemoryBytes int `json:"memory_bytes,omitempty"`
	Goroutines  int `json:"goroutines,omitempty"`
	// FileDescriptors leaves out the segments of the log.
	FileDescriptors int `json:"file_descriptors,omitempty"`
	// SmallQuestions and CommitsLearned count how often the process has taken the quick ways of reads.
	SmallQuestions uint64 `json:"small_questions,omitempty"`
	CommitsLearned uint64 `json:"commits_learned,omitempty"`
	// UnconfirmedReads counts the reads that it has left to clients to confirm, and RepeatedReads the failures.
	UnconfirmedReads uint64 `json:"unconfirmed_reads,omitempty"`
	RepeatedReads    uint64 `json:"repeated_reads,omitempty"`
}

// What says which turn an Event is.
type What string

// The turns.
const (
	// Starts says that a process began to open its data.
	Starts What = "starts"
	// Serves says that it takes part in Raft and listens to clients.
	Serves What = "serves"
	// Leads says that it was elected and that the first entry of its term is committed.
	Leads What = "leads"
)

// Event is a turn in the life of a node's process, as the node's own log dates it: in
// milliseconds, rounded down.
type Event struct {
	At   time.Duration `json:"at_ns"`
	Node string        `json:"node"`
	What What          `json:"what"`
	// Term is that of a node that leads.
	Term uint64 `json:"term,omitempty"`
}

// LogEntry is one entry that was in a node's Raft log at some time.
type LogEntry struct {
	Node  string `json:"node"`
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	// PreviousTerm is that of the entry before it in the same log at the same time, or 0
	// if there was none. Together, these tell whether two logs agree before an entry that
	// both have.
	PreviousTerm uint64 `json:"previous_term,omitempty"`
	// Hash stands for the entry's type and content.
	Hash string `json:"hash"`
}
