//go:build linux

package run

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tidemark/jepsen/checker"
	"tidemark/jepsen/failover"
	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/jsonfile"
	"tidemark/jepsen/leak"
	"tidemark/jepsen/majority"
	"tidemark/jepsen/report"
)

// Result is what came of a run. It is result.json.
type Result struct {
	Pass bool `json:"pass"`
	// Failure is the kind of failure, and Summary says in one line what became of the acknowledged messages.
	Failure report.Failure `json:"failure,omitempty"`
	Summary string         `json:"summary"`
	// Reason says in one line why.
	Reason  string       `json:"reason"`
	Meta    history.Meta `json:"meta"`
	Setting string       `json:"setting,omitempty"`
	// Machine is what the run had to itself.
	Machine string          `json:"machine,omitempty"`
	Verdict checker.Verdict `json:"verdict"`
	// Failovers are what the trials came to, if there were any.
	Failovers []failover.Case `json:"failovers,omitempty"`
	// Growth is how nodes grew in a soak.
	Growth []leak.Growth `json:"growth,omitempty"`
	// Bounds, Faults and Waited are of a long run. Waited is how long it waited for nodes without faults.
	Bounds []leak.Bound  `json:"bounds,omitempty"`
	Faults []FaultCount  `json:"faults,omitempty"`
	Waited time.Duration `json:"waited_ns,omitempty"`
	// Serving has the pauses of a long run, and for how long a majority was up.
	Serving majority.Verdict `json:"serving,omitzero"`
	// Selftest is the verdict line of tidemark selftest.
	Selftest string `json:"selftest,omitempty"`
	// Loaded counts acknowledged appends that were not recorded.
	Loaded int64 `json:"loaded,omitempty"`
	// Pages are Porcupine's, in the same folder.
	Pages []string `json:"pages,omitempty"`
}

// Page is what a report needs of the result.
func (r *Result) Page(h *history.History) report.Page {
	page := report.Page{History: h, Verdict: r.Verdict, Reason: r.Reason, Setting: r.Setting}
	for _, name := range r.Pages {
		page.Links = append(page.Links, report.Parameter{Name: "Porcupine: " + name, Value: name})
	}
	if len(r.Failovers) > 0 {
		page.Tables = append(page.Tables, report.Table{
			Title: "Longest time without an acknowledged append", Head: failover.Head, Rows: failover.Rows(r.Failovers),
		})
	}
	if len(r.Growth) > 0 {
		page.Tables = append(page.Tables,
			report.Table{Title: "Growth after the warm-up", Head: leak.Head, Rows: leak.Rows(r.Growth)})
	}
	if len(r.Bounds) > 0 {
		page.Tables = append(page.Tables,
			report.Table{Title: "What the nodes held", Head: leak.BoundsHead, Rows: leak.BoundsRows(r.Bounds)})
		page.Links = append(page.Links, report.Parameter{Name: "Plots of what the nodes held", Value: "usage.svg"},
			report.Parameter{Name: "Plot of the pauses", Value: "pauses.svg"})
	}
	return page
}

// judge judges the history of a run and writes what is to be read of it.
func (r *run) judge(h *history.History) (*Result, error) {
	r.watch.enter(Judging)
	if r.Judging != nil {
		r.Judging.Lock()
		defer r.Judging.Unlock()
	}
	if r.tamper != nil {
		r.tamper(h)
	}
	ofArchive, archiveCounts := r.judgeArchive(h)
	scenarioCounts := r.judgeScenarios(h)
	found := slices.Concat(ofArchive, r.troubles.anomalies(h), r.logs.anomalies(h))
	var failovers []failover.Case
	if r.Trials > 0 {
		failovers = failover.Measure(h, r.Mix)
		found = append(found, failover.Anomalies(failovers, r.Trials, r.FailoverBound, r.FailoverTargets)...)
	}
	if r.Spikes {
		found = append(found, failover.FalseElections(h, spikes)...)
	}
	var growth []leak.Growth
	if r.Soak {
		growth = leak.Measure(h, leak.DefaultLimits())
		found = append(found, leak.Anomalies(growth, leak.DefaultLimits())...)
	}
	var bounds []leak.Bound
	var faults []FaultCount
	if r.Long {
		var missing []checker.Anomaly
		faults, missing = countFaults(h, append(slices.Clip(r.Mix), replacement))
		bounds = leak.Bounds(r.usage, longLimits, h.Meta.LoadEnded)
		found = slices.Concat(found, leak.Unbounded(bounds), missing)
	}
	result := Judge(h, found, r.Out, r.Options.Porcupine)
	result.Bounds, result.Faults, result.Waited, result.Selftest = bounds, faults, r.waited, r.selftestLine
	result.Serving = r.serving
	result.Failovers, result.Growth, result.Loaded = failovers, growth, r.env.Tally.Loaded.Load()
	if result.Pass && r.partyCounts != "" {
		result.Reason += "; participants: " + r.partyCounts
	}
	if result.Pass && r.hookCounts != "" {
		result.Reason += "; hooks: " + r.hookCounts
	}
	if result.Pass && r.selftestLine != "" {
		result.Reason += "; selftest: " + r.selftestLine
	}
	if result.Pass {
		result.Reason += archiveCounts + scenarioCounts + describeShortcuts(h.Samples)
	}
	result.Setting, result.Machine = r.host.Describe(), r.machine
	page := result.Page(h)
	page.Parameters = r.parameters()
	for _, n := range r.nemeses {
		page.Nemeses = append(page.Nemeses, report.Parameter{Name: n.Name, Value: n.What})
	}
	err := errors.Join(report.WriteFile(r.path("report.html"), page), jsonfile.Write(r.path("result.json"), result))
	if result.Pass && !r.KeepData {
		err = errors.Join(err, DropData(r.Out))
	}
	r.watch.enter(Finished)
	return result, err
}

