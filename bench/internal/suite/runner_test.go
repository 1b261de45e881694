package suite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tidemark/bench/system"
)

var twoBuilds = []Build{{Name: Current, Version: "new", SHA256: "1"}, {Name: Baseline, Version: "old", SHA256: "2"}}

func newRunner(t *testing.T, builds int) (*Runner, *strings.Builder) {
	out := new(strings.Builder)
	return &Runner{
		Builds: twoBuilds[:builds], Dir: t.TempDir(), Page: filepath.Join(t.TempDir(), "page.md"),
		Machine: Machine{Processor: "Z80", Cores: 2, Memory: 8 << 30, FileSystem: "ext4"},
		Out:     out, Progress: io.Discard,
	}, out
}

// journal notes each fill as "|", and each load as its variant: in capitals on the baseline.
type journal struct {
	text string
	// failAt is the length of the text at which a load fails; 0 for never.
	failAt int
}

func (j *journal) experiment(rounds int, names ...string) Experiment {
	e := Experiment{Name: "trial", Rounds: rounds, Fill: Fill{Work: func(context.Context, *Turn) error {
		j.text += "|"
		return nil
	}}}
	for _, name := range names {
		e.Variants = append(e.Variants, Variant{Name: name, Load: func(_ context.Context, t *Turn) error {
			if t.Build.Name == Baseline {
				j.text += strings.ToUpper(name)
			} else {
				j.text += name
			}
			t.Record("place", Number, float64(len(j.text)))
			if len(j.text) == j.failAt {
				return errors.New("planted")
			}
			return nil
		}})
	}
	return e
}

func mustRun(t *testing.T, r *Runner, experiments ...Experiment) {
	t.Helper()
	if err := r.Run(t.Context(), experiments); err != nil {
		t.Fatal(err)
	}
}

func wantFile(t *testing.T, file string, parts ...string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, part := range parts {
		if !strings.Contains(string(text), part) {
			t.Errorf("no %q in\n%s", part, text)
		}
	}
}

func TestEachVariantAndBuildComesFirstInTurn(t *testing.T) {
	for _, c := range []struct {
		builds             int
		shared, standalone bool
		want               string
	}{
		{1, false, false, "|a|b|c" + "|b|c|a" + "|c|a|b"},
		{1, true, false, "|abc" + "|bca" + "|cab"},
		{2, false, false, "|a|A|b|B|c|C" + "|B|b|C|c|A|a" + "|c|C|a|A|b|B"},
		{2, true, false, "|abc|ABC" + "|BCA|bca" + "|cab|CAB"},
		{2, false, true, "|a|A|b|Bc" + "|B|bc|A|a" + "c|a|A|b|B"},
	} {
		r, _ := newRunner(t, c.builds)
		j := &journal{}
		e := j.experiment(3, "a", "b", "c")
		e.Shared = c.shared
		e.Variants[2].Standalone = c.standalone
		if mustRun(t, r, e); j.text != c.want {
			t.Errorf("%+v: got %s", c, j.text)
		}
	}
}

func TestClustersSideBySideTakeTurnsAtEachPart(t *testing.T) {
	r, _ := newRunner(t, 2)
	j := &journal{}
	e := j.experiment(2, "a", "p")
	e.Parts, e.Variants[1].Standalone = 2, true
	if mustRun(t, r, e); j.text != "||aApaAp"+"||pAapAa" {
		t.Errorf("got %s", j.text)
	}
}

func TestARunResumesOnlyWhatIsOfTheSameSetup(t *testing.T) {
	const rest, all = "|a", "|a|b|b|a"
	for name, c := range map[string]struct {
		change func(*Runner, *Experiment)
		want   string
	}{
		"the same":        {func(*Runner, *Experiment) {}, rest},
		"one more round":  {func(r *Runner, _ *Experiment) { r.Rounds = 3 }, rest + "|a|b"},
		"not asked to":    {func(r *Runner, _ *Experiment) { r.Resume = false }, all},
		"another binary":  {func(r *Runner, _ *Experiment) { r.Builds = []Build{{Name: Current, Version: "new"}} }, all},
		"another machine": {func(r *Runner, _ *Experiment) { r.Machine.Cores++ }, all},
		"other flags":     {func(_ *Runner, e *Experiment) { e.Flags = []string{"--messages=1"} }, all},
	} {
		r, _ := newRunner(t, 1)
		first := &journal{failAt: len(all)}
		if err := r.Run(t.Context(), []Experiment{first.experiment(2, "a", "b")}); err == nil {
			t.Fatal("the run has not failed")
		}
		second := &journal{}
		e := second.experiment(2, "a", "b")
		r.Resume = true
		c.change(r, &e)
		if mustRun(t, r, e); second.text != c.want {
			t.Errorf("%s: measured %s; want %s", name, second.text, c.want)
		}
		if name == "the same" {
			wantFile(t, r.Page, "| place | 2 | 5 (4–6) |")
		}
	}
}

func single(name string, load Work) Experiment {
	return Experiment{Name: name, Variants: []Variant{{Name: "only", Load: load}}}
}

