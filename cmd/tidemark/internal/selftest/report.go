package selftest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark/testbed/plot"
)

// Verdict is the outcome of a run.
type Verdict string

// The verdicts.
const (
	Pass      Verdict = "pass"
	Fail      Verdict = "fail"
	NoVerdict Verdict = "no verdict"
)

// Report is the result of a run. Its JSON is what the command prints and writes.
type Report struct {
	Verdict Verdict `json:"verdict"`
	// Summary is the verdict in one line. Reason says why there is none, or which promise was broken first.
	Summary string `json:"summary"`
	Reason  string `json:"reason,omitempty"`

	// Name is that of the run, and Prefix that of its timelines. Deleted says that they are gone.
	Name     string        `json:"name"`
	Prefix   string        `json:"prefix"`
	Deleted  bool          `json:"deleted"`
	Version  string        `json:"version"`
	Started  time.Time     `json:"started"`
	Duration time.Duration `json:"duration_ns"`
	Rate     int           `json:"rate"`

	// Faults are those that the run has seen before its final check. A pass without any has tested no fault.
	Faults []Fault `json:"faults"`

	Acknowledged int64 `json:"acknowledged"`
	// Unanswered counts the appends that the run has given up. With any, the last pause has no known end.
	Unanswered int64 `json:"unanswered"`
	// These count the findings. Without a verdict they are incomplete.
	Lost             int64 `json:"lost"`
	Doubled          int64 `json:"doubled"`
	Reordered        int64 `json:"reordered"`
	StaleReads       int64 `json:"stale_reads"`
	TailGaps         int64 `json:"tail_gaps"`
	CursorsMovedBack int64 `json:"cursors_moved_back"`
	// Findings has the first one of each kind, the gravest kind first.
	Findings     []Finding     `json:"findings"`
	LongestPause Pause         `json:"longest_pause"`
	MaxPause     time.Duration `json:"max_pause_ns,omitempty"`

	// These count what was judged during the load, and the attempts of appends that failed.
	Reads          int64 `json:"reads"`
	Tailed         int64 `json:"tailed"`
	Acks           int64 `json:"acks"`
	Repeats        int64 `json:"repeats"`
	FailedAttempts int64 `json:"failed_attempts"`

	// Members are those at the end. Standbys serve no reads, so they are not tested.
	Members  []Member `json:"members"`
	Standbys []string `json:"standbys,omitempty"`
	Samples  []Sample `json:"samples"`
}

// Member is the final check of one member.
type Member struct {
	ID       string `json:"id"`
	Address  string `json:"address"`
	ReadBack int64  `json:"read_back"`
	// Problem is empty if the check is complete.
	Problem string `json:"problem,omitempty"`
}

// report is for a run whose goroutines have ended.
func (r *run) report() *Report {
	j, m, v := &r.judge, &r.meter, r.roster.view()
	j.close(r.timelines)
	if j.voided != "" {
		j.counts = nil
	}
	report := &Report{
		Name: r.name, Prefix: r.prefix(), Version: r.Version, Started: r.started.UTC(), Duration: m.loaded,
		Rate: r.Rate, Acknowledged: m.acknowledged, LongestPause: m.longest, MaxPause: r.MaxPause,
		Lost: j.counts[Lost], Doubled: j.counts[Doubled], Reordered: j.counts[Reordered],
		StaleReads: j.counts[StaleRead], TailGaps: j.counts[TailGap], CursorsMovedBack: j.counts[CursorMovedBack],
		Reads: m.reads.Load(), Tailed: m.tailed.Load(), Acks: m.acks.Load(), Repeats: m.repeats.Load(),
		FailedAttempts: m.failedAttempts, Standbys: v.standbys, Samples: m.series.samples(m.loaded),
		Faults: r.faults, Unanswered: m.unanswered(), Findings: []Finding{}, Members: []Member{},
	}
	for _, kind := range kinds {
		if j.counts[kind] > 0 {
			report.Findings = append(report.Findings, j.first[kind])
		}
	}
	for _, one := range v.members {
		member := Member{ID: one.id, Address: one.address, ReadBack: one.readBack}
		if !one.checked {
			member.Problem = "the check did not end"
			if one.problem != nil {
				member.Problem = one.problem.Error()
			}
		}
		report.Members = append(report.Members, member)
	}
	report.decide(j.voided, j.doubted)
	report.Summary = report.summary()
	return report
}

// decide sets the verdict and its reason.
func (r *Report) decide(voided, doubted string) {
	var missing []string
	var problem string
	for _, m := range r.Members {
		if m.Problem != "" {
			missing, problem = append(missing, m.ID), cmp.Or(problem, m.ID+": "+m.Problem)
		}
	}
	// One whole member shows that no trim has caused the findings. A missing member cannot undo them.
	proven := len(missing) < len(r.Members)
	r.Verdict = NoVerdict
	switch {
	case voided != "":
		r.Reason = voided
	case proven && len(r.Findings) > 0:
		r.Verdict, r.Reason = Fail, r.Findings[0].String()
	case proven && r.pausedTooLong():
		r.Verdict = Fail
		r.Reason = fmt.Sprintf("no append was acknowledged for %s, from %s on",
			duration(r.LongestPause.Length), clock(r.LongestPause.At))
	case len(r.Members) == 0:
		r.Reason = "no node has named the members"
	case len(missing) > 0:
		r.Reason = fmt.Sprintf("cannot read back from %s (%s)", strings.Join(missing, ", "), problem)
	case r.Unanswered > 0:
		r.Reason = fmt.Sprintf("the last %s appends got no answer", count(r.Unanswered))
	case doubted != "":
		r.Reason = doubted
	case r.Acknowledged == 0:
		r.Reason = "no append was acknowledged"
	default:
		r.Verdict = Pass
	}
}

func (r *Report) pausedTooLong() bool { return r.MaxPause > 0 && r.LongestPause.Length > r.MaxPause }

// longestPause returns the length of the longest pause, as far as it is known.
func (r *Report) longestPause() string {
	if r.Unanswered > 0 {
		return "at least " + duration(r.LongestPause.Length)
	}
	return duration(r.LongestPause.Length)
}

func (r *Report) summary() string {
	end := "longest pause " + r.longestPause()
	if r.MaxPause > 0 {
		end += fmt.Sprintf(" (limit %v)", r.MaxPause)
	}
	end += "; " + faults(r.Faults).String()
	if r.Verdict == NoVerdict {
		return fmt.Sprintf("NO VERDICT: %s; %s acknowledged, %s", r.Reason, count(r.Acknowledged), end)
	}
	unchecked := slices.Clone(r.Standbys)
	for _, m := range r.Members {
		if m.Problem != "" {
			unchecked = append(unchecked, m.ID)
		}
	}
	if len(unchecked) > 0 {
		end += "; not checked: " + strings.Join(unchecked, ", ")
	}
	return fmt.Sprintf("%s: %s acknowledged, %s lost, %s doubled, %s reordered, %s stale reads, %s gaps in tails, "+
		"%s cursors moved back, %s", strings.ToUpper(string(r.Verdict)), count(r.Acknowledged), count(r.Lost),
		count(r.Doubled), count(r.Reordered), count(r.StaleReads), count(r.TailGaps), count(r.CursorsMovedBack), end)
}

func duration(d time.Duration) string { return plot.Duration(float64(d)) }

// clock writes a time since the start.
func clock(d time.Duration) string { return d.Round(100 * time.Millisecond).String() }
