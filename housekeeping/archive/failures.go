package archive

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"
)

// job is a kind of work with the bucket. Each fails and recovers by itself: credentials may allow reads and no writes.
type job int

const (
	reading job = iota
	moving
	tending
	finding
	jobKinds
)

var jobNames = [jobKinds]string{"reading", "archiving", "collecting", "checking the location"}

// Failure is what goes wrong at present. It is zero if nothing does.
type Failure struct {
	Text string
	// Since is when the failures began, and Last the time of this one.
	Since, Last time.Time
}

// logEvery spaces the lines about failures that go on.
const logEvery = time.Minute

type failures struct {
	logger *slog.Logger
	mu     sync.Mutex
	of     [jobKinds]Failure
}

// outcome notes how a job has ended, and returns its error for clients. Errors of the node are no failures here.
func (f *failures) outcome(ctx context.Context, j job, err error) error {
	_, ofBucket := errors.AsType[bucketError](err)
	switch {
	case err == nil:
		if f.clear(j) {
			f.logger.Info("the archive works again", "job", jobNames[j])
		}
	case ofBucket && ctx.Err() != nil:
		return errSlow
	case ofBucket:
		f.note(j, err)
		return errFailing
	case IsError(err):
		f.note(j, err)
	}
	return err
}

func (f *failures) note(j job, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	before, now := f.of[j], time.Now()
	f.of[j] = Failure{Text: jobNames[j] + ": " + err.Error(), Since: before.Since, Last: now}
	if before.Since.IsZero() {
		f.of[j].Since = now
	}
	if !before.Last.Truncate(logEvery).Equal(now.Truncate(logEvery)) {
		f.logger.Warn("the archive fails", "job", jobNames[j], "error", err)
	}
}

// clear reports whether the job had a failure.
func (f *failures) clear(j job) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	had := f.of[j].Text != ""
	f.of[j] = Failure{}
	return had
}

func (f *failures) has(j job) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.of[j].Text != ""
}

// oldest returns the failure that has lasted longest.
func (f *failures) oldest() (oldest Failure) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, failure := range f.of {
		if oldest.Text == "" || failure.Text != "" && failure.Since.Before(oldest.Since) {
			oldest = failure
		}
	}
	return oldest
}
