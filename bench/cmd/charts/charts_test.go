package main

import (
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/measure"
)

// write writes a report as `tidemark bench` does, with a run and what it has of one kind.
func write(t *testing.T, name string, unit time.Duration) string {
	t.Helper()
	h := load.NewHistogram()
	for i := range 1000 {
		h.Record(time.Duration(200+i) * unit)
	}
	type kind struct {
		Kind string `json:"kind"`
		load.Measured
	}
	type one struct {
		Mode string `json:"mode"`
		measure.Run
		Kinds []kind `json:"kinds"`
	}
	m := load.Measured{Calls: 280, PerSecond: 112, Lasted: 2500 * time.Millisecond, Latency: h.Latency(), Seconds: []int64{100, 120, 60}}
	text, err := json.Marshal(struct {
		measure.Origin
		measure.Conditions
		Runs []one `json:"runs"`
	}{
		measure.Origin{Command: "tidemark bench append --local=3"}, measure.Conditions{Callers: 64, Repeats: 2},
		[]one{{"sdk & co", measure.Run{Repeat: 2, Measured: m, Servers: measure.ServerUse{Per: "message", Written: 1234}}, []kind{{"direct", m}}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), name+".json")
	if err := os.WriteFile(path, text, 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// A page is well formed, loads nothing, and has all runs of all files.
func TestCharts(t *testing.T) {
	out := filepath.Join(t.TempDir(), "page.html")
	cmd := command()
	cmd.SetArgs([]string{"--out", out, write(t, "before", time.Millisecond), write(t, "after", time.Microsecond)})
	if err := cmd.Execute(); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	text := string(page)
	decoder := xml.NewDecoder(strings.NewReader(text))
	decoder.Entity = xml.HTMLEntity
	for {
		if _, err := decoder.Token(); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatalf("not well formed: %v\n%s", err, text)
		}
	}
	for _, bad := range []string{"http://", "https://", "<script", "src=", "href=", "url(", "ZgotmplZ", "NaN", "Inf"} {
		if strings.Contains(text, bad) {
			t.Errorf("the page has %q", bad)
		}
	}
	for _, part := range []string{
		"<title>before: sdk &amp; co #2</title>", "<title>after: direct</title>", "<td>1,234</td>", "<th>servers: written bytes</th>", "<th>p99</th>",
		"tidemark bench append --local=3", ">99.99 %</text>", ">100µs</text>", ">1s</text>", "Throughput over time",
	} {
		if !strings.Contains(text, part) {
			t.Errorf("the page does not have %q", part)
		}
	}
}

// The last part of a second is scaled to a whole one, and left out if it is short.
func TestPerSecond(t *testing.T) {
	for _, c := range []struct {
		lasted time.Duration
		want   []float64
	}{{2500 * time.Millisecond, []float64{100, 120, 120}}, {2010 * time.Millisecond, []float64{100, 120}}, {3 * time.Second, []float64{100, 120, 60}}} {
		if got := perSecond([]float64{100, 120, 60}, c.lasted); !slices.Equal(got, c.want) {
			t.Errorf("of %v: %v, want %v", c.lasted, got, c.want)
		}
	}
}

func TestWhatIsNoReport(t *testing.T) {
	for name, text := range map[string]string{"broken": `{"runs": [`, "list": `[]`, "other": `{"runs": []}`} {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := readReport(path); err == nil {
			t.Errorf("%s is taken", text)
		}
	}
}
