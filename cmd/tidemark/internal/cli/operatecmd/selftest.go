package operatecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/selftest"
	"tidemark/internal/files/wholefile"
)

const selftestHelp = `Put load on a running cluster, and judge whether it keeps its promises while you cut links or
stop machines. The command injects no faults. It appends with retries, reads linearizably at
each member, follows tails, and moves cursors. It prints one line a second to standard error.

The load ends after --duration, or at the first Ctrl-C. The run then waits until its last appends
are answered and every member serves, and reads all messages back from each. The verdict is one
line on standard output, which also names the faults that the run saw; -o json prints the whole
report. The report is also written as JSON and as an HTML page.

The run writes only below a new name within --prefix, and deletes its timelines after a pass.
It needs the rights of "tidemark grant SUBJECT --rights selftest PREFIX". Its memory does not
grow, so it can run for hours.

Exit status: 0 pass, 1 fail, 7 no verdict. There is no verdict if the run cannot begin, if its
last appends get no answer, if a member cannot be read back, or if a policy trims the timelines.`

func selftestCommand(a *kit.App) *cobra.Command {
	var cfg selftest.Config
	var directory string
	cmd := &cobra.Command{
		Use:   "selftest",
		Short: "Test whether a cluster keeps its promises under your faults",
		Long:  selftestHelp,
		Example: `  tidemark selftest
  tidemark selftest --duration 10m --max-pause 5s
  tidemark selftest --duration 2h --rate 0 --report soak`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := checkSelftest(&cfg); err != nil {
				return err
			}
			if _, err := a.Global.Credentials.Read(); err != nil {
				return err
			}
			if err := prepareReports(directory); err != nil {
				return exit.Usagef("--report: %w", err)
			}
			return runSelftest(cmd.Context(), a, cfg, directory)
		},
	}
	flags := cmd.Flags()
	flags.DurationVar(&cfg.Duration, "duration", 0, "how long the load lasts; 0 for until Ctrl-C")
	flags.IntVar(&cfg.Rate, "rate", 200, "appends per second; 0 for as many as the cluster takes")
	flags.DurationVar(&cfg.MaxPause, "max-pause", 0,
		"fail if no append is acknowledged for longer than this; 0 for no limit")
	flags.DurationVar(&cfg.Wait, "wait", 2*time.Minute,
		"how long to wait for the last appends, and then for a member that makes no progress")
	flags.StringVar(&cfg.Prefix, "prefix", "selftest/", "write below a new name within this `prefix`")
	flags.StringVar(&directory, "report", ".",
		"write selftest-NAME.json and selftest-NAME.html into this `directory`; empty for no files")
	return cmd
}

func checkSelftest(cfg *selftest.Config) error {
	switch {
	case cfg.Duration < 0:
		return exit.Usagef("--duration must not be negative; it is %v", cfg.Duration)
	case cfg.MaxPause < 0:
		return exit.Usagef("--max-pause must not be negative; it is %v", cfg.MaxPause)
	case cfg.Wait < time.Second:
		return exit.Usagef("--wait must be at least 1s; it is %v", cfg.Wait)
	case cfg.Rate < 0 || cfg.Rate > selftest.MaxRate:
		return exit.Usagef("--rate must be 0 to %d; it is %d", selftest.MaxRate, cfg.Rate)
	}
	if err := selftest.CheckPrefix(cfg.Prefix); err != nil {
		return exit.Usagef("--prefix %w", err)
	}
	return nil
}

// prepareReports fails now, and not after hours, if the directory takes no files.
func prepareReports(directory string) error {
	if directory == "" {
		return nil
	}
	if err := os.MkdirAll(directory, 0o777); err != nil {
		return err
	}
	file, err := wholefile.Create(filepath.Join(directory, "selftest.json"), 0o666)
	if err != nil {
		return err
	}
	return file.Abort()
}

// runSelftest returns an error with the status 1 only for a broken promise.
func runSelftest(ctx context.Context, a *kit.App, cfg selftest.Config, directory string) error {
	// Ctrl-C also ends a tee behind this command, and the final check must survive that.
	signal.Ignore(syscall.SIGPIPE)
	cfg.Endpoints, cfg.Connect = a.Global.Endpoints, a.ClientOf
	cfg.Timeout, cfg.Version = a.Global.Timeout, a.Version
	cfg.Progress = func(line string) { fmt.Fprintln(a.Err, kit.Printable(line)) }
	report, err := selftest.Run(ctx, cfg)
	if err != nil {
		return fmt.Errorf("%w: the run cannot begin: %w", exit.ErrNoVerdict, err)
	}
	if !report.Deleted {
		cfg.Progress("the timelines below " + report.Prefix + " are kept")
	}
	if directory != "" {
		base := filepath.Join(directory, "selftest-"+report.Name)
		if err = writeReports(base, report); err == nil {
			cfg.Progress("report: " + base + ".html and " + filepath.Base(base) + ".json")
		}
	}
	err = errors.Join(err, a.PrintOne(report, func(t *kit.Table) { t.Row(report.Summary) }))
	if err != nil {
		// The cause is about this machine, and must not choose the exit status.
		err = fmt.Errorf("cannot write the report: %v", err)
	}
	switch {
	case report.Verdict == selftest.Fail:
		return errors.Join(errors.New(report.Reason), err)
	case report.Verdict == selftest.NoVerdict || err != nil:
		return errors.Join(exit.ErrNoVerdict, err)
	}
	return nil
}

func writeReports(base string, report *selftest.Report) error {
	asJSON := func(w io.Writer) error {
		encoder := kit.NewEncoder(w)
		encoder.SetIndent("", "  ")
		return encoder.Encode(report)
	}
	return errors.Join(writeReport(base+".json", asJSON), writeReport(base+".html", report.WriteHTML))
}

func writeReport(name string, write func(io.Writer) error) error {
	file, err := wholefile.Create(name, 0o666)
	if err != nil {
		return err
	}
	if err := write(file); err != nil {
		return errors.Join(err, file.Abort())
	}
	return file.Commit()
}