// Judge judges a history, to which a run may add what it found itself. Porcupine is
// asked for at most that long, and puts its pages into the folder.
func Judge(h *history.History, found []checker.Anomaly, folder string, porcupine time.Duration) *Result {
	checkers := checker.All()
	result := &Result{Meta: h.Meta}
	if porcupine > 0 {
		options := checker.DefaultPorcupineOptions()
		options.Budget, options.Folder = porcupine, folder
		options.Timeout = min(options.Timeout, porcupine)
		second := checker.Porcupine(options)
		result.Verdict = checker.Judge(h, append(checkers, second))
		for _, r := range second.Results() {
			if r.Page != "" {
				result.Pages = append(result.Pages, filepath.Base(r.Page))
			}
		}
	} else {
		result.Verdict = checker.Judge(h, checkers)
	}
	result.Verdict.Anomalies = append(result.Verdict.Anomalies, found...)
	counts := result.Verdict.Counts
	if counts.AcknowledgedAppends == 0 {
		// Nothing was shown, so nothing can have been wrong.
		result.Verdict.Anomalies = append(result.Verdict.Anomalies, checker.Anomaly{
			Checker: "nothing-done", Summary: "no append was acknowledged",
		})
	}
	result.Failure = report.FailureOf(&result.Verdict)
	result.Summary = report.Summary(&h.Meta, &result.Verdict)
	if result.Pass = result.Verdict.OK(); result.Pass {
		result.Reason = fmt.Sprintf("%d operations, %d acknowledged appends, %d messages read back, %d log entries, "+
			"%d faults: no anomaly",
			counts.Operations, counts.AcknowledgedAppends, counts.MessagesReadBack, counts.LogEntries,
			counts.InjectedFaults)
		return result
	}
	first := result.Verdict.Anomalies[0]
	var names []string
	for _, a := range result.Verdict.Anomalies {
		if !slices.Contains(names, a.Checker) {
			names = append(names, a.Checker)
		}
	}
	result.Reason = fmt.Sprintf("%s; first: %s", strings.Join(names, ", "), first.Summary)
	return result
}

func (r *run) parameters() []report.Parameter {
	parameters := []report.Parameter{
		{Name: "nodes", Value: fmt.Sprint(r.Nodes)},
		{Name: "mix", Value: strings.Join(r.Mix, ", ")},
		{Name: "duration", Value: fmt.Sprintf("%v, and %v after healing", r.Duration, r.Tail)},
		{Name: "seed", Value: fmt.Sprint(r.Seed)},
		{Name: "rate", Value: fmt.Sprintf("up to %d operations/s", r.Rate)},
		{Name: "timelines", Value: fmt.Sprintf("%d hot, %d cold", r.Hot, r.Cold)},
		{Name: "version", Value: r.Version},
		{Name: "machine", Value: r.machine},
	}
	if r.OldBinary != "" {
		parameters = append(parameters, report.Parameter{Name: "started with", Value: r.OldBinary})
	}
	if len(r.Env) > 0 {
		parameters = append(parameters, report.Parameter{Name: "environment", Value: strings.Join(r.Env, " ")})
	}
	return parameters
}

// backupsName is where a run keeps its backups, below its folder.
const backupsName = "nodes/backups"

// DropData removes the nodes' data and the backups from the folder of a run that has ended.
// The history, the report and the nodes' logs stay.
func DropData(folder string) error {
	return errors.Join(os.RemoveAll(filepath.Join(folder, backupsName)), dropNodeData(folder, "*"))
}

// dropNodeData removes the data of the nodes whose ids match a pattern. They must not run.
func dropNodeData(folder, pattern string) error {
	var errs []error
	for _, name := range []string{"data", "disk"} {
		dirs, err := filepath.Glob(filepath.Join(folder, "nodes", pattern, name))
		errs = append(errs, err)
		for _, dir := range dirs {
			errs = append(errs, os.RemoveAll(dir))
		}
	}
	return errors.Join(errs...)
}
