package experiments

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"tidemark/bench/internal/suite"
)

// Failover runs the fault harness, which has its own rounds and writes its own section.
func Failover(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	const command = "go run ./jepsen/cmd/jepsen failover"
	more := set.String("failover-flags", "", "more `flags` of "+command)
	words := func(page string) []string {
		own := []string{"--trials", "20", "--targets=false", "--publish", page}
		return slices.Concat(strings.Fields(command), own, strings.Fields(*more))
	}
	return func() ([]suite.Experiment, error) {
		return []suite.Experiment{{Name: "failover", WorkingTree: true, Command: words}}, nil
	}
}

// Targets takes figures from targets of make, whose tests bring their own clusters and check what they measure.
func Targets(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	drivers := set.String("sdks", "go,java,python,python-async,node", "the `drivers` of the SDKs to measure")
	rows := set.Int("rows", 100_000, "rows of the smaller table to import")
	mebibytes := set.Int("drill", 2048, "`MiB` to back up and restore")
	return func() ([]suite.Experiment, error) {
		return []suite.Experiment{sdks(*drivers), movingIn(*rows), restoreDrill(*mebibytes)},
			cmp.Or(suite.Within("rows", *rows, 1, most), suite.Within("drill", *mebibytes, 1, most))
	}
}

func sdks(drivers string) suite.Experiment {
	e := suite.Experiment{
		Name: "sdks", WorkingTree: true,
		Method: "`make bench-sdks` appends messages of 256 bytes to three new nodes for a few seconds, with 256 in " +
			"flight.",
	}
	for driver := range strings.SplitSeq(drivers, ",") {
		language, _, _ := strings.Cut(driver, "-")
		line := " " + regexp.QuoteMeta(driver) + ": SDK "
		e.Variants = append(e.Variants, target(driver, "bench-sdks BENCHFLAGS=-rounds=1 SDKS="+language,
			printed{"appends/s by the SDK", suite.Number, line + `\[(\d+)\]`},
			printed{"appends/s by plain unary stubs", suite.Number, line + `.* unary stubs \[(\d+)\]`}))
	}
	return e
}

func movingIn(rows int) suite.Experiment {
	var figures []printed
	for _, n := range []int{rows, 10 * rows} {
		line := fmt.Sprintf(" %d rows: ", n)
		figures = append(figures,
			printed{count(n) + " rows: time, s", suite.Number, line + `(\S+) s,`},
			printed{count(n) + " rows: peak memory, MiB", suite.Number, line + `.* (\d+) MiB`})
	}
	return suite.Experiment{
		Name: "import", WorkingTree: true,
		Method:   "`make bench-import` imports a table into one new node, with `--keep-times`.",
		Variants: []suite.Variant{target("import", fmt.Sprint("bench-import TIDEMARK_ROWS=", rows), figures...)},
	}
}

func restoreDrill(mebibytes int) suite.Experiment {
	var figures []printed
	for _, step := range []string{"full backup", "verified", "from wiped machines to a cluster that serves"} {
		figures = append(figures, printed{step, suite.Nanoseconds, " " + step + `: (\S+)\n`})
	}
	return suite.Experiment{
		Name: "restore", WorkingTree: true,
		Method: fmt.Sprintf("`make restore-drill` backs up %s MiB under load, verifies the backup, and restores it "+
			"on three nodes.", count(mebibytes)),
		Variants: []suite.Variant{target("time", fmt.Sprint("restore-drill DRILL=", mebibytes), figures...)},
	}
}

// printed is a figure in the output of a target. The group of the pattern is a duration of Go or a number.
type printed struct {
	name    string
	unit    suite.Unit
	pattern string
}

func (p printed) find(output []byte) (float64, error) {
	found := regexp.MustCompile(p.pattern).FindSubmatch(output)
	if found == nil {
		return 0, fmt.Errorf("nothing matches %q", p.pattern)
	}
	if p.unit == suite.Nanoseconds {
		d, err := time.ParseDuration(string(found[1]))
		return float64(d), err
	}
	return strconv.ParseFloat(string(found[1]), 64)
}

// logged matches what a Go test has logged, be it an error or not.
var logged = regexp.MustCompile(`(?m)^ +\w+\.go:\d+: .*$`)

// onlyMissesTargets says that the benchmark of the SDKs has failed for a low ratio, and nothing else. That is a result.
func onlyMissesTargets(output []byte) (missed bool) {
	for _, line := range logged.FindAllString(string(output), -1) {
		if strings.Contains(line, "; the target is ") {
			missed = true
		} else if !strings.Contains(line, ": SDK [") {
			return false
		}
	}
	return missed
}

// target is the variant that runs make, which builds the working tree.
func target(name, args string, figures ...printed) suite.Variant {
	return suite.Variant{Name: name, Standalone: true, Load: func(ctx context.Context, t *suite.Turn) error {
		output, err := t.Output(ctx, strings.Fields("make "+args)...)
		if err != nil && !onlyMissesTargets(output) {
			return fmt.Errorf("%w\n%s", err, output)
		}
		for _, f := range figures {
			value, err := f.find(output)
			if err != nil {
				return fmt.Errorf("%s: %w in\n%s", f.name, err, output)
			}
			t.Record(f.name, f.unit, value)
		}
		return nil
	}}
}
