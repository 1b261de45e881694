// Package lookout finds the trouble that no call shows until it is too late: settings that differ among the nodes,
// credentials that are about to expire, and backups that are overdue.
//
// Each node asks all others for their notes every few seconds, so any node can tell all of it. Nothing is in the Raft
// log. It therefore works without a leader and during an upgrade, and a backup does not change what it backs up.
package lookout

import (
	"context"
	"encoding/json"
	"log/slog"
	"sync"
	"time"

	"tidemark"
	"tidemark/internal/overload/ratelog"
)

// Question asks a member for its notes.
const Question = "lookout"

const (
	// interval is the time between two rounds.
	interval = 3 * time.Second
	// patience is how long a round waits for a member.
	patience = 5 * time.Second
)

// Cluster is the Raft node.
type Cluster interface {
	// Now returns the time of the cluster clock.
	Now() time.Time
	OtherMembers() []string
	// Consult returns what Lookout.Answer of a member says.
	Consult(ctx context.Context, id string, question []byte) ([]byte, error)
}

// Options are what a Lookout is made of. All fields are required.
type Options struct {
	NodeID  string
	Cluster Cluster
	History func() tidemark.History
	// Settings returns the values in force that must be equal on all nodes, by their flags.
	Settings func() map[string]string
	// Files returns the deadlines in the node's own files.
	Files func() []Deadline
	// Keys returns those of the API keys, which each node knows by itself.
	Keys func() []Deadline
	// Withdrawn reports whether a caller's credential was revoked, so that its end does not matter.
	Withdrawn func(Deadline) bool
	// BackupsFile keeps the reports of backups over a restart.
	BackupsFile string
	Logger      *slog.Logger
}

// Lookout is that of one node. Its methods are safe for concurrent use.
type Lookout struct {
	Backups   *Backups
	Deadlines *Deadlines

	options  Options
	settings comparison
	lines    ratelog.Lines[string]
	// warned is when the log last named the deadlines. It belongs to Run.
	warned time.Time
}

// notes are what a node tells the others. Other versions read them: only add fields.
type notes struct {
	// Settings has digests, and no values.
	Settings  map[string]string `json:"settings"`
	Sightings []sighting        `json:"sightings"`
	Backups   map[string]record `json:"backups"`
}

// New returns a lookout that knows only its own node until Run.
func New(o Options) *Lookout {
	l := &Lookout{Backups: openBackups(o), Deadlines: newDeadlines(o), options: o}
	l.Deadlines.refresh()
	return l
}

// Answer returns the node's answer to Question.
func (l *Lookout) Answer() ([]byte, error) {
	return json.Marshal(notes{digests(l.options.Settings()), l.Deadlines.shared(), l.Backups.shared()})
}

// Differences returns the settings that differed in the last round, sorted by flag.
func (l *Lookout) Differences() []Difference { return l.settings.differences() }

// Run exchanges notes with the other members until ctx ends.
func (l *Lookout) Run(ctx context.Context) {
	for tick := time.Tick(interval); ; {
		l.round(ctx)
		l.log()
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
	}
}

func (l *Lookout) round(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var asking sync.WaitGroup
	for _, id := range l.options.Cluster.OtherMembers() {
		asking.Go(func() {
			var theirs notes
			answer, err := l.options.Cluster.Consult(ctx, id, []byte(Question))
			if err != nil || json.Unmarshal(answer, &theirs) != nil {
				return // a member that is down has an alert of its own
			}
			l.settings.hear(id, theirs.Settings)
			l.Deadlines.merge(theirs.Sightings...)
			if err := l.Backups.merge(theirs.Backups); err != nil {
				l.lines.Warn(l.options.Logger, "file", "cannot keep the reports of backups", "error", err)
			}
		})
	}
	asking.Wait()
	l.settings.hear(l.options.NodeID, digests(l.options.Settings()))
	l.settings.compare()
	l.Deadlines.refresh()
}

func (l *Lookout) log() {
	logger := l.options.Logger
	now := l.options.Cluster.Now()
	for _, d := range l.Differences() {
		if d.Unchanged > RollingPause {
			l.lines.Warn(logger, d.Flag, "a setting differs among the nodes", "flag", d.Flag, "groups", d.Groups)
		}
	}
	for _, s := range l.Backups.Schedules() {
		if now.After(s.Due) {
			l.lines.Warn(logger, "backup "+s.Name, "a backup is overdue", "schedule", s.Name, "due", s.Due.UTC())
		}
	}
	if time.Since(l.warned) < day {
		return
	}
	for _, d := range l.Deadlines.Near() {
		d.Warn(logger)
		l.warned = time.Now()
	}
}
