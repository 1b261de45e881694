package cli

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
)

// The nodes of --local need a temporary directory. Without one, a command that tries to start them has another error.
func TestBenchRefusesBadInputBeforeItStartsNodes(t *testing.T) {
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "absent"))
	const chat = "../../../../testdata/irc-sample.jsonl.gz"
	for line, says := range map[string]string{
		"ack --items 0":                    "items must be",
		"append --callers 0":               "callers must be",
		"append --prefix \x01":             "prefix ",
		"devices --devices 1":              "devices must be",
		"devices --secure tls":             "must have no certificates",
		"fanout --sets 10001":              "sets must be",
		"mixed --users 0":                  "users must be",
		"read --modes x":                   "modes must be",
		"rush --users 0":                   "users must be",
		"search " + chat + " --messages 0": "messages must be",
		"search missing.jsonl":             "missing.jsonl",
		"sync --news 0":                    "news must be",
		"tail --rate 0":                    "rate must be",
	} {
		var out, errs bytes.Buffer
		args := strings.Fields("bench " + line + " --local 1")
		status := Run(t.Context(), args, Streams{In: strings.NewReader(""), Out: &out, Err: &errs}, "test")
		if status != 1 || !strings.Contains(errs.String(), says) {
			t.Errorf("bench %q has the status %d and says %q; want 1 and %q", line, status, &errs, says)
		}
	}
}
