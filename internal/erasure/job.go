package erasure

import (
	"fmt"
	"time"

	"tidemark"
)

// Phase is a part of the procedure. The values are stored: never renumber them.
type Phase uint8

// The phases, in their order. The inboxes come last, because each phase before them may add to the user's inbox.
const (
	Leaving Phase = iota
	Searching
	DroppingMutes
	DeletingInboxes
	Done
)

// Progress says where an erasure continues, and what it has done. The zero value is the start.
type Progress struct {
	Phase Phase
	// Token is where the search continues.
	Token string
	// Participations, Cursors and Recipients were removed, Messages redacted, and Inboxes deleted.
	Participations, Messages, Cursors, Recipients, Inboxes uint64
	// The search has passed Searched of Total timelines.
	Searched, Total uint64
	// Damage is the text of the first error about a damaged object of the archive.
	Damage string
}

// Rewind moves to the start, and keeps the counts of what is erased.
func (p *Progress) Rewind() {
	var start Progress
	start.TakeCounts(p)
	*p = start
}

// TakeCounts replaces the counts of what is erased by those of another Progress.
func (p *Progress) TakeCounts(of *Progress) {
	p.Participations = of.Participations
	p.Messages = of.Messages
	p.Cursors = of.Cursors
	p.Recipients = of.Recipients
	p.Inboxes = of.Inboxes
}

// Job is an erasure that the cluster does by itself.
type Job struct {
	// User is erased, and Actor has asked for that. A job that has ended keeps neither.
	User, Actor tidemark.Principal
	// Version is the log index at which Progress was written.
	Version uint64
	// Ended means nothing before the phase Done.
	Started, Ended tidemark.Time
	Progress
	// Outage says why the last attempt has failed, in words that the caller may see. The leader tries again.
	Outage string
	// Again says that the job was requested again during this pass, which may have missed what the user has written
	// meanwhile. Another pass follows.
	Again bool
	// Exact says that each write is counted when it is applied. Otherwise the counts are lower bounds: they miss what a
	// leader did just before it failed.
	Exact bool
}

// Summary returns the detail of the audit record about the end of a job. It goes into digests, so it must not change.
func (j *Job) Summary(user tidemark.Principal) string {
	bound, damage := "", ""
	if !j.Exact {
		bound = "at least "
	}
	if j.Damage != "" {
		damage = ", but not those in damaged objects of the archive"
	}
	return fmt.Sprintf("%s, %s%d messages%s", user, bound, j.Messages, damage)
}

// Page is a part of the jobs that have not ended, in the order of their starts.
type Page struct {
	Jobs []Job
	// Next is where the next page begins, or nil after the last one.
	Next []byte
	// Applied is a log index that covers the page.
	Applied uint64
}

// KeptFor is how long the cluster keeps a job that has ended.
const KeptFor = 30 * 24 * time.Hour

// Chores is what the leader has to do about users.
type Chores struct {
	// Indexed of Timelines from before the index of users are in it. Both are 0 when all are.
	Indexed, Timelines uint64
	// Running are the oldest jobs that have not ended: some with an outage, and some without.
	Running []Job
	// OldestEnd is when the oldest of the other jobs has ended, or 0 if there is none.
	OldestEnd tidemark.Time
}
