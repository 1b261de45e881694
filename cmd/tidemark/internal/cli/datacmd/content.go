package datacmd

import (
	"fmt"
	"strings"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/internal/exchange"
)

// messageDocument is a message of read. Its tags stay in its attributes, where an import looks for them.
type messageDocument struct {
	exchange.Record
	Summary *SummaryDocument `json:"summary,omitempty"`
}

// SummaryDocument is the summary of a message in JSON.
type SummaryDocument struct {
	SeqID     tidemark.SeqID     `json:"seq_id,string"`
	Reactions []reactionDocument `json:"reactions,omitempty"`
	Replies   TagCountDocument   `json:"replies,omitzero"`
	Following bool               `json:"following,omitempty"`
}

// TagCountDocument is the count of one tag in JSON.
type TagCountDocument struct {
	Tag         string         `json:"tag,omitempty"`
	Count       uint64         `json:"count,string"`
	Last        tidemark.SeqID `json:"last_seq_id,string"`
	Read        tidemark.SeqID `json:"read_seq_id,string"`
	FirstUnread tidemark.SeqID `json:"first_unread_seq_id,string"`
	Unread      uint64         `json:"unread,string"`
}

type reactionDocument struct {
	Key   string `json:"key"`
	Count uint64 `json:"count,string"`
	Own   bool   `json:"own"`
}

func messageDocumentOf(m *client.Message) (d messageDocument, err error) {
	if m.Summary != nil {
		d.Summary = new(SummaryDocumentOf(m.Summary))
	}
	d.Record, err = RecordOf(m)
	return d, err
}

// SummaryDocumentOf converts a summary that a node returned.
func SummaryDocumentOf(s *tidemark.MessageSummary) SummaryDocument {
	d := SummaryDocument{SeqID: s.SeqID, Replies: TagCountDocument(s.Replies), Following: s.Following}
	for _, reaction := range s.Reactions {
		d.Reactions = append(d.Reactions, reactionDocument(reaction))
	}
	return d
}

// ContentText is bodyText with the tags in brackets, and the terms and the summary in parentheses. These are no
// columns, because a stream prints its heading before it knows whether any message has them.
func ContentText(m *client.Message) string {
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
		parts = append(parts, "(expires "+kit.CellText(m.ExpiresAt)+")")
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
		parts = append(parts, "reactions: "+ReactionsText(s.Reactions))
	}
	return strings.Join(parts, "; ")
}

// ReactionsText renders the counts of reactions for people.
func ReactionsText(reactions []tidemark.ReactionCount) string {
	parts := make([]string, len(reactions))
	for i, r := range reactions {
		parts[i] = fmt.Sprintf("%s %d", r.Key, r.Count)
		if r.Own {
			parts[i] += " with own"
		}
	}
	return strings.Join(parts, ", ")
}
