package lookout

import (
	"cmp"
	"regexp"
	"time"

	"tidemark"
)

const (
	// MaxEvery bounds the time between two runs.
	MaxEvery = 366 * day
	// maxSlack bounds how late a run may be. A schedule with a shorter interval may miss one run.
	maxSlack = 2 * time.Hour
	// maxAhead is more than the nodes' copies of the cluster clock differ. A later time is from before a reset of it.
	maxAhead = time.Minute
)

// Event is what a BackupReport is about. The values are those of the API.
type Event int

// A run reports Begun, and then Stored or Failed. An operator reports ScheduleEnded.
const (
	Begun Event = iota + 1
	Stored
	Failed
	ScheduleEnded
)

// BackupReport is what the command that takes a backup tells a node.
type BackupReport struct {
	Event Event
	// Schedule is empty for a backup outside any schedule.
	Schedule string
	// Every is the time between two runs; 0 keeps the last one.
	Every time.Duration
	// KeepFor is how long the schedule keeps backups; 0 keeps the last value.
	KeepFor time.Duration
	// Began, End and Full describe a stored backup. Began is a time of the cluster clock.
	Began time.Time
	End   tidemark.Position
	Full  bool
}

var scheduleName = regexp.MustCompile(`^[\w.-]{1,64}$`)

// ValidateSchedule returns a *tidemark.InvalidError that names field, unless name can be that of a schedule.
func ValidateSchedule(field, name string) error {
	if !scheduleName.MatchString(name) {
		return tidemark.Invalid(field, `must be 1 to 64 letters, digits, ".", "_" and "-"`)
	}
	return nil
}

// Validate returns a *tidemark.InvalidError for a report that no node would take.
func (r *BackupReport) Validate() error {
	switch {
	case r.Event < Begun || r.Event > ScheduleEnded:
		return tidemark.Invalid("event", "must be one of the values of BackupEvent")
	case r.Every < 0 || r.Every > MaxEvery:
		return tidemark.Invalid("every", "is %v; limit is 0 to %d days", r.Every, MaxEvery/day)
	case r.Event == Stored && r.Began.IsZero():
		return tidemark.Invalid("began_at", "must be given for a stored backup")
	case r.Event == Stored && r.End.Index == 0:
		return tidemark.Invalid("end", "must be given for a stored backup")
	case r.Schedule == "" && r.Event != ScheduleEnded:
		return nil
	}
	return ValidateSchedule("schedule", r.Schedule)
}

// Schedule is the state of one schedule of backups.
type Schedule struct {
	Name  string
	Every time.Duration
	// RestorePoint is zero if no backup is stored. Failed is zero unless the last run has failed.
	RestorePoint, Failed time.Time
	// Due is the time after which it is overdue.
	Due time.Time
}

// record has the reports of one schedule. Of each field the newest wins, so nodes agree in whatever order they hear
// them. It is stored and sent: only add fields.
type record struct {
	Plan     plan      `json:"plan,omitzero"`
	Last     stored    `json:"last,omitzero"`
	LastFull stored    `json:"last_full,omitzero"`
	Failed   time.Time `json:"failed,omitzero"`
}

type plan struct {
	At time.Time `json:"at"`
	// Since is when the first run began; zero after the schedule has ended.
	Since time.Time     `json:"since,omitzero"`
	Every time.Duration `json:"every_nanos"`
	// KeepFor outlasts the end of the schedule, as its backups do.
	KeepFor time.Duration `json:"keep_for_nanos,omitempty"`
}

type stored struct {
	Began   time.Time `json:"began"`
	At      time.Time `json:"at"`
	Cluster string    `json:"cluster"`
	Epoch   uint32    `json:"epoch"`
	Index   uint64    `json:"index"`
}

func isAhead(t, now time.Time) bool { return t.Sub(now) > maxAhead }

// isNewer is a.After(b), except that a time of the future loses. It would otherwise hide all reports until then.
func isNewer(a, b, now time.Time) bool {
	if !a.IsZero() && !b.IsZero() && isAhead(a, now) != isAhead(b, now) {
		return isAhead(b, now)
	}
	return a.After(b)
}

func (r record) merged(other record, now time.Time) record {
	if isNewer(other.Plan.At, r.Plan.At, now) {
		r.Plan = other.Plan
	}
	if isNewer(other.Last.Began, r.Last.Began, now) {
		r.Last = other.Last
	}
	if isNewer(other.LastFull.Began, r.LastFull.Began, now) {
		r.LastFull = other.LastFull
	}
	if isNewer(other.Failed, r.Failed, now) {
		r.Failed = other.Failed
	}
	return r
}

func (r record) after(report *BackupReport, now time.Time) record {
	if isAhead(r.Plan.Since, now) { // nothing would be due until then
		r.Plan.Since = now
	}
	keepFor := cmp.Or(report.KeepFor, r.Plan.KeepFor)
	r.Plan = plan{At: now, Since: cmp.Or(r.Plan.Since, now), Every: cmp.Or(report.Every, r.Plan.Every, day)}
	if report.Event == ScheduleEnded || report.Schedule == "" {
		r.Plan = plan{At: now}
	}
	r.Plan.KeepFor = keepFor
	var news record
	switch report.Event {
	case Stored:
		history := report.End.History
		news.Last = stored{report.Began, now, history.Cluster.String(), history.Epoch, report.End.Index}
		if report.Full {
			news.LastFull = news.Last
		}
	case Failed:
		news.Failed = now
	}
	return r.merged(news, now)
}

func (r record) runs() bool { return !r.Plan.Since.IsZero() }

// usable returns the last backup, or the zero value if that is from before a recovery or a reset of the clock.
func (r record) usable(history tidemark.History, now time.Time) stored {
	if r.Last.Cluster != history.Cluster.String() || r.Last.Epoch != history.Epoch || isAhead(r.Last.At, now) {
		return stored{}
	}
	return r.Last
}

func (r record) schedule(name string, history tidemark.History, now time.Time) Schedule {
	last := r.usable(history, now)
	s := Schedule{Name: name, Every: r.Plan.Every, RestorePoint: last.Began}
	from := r.Plan.Since
	if isNewer(last.At, from, now) {
		from = last.At
	}
	s.Due = from.Add(s.Every + min(s.Every, maxSlack))
	if r.Failed.IsZero() || isNewer(from, r.Failed, now) {
		// No increment is written while a run writes a full backup, and reads another before it prunes.
		s.Due = s.Due.Add(2 * r.LastFull.At.Sub(r.LastFull.Began))
		return s
	}
	s.Failed = r.Failed
	if last.At.IsZero() {
		s.Due = from // the schedule has never worked
	}
	return s
}
