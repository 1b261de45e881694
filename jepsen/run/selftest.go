//go:build linux

package run

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"tidemark/jepsen/checker"
	"tidemark/jepsen/internal/jsonfile"
)

// SelftestPrefix begins the name of each anomaly that tidemark selftest has found, such as selftest-stale-read.
const SelftestPrefix = "selftest-"

// startSelftest runs tidemark selftest until the load ends, and takes over its verdict.
func (r *run) startSelftest(ctx context.Context, clients *sync.WaitGroup) error {
	if r.Selftest == 0 && !r.Long {
		return nil
	}
	folder := r.path("selftest")
	if err := os.RemoveAll(folder); err != nil {
		return err
	}
	// The first fault may come before the run has begun.
	flags := []string{"--rate", strconv.Itoa(r.Selftest), "--report", folder, "--timeout", "30s"}
	if r.Long {
		// After hours of load, a member that stalls for some minutes must not cost the verdict.
		flags = append(flags, "--wait", "10m")
		// No fault lasts that long, so this also bounds what package majority excepts, or allows for a backlog.
		flags = append(flags, "--max-pause", "30s")
	}
	process, err := r.host.StartSelftest(flags...)
	if err != nil {
		return err
	}
	r.selftest = process
	clients.Go(func() {
		<-r.env.Stop
		ended := errors.Join(process.Terminate(ctx), process.Close())
		r.troubles.note(SelftestPrefix+"not-passed", "selftest", r.takeVerdict(folder, ended))
	})
	return nil
}

type selftestReport struct {
	Verdict, Summary string
	Findings         []struct {
		Kind, Timeline, Node, Detail string
		Message                      uint64
	}
}

// takeVerdict adds the findings of the report in the folder. ended is nil if the exit status was 0. The error is for
// a run that has not passed, and has no finding.
func (r *run) takeVerdict(folder string, ended error) error {
	files, err := filepath.Glob(filepath.Join(folder, "*.json"))
	if err != nil || len(files) != 1 {
		return errors.Join(errors.New("it has written no report"), ended)
	}
	report, err := jsonfile.Read[selftestReport](files[0])
	if err != nil {
		return err
	}
	r.selftestLine = report.Summary
	if report.Verdict == "pass" {
		return ended
	}
	if report.Verdict != "fail" || ended == nil {
		return fmt.Errorf("%s; exit: %v", report.Summary, ended)
	}
	for _, f := range report.Findings {
		r.troubles.add(checker.Anomaly{
			Checker: SelftestPrefix + strings.ReplaceAll(f.Kind, " ", "-"), Timeline: f.Timeline,
			Summary: fmt.Sprintf("%s; message %d at %s: %s", report.Summary, f.Message, f.Node, f.Detail),
		})
	}
	if len(report.Findings) == 0 {
		return errors.New(report.Summary)
	}
	return nil
}
