package report

import (
	"bytes"
	"encoding/xml"
	"errors"
	"flag"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tidemark/bench/result"
	"tidemark/bench/system"
	"tidemark/internal/testbed/load"
)

var update = flag.Bool("update", false, "write testdata anew")

func TestSpread(t *testing.T) {
	for _, c := range []struct {
		values []float64
		want   spread
	}{
		{nil, spread{}},
		{[]float64{3}, spread{3, 3, 3}},
		{[]float64{5, 1, 3}, spread{3, 1, 5}},
		{[]float64{4, 1, 3, 2}, spread{2.5, 1, 4}},
	} {
		if got := spreadOf(c.values); got != c.want {
			t.Errorf("%v: got %v, want %v", c.values, got, c.want)
		}
	}
}

// A ratio is the quotient of the two medians beside it. Its spread is that of single rounds.
func TestRatioAgreesWithItsFigures(t *testing.T) {
	runs := func(rates map[int]float64) *contender {
		c := new(contender)
		for round, rate := range rates {
			c.runs = append(c.runs, result.Run{Round: round, Rate: rate})
		}
		return c
	}
	a := runs(map[int]float64{1: 100, 2: 400, 3: 300, 4: 1000})
	b := runs(map[int]float64{1: 50, 2: 100, 3: 300})
	got, ok := a.ratio(b, perSecond)
	if want := (spread{3.5, 1, 4}); got != want || !ok {
		t.Errorf("got %v, %v, want %v", got, ok, want)
	}
	if got, ok := a.ratio(runs(map[int]float64{5: 1}), perSecond); ok {
		t.Errorf("a ratio of rounds that they do not share: %v", got)
	}
}

