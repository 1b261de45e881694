package e2e

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// transcript is a command of a console block, and the output that the block shows for it.
type transcript struct {
	line, output string
}

// text returns the transcript as it stands in its block.
func (s transcript) text() string { return "$ " + s.line + "\n" + s.output }

var consoleBlock = regexp.MustCompile("(?ms)^```console\n(.*?)^```$")

// transcripts returns the commands in all console blocks of a page. A command begins after "$ "
// and goes on after a line that ends in a backslash.
func transcripts(page string) []transcript {
	var all []transcript
	for _, block := range consoleBlock.FindAllStringSubmatch(page, -1) {
		for _, text := range strings.Split("\n"+block[1], "\n$ ")[1:] {
			line, output, _ := strings.Cut(strings.ReplaceAll(text, "\\\n", "\\\r"), "\n")
			if output != "" && !strings.HasSuffix(output, "\n") {
				output += "\n"
			}
			all = append(all, transcript{strings.ReplaceAll(line, "\\\r", "\\\n"), output})
		}
	}
	return all
}

// varying lists what differs in each run, and the word that stands for it in a comparison.
var varying = []struct {
	pattern *regexp.Regexp
	word    string
}{
	{regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+Z`), "TIME"},
	{regexp.MustCompile(`127\.0\.0\.1:\d+`), "ADDRESS"},
	{regexp.MustCompile(`10\.0\.0\.\d:7400: `), "NODE: "}, // the one that has answered
	{regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`), "UUID"},
	{regexp.MustCompile(`"(digest|previous_digest|position)": *"[^"]+"`), `"$1": "BYTES"`},
	{regexp.MustCompile(`("applied_index":"|retry: |"staleness_millis":")\d+`), "${1}N"},
	{regexp.MustCompile(`(id: \d+\.)[\w-]+`), "${1}DIGEST"},
	// The demo's times, its leaders, and how far the import was when it killed the first one.
	{regexp.MustCompile(`\d+\.\d ?s\b`), "SECONDS"},
	{regexp.MustCompile(`\bn\d (leads|with SIGKILL|is back)`), "NODE $1"},
	{regexp.MustCompile(`\d+ (acknowledged messages;|of them were)`), "N $1"},
	{regexp.MustCompile(`log index \d+`), "log index N"},
	// Columns are as wide as their widest value.
	{regexp.MustCompile(` +`), " "},
}

// settled returns the output with what varies replaced, so that two runs give the same text.
func settled(output string) string {
	for _, v := range varying {
		output = v.pattern.ReplaceAllString(output, v.word)
	}
	return strings.TrimSpace(output)
}

func TestTranscripts(t *testing.T) {
	page := "text\n```console\n$ one a\n1 2026-01-02T03:04:05Z\n$ two \\\n  b\n```\n```go\n$ no\n```\n```console\n$ three\n3\n\n4\n```\n"
	want := []transcript{{"one a", "1 2026-01-02T03:04:05Z\n"}, {"two \\\n  b", ""}, {"three", "3\n\n4\n"}}
	got := transcripts(page)
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	for _, command := range got {
		if !strings.Contains(page, command.text()) {
			t.Errorf("the page does not contain %q", command.text())
		}
	}
	if settled("1  2026-02-03T04:05:06.7Z\n") != settled(got[0].output) || settled("2 2026-01-02T03:04:05Z") == settled(got[0].output) {
		t.Error("only the time may differ")
	}
}
