// Package stagingtest shows tests what a reader has staged.
package stagingtest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/exchange/staging"
)

// Reader adds an input to a stage.
type Reader func(*staging.Stage, *staging.Input) error

// File stages a file by time. It returns a line for each bad line, entry and count, or for the error that ended it.
func File(t *testing.T, name string, read Reader) string { return describe(t, name, "", read) }

// Text is File for standard input.
func Text(t *testing.T, text string, read Reader) string { return describe(t, "-", text, read) }

func describe(t *testing.T, name, stdin string, read Reader) string {
	t.Helper()
	var out strings.Builder
	stage := staging.New(t.Context(), staging.Options{ByTime: true, Memory: 4 << 10, Bad: func(e *staging.Error) error {
		fmt.Fprintf(&out, "bad line %d: %v\n", e.Line, e.Err)
		return nil
	}})
	defer stage.Close()
	in, err := staging.Open(name, strings.NewReader(stdin), new(atomic.Int64))
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	if err := read(stage, in); err != nil {
		return out.String() + "error: " + err.Error() + "\n"
	}
	if err := stage.Sort(); err != nil {
		t.Fatal(err)
	}
	err = stage.Each(t.Context(), func(e *staging.Entry) error {
		if e.Kind == staging.Settings && e.Name == "" && e.Source != "" {
			return nil
		}
		_, err := fmt.Fprintln(&out, e.Timeline, lineOf(e))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, counts := range []staging.Counts{stage.LeftOut, stage.Remarks} {
		for _, what := range slices.Sorted(maps.Keys(counts)) {
			fmt.Fprintf(&out, "%d %s\n", counts[what], what)
		}
	}
	return out.String()
}

func lineOf(e *staging.Entry) string {
	switch e.Kind {
	case staging.Settings:
		return "is named " + e.Name
	case staging.Deletion:
		return "has lost " + string(e.ID)
	case staging.Member:
		return strings.TrimSpace(fmt.Sprint("has ", e.Join.User, " ", e.Join.Role))
	}
	line := fmt.Sprintf("%s %s %s %q", e.ID, e.Time.Go().Format(time.RFC3339Nano), e.Sender, e.Payload)
	for _, attribute := range e.Attributes {
		if attribute.Key != staging.SourceWords && attribute.Key != staging.SourceMarkup {
			line += " " + attribute.Key + "=" + attribute.Value
		}
	}
	if e.Tagging.Reply {
		line += " in " + string(e.Tagging.To)
	}
	if len(e.Tagging.Plain) > 0 {
		line += fmt.Sprint(" ", e.Tagging.Plain)
	}
	for _, r := range e.Reactions {
		line += " " + r.User + ":" + r.Key
	}
	if e.ClientTime == tidemark.NoTime {
		line += " without client time"
	}
	return line
}
