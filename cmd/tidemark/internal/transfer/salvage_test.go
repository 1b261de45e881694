package transfer_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/internal/query"
	"tidemark/testbed/must"
)

// oldSite is the store of an old node, as a copy of a cluster.
type oldSite map[tidemark.TimelineID]oldTimeline

func copyOf(s *site) oldSite {
	old := oldSite{}
	for head, err := range s.c.Timelines(s.Context(), "") {
		s.must(nil, err)
		var timeline oldTimeline
		for m, err := range s.c.Messages(s.Context(), head.ID) {
			s.must(nil, err)
			timeline.messages = append(timeline.messages, *must.Get(transfer.Words(&m)))
		}
		if len(timeline.messages) > 0 {
			old[head.ID] = timeline
		}
	}
	return old
}

func (o oldSite) Heads(string, tidemark.TimelineID, int) (page query.TimelinePage, _ error) {
	for _, timeline := range o {
		page.Timelines = append(page.Timelines, must.Get(timeline.Heads("", "", 0)).Timelines...)
	}
	slices.SortFunc(page.Timelines, func(a, b query.TimelineInfo) int {
		return strings.Compare(string(a.Head.Timeline), string(b.Head.Timeline))
	})
	return page, nil
}

func (o oldSite) Get(id tidemark.TimelineID, seq tidemark.SeqID) (tidemark.Message, uint64, error) {
	return o[id].Get(id, seq)
}

func (o oldSite) Read(r query.Range) (query.Page, error) { return o[r.Timeline].Read(r) }

// salvage does what export --only-in and import do with the old nodes.
func (s *site) salvage(nodes ...oldSite) (done transfer.Repeated) {
	s.Helper()
	var salvage transfer.Salvage
	var files [][]byte
	for _, old := range nodes {
		var file bytes.Buffer
		w := exchange.NewWriter(&file)
		s.must(new(transfer.Export).RunStranded(s.Context(), old, s.c, w))
		s.must(nil, w.Close())
		files = append(files, file.Bytes())
		if kind := must.Get(exchange.NewReader(&file).Kind(false, false, salvage.Add)); kind != exchange.Salvaged {
			s.Fatalf("the file has the kind %d", kind)
		}
	}
	s.must(nil, salvage.Repeat(s.Context(), s.c, &done, func() {}))
	for _, file := range files {
		s.must((&transfer.Import{Salvage: &salvage}).Run(s.Context(), s.c, exchange.NewReader(bytes.NewReader(file))))
	}
	s.must(nil, salvage.Repeat(s.Context(), s.c, &done, func() {}))
	return done
}

func TestASalvageKeepsRemovals(t *testing.T) {
	t.Parallel()
	from, to, ctx := newSite(t), newSite(t), t.Context()
	say := func(s *site, timeline tidemark.TimelineID, sender, text string) {
		draft := client.Draft{Timeline: timeline, ID: tidemark.MessageID(text), Sender: sender, Payload: []byte(text)}
		s.must(s.c.Append(ctx, draft))
	}
	edit := func(s *site, seq tidemark.SeqID, text string) {
		s.must(s.c.Revise(ctx, room, seq, client.Content{Payload: []byte(text)}))
	}
	change := func(s *site, change tidemark.ParticipantChange) { s.must(s.c.SetParticipants(ctx, room, change)) }
	change(from, tidemark.ParticipantChange{Add: []tidemark.Join{{User: "ann"}, {User: "cy"}, {User: "dee"}}})
	for _, text := range []string{"recalled", "typo", "contested"} {
		say(from, room, "ann", text)
	}
	to.must((&transfer.History{}).Run(ctx, to.c, exchange.NewReader(strings.NewReader(from.exportDialogs(room)))))

	for _, text := range []string{"sent again", "recalled later", "edited later", "saved"} {
		say(from, room, "ann", text)
	}
	say(from, "t/new", "bob", "erased")
	lagging := copyOf(from)
	for _, seq := range []tidemark.SeqID{1, 4, 5} {
		from.must(from.c.Redact(ctx, room, seq))
	}
	edit(from, 2, "corrected")
	edit(from, 3, "older")
	edit(from, 6, "final")
	change(from, tidemark.ParticipantChange{Remove: []tidemark.Principal{"cy", "dee"}})

	say(to, room, "ann", "sent again")
	edit(to, 3, "newer")
	change(to, tidemark.ParticipantChange{Remove: []tidemark.Principal{"dee"}})
	change(to, tidemark.ParticipantChange{Add: []tidemark.Join{{User: "dee"}}})
	to.must(to.c.EraseUser(ctx, "bob", nil))

	for _, want := range []transfer.Repeated{{Removals: 1, Redactions: 2, Edits: 2}, {}} {
		if done := to.salvage(lagging, copyOf(from)); done != want {
			t.Errorf("the salvage has repeated %+v, want %+v", done, want)
		}
		var held []string
		for _, timeline := range copyOf(to) {
			for _, m := range timeline.messages {
				if len(m.Payload) > 0 && m.Revises == nil && m.Timeline.HasDialogs() {
					held = append(held, string(m.Payload))
				}
			}
		}
		for p, err := range to.c.Participants(ctx, room) {
			to.must(nil, err)
			held = append(held, string(p.User))
		}
		if got := strings.Join(held, ","); got != "corrected,newer,final,saved,ann,dee" {
			t.Errorf("the new site has %s", got)
		}
	}
}
