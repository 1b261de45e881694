package transfer_test

import (
	"bytes"
	"strings"
	"testing"

	"tidemark"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
)

func TestAnExportHasTheBlocksOfARecipientWithoutAnInbox(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.must(s.c.SetRecipients(s.Context(), "feed/1", tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/zed"}}))
	s.must(s.c.UpdateBlocks(s.Context(), "zed", tidemark.BlockChange{Block: []tidemark.Principal{"eve"}}))
	var file bytes.Buffer
	w := exchange.NewWriter(&file)
	s.must((&transfer.Export{Dialogs: true}).Run(s.Context(), s.c, w))
	s.must(nil, w.Close())
	if !strings.Contains(file.String(), `"blocks":["eve"]`) {
		t.Errorf("the export is\n%s", &file)
	}
}
