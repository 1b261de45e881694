// Package selftest puts load on a running cluster, and judges whether the cluster keeps its promises meanwhile. It
// injects no faults, and knows the cluster only through the SDK.
//
// # Why it needs no history
//
// Each timeline has one writer, which numbers its messages 1, 2, 3, … and uses the number as the message id. A writer
// has one call in flight: an append, or an atomic batch. It repeats that call until it is acknowledged. So whatever
// happens to an attempt with an unknown outcome, message n can only have the SeqID n, and its payload follows from n.
// Any page can be judged alone, and a few counters for each timeline are all the memory of a run.
//
// # What an answer may show
//
//	a linearizable read   at least what was acknowledged or read before it began, and at most what was sent
//	a tail                each message after its start once and in order, and no silence while its node serves
//	a cursor              at least the mark that was confirmed before the call began
//	a repeated append     the SeqID and the digest of the first time
//	the read-back         each acknowledged message; the last call of a writer may be there without an answer
//
// A failed call shows nothing, and a pause of appends is no failure unless Config.MaxPause says so. These rules hold
// only while nobody else changes the timelines. A trim, a deletion, another writer or a restore therefore voids the
// run, with all that it has found.
package selftest

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
)

// Verbs are what a run needs below Config.Prefix.
const Verbs = tidemark.VerbRead | tidemark.VerbTail | tidemark.VerbAppend | tidemark.VerbAppendAs |
	tidemark.VerbAckAny | tidemark.VerbDelete

const (
	// writers is the number of timelines.
	writers = 8
	// retryPause follows a call that has failed although the SDK has retried what it could.
	retryPause = 200 * time.Millisecond
	// lookPause is how often the final check looks whether it is complete.
	lookPause = 20 * time.Millisecond
)

// Config says what to test, and for how long.
type Config struct {
	// Endpoints lead to the cluster. Connect returns a client of some endpoints, with the caller's credentials.
	Endpoints []string
	Connect   func(endpoints []string, options ...client.Option) (*client.Client, error)
	// Prefix is valid by CheckPrefix. The run adds a new name to it.
	Prefix string
	// Rate is the number of appends in a second, at most MaxRate. 0 is as many as the cluster takes.
	Rate int
	// Duration ends the load. With 0, only the context of Run does.
	Duration time.Duration
	// MaxPause is the longest pause that passes. 0 passes any.
	MaxPause time.Duration
	// Wait is how long the run waits for the last appends, and then for a member that makes no progress.
	Wait time.Duration
	// Timeout bounds one call with its retries.
	Timeout time.Duration
	// Version is the program's, for the report.
	Version string
	// Progress receives one line a second, and a few more, from one goroutine at a time.
	Progress func(line string)
}

// CheckPrefix returns why no run can write below a prefix, or nil.
func CheckPrefix(prefix string) error {
	id := timelineID(prefix+newName()+"/", writers)
	switch {
	case !strings.HasSuffix(prefix, "/"):
		return errors.New("must end with a slash")
	case id.Reserved():
		return errors.New(`must not begin with "_": only the cluster writes such timelines`)
	}
	return id.Validate("with the name of a run")
}

// newName returns a name that sorts by time, and that no other run has.
func newName() string {
	return time.Now().UTC().Format("20060102-150405-") + strings.ToLower(rand.Text()[:8])
}

// run is the state of one run.
type run struct {
	Config
	name      string
	cluster   *client.Client
	timelines []*timeline
	// newest is the timeline with the last acknowledgement, which a stale node most likely lacks.
	newest  atomic.Pointer[timeline]
	started time.Time
	meter   meter
	judge   judge
	roster  roster
	// faults are those that the roster had seen when the writers ended.
	faults []Fault
	// endLoad ends the load early. checking is closed when the writers have ended.
	endLoad  context.CancelFunc
	checking chan struct{}
	// observers are the goroutines that go on during the final check.
	observers sync.WaitGroup
}

