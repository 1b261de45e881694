// Package proposer turns the commands that callers propose into entries of the Raft log, in order, and tells each
// caller the outcome. It knows Raft only as Config.Apply.
package proposer

import (
	"context"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/internal/raftlog"
)

// Config configures a proposer.
type Config struct {
	// Apply passes an entry to Raft, without a timeout. The response of its future is a Result.
	Apply func(raft.Log) raft.ApplyFuture
	// Stalled, if not nil, returns why no command can commit now. New ones are refused with that error.
	Stalled func() error
	// Share, if not nil, returns the part of the time in which entries may be in flight, above 0 and up to 1.
	Share func() float64
	// Now returns the time to stamp an entry with.
	Now func() time.Time
	// Barrier returns when this node has applied every write that was acknowledged before the call. Rehearse needs it.
	Barrier func(context.Context) error
	// AppendEntry, Weigh, Rehearse and the limits are those of raftnode.Config.
	Rehearse                                              func(command []byte, now time.Time) raftlog.Rehearsal
	AppendEntry                                           func(b []byte, leaderTime time.Time, commands [][]byte) []byte
	Weigh                                                 func(command []byte) raftlog.Load
	MaxInFlightEntries, MaxQueuedBytes, MaxQueuedCommands int
	Metrics                                               Metrics
}

// Proposer batches the commands that callers propose into Raft entries (group commit). Callers
// propose groups of one or more commands. One goroutine, run, takes a free slot and then the groups
// that the queue chooses, up to the limits of one entry, and passes them to Raft. Another, reap,
// waits for the entries in order and resolves the callers.
// An idle proposer passes a command on at once; a busy one waits for more of them, see groupCommit.
//
// Order: a caller that proposes A, then B, without waiting must never see B applied and A refused. It
// would retry A, and A would follow B. The queue therefore keeps B behind A. The proposer works in epochs,
// one for each leadership, and guarantees that the caller's commands of an epoch that are not applied
// are a suffix of those proposed. This holds because
//
//   - an epoch opens only when the leadership's own first command is applied, and every entry is
//     fenced with its term (entry.go), so no entry can be applied under another leadership;
//   - while this node leads, Raft refuses entries only during a leadership transfer, and a transfer
//     begins by ending the epoch and waiting until nothing is in flight;
//   - entries are passed to Raft one after the other, without an enqueue timeout;
//   - the first failure ends the epoch: the commands queued after it are refused at once, before
//     the caller of the failed entry learns of it.
//
// A caller that keeps proposing while one epoch ends and the next one opens must notice that its
// commands now belong to another epoch: see NewPipeline.
type Proposer struct {
	apply    func(raft.Log) raft.ApplyFuture
	encode   func([]byte, time.Time, [][]byte) []byte
	clock    func() time.Time
	stalled  func() error
	share    func() float64
	maxBytes int
	maxCount int
	metrics  Metrics
	scale    *scale
	// vetter is nil without Config.Rehearse.
	vetter *vetter

	mu    sync.Mutex
	state proposerState
	// refusal is the error for proposals while the state is closed.
	refusal error
	// epoch counts the leaderships, and term is that of the current one.
	epoch, term uint64
	queue       queue
	// openings counts the epochs that were opened. The state machine of a new leader may be far behind until then.
	openings atomic.Uint64
	// lastAsync is the last group of ProposeAsync.
	lastAsync *Pending
	// inFlight counts the entries between take and release. idle, if not nil, is closed when there are none.
	inFlight flying
	idle     chan struct{}
	// company decides how long the queue waits for more commands.
	company groupCommit

	// wake holds a token when there may be something to take.
	wake chan struct{}
	// slots limits the entries in flight. run holds a slot while it waits for commands.
	slots   chan struct{}
	flights chan flight
	// Closing stopping ends run. Closing abandoned makes reap give up entries that Raft will never
	// answer.
	stopping, abandoned chan struct{}
	stopOnce            sync.Once
	wg                  sync.WaitGroup
}

type proposerState uint8

const (
	// proposerClosed refuses proposals.
	proposerClosed proposerState = iota
	// proposerOpening queues them until the leadership is established.
	proposerOpening
	// proposerOpen passes them to Raft.
	proposerOpen
)

// flight is an entry that was passed to Raft.
type flight struct {
	entry
	term   uint64
	sent   time.Time
	future raft.ApplyFuture
}

