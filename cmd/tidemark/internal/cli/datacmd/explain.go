package datacmd

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/internal/exchange"
)

func explainCommand(a *kit.App) *cobra.Command {
	var seq uint64
	var id, user string
	cmd := &cobra.Command{
		Use:   "explain TIMELINE SEQ-ID | --message-id ID",
		Short: "Trace a message",
		Long: `Show where a message is in the Raft log, which inboxes have it, to which connected devices it was pushed,
which cursors are past it, and which nodes have applied it. In a conversation, the cursors count each user once.
With --user, also show why that user has or lacks the message.`,
		Example: "  tidemark explain conv/42 --message-id 0198c3f0-0000-7000-8000-000000000000",
		Args:    timelineAndSeq,
		RunE: func(cmd *cobra.Command, args []string) error {
			timeline := tidemark.TimelineID(args[0])
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				e, err := c.ExplainForUser(ctx, timeline, tidemark.SeqID(seq), tidemark.MessageID(id),
					tidemark.Principal(user))
				if err != nil {
					return err
				}
				return printExplanation(a, &e)
			})
		},
	}
	cmd.Flags().Uint64Var(&seq, "seq", 0, seqUsage)
	cmd.Flags().StringVar(&id, "message-id", "", "`id` of the message")
	cmd.Flags().StringVar(&user, "user", "", "say why this `user` has or lacks the message")
	cmd.MarkFlagsOneRequired("seq", "message-id")
	cmd.MarkFlagsMutuallyExclusive("seq", "message-id")
	return cmd
}

type explanationDocument struct {
	Message        exchange.Record      `json:"message"`
	LogIndex       uint64               `json:"log_index,omitempty,string"`
	InboxCount     uint64               `json:"inbox_count,string"`
	Inboxes        []inboxEntryDocument `json:"inboxes,omitempty"`
	PushedTo       []pushDocument       `json:"pushed_to,omitempty"`
	CursorCount    uint64               `json:"cursor_count,string"`
	DeliveredCount uint64               `json:"delivered_count,string"`
	ReadCount      uint64               `json:"read_count,string"`
	Cursors        []cursorDocument     `json:"cursors,omitempty"`
	User           *reachDocument       `json:"user,omitempty"`
	Truncated      bool                 `json:"truncated,omitempty"`
	Replicas       []replicaDocument    `json:"replicas"`
	Position       []byte               `json:"position"`
	AppliedIndex   uint64               `json:"applied_index,string"`
}

type inboxEntryDocument struct {
	Inbox string `json:"inbox"`
	SeqID uint64 `json:"seq_id,string"`
	Gone  bool   `json:"gone,omitempty"`
}

type reachDocument struct {
	Reach      string              `json:"reach"`
	FirstSeqID uint64              `json:"first_seq_id,omitempty,string"`
	Inbox      *inboxEntryDocument `json:"inbox,omitempty"`
}

type pushDocument struct {
	Reader      string `json:"reader"`
	Gateway     string `json:"gateway"`
	AppVersion  string `json:"app_version"`
	UnsentBytes uint64 `json:"unsent_bytes,string"`
}

type replicaDocument struct {
	NodeID        string `json:"node_id"`
	ClientAddress string `json:"client_address,omitempty"`
	Reachable     bool   `json:"reachable"`
	AppliedIndex  uint64 `json:"applied_index,omitempty,string"`
	HasMessage    bool   `json:"has_message"`
}

func printExplanation(a *kit.App, e *client.Explanation) error {
	record, err := RecordOf(&e.Message)
	if err != nil {
		return err
	}
	document := explanationDocument{
		Message: record, LogIndex: e.LogIndex, InboxCount: e.InboxCount,
		CursorCount: e.CursorCount, DeliveredCount: e.DeliveredCount, ReadCount: e.ReadCount,
		Truncated: e.Truncated, Position: e.Position.Token(), AppliedIndex: e.AppliedIndex,
	}
	for _, entry := range e.Inboxes {
		document.Inboxes = append(document.Inboxes,
			inboxEntryDocument{string(entry.Inbox), uint64(entry.SeqID), entry.Gone})
	}
	if u := e.User; u != nil {
		document.User = &reachDocument{Reach: u.Reach.String(), FirstSeqID: uint64(u.First)}
		if entry := u.Inbox; entry != nil {
			document.User.Inbox = &inboxEntryDocument{string(entry.Inbox), uint64(entry.SeqID), entry.Gone}
		}
	}
	for _, s := range e.PushedTo {
		document.PushedTo = append(document.PushedTo,
			pushDocument{s.GetUser() + "#" + s.GetDevice(), s.GetGateway(), s.GetAppVersion(), s.GetUnsentBytes()})
	}
	for _, cursor := range e.Cursors {
		document.Cursors = append(document.Cursors, cursorDocumentOf(cursor))
	}
	for _, r := range e.Replicas {
		document.Replicas = append(document.Replicas,
			replicaDocument{r.NodeID, r.ClientAddress, r.Reachable, r.AppliedIndex, r.HasMessage})
	}
	return a.PrintOne(document, func(t *kit.Table) { explanationRows(t, e) })
}

