package chat

import (
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"slices"
	"testing"

	"tidemark/client"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// A cluster without certificates is seeded at each start.
func TestSeedChangesNothingLater(t *testing.T) {
	t.Parallel()
	c := must.Get(client.New(rpctest.Start(t, 1, rpctest.Options{}).Addresses()))
	defer c.Close()
	const upgrades = "conv/e31353e1abb21bfc2ebb79fb"
	s := site{t, must.Get(New(t.Context(), c, []string{"ws://127.0.0.1:7405"}, "")), c}
	zoe := s.signIn("zoë")
	s.ok(s.signIn("ronin"), "leave", `{"conversation": %q}`, upgrades)
	s.ok(zoe, "leave", `{"conversation": %q}`, upgrades)
	must.Get(New(t.Context(), c, nil, ""))
	s.signIn("zoë")
	s.wantMembers(upgrades, "Deepfriedice:writer histo:moderator sydney:writer")
	var groups int
	for _, err := range c.ReaderCursors(t.Context(), "zoë") {
		groups += must.Get(1, err)
	}
	if groups != 4 {
		t.Errorf("a user who has left one of five groups lists %d", groups)
	}
}

func TestSeedIsRealChat(t *testing.T) {
	type line struct{ Sender, Body string }
	file := must.Get(os.Open("../../testdata/irc-sample.jsonl.gz"))
	defer file.Close()
	sample := map[line]bool{}
	for lines := json.NewDecoder(must.Get(gzip.NewReader(file))); ; {
		var l line
		if err := lines.Decode(&l); err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		sample[l] = true
	}
	var seeds []seed
	if err := json.Unmarshal(seedJSON, &seeds); err != nil {
		t.Fatal(err)
	}
	for _, s := range seeds {
		for _, m := range s.Messages {
			if !sample[line{m.Sender, m.Body}] || !slices.Contains(s.Members, m.Sender) {
				t.Errorf("message %s is not in the sample, or not from a member", m.ID)
			}
		}
	}
}