// New starts a proposer. It refuses proposals until Begin.
func New(cfg Config) *Proposer {
	p := &Proposer{
		apply:     cfg.Apply,
		encode:    cfg.AppendEntry,
		clock:     cfg.Now,
		stalled:   cfg.Stalled,
		share:     cfg.Share,
		maxBytes:  cfg.MaxQueuedBytes,
		maxCount:  cfg.MaxQueuedCommands,
		metrics:   cfg.Metrics,
		scale:     newScale(cfg.Weigh),
		refusal:   tidemark.ErrNotLeader,
		wake:      make(chan struct{}, 1),
		slots:     make(chan struct{}, cfg.MaxInFlightEntries),
		flights:   make(chan flight, cfg.MaxInFlightEntries),
		stopping:  make(chan struct{}),
		abandoned: make(chan struct{}),
	}
	p.queue.scale = p.scale
	if cfg.Rehearse != nil {
		p.vetter = newVetter(&cfg, p.refusalNow)
	}
	p.wg.Add(2)
	go p.run()
	go p.reap()
	return p
}

func (p *Proposer) notify() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// Begin starts an epoch. Proposals are queued from now on.
func (p *Proposer) Begin(term uint64) (epoch uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isStopping() {
		return 0
	}
	p.epoch++
	p.state, p.term = proposerOpening, term
	p.company = groupCommit{}
	return p.epoch
}

// Open passes the proposals of epoch to Raft, if it is still the current epoch.
func (p *Proposer) Open(epoch uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.state != proposerOpening || p.epoch != epoch {
		return false
	}
	p.state = proposerOpen
	p.openings.Add(1)
	for _, pending := range p.queue.all() {
		pending.measure(p.scale)
	}
	p.notify()
	return true
}

// End ends the current epoch. Queued and new proposals are refused with reason, which must wrap an
// error that means "not applied".
func (p *Proposer) End(reason error) {
	p.mu.Lock()
	refused := p.close(reason)
	p.mu.Unlock()
	for _, pending := range refused {
		pending.resolve(raftlog.Proposal{}, reason)
	}
}

// EndTerm ends the current epoch if it belongs to term.
func (p *Proposer) EndTerm(term uint64, reason error) {
	p.endIf(func() bool { return p.term == term }, reason)
}

// EndEpoch ends epoch if it is the current one.
func (p *Proposer) EndEpoch(epoch uint64, reason error) {
	p.endIf(func() bool { return p.epoch == epoch }, reason)
}

// endIf ends the epoch if current returns true. It calls current with mu held.
func (p *Proposer) endIf(current func() bool, reason error) {
	p.mu.Lock()
	if p.state == proposerClosed || !current() {
		p.mu.Unlock()
		return
	}
	refused := p.close(reason)
	p.mu.Unlock()
	for _, pending := range refused {
		pending.resolve(raftlog.Proposal{}, reason)
	}
}

// close ends the epoch and returns the queued proposals to refuse. The caller holds mu.
func (p *Proposer) close(reason error) []*Pending {
	refused := p.queue.all()
	p.queue = queue{scale: p.scale}
	p.state = proposerClosed
	if !p.isStopping() {
		p.refusal = reason
	}
	return refused
}

// Accepts reports whether the proposer accepts proposals.
func (p *Proposer) Accepts() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state != proposerClosed
}

// run passes queued commands to Raft.
func (p *Proposer) run() {
	defer p.wg.Done()
	defer close(p.flights)
	commands := make([][]byte, 0, raftlog.MaxEntryCommands)
	for {
		select {
		case p.slots <- struct{}{}:
		case <-p.stopping:
			return
		}
		e, term, ok := p.next()
		if !ok {
			return
		}
		for _, pending := range e.groups {
			commands = append(commands, pending.commands...)
		}
		data := p.encode(EntryHead(term), p.clock(), commands)
		p.metrics.EntryBytes.Observe(float64(len(data)))
		p.metrics.EntryCommands.Observe(float64(len(commands)))
		sent := time.Now()
		p.flights <- flight{e, term, sent, p.apply(raft.Log{Data: data})}
		clear(commands)
		commands = commands[:0]
	}
}

// next waits until there are commands to propose, and takes them.
func (p *Proposer) next() (e entry, term uint64, ok bool) {
	gathered := time.NewTimer(math.MaxInt64)
	defer gathered.Stop()
	for {
		e, term, wait := p.take(time.Now())
		if len(e.groups) > 0 {
			return e, term, true
		}
		if wait > 0 {
			gathered.Reset(wait)
		}
		select {
		case <-p.wake:
		case <-gathered.C:
		case <-p.stopping:
			return entry{}, 0, false
		}
	}
}

