//go:build gates

package compat

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/exchange"
)

// The latest release's client works with the tree's nodes, and the tree's client with its nodes. An import keeps
// thousands of appends in flight, and releases differ in how they put those into the messages of a stream.
func TestClientsAndNodesOfReleases(t *testing.T) {
	t.Parallel()
	sample := inTree(t, "testdata", "irc-sample.jsonl.gz")
	want, count := readMessages(t, sample)
	old := released(t, Baseline())
	for name, programs := range map[string]struct{ nodes, client string }{
		"released client": {today(t), old},
		"released nodes":  {old, today(t)},
	} {
		t.Run(name, func(t *testing.T) {
			c := describe(t, programs.nodes, programs.client, 3)
			c.start()
			cli := func(args ...string) string {
				return output(t, c.dir, c.client, append(args, "--timeout", patience.String(),
					"--endpoints", strings.Join(c.Endpoints(), ","))...)
			}
			for _, duplicates := range []int{0, count} {
				summary := fmt.Sprintf("imported %d messages, %d of them there before, 0 lines", count, duplicates)
				if got := cli("import", "--keep-times=false", sample); !strings.HasPrefix(got, summary) {
					t.Errorf("got %q, want %q", got, summary)
				}
			}
			cli("export", "export.jsonl")
			if got, n := readMessages(t, filepath.Join(c.dir, "export.jsonl")); !reflect.DeepEqual(got, want) {
				t.Errorf("the export has %d messages, and differs from the %d that were imported", n, count)
			}
		})
	}
}

// readMessages returns the id and the hash of the content of each message of a file, by timeline and in order.
func readMessages(t *testing.T, file string) (messages map[tidemark.TimelineID][]string, count int) {
	t.Helper()
	lines := must(exchange.Open(file))(t)
	defer lines.Close()
	messages = map[tidemark.TimelineID][]string{}
	for ; ; count++ {
		draft, _, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return messages, count
		}
		check(t, err)
		hash := draft.Hash(tidemark.HashPayload(draft.Payload))
		messages[draft.Timeline] = append(messages[draft.Timeline], fmt.Sprint(draft.ID, hash))
	}
}