// Run puts load on the cluster until Duration has passed or ctx ends. It then makes the final check, which ctx does
// not end. An error says that the run could not begin, and has written nothing.
func Run(ctx context.Context, cfg Config) (*Report, error) {
	r := &run{Config: cfg, name: newName(), checking: make(chan struct{})}
	for i := range writers {
		r.timelines = append(r.timelines, newTimeline(timelineID(r.prefix(), i+1)))
	}
	var err error
	if r.cluster, err = cfg.Connect(cfg.Endpoints, client.WithObserver(r.observe)); err != nil {
		return nil, err
	}
	defer r.cluster.Close()
	if err := r.checkRights(ctx); err != nil {
		return nil, err
	}
	r.Progress("writing below " + r.prefix() + "; Ctrl-C ends the load and begins the final check")
	r.started = time.Now()
	r.meter.started = r.started
	r.judge.started = r.started
	r.test(ctx)
	report := r.report()
	if report.Verdict == Pass {
		report.Deleted = r.deleteTimelines(context.WithoutCancel(ctx))
	}
	return report, nil
}

func (r *run) prefix() string { return r.Prefix + r.name + "/" }

// checkRights also shows that the cluster has a leader.
func (r *run) checkRights(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	verbs, err := r.cluster.Access().Can(ctx, "", r.timelines[0].id)
	if missing := Verbs &^ verbs; err == nil && missing != 0 {
		return fmt.Errorf("%w: it needs %v below %s, which the set of rights selftest has",
			tidemark.ErrPermissionDenied, missing, r.Prefix)
	}
	return err
}

// test returns when all goroutines of the run have ended.
func (r *run) test(ctx context.Context) {
	loading, endLoad := context.WithCancel(ctx)
	defer endLoad()
	r.endLoad = endLoad
	if r.Duration > 0 {
		defer time.AfterFunc(r.Duration, endLoad).Stop()
	}
	observing, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer r.observers.Wait()
	defer stop()
	r.roster.ctx = observing
	r.observers.Go(func() { r.watchStatus(observing, r.cluster, r.learn) })
	r.observers.Go(func() { r.tick(observing, loading) })
	// This tail moves from node to node, as that of a frontend does.
	roaming := r.newFollower(anyNode)
	r.observers.Go(func() { roaming.run(observing, r.cluster, resumePause) })

	r.load(loading, observing)
	r.finalCheck(roaming)
}

// load writes until loading ends, and then waits for the appends in flight: their pause lasts until they are answered.
func (r *run) load(loading, observing context.Context) {
	calling, giveUp := context.WithCancel(observing)
	defer giveUp()
	var writing, acking sync.WaitGroup
	for i, t := range r.timelines {
		writing.Go(func() { r.write(loading, calling, t, newPace(r.Rate, i, r.started)) })
	}
	acking.Go(func() { r.moveCursors(loading) })
	<-loading.Done()
	timer := time.AfterFunc(max(r.Wait, r.Timeout), giveUp)
	writing.Wait()
	timer.Stop()
	r.meter.end()
	r.faults = r.roster.faultsSoFar()
	acking.Wait()
	// A short run has had no turn for these calls yet.
	if err := r.acknowledge(calling, false); err != nil && r.meter.acks.Load() == 0 {
		r.judge.doubt("no ack succeeded, so no cursor was tested (" + err.Error() + ")")
	}
	if t := r.newest.Load(); t != nil && r.meter.repeats.Load() == 0 {
		if err := r.repeatOne(calling, r.cluster, r.roster.writer(), t, t.acknowledged.Load()); err != nil {
			r.judge.doubt("no repeated append succeeded, so no retry was tested (" + err.Error() + ")")
		}
	}
}

// observe receives each attempt of the client of the whole cluster.
func (r *run) observe(a client.Attempt) {
	switch appends := strings.HasPrefix(a.Operation, "Append"); {
	case a.Operation == "Tail":
		r.observeTail(r.roster.nameOf(a.Endpoint), a.Err)
	case a.Err == nil && (appends || a.Operation == "Ack"):
		r.roster.wroteAt(a.Endpoint)
	case appends:
		r.meter.fail(a.Err)
	}
}

// void ends the run without a verdict.
func (r *run) void(format string, args ...any) {
	r.judge.void(fmt.Sprintf(format, args...))
	r.endLoad()
}

// deleteTimelines reports whether all timelines are gone.
func (r *run) deleteTimelines(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, r.Wait)
	defer cancel()
	for _, t := range r.timelines {
		for {
			_, err := r.cluster.DeleteTimeline(ctx, t.id)
			if err == nil || errors.Is(err, tidemark.ErrTimelineNotFound) {
				break
			}
			if errors.Is(err, tidemark.ErrPermissionDenied) || !pause.For(ctx, retryPause) {
				r.Progress("cannot delete the timelines: " + err.Error())
				return false
			}
		}
	}
	return true
}
