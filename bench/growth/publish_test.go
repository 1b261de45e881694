package growth

import (
	"encoding/xml"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tidemark/internal/testbed/measure"
)

// measured makes up a dimension with two steps.
func measured(name string, p50 time.Duration) Dimension {
	d := Dimension{Name: name}
	for i := range 2 {
		step := Step{Messages: 1000, Timelines: 1, Payload: 16, Tails: i * 100}
		call := Call{Call: Append}
		call.Latency.P50 = p50
		step.Calls = append(step.Calls, call)
		d.Steps = append(d.Steps, step)
	}
	return d
}

// What is written by hand stays, what was measured before stays until it is measured again,
// and dimensions that have no place yet come at the end.
func TestPublish(t *testing.T) {
	file := filepath.Join(t.TempDir(), "page.md")
	const by = "# By hand\n\n<!-- measured: tails -->\nold\n<!-- end of tails -->\n\nAnd why.\n"
	if err := os.WriteFile(file, []byte(by), 0o644); err != nil {
		t.Fatal(err)
	}
	publish := func(version string, dimensions ...Dimension) string {
		t.Helper()
		if err := Publish(file, dimensions, measure.Origin{Version: version, Command: "tidemark bench"}); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	publish("v1", measured(Tails, 10*time.Millisecond), measured(Messages, 20*time.Millisecond))
	text := publish("v2", measured(Tails, 30*time.Millisecond))
	for _, part := range []string{"# By hand\n\n<!-- measured: tails -->\n", "<!-- end of tails -->\n\nAnd why.\n", "## Messages", "| append | 100 | 1,000 | 0 | 30ms |", "20ms", "commit v1", "commit v2", "(page/growth/tails.svg)"} {
		if strings.Count(text, part) == 0 {
			t.Errorf("there is no %q in\n%s", part, text)
		}
	}
	for _, part := range []string{"old\n", "10ms"} {
		if strings.Contains(text, part) {
			t.Errorf("there is still %q in\n%s", part, text)
		}
	}
	if again := publish("v3"); again != text {
		t.Errorf("written again without anything new, it is\n%s", again)
	}
	for _, name := range []string{"tails", "messages"} {
		wantSVG(t, filepath.Join(filepath.Dir(file), "page", "growth", name+".svg"), "Latency, p50", "append", `d="M`)
	}
	if err := Publish("growth.txt", nil, measure.Origin{}); err == nil {
		t.Error("a name without .md is taken")
	}
}

// wantSVG fails the test unless the file is well-formed and has all the parts.
func wantSVG(t *testing.T, file string, parts ...string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, part := range parts {
		if !strings.Contains(string(text), part) {
			t.Errorf("%s has no %q", file, part)
		}
	}
	if strings.Contains(string(text), "NaN") || strings.Contains(string(text), "Inf") {
		t.Errorf("%s has places that are no numbers", file)
	}
	decoder := xml.NewDecoder(strings.NewReader(string(text)))
	for {
		if _, err := decoder.Token(); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
	}
}
