package cli

import (
	"fmt"
	"strings"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

type tagsDocument struct {
	Counts    []tagCountDocument `json:"counts"`
	Summaries []summaryDocument  `json:"summaries"`
	Last      tidemark.SeqID     `json:"last_seq_id,string"`
	Position  []byte             `json:"position"`
}

type tagCountDocument struct {
	Tag         string         `json:"tag,omitempty"`
	Count       uint64         `json:"count,string"`
	Last        tidemark.SeqID `json:"last_seq_id,string"`
	Read        tidemark.SeqID `json:"read_seq_id,string"`
	FirstUnread tidemark.SeqID `json:"first_unread_seq_id,string"`
	Unread      uint64         `json:"unread,string"`
}

type summaryDocument struct {
	SeqID     tidemark.SeqID     `json:"seq_id,string"`
	Reactions []reactionDocument `json:"reactions,omitempty"`
	Replies   tagCountDocument   `json:"replies,omitzero"`
	Following bool               `json:"following,omitempty"`
}

type reactionDocument struct {
	Key   string `json:"key"`
	Count uint64 `json:"count,string"`
	Own   bool   `json:"own"`
}

// messageDocument is a message of read. Its tags stay in its attributes, where an import looks for them.
type messageDocument struct {
	exchange.Record
	Summary *summaryDocument `json:"summary,omitempty"`
}

// mentionsDocument is a part of the documents of a dialog.
type mentionsDocument struct {
	UnreadMentions uint64         `json:"unread_mentions,omitempty,string"`
	NextMention    tidemark.SeqID `json:"next_mention_seq_id,omitempty,string"`
}

func tagsDocumentOf(counts *client.TagCounts) tagsDocument {
	d := tagsDocument{[]tagCountDocument{}, []summaryDocument{}, counts.Last, counts.Position.Token()}
	for _, count := range counts.Counts {
		d.Counts = append(d.Counts, tagCountDocument(count))
	}
	for _, summary := range counts.Summaries {
		d.Summaries = append(d.Summaries, summaryDocumentOf(&summary))
	}
	return d
}

func summaryDocumentOf(s *tidemark.MessageSummary) summaryDocument {
	d := summaryDocument{SeqID: s.SeqID, Replies: tagCountDocument(s.Replies), Following: s.Following}
	for _, reaction := range s.Reactions {
		d.Reactions = append(d.Reactions, reactionDocument(reaction))
	}
	return d
}

func messageDocumentOf(m *client.Message) (d messageDocument, err error) {
	if m.Summary != nil {
		d.Summary = new(summaryDocumentOf(m.Summary))
	}
	d.Record, err = recordOf(m)
	return d, err
}

// contentText is bodyText with the tags in brackets, and the terms and the summary in parentheses. These are no
// columns, because a stream prints its heading before it knows whether any message has them.
func contentText(m *client.Message) string {
	var parts []string
	if body := bodyText(m); body != "" {
		parts = append(parts, body)
	}
	if tags := m.Tags(); len(tags) > 0 {
		parts = append(parts, "["+strings.Join(tags, ", ")+"]")
	}
	if m.Revises == nil && m.Thread != 0 && tidemark.TagsOf(m.Attributes).Thread == 0 {
		parts = append(parts, fmt.Sprintf("(in thread %d)", m.Thread))
	}
	if m.Revises == nil && !m.ExpiresAt.IsZero() && (m.Revision == nil || !m.Revision.Redacted) {
		parts = append(parts, "(expires "+cellText(m.ExpiresAt)+")")
	}
	if m.Summary != nil {
		parts = append(parts, "("+summaryText(m.Summary)+")")
	}
	return strings.Join(parts, "  ")
}

func summaryText(s *tidemark.MessageSummary) string {
	var parts []string
	if r := s.Replies; r.Unread > 0 {
		parts = append(parts, fmt.Sprintf("replies: %d, %d unread", r.Count, r.Unread))
	} else if r.Count > 0 {
		parts = append(parts, fmt.Sprintf("replies: %d", r.Count))
	}
	if s.Following {
		parts = append(parts, "following")
	}
	if len(s.Reactions) > 0 {
		parts = append(parts, "reactions: "+reactionsText(s.Reactions))
	}
	return strings.Join(parts, "; ")
}

func reactionsText(reactions []tidemark.ReactionCount) string {
	parts := make([]string, len(reactions))
	for i, r := range reactions {
		parts[i] = fmt.Sprintf("%s %d", r.Key, r.Count)
		if r.Own {
			parts[i] += " with own"
		}
	}
	return strings.Join(parts, ", ")
}

func mentionsText(unread uint64, next tidemark.SeqID) string {
	return fmt.Sprintf("%s from SeqId %d", counted(unread, "mention"), next)
}
