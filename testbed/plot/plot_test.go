package plot

import (
	"encoding/xml"
	"errors"
	"io"
	"math"
	"strings"
	"testing"
	"time"
)

// Labels and places of the axes. Values beyond the ends are at the ends.
func TestAxes(t *testing.T) {
	for _, c := range []struct {
		name   string
		axis   Axis
		labels string
		places map[float64]float64
	}{
		{"linear", Linear(0, 1800, Count), "0 500 1,000 1,500 2,000", map[float64]float64{-5: 0, 0: 0, 500: 0.25, 2000: 1, 9999: 1}},
		{"linear, not from 0", Linear(1, 3, Count), "1 1.5 2 2.5 3", map[float64]float64{1: 0, 2: 0.5}},
		{"linear, of one value", Linear(5, 5, Count), "5 5.5 6", map[float64]float64{5: 0}},
		{"logarithmic", Log(2e6, 1e8, Duration), "1ms 10ms 100ms", map[float64]float64{0: 0, 1e6: 0, 1e7: 0.5, 1e8: 1}},
		{"logarithmic, of one value", Log(1000, 1000, Count), "1,000 10,000", map[float64]float64{1000: 0}},
		{"fit, linear", Fit([]float64{3, 8}, Count), "0 2 4 6 8", map[float64]float64{4: 0.5}},
		{"fit, logarithmic", Fit([]float64{3, 300, math.NaN()}, Count), "1 10 100 1,000", map[float64]float64{10: 1. / 3}},
		{"fit of nothing", Fit(nil, Count), "0 0.5 1", map[float64]float64{0: 0}},
		{"percentiles", Percentiles(), "0 % 50 % 90 % 99 % 99.9 % 99.99 %", map[float64]float64{0: 0, 90: 0.25, 99.99: 1}},
		{"steps", Steps([]string{"a", "b", "c"}), "a b c", map[float64]float64{0: 0, 1: 0.5, 2: 1}},
		{"one step", Steps([]string{"a"}), "a", map[float64]float64{0: 0}},
		{"time", Time(20 * time.Second), "0s 5s 10s 15s 20s", map[float64]float64{0: 0, 1e10: 0.5}},
		{"no time", Time(0), "0s", map[float64]float64{0: 0}},
	} {
		var labels []string
		for _, tick := range c.axis.ticks {
			labels = append(labels, tick.text)
		}
		if got := strings.Join(labels, " "); got != c.labels {
			t.Errorf("%s: labels %q, want %q", c.name, got, c.labels)
		}
		for value, want := range c.places {
			if got := c.axis.at(value); math.Abs(got-want) > 1e-9 {
				t.Errorf("%s: %v is at %v, want %v", c.name, value, got, want)
			}
		}
	}
}

func TestTexts(t *testing.T) {
	for got, want := range map[string]string{
		Seconds(2540 * time.Millisecond): "2.5s", Seconds(2 * time.Minute): "2m0s",
		Duration(12_345_678): "12.3ms", Duration(999): "999ns",
		Count(0): "0", Count(999): "999", Count(-1000): "-1,000", Count(-100): "-100", Count(10_000_000): "10,000,000", Count(0.25): "0.25",
		Short(0): "0", Short(16): "16", Short(10_000): "10k", Short(1_233_779): "1.23M",
		Class(0): "c1", Class(6): "c7", Class(7): "c1 d2", Class(21): "c1",
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// samples has one chart of each kind, with all that can be in it.
func samples() []Chart {
	return []Chart{
		&Lines{
			Title: "A & B", X: Linear(0, 10, Count), Y: Linear(0, 10, Count), Bands: []Band{{2, 4, "<cut>"}}, BandsAre: "a fault",
			Lines: []Line{
				{Name: "steps", Class: Class(0), Steps: true, Dots: true, Points: []Point{{0, 0, ""}, {5, 10, "five"}, {6, math.NaN(), ""}, {10, 5, ""}}},
				{Name: "none", Class: Class(1)},
			},
		},
		&Rows{Title: "rows", X: Time(10 * time.Second), Marks: []Entry{{Class(0), "a class"}}, Rows: []Row{
			{Name: "n1", Text: "so much", Marks: []Mark{{From: 0, To: 5e9, Class: Class(0), Title: "bar"}, {Shape: Range, From: 1e9, To: 2e9}}},
			{Marks: []Mark{{Shape: Dot, From: 3e9, Class: Class(1)}, {Shape: Median, From: 3e9}}},
		}},
		&Rows{Title: "nothing", X: Linear(0, 0, Count), NamesAbove: true},
	}
}

// wantXML fails the test unless the text is well formed and has only numbers where numbers belong.
func wantXML(t *testing.T, text string) {
	t.Helper()
	for _, bad := range []string{"NaN", "Inf", "%!", "url(", "href"} {
		if strings.Contains(text, bad) {
			t.Errorf("there is %q in\n%s", bad, text)
		}
	}
	for decoder := xml.NewDecoder(strings.NewReader(text)); ; {
		if _, err := decoder.Token(); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			t.Fatalf("%v in\n%s", err, text)
		}
	}
}

func TestCharts(t *testing.T) {
	all := samples()
	for i, parts := range [][]string{
		{`aria-label="A &amp; B"`, `<title>&lt;cut&gt;</title>`, `d="M76.0 178.0H392.0V10.0M708.0 94.0"`, `<title>five</title>`},
		{`<title>bar</title>`, `>so much</text>`, `<circle class="dot many c2"`, `class="median "`}, {"<svg"},
	} {
		text := string(SVG(all[i]))
		wantXML(t, text)
		for _, part := range parts {
			if !strings.Contains(text, part) {
				t.Errorf("there is no %s in\n%s", part, text)
			}
		}
	}
	if legend := all[0].Legend(); len(legend) != 3 || legend[0].Name != "none" || legend[2].Name != "a fault" {
		t.Errorf("the legend is %v", legend)
	}
	for _, entry := range all[0].Legend() {
		wantXML(t, string(entry.Swatch()))
	}
}

// A file has all charts with their headings and legends, and its own colours for light and dark.
func TestFile(t *testing.T) {
	text := string(File(2, samples()...))
	wantXML(t, text)
	for _, part := range []string{">A &amp; B</text>", ">a fault</text>", ">a class</text>", "prefers-color-scheme: dark", `width="1440"`} {
		if !strings.Contains(text, part) {
			t.Errorf("there is no %s in\n%s", part, text)
		}
	}
	wantXML(t, string(File(3)))
}
