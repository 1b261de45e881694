// Package jobs runs what the leader does by itself. A job says what is due and does one bounded step. The runner owns
// all else: leadership, feature levels, the trust in the clock, the backoff, the share of time, and what operators see.
//
// Each job has a goroutine, so a job that waits blocks no other. They rest for one share of the time (share.go).
// Within a job, an item that fails or waits for the object store is set aside, and the others continue (items.go).
package jobs

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"tidemark"
)

const (
	// Backoff is how long a job or an item is left alone after a failure, at least.
	Backoff = 5 * time.Second
	// overloadBackoff takes its place for an item that a full queue has refused. That soon has room again.
	overloadBackoff = 500 * time.Millisecond
)

// Trust is the trust that a job needs in the cluster clock.
type Trust uint8

const (
	// AnyClock is for a job that reads no clock, or whose work can be undone.
	AnyClock Trust = iota
	// TrustedClock is for a job that deletes by age. It does no step while the clock is in doubt.
	TrustedClock
	// TrustedClockInPart is for a job that also has other work. It asks for the doubt itself before it deletes by age.
	TrustedClockInPart
)

// Job declares one kind of work.
type Job struct {
	// Name is a label of metrics, and must not change.
	Name string
	// Level is the feature level that its commands need.
	Level uint32
	Clock Trust
	// Urgent says that users wait for it. It gets the share of time before the other jobs.
	Urgent bool
	// Unshared says that its work is a part of the users' traffic. It neither rests, nor makes other jobs rest.
	Unshared bool
	// Every is the pause after it has caught up.
	Every time.Duration
	// After replaces the timer: the job runs each time that another one has had its turn. It waits for that one's
	// items too, but no longer than its Every. It may be nil.
	After *Worker
	// MaxWaiting is how many of its items may be in flight beside it; see Worker.Do and Worker.Go.
	MaxWaiting int
	// Unable says why the job can never run on this node; nil if it can.
	Unable error

	// Pending returns what is due at a time of the cluster clock. It is called concurrently with Step. Its cost must
	// not grow with the store.
	Pending func(now tidemark.Time) (Backlog, error)
	// Step does a bounded piece of work, and reports whether another one could follow at once.
	Step func(ctx context.Context, now tidemark.Time) (more bool, err error)
	// Idle is called in place of Step while the node does not lead, or the cluster lacks the level. It may be nil.
	Idle func(ctx context.Context)
}

// MaxCounted is where a Pending that must read each item stops counting.
const MaxCounted = 1000

// Backlog is the work of a job that is due.
type Backlog struct {
	Items uint64
	// More says that Items is a lower bound.
	More bool
	// Oldest is when the oldest item became due. If it is 0, the runner takes the time since the job last caught up.
	Oldest tidemark.Time
}

// Counted returns the backlog for a count that stops at MaxCounted.
func Counted(items int, oldest tidemark.Time) Backlog {
	return Backlog{Items: uint64(items), More: items >= MaxCounted, Oldest: oldest}
}

// Node is the Raft node. Its methods are safe for concurrent use.
type Node interface {
	IsLeader() bool
	// AgreedTime returns the cluster clock, and why nothing may be deleted by age now.
	AgreedTime() (time.Time, error)
}

// Options are what a Runner is made of. All are required.
type Options struct {
	Node Node
	// Level returns the feature level of the cluster.
	Level func() uint32
	// Share is the part of the time, in percent from 1 to 100, that all jobs together work while Asked grows.
	Share int
	// Asked counts everything that clients have asked the node for.
	Asked func() uint64
	// OnFailure gets each error of a job. It reports whether the runner shall log it.
	OnFailure func(error) (log bool)
	Logger    *slog.Logger
}

// Runner runs the jobs of one node.
type Runner struct {
	options Options
	share   share
	workers []*Worker

	// mu guards the last result of Status, and its time.
	mu      sync.Mutex
	shown   []Status
	shownAt time.Time
}

// New returns a Runner without jobs.
func New(o Options) *Runner {
	return &Runner{options: o, share: share{percent: time.Duration(o.Share), asked: o.Asked}}
}

// Add adds a job. All calls must come before Run and Status.
func (r *Runner) Add(job Job) *Worker {
	w := &Worker{
		job: job, runner: r, items: make(map[any]*item), turn: make(chan struct{}, 1), wake: make(chan struct{}, 1),
	}
	if job.After != nil {
		job.After.followers = append(job.After.followers, w)
	}
	r.workers = append(r.workers, w)
	return w
}

// Run works until ctx ends, and returns when nothing is in flight.
func (r *Runner) Run(ctx context.Context) {
	var running sync.WaitGroup
	for _, w := range r.workers {
		if w.job.Unable != nil {
			r.options.Logger.Warn("a job of the leader cannot run here", "job", w.job.Name, "error", w.job.Unable)
		}
		running.Go(func() { w.run(ctx) })
	}
	running.Wait()
}

func timeOf(t time.Time) tidemark.Time { return tidemark.Time(t.UnixNano()) }
