package lint

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// measurement matches what only a benchmark says.
	measurement = regexp.MustCompile(`[\d,.]*\d (ns|µs|messages/s|appends/s|MiB/s)\b|\bp(50|99) \d+`)
	// timeOrRate matches what a benchmark says, but a timeout or a limit too.
	timeOrRate = regexp.MustCompile(
		`\b\d[\d,.]*( ?(ms|s|milliseconds?|seconds?)\b|( [a-zA-Z]+){0,2} (a|per|each) second\b| ?\w*/s\b)`)
	// codeOnPage matches fenced, indented and inline code, which has the values of flags and the output of commands.
	codeOnPage      = regexp.MustCompile("(?s:```.*?```)|(?m:^    .*)|`[^`]*`")
	linkToBenchmark = regexp.MustCompile(`\[[^][]+\]\([./\w]*benchmarks\.md[^)]*\)`)
)

// settings lists the times and rates of the manual that nobody has measured: timeouts and limits of the code, and the
// numbers of examples. No pattern can tell them from a measured figure.
var settings = map[string][]string{
	"docs/build/offline.md":       {"30 seconds"},
	"docs/build/presence.md":      {"2 seconds", "4 seconds"},
	"docs/build/streaming.md":     {"8 seconds"},
	"docs/concepts/guarantees.md": {"1.5 s", "2.25 s", "6 s", "100 ms", "25 s", "200 ms"},
	"docs/operate/servers.md":     {"30 seconds"},
	"docs/operate/sizing.md":      {"1,000 such messages a second", "2 MB a second", "20 Mbit/s"},
	"docs/reference/calls.md":     {"30 seconds"},
	"docs/reference/clients.md":   {"2 seconds", "5 seconds", "7 seconds", "30 s", "5 ms"},
	"docs/reference/gateway.md":   {"7 seconds", "10 seconds", "30 seconds"},
	"docs/reference/hooks.md":     {"250 ms"},
	"docs/reference/http.md":      {"2 seconds", "5 seconds", "10 seconds"},
	"docs/reference/overload.md":  {"250 times a second"},
	"docs/runbooks.md":            {"3 seconds"},
	"docs/reference/search.md":    {"200 ms", "11 seconds", "30 seconds"},
}

// looseFigures returns the figures of a page that are neither settings nor links to docs/reference/benchmarks.md. Pages
// outside the manual explain the timers of the code, so only what must be a measurement counts there. The same holds
// for the page of limits.
func looseFigures(path, page string) []string {
	page = linkToBenchmark.ReplaceAllString(page, "")
	loose := measurement.FindAllString(page, -1)
	if path != "README.md" && !strings.HasPrefix(path, "docs/") || path == "docs/reference/limits.md" {
		return loose
	}
	prose := strings.Join(strings.Fields(codeOnPage.ReplaceAllString(page, "…")), " ")
	for _, found := range timeOrRate.FindAllString(prose, -1) {
		if !slices.Contains(settings[path], found) && !slices.Contains(loose, found) {
			loose = append(loose, found)
		}
	}
	return loose
}

// Only docs/reference/benchmarks.md has rates and latencies. Other pages link to it: figures grow old, and nobody finds
// all copies.
func TestFiguresAreMeasuredInOnePlace(t *testing.T) {
	t.Chdir(root)
	for path, page := range pages(t) {
		if path == "docs/reference/benchmarks.md" || slices.Contains(generatedPages, path) {
			continue
		}
		for _, found := range looseFigures(path, page) {
			t.Errorf("%s has the figure %q. If it was measured, move it to docs/reference/benchmarks.md and link it. "+
				"If it is a timeout, a limit or an example, add it to settings in figures_test.go", path, found)
		}
	}
}

func TestLooseFiguresAreFound(t *testing.T) {
	for page, want := range map[string]string{
		"An append takes 12 ms, and a failover 1.53 s.":      "12 ms; 1.53 s",
		"A start takes 24\nseconds.":                         "24 seconds",
		"It does 7,300 a second, or 900 reads per second.":   "7,300 a second; 900 reads per second",
		"It does 20,100 messages/s, and sends 40 MB/s.":      "20,100 messages/s; 40 MB/s",
		"It takes [12 ms](sizing.md).":                       "12 ms",
		"It takes [12 ms](benchmarks.md#failover).":          "",
		"It waits for 3 seconds, or as `--timeout 5s` says.": "",
	} {
		if got := strings.Join(looseFigures("docs/runbooks.md", page), "; "); got != want {
			t.Errorf("the figures of %q are %q, want %q", page, got, want)
		}
	}
}
