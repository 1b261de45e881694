package chat

import (
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"slices"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/must"
	"tidemark/rpc/rpctest"
)

// A cluster without certificates may have the conversations of an earlier release, and is seeded at each start.
func TestSeedAdoptsAndChangesNothingLater(t *testing.T) {
	t.Parallel()
	c := must.Get(client.New(rpctest.Start(t, 1, rpctest.Options{}).Addresses()))
	defer c.Close()
	// The second is a sample conversation, under the id that it always had.
	const upgrades = "conv/e31353e1abb21bfc2ebb79fb"
	for id, payload := range map[tidemark.TimelineID]string{
		"conv/lunch": `{"title":"Lunch","members":["ann","bob"]}`,
		upgrades:     `{"title":"Upgrades","members":["Deepfriedice","ann","histo","ronin","sydney"]}`,
		"conv/other": `no JSON`,
	} {
		must.Get(c.Append(t.Context(), client.Draft{Timeline: id, ID: "about", Type: "about", Payload: []byte(payload)}))
	}
	s := site{t, must.Get(New(t.Context(), c, []string{"ws://127.0.0.1:7405"}, "")), c}
	s.wantMembers("conv/lunch", "ann:moderator bob:writer")
	if title := must.Get(c.Timeline(t.Context(), "conv/lunch")).Attributes["title"]; title != "Lunch" {
		t.Errorf("the title is %q", title)
	}
	zoe := s.signIn("zoë")
	s.ok(s.signIn("ronin"), "leave", `{"conversation": %q}`, upgrades)
	s.ok(zoe, "leave", `{"conversation": %q}`, upgrades)
	must.Get(New(t.Context(), c, nil, ""))
	s.signIn("zoë")
	s.wantMembers(upgrades, "Deepfriedice:moderator ann:writer histo:writer sydney:writer")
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