func recording(value float64) Work {
	return func(_ context.Context, t *Turn) error {
		t.Record("rate", Number, value)
		return nil
	}
}

func TestAFailureStopsThePageButNoOtherExperiment(t *testing.T) {
	r, out := newRunner(t, 1)
	err := r.Run(t.Context(), []Experiment{
		single("infinite", recording(math.Inf(1))),
		single("silent", func(context.Context, *Turn) error { return nil }),
		single("good", recording(7)),
	})
	for _, want := range []string{"infinite: round 1, only, current build: rate is +Inf", "has recorded no figure"} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("no %q in %v", want, err)
		}
	}
	if _, err := os.Stat(r.Page); err == nil || !strings.Contains(out.String(), "| rate | 7 |") {
		t.Errorf("the page is written, or the last experiment has not run:\n%s", out)
	}
}

func TestAnInterruptedTurnDoesNotCount(t *testing.T) {
	r, _ := newRunner(t, 1)
	r.Resume = true
	ctx, interrupt := context.WithCancel(t.Context())
	cutShort := single("trial", func(ctx context.Context, t *Turn) error {
		interrupt()
		return recording(1)(ctx, t)
	})
	if err := r.Run(ctx, []Experiment{cutShort}); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	mustRun(t, r, single("trial", recording(2)))
	wantFile(t, r.Page, "| rate | 2 |")
}

func TestStatistics(t *testing.T) {
	for want, s := range map[string]series{
		"5": {1: 5}, "3 (1–100)": {1: 100, 2: 1, 3: 3}, "2.50 (1–1,234)": {1: 3, 2: 1234, 3: 1, 4: 2},
	} {
		if got, _ := s.spread(); got.text(Number) != want {
			t.Errorf("%v: got %s; want %s", s, got.text(Number), want)
		}
	}
	// The machine changes its speed between the rounds, and the ratio does not show that.
	got, _ := series{1: 20, 2: 300, 3: 250}.over(series{1: 10, 2: 100, 3: 200})
	if want := (spread{median: 2, least: 1.25, most: 3}); got != want {
		t.Errorf("got %v; want %v", got, want)
	}
	for _, divisor := range []series{{}, {1: 0}, {2: 1}} {
		if got, ok := (series{1: 1}).over(divisor); ok {
			t.Errorf("÷ %v is %v", divisor, got)
		}
	}
}

func TestReport(t *testing.T) {
	r, out := newRunner(t, 2)
	old := "# Page\n\n<!-- measured: trial -->\nold figures\n<!-- end of trial -->\n\nby hand\n"
	if err := os.WriteFile(r.Page, []byte(old), 0o644); err != nil {
		t.Fatal(err)
	}
	load := func(rate float64) Work {
		return func(_ context.Context, t *Turn) error {
			faster := map[string]float64{Current: 4, Baseline: 1}[t.Build.Name]
			t.Record("rate", Number, rate*faster*float64(t.measured.Round))
			if rate > 100 {
				t.Record("memory", Bytes, 3<<20)
				t.RecordTime("p99", 12_345_678)
				t.Draw(Curve{Title: "Latency by rate", X: Number, Y: Nanoseconds, Points: [][2]float64{{1, 5}, {2, 9}}})
			}
			return nil
		}
	}
	mustRun(t, r, Experiment{
		Name: "trial", Method: "How.", Flags: []string{"--size=1"}, Rounds: 3, Reference: "a",
		Variants: []Variant{
			{Name: "a", Load: load(100)}, {Name: "b", Load: load(150)},
			{Name: "peer", Standalone: true, Load: func(context.Context, *Turn) error { return system.ErrNotInstalled }},
		},
		Goals: []Goal{
			{Figure: "rate", Variant: "b", Over: "a", AtLeast: 2}, {Figure: "rate", Variant: "b", Over: Baseline, AtLeast: 2},
			{Figure: "rate", Variant: "a", AtMost: 500}, {Figure: "rate", Variant: "a", Over: "peer", AtLeast: 1},
		},
	})
	wantFile(t, r.Page, `# Page

<!-- measured: trial -->

How.

| | a | b | peer | b ÷ a | peer ÷ a |
|---|--:|--:|--:|--:|--:|
| rate | 800 (400–1,200) | 1,200 (600–1,800) | | 1.50 | |
| memory | | 3 MiB | | | |
| p99 | | 12.3ms | | | |

| | a, baseline | a ÷ baseline | b, baseline | b ÷ baseline |
|---|--:|--:|--:|--:|
| rate | 200 (100–300) | 4 | 300 (150–450) | 4 |
| memory | | | 3 MiB | 1 |
| p99 | | | 12.3ms | 1 |

peer is not installed.

![The first round](benchmarks/trial.svg)

Medians of 3 rounds. `, `, commit new, baseline old; Z80, 2 cores, 8 GiB, data on ext4.

    go run -C bench ./cmd/suite trial --size=1

<!-- end of trial -->

by hand
`)
	beside := filepath.Join(filepath.Dir(r.Page), "benchmarks")
	wantFile(t, filepath.Join(beside, "trial.svg"), "Latency by rate", "b, baseline")
	wantFile(t, filepath.Join(beside, "trial.json"), `"version":"old"`, `"processor":"Z80"`, `"value":1800`)
	goals := `goal: rate, b ÷ a, at least 2: 1.50, MISSED
goal: rate, b ÷ baseline, at least 2: 4, reached
goal: rate, a, at most 500: 800 (400–1,200), MISSED
goal: rate, a ÷ peer, at least 1: not measured
`
	if !strings.Contains(out.String(), goals) {
		t.Errorf("the terminal has\n%s", out)
	}
}