func explanationRows(t *kit.Table, e *client.Explanation) {
	m := &e.Message
	t.Row("MESSAGE", m.ID, "of", m.Timeline)
	t.Row("SEQ", m.SeqID, "at", m.ServerTime)
	if m.Source != nil {
		t.Row("SOURCE", m.Source.Timeline, "seq", m.Source.SeqID, presence(m.Source.Gone))
	}
	if r := m.Revision; r != nil {
		t.Row("REVISION", r.Number, "seq", r.SeqID)
		if r.Redacted {
			t.Row("REDACTED", r.Redacted)
		}
	}
	if r := m.Revises; r != nil {
		t.Row("REVISES", r.SeqID, "revision", r.Number, presence(r.Gone))
		if r.Superseded {
			t.Row("SUPERSEDED", r.Superseded)
		}
	}
	index := any(e.LogIndex)
	if e.LogIndex == 0 {
		index = "unknown"
	}
	t.Row("LOG INDEX", index)
	t.Row("INBOXES", e.InboxCount)
	for _, entry := range e.Inboxes {
		t.Row("  INBOX", entry.Inbox, "seq", entry.SeqID, presence(entry.Gone))
	}
	if more := e.InboxCount - uint64(len(e.Inboxes)); more > 0 {
		t.Row("  INBOX", "…", "and", more, "more")
	}
	for _, s := range e.PushedTo {
		t.Row("PUSHED", s.GetUser()+"#"+s.GetDevice(), "by", s.GetGateway(), "app", s.GetAppVersion())
	}
	t.Row("CURSORS", e.CursorCount, "delivered", e.DeliveredCount, "read", e.ReadCount)
	for _, cursor := range e.Cursors {
		t.Row("  CURSOR", cursor.Reader, "delivered", cursor.Delivered, "read", cursor.Read)
	}
	if more := e.DeliveredCount - uint64(len(e.Cursors)); more > 0 {
		t.Row("  CURSOR", "…", "and", more, "more")
	}
	if e.User != nil {
		t.Row("USER", reachText(e.User))
	}
	for _, r := range e.Replicas {
		switch {
		case !r.Reachable:
			t.Row("NODE", r.NodeID, "did not answer")
		case r.HasMessage:
			t.Row("NODE", r.NodeID, "has applied it", "up to", r.AppliedIndex)
		default:
			t.Row("NODE", r.NodeID, "may not have applied it", "up to", r.AppliedIndex)
		}
	}
}

var reachTexts = map[tidemark.Reach]string{
	tidemark.ReachNeverTookPart: "is no participant, and no removal is on record",
	tidemark.ReachRemoved:       "was removed",
	tidemark.ReachMarkedAtJoin:  "got it as history from before the join",
	tidemark.ReachCleared:       "has cleared it",
	tidemark.ReachNotFetched:    "has not fetched it from the timeline; to see the inbox, you need read on it",
	tidemark.ReachNotInInbox:    "did not get it in the inbox, and no device has fetched it",
	tidemark.ReachInInbox:       "got it in the inbox, but no device has fetched it",
	tidemark.ReachDelivered:     "has it on a device",
	tidemark.ReachRead:          "has read it",
}

func reachText(u *client.ExplainedUser) string {
	if u.Reach == tidemark.ReachJoinedLater {
		return fmt.Sprintf("joined later, at #%d", u.First)
	}
	return cmp.Or(reachTexts[u.Reach], u.Reach.String())
}

func presence(gone bool) string {
	if gone {
		return "gone"
	}
	return "there"
}