// A run in which Tidemark fell behind or failed has no figure, but it is no run that was left out.
func TestGoalIsMissedByRunWithoutFigure(t *testing.T) {
	g := goal{figure: longest, value: 250 * millisecond}
	good := result.Run{Round: 1, Latency: load.Latency{Count: 9, Max: time.Millisecond}}
	behind, failed := result.Run{Round: 2, Behind: true}, result.Run{Round: 2, Failed: "3 of 100 calls failed"}
	for name, c := range map[string]struct {
		own  contender
		want string
	}{
		"not measured":        {contender{}, ""},
		"within the bound":    {contender{runs: []result.Run{good}}, "yes"},
		"behind":              {contender{runs: []result.Run{behind}}, "**no**"},
		"behind in one round": {contender{runs: []result.Run{good, behind}}, "**no**"},
		"failed":              {contender{failed: []result.Run{failed}}, "**no**"},
		"failed in one round": {contender{runs: []result.Run{good}, failed: []result.Run{failed}}, "**no**"},
	} {
		if got := g.reached(&c.own, new(contender)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestFormat(t *testing.T) {
	for got, want := range map[string]string{
		count(0): "0", count(999): "999", count(1000): "1,000", count(1234567): "1,234,567",
		rate(876.6): "877", rate(1234): "1,230", rate(13249): "13,200", rate(163499): "163,000",
		three(0.1234): "0.12", three(12.34): "12.3", three(1234.5): "1,234",
		duration(732): "0.73 µs", duration(12_345_000): "12.3 ms", duration(2e9): "2.00 s",
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// example is a report of systems that win, lose, fail and are not there.
func example() *result.Report {
	all := map[system.Kind][]string{system.Append: {"x"}, system.Steady: {"x"}, system.Tail: {"x"}}
	r := &result.Report{
		Settings: result.Settings{Commit: "v1.2.3", Scale: 0.5},
		Command:  "go run -C bench .", Date: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC),
		Machine: result.Machine{Processor: "A processor", Cores: 2, Memory: 24 << 30, FileSystem: "ext4", Kernel: "6.1", Go: "go1.26"},
		Systems: []result.System{
			{Version: "v1.2.3", Description: system.Description{
				Name: "tidemark", Title: "Ours", Ours: true, Nodes: 3, Acknowledged: "safe", Retry: "known",
				Config: "As it comes.",
				Ways: map[system.Kind][]string{
					system.Append: {"SDK", "unary"}, system.Steady: {"SDK"}, system.Tail: {"SDK"}, system.Day: {"SDK"},
				},
			}},
			{Version: "v1", Description: system.Description{Name: "most", Title: "Most", Ceiling: true, Nodes: 3, Ways: all}},
			{Version: "v2", Description: system.Description{Name: "nats", Title: "Fast `mode`", NotDurable: true, Nodes: 3, Ways: all}},
			{Version: "v3", Description: system.Description{Name: "single", Title: "Single", Nodes: 1, Ways: map[system.Kind][]string{
				system.Append: {"x", "y"}, system.Steady: {"x"},
			}}},
			{Version: "v4", Description: system.Description{Name: "sick", Title: "Sick", Nodes: 3, Ways: all}},
			{Missing: "not installed", Description: system.Description{Name: "gone", Title: "Gone", Nodes: 1, Ways: all}},
		},
	}
	add := func(work, name, way string, rates ...float64) {
		for i, rate := range rates {
			run := result.Run{
				Round: i + 1, Work: work, System: name, Way: way, Rate: rate,
				Processor: 40 * time.Microsecond, Written: 1234, Memory: 100 << 20,
			}
			if work != "tail" {
				// The more a system does, the faster it is.
				p50 := time.Duration(30 * float64(time.Second) / rate)
				run.Latency = load.Latency{Count: 9, P50: p50, P99: 10 * p50, P999: 15 * p50, Max: 20 * p50}
				for at := range load.CurvePercentiles() {
					run.Latency.Curve = append(run.Latency.Curve, time.Duration(at+1)*time.Millisecond)
				}
			}
			if rate == 0 {
				run = result.Run{Round: i + 1, Work: work, System: name, Way: way, Failed: "3 of 100 calls failed", FailedShare: 0.03}
			}
			r.Runs = append(r.Runs, run)
		}
	}
	add("append-64", "tidemark", "SDK", 30_000, 32_000, 28_000)
	add("append-64", "tidemark", "unary", 15_000, 16_000, 14_000)
	add("append-64", "most", "x", 60_000, 64_000, 56_000)
	add("append-64", "nats", "x", 31_000, 31_000, 31_000)
	add("append-64", "single", "x", 45_000, 48_000, 42_000)
	add("append-64", "single", "y", 9_000, 9_500, 8_500)
	add("steady-1k", "tidemark", "SDK", 12_000)
	add("steady-1k", "most", "x", 15_000)
	add("steady-1k", "nats", "x", 11_000)
	add("steady-1k", "single", "x", 13_000)
	add("steady-1k", "sick", "x", 4000)
	behind := &r.Runs[len(r.Runs)-1]
	behind.Behind, behind.Latency = true, load.Latency{}
	add("day", "tidemark", "SDK", 3000)
	add("append-64", "sick", "x", 25_000, 0, 26_000)
	add("tail", "tidemark", "SDK", 200_000, 220_000)
	add("tail", "nats", "x", 180_000, 210_000)
	r.Runs = append(r.Runs, result.Run{Round: 1, Work: "tail", System: "sick", Way: "x", Failed: "it did not start: a|b\nits log"})
	return r
}

func TestReport(t *testing.T) {
	path := filepath.Join(t.TempDir(), "report.md")
	if err := Write(example(), path); err != nil {
		t.Fatal(err)
	}
	first, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := Rewrite(path); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, first) {
		t.Errorf("written again, it is\n%s", got)
	}
	if err := Rewrite("no/such.md"); err == nil {
		t.Error("a report without measurements was written")
	}
	golden := filepath.Join("testdata", "report.md")
	if *update {
		if err := os.WriteFile(golden, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != string(want) {
		t.Errorf("not as in %s; look at it, and write it anew with -update:\n%s", golden, got)
	}
	for _, name := range []string{"appends.svg", "reads.svg", "latency-append-64.svg"} {
		svg, err := os.ReadFile(filepath.Join(filepath.Dir(path), "report", name))
		if err != nil {
			t.Fatal(err)
		}
		checkSVG(t, name, string(svg))
	}
}

// checkSVG says whether a drawing is XML, has its numbers, and needs nothing from elsewhere.
func checkSVG(t *testing.T, name, svg string) {
	t.Helper()
	decoder := xml.NewDecoder(strings.NewReader(svg))
	for {
		if _, err := decoder.Token(); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	for _, bad := range []string{"NaN", "Inf", "href", "url("} {
		if strings.Contains(svg, bad) {
			t.Errorf("%s has %s", name, bad)
		}
	}
	if !strings.Contains(svg, "Ours SDK") || !strings.Contains(svg, "Fast mode") {
		t.Errorf("%s does not name all", name)
	}
}

// A report of nothing but failures has no rates, ratios and plots to divide by zero in.
func TestReportOfFailures(t *testing.T) {
	r := example()
	for i := range r.Runs {
		r.Runs[i] = result.Run{Round: r.Runs[i].Round, Work: r.Runs[i].Work, System: r.Runs[i].System, Way: r.Runs[i].Way, Failed: "no leader"}
	}
	for _, p := range plotsOf(r) {
		if bytes.Contains(p.svg, []byte("NaN")) || bytes.Contains(p.svg, []byte("Inf")) {
			t.Errorf("%s:\n%s", p.name, p.svg)
		}
	}
	for _, f := range fields(r) {
		for _, c := range f.contenders {
			if rates, ok := c.over(perSecond); ok {
				t.Errorf("%+v", rates)
			}
		}
		if lines := verdicts(f); len(lines) != 0 {
			t.Errorf("verdicts of nothing: %q", lines)
		}
	}
}
