package lookout

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/internal/files/durable"
)

const (
	maxSchedules = 16
	// maxEnded bounds the records of ended schedules. They keep a node that was down from bringing a schedule back.
	maxEnded = 64
)

// Backups knows which backups were stored, and when the next ones are due.
type Backups struct {
	options Options
	// records are by the name of their schedule. The map is replaced and never changed, so the status does not wait
	// for a disk.
	records atomic.Pointer[map[string]record]
	writing sync.Mutex
}

func openBackups(o Options) *Backups {
	var records map[string]record
	text, err := os.ReadFile(o.BackupsFile)
	if err == nil {
		err = json.Unmarshal(text, &records)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		records = nil
		o.Logger.Warn("cannot read the reports of backups; the other nodes or the next backup replace them",
			"file", o.BackupsFile, "error", err)
	}
	b := &Backups{options: o}
	b.records.Store(&records)
	return b
}

func (b *Backups) shared() map[string]record { return *b.records.Load() }

// Now returns the time of the cluster clock, by which all reports go.
func (b *Backups) Now() time.Time { return b.options.Cluster.Now().UTC() }

// Report takes a valid report, and returns when it is on the disk.
func (b *Backups) Report(r *BackupReport) error {
	b.writing.Lock()
	defer b.writing.Unlock()
	now := b.Now()
	old := b.shared()[r.Schedule]
	switch history := b.options.History(); {
	case r.Event == Stored && r.End.History != history:
		return tidemark.Invalid("end", "is of cluster %v, and this node of %v", r.End.History, history)
	case r.Event == Stored && isAhead(r.Began, now):
		return tidemark.Invalid("began_at", "is in the future of the cluster clock")
	case r.Event == ScheduleEnded && old.Plan.At.IsZero():
		return tidemark.Invalid("schedule", "%q is not known; `tidemark status` lists the schedules", r.Schedule)
	case r.Event != ScheduleEnded && r.Schedule != "" && !old.runs() && len(b.Schedules()) >= maxSchedules:
		return tidemark.Invalid("schedule", "is one too many; limit is %d schedules", maxSchedules)
	}
	return b.put(map[string]record{r.Schedule: old.after(r, now)})
}

// merge changes theirs.
func (b *Backups) merge(theirs map[string]record) error {
	b.writing.Lock()
	defer b.writing.Unlock()
	for name, r := range theirs {
		theirs[name] = b.shared()[name].merged(r, b.Now())
	}
	return b.put(theirs)
}

func (b *Backups) put(changed map[string]record) error {
	next := maps.Collect(maps.All(b.shared()))
	maps.Copy(next, changed)
	ended := slices.DeleteFunc(slices.Sorted(maps.Keys(next)), func(name string) bool { return next[name].runs() })
	slices.SortStableFunc(ended, func(x, y string) int { return next[y].Plan.At.Compare(next[x].Plan.At) })
	for _, name := range ended[min(len(ended), maxEnded):] {
		delete(next, name)
	}
	if maps.Equal(next, b.shared()) {
		return nil
	}
	b.records.Store(&next)
	text, err := json.Marshal(next)
	if err != nil {
		return err
	}
	return durable.WriteFile(b.options.BackupsFile, text, 0o600)
}

// Schedules returns those that have not ended, sorted by name.
func (b *Backups) Schedules() (all []Schedule) {
	records := b.shared()
	for _, name := range slices.Sorted(maps.Keys(records)) {
		if records[name].runs() {
			all = append(all, records[name].schedule(name, b.options.History(), b.Now()))
		}
	}
	return all
}

// RestorePoint returns when the newest stored backup began, or the zero time.
func (b *Backups) RestorePoint() (point time.Time) {
	for _, r := range b.shared() {
		if last := r.usable(b.options.History(), b.Now()); last.Began.After(point) {
			point = last.Began
		}
	}
	return point
}

// KeptFor returns the longest time for which a schedule keeps backups, and reports whether any has named such a time.
// A schedule that has ended counts until its last backup is that old.
func (b *Backups) KeptFor() (longest time.Duration, known bool) {
	for _, r := range b.shared() {
		known = known || r.Plan.KeepFor > 0
		if r.runs() || b.Now().Sub(r.Plan.At) < r.Plan.KeepFor {
			longest = max(longest, r.Plan.KeepFor)
		}
	}
	return longest, known
}

// StoredSince reports whether a backup that reaches a log index was stored after a time of the cluster clock.
func (b *Backups) StoredSince(since time.Time, index uint64) bool {
	for _, r := range b.shared() {
		if last := r.usable(b.options.History(), b.Now()); last.Index >= index && last.At.After(since) {
			return true
		}
	}
	return false
}
