package service

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/authn"
	"tidemark/internal/erasure"
	"tidemark/rpc/service/internal/check"
)

const (
	// erasureTurn is how long a job works before it records its progress, and gives way to the next one.
	erasureTurn = 500 * time.Millisecond
	// erasureInboxes bounds the inboxes that the writes of all erasures in flight reach. So few heavy commands wait in
	// the proposer that none runs into its timeout.
	erasureInboxes = 2 * tidemark.MaxRecipients
	// detourKept is how long the leader remembers a detour whose job has had no turn.
	detourKept = time.Hour
)

var errTurnOver = errors.New("the turn of the job is over")

// ContinueErasure works on a job for one turn, and records how far it has come. It calls rest between two pieces of
// work. Housekeeping calls it on the leader, for one job at a time or for several. No door may call it, because it asks
// for no permission.
func (s *Service) ContinueErasure(ctx context.Context, job erasure.Job, rest func(context.Context) error) error {
	return s.erasures.turn(ctx, &job, rest)
}

// erasures does the turns of the jobs that erase users.
type erasures struct {
	service *Service
	inboxes *semaphore.Weighted

	mu      sync.Mutex
	detours map[tidemark.Principal]detour
	swept   time.Time
}

// detour erases what it can beyond the place where a job waits for the archive or for disk space. The record of the job
// stays at that place, so no leader can take the job for done. A new leader repeats the detour, and finds little to do.
type detour struct {
	erasure.Progress
	// cause is the error that the job waits with, or nil if the job has met none.
	cause error
	// version is that of the job after the last turn, and used the time of that.
	version uint64
	used    time.Time
}

func newErasures(s *Service) *erasures {
	return &erasures{
		service: s, inboxes: semaphore.NewWeighted(erasureInboxes), detours: make(map[tidemark.Principal]detour),
	}
}

// turn reports a wait only after the detour. A caller that sees it knows that all else is erased.
func (r *erasures) turn(ctx context.Context, job *erasure.Job, rest func(context.Context) error) (err error) {
	progress, d := job.Progress, r.detourOf(job)
	if d.cause == nil || d.Phase == erasure.Done {
		err = r.run(ctx, job, &progress, false, rest)
		if !erasure.Waits(err) {
			d = detour{}
		} else if d.cause == nil || job.Outage == "" { // a new request clears the outage
			d = detour{Progress: progress, cause: err}
		}
	}
	if d.cause != nil && d.Phase != erasure.Done {
		d.TakeCounts(&progress)
		if err = r.run(ctx, job, &d.Progress, true, rest); err == nil {
			err = d.cause
		}
		progress.TakeCounts(&d.Progress)
	}
	if ctx.Err() != nil {
		return ctx.Err() // the job has not failed
	}
	if errors.Is(err, errTurnOver) {
		err = nil
	}
	progress.Damage = actText(progress.Damage)
	version, unrecorded := r.record(ctx, job, &progress, outageOf(err))
	if unrecorded == nil {
		r.keepDetour(job.User, version, d)
	}
	return errors.Join(err, unrecorded)
}

// run moves a progress on until the procedure is done, fails, or returns errTurnOver.
func (r *erasures) run(
	ctx context.Context, job *erasure.Job, progress *erasure.Progress, heldOnly bool, rest func(context.Context) error,
) error {
	cluster := localCluster{service: r.service, job: job, inboxes: r.inboxes, heldOnly: heldOnly}
	e := &erasure.Erasure{Cluster: cluster, User: job.User, Progress: *progress, Detour: heldOnly}
	begun := time.Now()
	e.Report = func() error {
		if err := errors.Join(rest(ctx), ctx.Err()); err != nil {
			return err
		}
		// A turn that ended without progress would be repeated for ever.
		if time.Since(begun) >= erasureTurn && e.Progress != *progress {
			return errTurnOver
		}
		return nil
	}
	err := e.Run(ctx)
	*progress = e.Progress
	return err
}

// detourOf returns the detour of a job, or the zero value if it has none, or if another leader has continued it.
func (r *erasures) detourOf(job *erasure.Job) detour {
	r.mu.Lock()
	defer r.mu.Unlock()
	d := r.detours[job.User]
	if d.version != job.Version {
		return detour{}
	}
	return d
}

func (r *erasures) keepDetour(user tidemark.Principal, version uint64, d detour) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.detours, user)
	if d.cause != nil {
		d.version = version
		d.used = time.Now()
		r.detours[user] = d
	}
	if time.Since(r.swept) >= detourKept {
		r.swept = time.Now()
		unused := func(_ tidemark.Principal, d detour) bool { return time.Since(d.used) >= detourKept }
		maps.DeleteFunc(r.detours, unused)
	}
}

// outageOf returns what the caller may know of the error of a turn. Others than these may name files or addresses.
func outageOf(err error) string {
	switch {
	case err == nil:
		return ""
	case errors.Is(err, tidemark.ErrArchiveUnavailable), check.IsFinal(err):
		return actText(err.Error())
	case errors.Is(err, tidemark.ErrDiskFull):
		return "the disk is nearly full, so the redactions wait for free space"
	case errors.Is(err, tidemark.ErrOverloaded):
		return "too many other writes wait, so some redactions wait for their turn"
	}
	return "the last attempt has failed; the leader's log says why"
}

// record returns the version of the job afterwards. It also puts the end of a job into the audit trail.
func (r *erasures) record(ctx context.Context, job *erasure.Job, p *erasure.Progress, outage string) (uint64, error) {
	if *p == job.Progress && outage == job.Outage {
		return job.Version, nil
	}
	s := r.service
	command := fsm.RecordErasure{User: job.User, Version: job.Version, Progress: *p, Outage: outage}.Encode()
	if p.Phase == erasure.Done && !job.Again && s.options.Auth != nil {
		// The state machine replaces this detail, if it has kept the counts of the job.
		ended := erasure.Job{Progress: *p}
		member := &authn.Credential{Method: authn.Member, Name: s.nodeID}
		act := s.trail.newAct(member, "user.erased", ended.Summary(job.User))
		act.Command = command
		command = act.Encode()
	}
	ctx, cancel := context.WithTimeout(ctx, s.limits.CallTimeout)
	defer cancel()
	w, err := propose[fsm.ErasureResult](ctx, s.proposer, command)
	return w.Result.Job.Version, errors.Join(err, w.Result.Err)
}
