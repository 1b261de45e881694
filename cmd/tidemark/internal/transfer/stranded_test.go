package transfer_test

import (
	"bytes"
	"fmt"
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

// oldTimeline is an old store with one timeline, whose first entries are archived.
type oldTimeline struct {
	messages []tidemark.Message
	archived tidemark.SeqID
}

func (o oldTimeline) Heads(string, tidemark.TimelineID, int) (query.TimelinePage, error) {
	last := o.messages[len(o.messages)-1]
	head := tidemark.Head{Timeline: last.Timeline, First: 1, Last: last.SeqID, Digest: last.Digest}
	return query.TimelinePage{Timelines: []query.TimelineInfo{{Head: head}}}, nil
}

func (o oldTimeline) Get(_ tidemark.TimelineID, seq tidemark.SeqID) (tidemark.Message, uint64, error) {
	if seq <= o.archived {
		return tidemark.Message{}, 0, new(query.ArchivedError)
	}
	return o.messages[seq-1], 0, nil
}

func (o oldTimeline) Read(r query.Range) (page query.Page, err error) {
	if r.Seq <= o.archived {
		return page, new(query.ArchivedError)
	}
	if page.Messages = o.messages[r.Seq-1:]; r.Seq > 1 {
		page.PreviousDigest = o.messages[r.Seq-2].Digest
	}
	return page, nil
}

// Both sites have the entries 1 to 3. The old one has its own 4 to 6, and the new one another 4.
func TestAnExportOfStrandedEntriesSaysWhenTheArchiveHasSome(t *testing.T) {
	t.Parallel()
	ctx, c := connect(t)
	var old oldTimeline
	for seq := tidemark.SeqID(1); seq <= 6; seq++ {
		m := tidemark.Message{SeqID: seq, Digest: tidemark.Digest{byte(seq)}}
		m.Timeline, m.ID = "a", tidemark.MessageID(fmt.Sprint("old-", seq))
		if seq <= 4 {
			must.Get(c.Append(ctx, client.Draft{Timeline: "a", Sender: "bob"}))
		}
		if seq <= 3 {
			m.Digest = must.Get(c.Get(ctx, "a", seq)).Digest
		}
		old.messages = append(old.messages, m)
	}
	for archived, exported := range []int{3, 3, 3, 3, 2, 1, 0} {
		old.archived = tidemark.SeqID(archived)
		var file bytes.Buffer
		w := exchange.NewWriter(&file)
		summary, err := new(transfer.Export).RunStranded(ctx, old, c, w)
		must.Get(0, w.Close())
		if lines := strings.Count(file.String(), "\n"); lines != exported || int(summary.Messages) != exported {
			t.Errorf("with %d archived entries, the summary is %+v and the file\n%s", archived, summary, &file)
		}
		warned := err != nil && strings.Contains(err.Error(), `timeline "a" may be incomplete`)
		if whole := exported == 3; whole && err != nil || warned == whole || slices.Contains(summary.Damaged, "a") == whole {
			t.Errorf("with %d archived entries, got %+v, %v", archived, summary, err)
		}
	}
}