func TestAProgramRunsOnceAndItsSectionsArePublished(t *testing.T) {
	r, _ := newRunner(t, 1)
	r.Resume = true
	script := `printf '<!-- measured: %s -->\n%s\n<!-- end of %s -->\n' a one a b two b >>"$0"; echo chart >"${0%.md}/a.svg"`
	runs := 0
	e := Experiment{Name: "program", Command: func(page string) []string {
		runs++
		return []string{"sh", "-c", script, page}
	}}
	mustRun(t, r, e)
	if mustRun(t, r, e); runs != 1 {
		t.Errorf("it has run %d times", runs)
	}
	wantFile(t, r.Page, "<!-- measured: a -->\none\n", "<!-- measured: b -->\ntwo\n")
	wantFile(t, filepath.Join(filepath.Dir(r.Page), "benchmarks", "a.svg"), "chart")
}

func TestSavedResultsArePublishedWithoutTheirBaseline(t *testing.T) {
	r, out := newRunner(t, 2)
	r.Resume = true
	for _, rate := range []float64{7, 8} {
		out.Reset()
		e := single("trial", recording(rate))
		e.UnpublishedBaseline = true
		mustRun(t, r, e)
	}
	wantFile(t, r.Page, "| rate | 7 |\n")
	page, _ := os.ReadFile(r.Page)
	if strings.Contains(string(page), Baseline) || !strings.Contains(out.String(), "| rate | 7 | 1 |") {
		t.Errorf("the page has\n%s\nand the terminal\n%s", page, out)
	}
}

func TestTablesWithARowForEachVariant(t *testing.T) {
	r, _ := newRunner(t, 1)
	variant := func(name string, rate float64, p99 time.Duration) Variant {
		return Variant{Name: name, Load: func(_ context.Context, t *Turn) error {
			t.Record("rate", Rate, rate*float64(t.measured.Round))
			t.RecordChoice("kept", "yes", "no", p99 > 0)
			if p99 > 0 {
				t.RecordTime("p99", p99)
				t.Record("read: calls", Number, rate)
				t.Draw(Curve{Title: "Latency", X: Percentile, Y: Number, Points: [][2]float64{{50, 400 * float64(t.measured.Round)}}})
			}
			return nil
		}}
	}
	mustRun(t, r, Experiment{
		Name: "trial", Rounds: 3,
		Variants: []Variant{variant("behind", 10, 0), variant("ours", 1234, 4), variant("`fast`", 2468, 2)},
		Tables: []Table{
			{Figures: []string{"rate", "unknown", "kept"}, RankBy: "rate", Ours: []string{"ours"}},
			{Figures: []string{"rate", "p99"}, RankBy: "p99", Ours: []string{"ours"}},
			{Variants: "size", Calls: []string{"read", "write"}, Figures: []string{"kept", "calls"}},
		},
		Charts: []Chart{{Title: "Over the variants", Figures: []string{"rate"}}},
	})
	wantFile(t, r.Page, strings.ReplaceAll(`
| | rate | kept | ours ÷ it |
|---|--:|--:|--:|
| 'fast' | 4,940 (2,470–7,400) | yes | **0.50** |
| **ours** | 2,470 (1,230–3,700) | yes | |
| behind | 20 (10–30) | no | 123 |

| | rate | p99 | p99 of ours ÷ it |
|---|--:|--:|--:|
| 'fast' | 4,940 | 2ns | **2** |
| **ours** | 2,470 | 4ns | |
| behind | 20 | | |

| call | size | kept | calls |
|---|---|--:|--:|
| read | ours | yes | 1,234 |
| read | 'fast' | yes | 2,468 |
`, "'", "`"))
	wantFile(t, filepath.Join(filepath.Dir(r.Page), "benchmarks", "trial.svg"), ">fast<", "Over the variants",
		">800<") // the axis of the percentiles ends at the median of the rounds
}

func TestAnUnpublishedExperimentStaysOutOfThePage(t *testing.T) {
	r, out := newRunner(t, 1)
	extra := single("extra", recording(7))
	extra.Unpublished = true
	mustRun(t, r, extra, single("trial", recording(8)))
	if page, _ := os.ReadFile(r.Page); strings.Contains(string(page), "extra") || !strings.Contains(out.String(), "| 7 |") {
		t.Errorf("the page has\n%s\nand the terminal\n%s", page, out)
	}
}
