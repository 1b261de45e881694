package engine

import (
	"fmt"
	"log/slog"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/failstop/progress"
	"tidemark/internal/overload/ratelog"
)

// events counts and logs what Pebble reports, over all generations of a store.
type events struct {
	options *Options
	log     *slog.Logger

	backgroundErrors atomic.Uint64
	corruptions      atomic.Uint64
	writeStalls      atomic.Uint64
	diskSlow         atomic.Uint64
	stalledNanos     atomic.Int64
	stallBegan       atomic.Pointer[time.Time]
	stallTold        atomic.Bool
	// lines limits what is logged: Pebble repeats what failed at once, thousands of times a second on a
	// full disk.
	lines ratelog.Lines[string]

	// pace is how fast flushes and compactions work.
	pace pace
	// purges is where a flush notes what is to be purged.
	purges purgeLog
	// unfiltered counts the lookups that read the disk in vain because a filter was given up.
	unfiltered atomic.Uint64
	// work is in progress during a flush. Its steps are those of everything that writers wait for.
	work progress.Work
	// batchReads counts the steps of the open batch. They are no sign that a flush makes progress.
	batchReads atomic.Uint64
	// batchLookups is Metrics.BatchLookups.
	batchLookups atomic.Uint64
	// diskReads counts the seeks in the tables on the disk, and diskSteps the steps.
	diskReads, diskSteps atomic.Uint64
	// compactionsFail says that the last two compactions failed.
	compactionsFail atomic.Bool
	// pausedUntil is when Pebble has certainly repeated a failed compaction; nil if the last one did not
	// fail.
	pausedUntil atomic.Pointer[time.Time]
}

// fatal does not return.
func (e *events) fatal(message string) { e.options.fatal(message) }

func (e *events) listener() *pebble.EventListener {
	return &pebble.EventListener{
		BackgroundError: e.backgroundError,
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			e.corruptions.Add(1)
			e.log.Error("damaged file in the store", "file", info.Path, "error", info.Details)
		},
		WriteStallBegin: func(info pebble.WriteStallBeginInfo) {
			e.writeStalls.Add(1)
			now := time.Now()
			e.stallBegan.Store(&now)
			if omitted, due := e.lines.Due("stall"); due {
				e.stallTold.Store(true)
				e.log.Warn("writes to the store wait", "reason", info.Reason, "omitted", omitted)
			}
		},
		WriteStallEnd: func() {
			took := time.Since(*e.stallBegan.Load())
			e.stalledNanos.Add(int64(took))
			if e.stallTold.Swap(false) {
				e.log.Info("writes to the store continue", "waited", took)
			}
		},
	}
}

func (e *events) backgroundError(err error) {
	e.backgroundErrors.Add(1)
	err = wrapError(err)
	if e.options.OnBackgroundError != nil {
		e.options.OnBackgroundError(err)
	}
	if _, due := e.lines.Due("failure"); due {
		e.log.Error("background work of the store failed and will be repeated", "error", err, "failures",
			e.backgroundErrors.Load())
	}
}

func (e *events) slow(info vfs.DiskSlowInfo) {
	e.diskSlow.Add(1)
	if omitted, due := e.lines.Due("slow"); due {
		e.log.Warn("disk is slow", "file", info.Path, "operation", info.OpType.String(), "took", info.Duration,
			"omitted", omitted)
	}
}

// pebbleLogger passes on what Pebble logs. Its Fatalf never returns: Pebble would continue with what it
// has just declared broken.
type pebbleLogger struct{ events *events }

func (l *pebbleLogger) Infof(format string, args ...any) {
	l.events.log.Debug(fmt.Sprintf(format, args...))
}

func (l *pebbleLogger) Errorf(format string, args ...any) {
	l.events.log.Error(fmt.Sprintf(format, args...))
}

func (l *pebbleLogger) Fatalf(format string, args ...any) {
	message := fmt.Sprintf(format, args...)
	for _, arg := range args {
		if err, ok := arg.(error); ok && isDiskFull(err) {
			message = tidemark.ErrDiskFull.Error() + ": " + message
			break
		}
	}
	l.events.fatal(message)
}

// guard ends the process by Options.Fatal if f panics. Pebble panics on the caller's goroutine, with its
// locks held, when it cannot write its log.
func (e *events) guard(doing string, f func() error) error {
	defer func() {
		reason := recover()
		if reason == nil {
			return
		}
		err, ok := reason.(error)
		if _, bug := reason.(runtime.Error); !ok || bug {
			panic(reason)
		}
		e.fatal(fmt.Sprintf("%s: %v", doing, wrapDiskFull(err)))
	}()
	return f()
}