// take removes the groups of the next entry from the queue. If it returns none, wait says when to
// try again; 0 means at the next wake.
func (p *Proposer) take(now time.Time) (e entry, term uint64, wait time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	q := &p.queue
	if p.state != proposerOpen || q.commands == 0 {
		return e, 0, 0
	}
	if due, after := p.company.isDue(now, q.commands, q.bytes, p.inFlight.entries > 0); !due {
		return e, 0, after
	}
	if e = q.take(p.inFlight); len(e.groups) > 0 {
		p.inFlight.count(&e, 1)
		p.company.entryMade(e.commands)
	}
	return e, p.term, 0
}

// reap resolves the callers of each entry, in order.
func (p *Proposer) reap() {
	defer p.wg.Done()
	for f := range p.flights {
		var answer Result
		err := Await(f.future, p.abandoned)
		if err == nil {
			answer = f.future.Response().(Result).Await(p.abandoned)
		}
		p.completed(f)
		p.settle(f, answer, err)
		p.release(&f.entry)
	}
}

// completed tells the scale and company of an entry before its callers can propose again.
func (p *Proposer) completed(f flight) {
	for _, pending := range f.groups {
		for i := range pending.loads {
			p.scale.completed(&pending.loads[i])
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if p.share != nil {
		p.company.rest(now, f.sent, p.share())
	}
	p.company.entryCompleted(now, now.Sub(f.sent), f.commands, p.queue.commands)
}

func (p *Proposer) settle(f flight, answer Result, err error) {
	switch {
	case err != nil:
		err = Outcome(err)
	case answer.Void:
		err = errFenced
	case answer.Halted:
		err = Outcome(raft.ErrRaftShutdown)
	}
	err = p.plantedRefusal(err)
	p.metrics.observeProposal(f.commands, time.Since(f.sent), err)
	if err != nil {
		p.EndTerm(f.term, fmt.Errorf("%w: an earlier entry failed", tidemark.ErrNotLeader))
		for _, pending := range f.groups {
			pending.resolve(raftlog.Proposal{}, err)
		}
		return
	}
	proposal := raftlog.Proposal{
		Position: tidemark.Position{History: answer.History, Index: f.future.Index()},
		Sent:     tidemark.Time(f.sent.UnixNano()), Committed: answer.Began, Applied: answer.Ended,
	}
	results := answer.Results
	for _, pending := range f.groups {
		n := len(pending.commands)
		proposal.Results, results = results[:n:n], results[n:]
		pending.resolve(proposal, nil)
	}
}

// Drained waits until nothing is in flight. It reports false if giveUp is closed first. The epoch
// must have ended.
func (p *Proposer) Drained(giveUp <-chan struct{}) bool {
	p.mu.Lock()
	if p.inFlight.entries == 0 {
		p.mu.Unlock()
		return true
	}
	if p.idle == nil {
		p.idle = make(chan struct{})
	}
	idle := p.idle
	p.mu.Unlock()
	select {
	case <-idle:
		return true
	case <-giveUp:
		return false
	}
}

// release frees the slot of an entry.
func (p *Proposer) release(e *entry) {
	p.mu.Lock()
	if p.queue.commands > 0 {
		p.notify()
	}
	p.inFlight.count(e, -1)
	if p.inFlight.entries == 0 && p.idle != nil {
		close(p.idle)
		p.idle = nil
	}
	p.mu.Unlock()
	<-p.slots
}

// Stop refuses queued and new proposals for good.
func (p *Proposer) Stop() {
	p.stopOnce.Do(func() {
		p.mu.Lock()
		p.refusal = tidemark.ErrStopping
		close(p.stopping)
		p.mu.Unlock()
		p.End(tidemark.ErrStopping)
		if p.vetter != nil {
			p.vetter.stop()
		}
	})
}

// Abandon resolves the entries in flight with an unknown outcome. Raft must have shut down.
func (p *Proposer) Abandon() {
	p.GiveUp()
	p.wg.Wait()
}

// GiveUp does the same if Raft hangs. It does not wait for run, which may be stuck in Raft.
func (p *Proposer) GiveUp() { close(p.abandoned) }

func (p *Proposer) isStopping() bool {
	select {
	case <-p.stopping:
		return true
	default:
		return false
	}
}

// Await waits for a Raft future or until abandoned is closed. A future has no context, and Raft
// never answers one if it shuts down at the wrong moment. The goroutine then leaks.
func Await(f raft.Future, abandoned <-chan struct{}) error {
	answer := make(chan error, 1)
	go func() { answer <- f.Error() }()
	select {
	case err := <-answer:
		return err
	case <-abandoned:
	}
	select {
	case err := <-answer:
		return err
	default:
		return raft.ErrRaftShutdown
	}
}
