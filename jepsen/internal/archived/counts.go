package archived

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark/jepsen/history"
)

// Counts say how much a run has given the checkers to judge. They are not exact: a run may come and go between two
// backups.
type Counts struct {
	// Archived counts runs, and Thawed those whose entries were archived again.
	Archived, Thawed int
	// Orphans are the objects that the cluster has deleted although it never read them whole. Collected counts all that
	// it has deleted, and Kept the runs at the end.
	Orphans, Collected, Kept int
	// These count the acknowledged operations that have met an archived message.
	ColdReads, Retries, Edits, Redactions, Trims, Deletions int
	// RedactedTexts were in an object at some time.
	RedactedTexts int
	// Unavailable counts the operations that have failed for the archive, and InOutage the appends of the Outage.
	Unavailable, InOutage int
	// ChatRuns are the runs of all Chats, and ChatTexts their recalled texts that were in an object at some time.
	ChatRuns, ChatTexts int
}

func (c Counts) String() string {
	text := fmt.Sprintf("%d runs archived, %d thawed, %d orphans, %d objects collected, %d kept; "+
		"%d cold reads, %d retries, %d edits, %d redactions, %d trims and %d deletions of archived messages; "+
		"%d redacted texts were in objects; %d calls found the archive unavailable; %d appends during its outage",
		c.Archived, c.Thawed, c.Orphans, c.Collected, c.Kept,
		c.ColdReads, c.Retries, c.Edits, c.Redactions, c.Trims, c.Deletions, c.RedactedTexts, c.Unavailable, c.InOutage)
	if c.ChatRuns > 0 {
		text += fmt.Sprintf("; %d runs of participants and hooks, with %d recalled texts", c.ChatRuns, c.ChatTexts)
	}
	return text
}

// missing names what every run must have, and this one has not.
func (c Counts) missing() string {
	var names []string
	for name, count := range map[string]int{
		"run": c.Archived, "thaw": c.Thawed, "orphan": c.Orphans, "collection": c.Collected, "cold read": c.ColdReads,
		"redacted text": c.RedactedTexts, "append during an outage": c.InOutage,
	} {
		if count == 0 {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return strings.Join(names, ", no ")
}

func (j *judge) count() {
	c := &j.counts
	c.Kept = len(j.End.Needed)
	for _, o := range j.Objects {
		if !o.Deleted.IsZero() {
			c.Collected++
			if o.Run == nil && (o.Served.IsZero() || !o.Intact) {
				c.Orphans++
			}
		}
		if o.Run == nil {
			continue
		}
		c.Archived++
		again := func(later *Run) bool { return later.From.After(o.Run.Until) && later.has(o.Run.Last, o.Run.Last) }
		if slices.ContainsFunc(j.runs[o.Run.Timeline], again) {
			c.Thawed++
		}
	}
	for i := range j.h.Operations {
		if op := &j.h.Operations[i]; op.Outcome == history.OK && !op.Kind.Final() {
			j.countOperation(op)
		}
	}
}

// has reports whether the run has one of the entries from first to last.
func (r *Run) has(first, last uint64) bool { return r.First <= last && first <= r.Last }

// lastBackupSlack is how long before a write the last backup may have shown a run that the write then needs.
const lastBackupSlack = 2 * time.Second

func (j *judge) countOperation(op *history.Operation) {
	invoked, completed := j.h.Meta.Started.Add(op.Invoked), j.h.Meta.Started.Add(op.Completed)
	// met counts the operation if a run from before it has some of the entries, and has lasted until a time.
	met := func(count *int, first, last uint64, until time.Time) {
		if slices.ContainsFunc(j.runs[op.Timeline], func(r *Run) bool {
			return r.has(first, last) && r.From.Before(invoked) && r.Until.After(until)
		}) {
			*count++
		}
	}
	c, lately := &j.counts, invoked.Add(-lastBackupSlack)
	switch {
	case op.Import != nil:
	case len(op.Messages) > 0:
		met(&c.ColdReads, op.Messages[0].SeqID, op.Messages[len(op.Messages)-1].SeqID, completed)
	case len(op.Items) == 1 && op.Items[0].Duplicate:
		met(&c.Retries, op.Items[0].SeqID, op.Items[0].SeqID, lately)
	case op.Revise != nil && op.Revise.Redact:
		met(&c.Redactions, op.Revise.Target, op.Revise.Target, lately)
	case op.Revise != nil:
		met(&c.Edits, op.Revise.Target, op.Revise.Target, lately)
	case op.Delete != nil:
		met(&c.Deletions, op.Delete.First, op.Delete.Last, lately)
	case op.Trimmed > 1:
		met(&c.Trims, 1, op.Trimmed-1, lately)
	}
}
