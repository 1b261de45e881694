package result

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"tidemark/bench/system"
	"tidemark/internal/testbed/load"
)

// Report is one comparison.
type Report struct {
	Settings
	// Command is the last command that added runs, and Date the start of the first.
	Command string    `json:"command"`
	Date    time.Time `json:"date"`
	Machine Machine   `json:"machine"`
	// Systems are the selected systems, in the order of measurement.
	Systems []System `json:"systems"`
	Runs    []Run    `json:"runs"`
}

// Settings are the same for all runs of a report.
type Settings struct {
	// Commit is that of Tidemark, as git describes it.
	Commit string `json:"commit"`
	// Scale multiplies the time for which each work is measured. Below 1, flushes and compactions
	// may be missing.
	Scale float64 `json:"scale"`
}

// Measured returns how long a work is measured.
func (s Settings) Measured(work *system.Work) time.Duration {
	return time.Duration(s.Scale * float64(work.Duration))
}

// System is a selected system.
type System struct {
	system.Description
	Version string
	// Missing says why it was not measured.
	Missing string `json:",omitempty"`
}

// Run is one measurement of one way to do a work.
type Run struct {
	Round  int       `json:"round"`
	Work   string    `json:"work"`
	System string    `json:"system"`
	Way    string    `json:"way"`
	Begun  time.Time `json:"begun"`
	// Failed says why there are no figures. FailedShare is the share of failed calls, if that is
	// the reason.
	Failed      string  `json:"failed,omitempty"`
	FailedShare float64 `json:"failed_share,omitempty"`

	// Rate is the number of units per second: of messages, unless the kind of work has others.
	Rate float64 `json:"per_second"`
	// Behind says that the system could not keep the rate of the work. Rate is what it reached.
	Behind bool `json:"fell_behind,omitempty"`
	// Latency is the latency of calls. It is empty for a tail, and for a system that fell behind:
	// there it would grow for as long as the load lasts.
	Latency load.Latency `json:"latency"`
	// Processor and Written are what all servers together used per unit.
	Processor time.Duration `json:"processor_ns_per_unit"`
	Written   float64       `json:"written_bytes_per_unit"`
	// Memory is the resident memory of the largest node at the end.
	Memory int64 `json:"resident_bytes_of_largest_node"`
}

// Done reports whether the report has the runs of a system's work in a round.
func (r *Report) Done(round int, work, system string) bool {
	return slices.ContainsFunc(r.Runs,
		func(run Run) bool { return run.Round == round && run.Work == work && run.System == system })
}

// Resume adds the runs of an earlier report. Both must be of the same Tidemark, settings, machine
// and versions of systems.
func (r *Report) Resume(earlier *Report) error {
	if r.Settings != earlier.Settings {
		return fmt.Errorf("cannot go on with runs of %+v: these are %+v", earlier.Settings, r.Settings)
	}
	if r.Machine != earlier.Machine {
		return fmt.Errorf("cannot go on with runs of %+v: this is %+v", earlier.Machine, r.Machine)
	}
	for _, s := range r.Systems {
		at := slices.IndexFunc(earlier.Systems, func(e System) bool { return e.Name == s.Name })
		if at >= 0 && earlier.Systems[at].Version != s.Version {
			return fmt.Errorf("cannot go on with runs of %s %s: this is %s", s.Name, earlier.Systems[at].Version,
				s.Version)
		}
	}
	r.Runs, r.Date = earlier.Runs, earlier.Date
	return nil
}

// Load reads a report. It returns nil if there is no such file.
func Load(path string) (*Report, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	r := new(Report)
	if err := json.Unmarshal(text, r); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

// Save writes the report. It replaces an existing file.
func (r *Report) Save(path string) error {
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	temporary := path + ".new"
	if err := os.WriteFile(temporary, append(text, '\n'), 0o644); err != nil {
		return err
	}
	return os.Rename(temporary, path)
}
