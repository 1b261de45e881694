package messengercmd

import (
	"fmt"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

type tagsDocument struct {
	Counts    []datacmd.TagCountDocument `json:"counts"`
	Summaries []datacmd.SummaryDocument  `json:"summaries"`
	Last      tidemark.SeqID             `json:"last_seq_id,string"`
	Position  []byte                     `json:"position"`
}

// mentionsDocument is a part of the documents of a dialog.
type mentionsDocument struct {
	UnreadMentions uint64         `json:"unread_mentions,omitempty,string"`
	NextMention    tidemark.SeqID `json:"next_mention_seq_id,omitempty,string"`
}

func tagsDocumentOf(counts *client.TagCounts) tagsDocument {
	d := tagsDocument{[]datacmd.TagCountDocument{}, []datacmd.SummaryDocument{}, counts.Last, counts.Position.Token()}
	for _, count := range counts.Counts {
		d.Counts = append(d.Counts, datacmd.TagCountDocument(count))
	}
	for _, summary := range counts.Summaries {
		d.Summaries = append(d.Summaries, datacmd.SummaryDocumentOf(&summary))
	}
	return d
}

func mentionsText(unread uint64, next tidemark.SeqID) string {
	return fmt.Sprintf("%s from SeqId %d", kit.Counted(unread, "mention"), next)
}
