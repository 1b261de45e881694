package scenario

import (
	"fmt"
	"math"
	"strings"
	"time"

	"tidemark/jepsen/checker"
	"tidemark/jepsen/history"
)

// File is the name of the record in the folder of a run.
const File = "scenarios.json.gz"

// Record is what the scenarios have seen. The part of one that did not play is nil.
type Record struct {
	Removal  *RemovalRecord  `json:",omitempty"`
	Tags     *TagRecord      `json:",omitempty"`
	Lifetime *LifetimeRecord `json:",omitempty"`
}

// Span is the time of a call, since the run began.
type Span struct{ From, To time.Duration }

const never = time.Duration(math.MaxInt64)

// The names of the checkers.
const (
	TextReturned   = "removed-text-returned"
	AccessReturned = "withdrawn-access-returned"
	TagHistory     = "tag-history"
	TagPage        = "tag-page"
	TagCount       = "tag-count"
	ExpiredEarly   = "expired-early"
	ExpiredLate    = "expired-late"
)

// Verdict is what Check has found, and how much it had to judge.
type Verdict struct {
	Anomalies []checker.Anomaly
	Counts    Counts
}

// maxAnomalies is how many anomalies of one checker are described.
const maxAnomalies = 10

func (v *Verdict) add(name, timeline, format string, args ...any) {
	described := 0
	for _, a := range v.Anomalies {
		if a.Checker == name {
			described++
		}
	}
	if described < maxAnomalies {
		summary := fmt.Sprintf(format, args...)
		v.Anomalies = append(v.Anomalies, checker.Anomaly{Checker: name, Timeline: timeline, Summary: summary})
	}
}

// Counts says how much was judged.
type Counts struct {
	// Removals counts how often a node showed a removal of text for the first time, and Refusals the same of access.
	Removals, Refusals int
	// Alone counts the reads at a node that had shown a removal, and is back alone after a crash of all.
	Alone int
	// Passes counts those that were issued, and Crashes the faults that left a node alone.
	Passes, Crashes int
	// TagPages and TagCounts count the answers that had something of a tag.
	TagPages, TagCounts int
	// Expired counts the messages that were seen to expire.
	Expired int
}

// Idle reports whether the scenario with a name has shown nothing of something that its run was set up for.
func (c Counts) Idle(name string) bool {
	switch name {
	case Removal:
		return c.Removals == 0 || c.Passes > 0 && c.Refusals == 0 || c.Crashes > 0 && c.Alone == 0
	case Tags:
		return c.TagPages == 0 || c.TagCounts == 0
	case Lifetime:
		return c.Expired == 0
	}
	return false
}

func (c Counts) String() string {
	return fmt.Sprintf("%d removals and %d refusals shown, %d reads at nodes that were back alone, "+
		"%d pages and %d counts of tags, %d messages expired",
		c.Removals, c.Refusals, c.Alone, c.TagPages, c.TagCounts, c.Expired)
}

// Check judges a record, given the faults of its run.
func Check(r *Record, faults []history.Fault) Verdict {
	var v Verdict
	if r.Removal != nil {
		r.Removal.check(&v, faults)
	}
	if r.Tags != nil {
		r.Tags.check(&v)
	}
	if r.Lifetime != nil {
		r.Lifetime.check(&v, firstClockFault(faults))
	}
	return v
}

// firstClockFault returns when a wall clock was first stepped, or never.
func firstClockFault(faults []history.Fault) time.Duration {
	first := never
	for _, f := range faults {
		if strings.HasPrefix(f.Name, "clock-") {
			first = min(first, f.From)
		}
	}
	return first
}
