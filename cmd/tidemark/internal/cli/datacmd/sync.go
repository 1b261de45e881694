package datacmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/exchange"
)

// syncFlags select the reader, and how much to return.
type syncFlags struct {
	ConsistencyFlags
	reader          string
	all, ack        bool
	limit, maxBytes int
}

func syncCommand(a *kit.App) *cobra.Command {
	var f syncFlags
	cmd := &cobra.Command{
		Use:   "sync [TIMELINE[=SEQID[@DIGEST]]…]",
		Short: "Get the new messages of many timelines",
		Long: `Print the messages after a SeqId in each timeline, in one call and with one size limit. Timelines
without new messages are left out. A timeline without =SEQID starts after the last message that
was delivered to --reader or, without a reader, at its beginning. With --reader alone, the command
covers the timelines in which the reader has a cursor: the first 10,000, or all of them with --all.

@DIGEST is the digest of the message with that SeqId. It shows whether the timeline is still the one
that it was read from. If a timeline id contains a =, it needs =SEQID after it.`,
		Example: `  tidemark sync conv/42=17 conv/7=0
  tidemark sync conv/42=17@79fbbc7ccd6934ae4c9f37f5aa999673
  tidemark sync --reader alice#phone --ack
  tidemark sync --reader alice#phone --all -o jsonl`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			request, err := f.request(args)
			if err != nil {
				return err
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				return runSync(ctx, a, c, &f, request)
			})
		},
	}
	f.ConsistencyFlags.Register(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.reader, "reader", "", readerUsage)
	flags.BoolVar(&f.all, "all", false, "repeat the call until nothing is left")
	flags.BoolVar(&f.ack, "ack", false, "acknowledge the printed messages as delivered")
	flags.IntVar(&f.limit, "limit", tidemark.DefaultPageMessages, "maximum number of messages per timeline, up to 1000")
	flags.IntVar(&f.maxBytes, "max-bytes", 0, "maximum size of a reply in bytes, up to 4 MiB; 0 for 2 MiB")
	return cmd
}

func (f *syncFlags) request(args []string) (client.SyncRequest, error) {
	request := client.SyncRequest{Reader: tidemark.ReaderID(f.reader), Limit: f.limit, MaxBytes: f.maxBytes}
	if f.ack && f.reader == "" {
		return request, exit.Usagef("--ack needs --reader")
	}
	if len(args) == 0 && f.reader == "" {
		return request, exit.Usagef("name timelines, or a --reader")
	}
	for _, arg := range args {
		have := client.Have{Timeline: tidemark.TimelineID(arg), FromCursor: f.reader != ""}
		if at := strings.LastIndexByte(arg, '='); at >= 0 {
			known, err := parseKnown(arg[at+1:])
			if err != nil {
				return request, exit.Usagef("%q must end in =SEQID or =SEQID@DIGEST, "+
					"even if the id itself contains a =: %w", arg, err)
			}
			have = client.Have{Timeline: tidemark.TimelineID(arg[:at]), After: known.SeqID}
			if known.Digest != (tidemark.Digest{}) {
				have.Digests = []client.Digest{known}
			}
		}
		request.Have = append(request.Have, have)
	}
	return request, nil
}

// parseKnown parses SEQID or SEQID@DIGEST.
func parseKnown(text string) (known client.Digest, err error) {
	number, digest, given := strings.Cut(text, "@")
	seq, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		return known, fmt.Errorf("%q is not a whole number from 0", number)
	}
	known.SeqID = tidemark.SeqID(seq)
	if given {
		known.Digest, err = tidemark.ParseDigest("digest", digest)
	}
	return known, err
}

func runSync(ctx context.Context, a *kit.App, c *client.Client, f *syncFlags, request client.SyncRequest) error {
	document := syncDocument{Timelines: []syncTimelineDocument{}}
	var timelines []client.SyncedTimeline
	if f.all {
		var err error
		if timelines, err = Collect(c.SyncAll(ctx, request, f.Chosen)); err != nil {
			return err
		}
	} else {
		synced, err := c.Sync(ctx, request, f.Chosen)
		if err != nil {
			return err
		}
		timelines = synced.Timelines
		document.HasMore, document.NextPageToken = synced.More, synced.NextPageToken
		document.Position = synced.Position.Token()
		history := synced.Position.History
		document.History = &historyDocument{ClusterID: history.Cluster.String(), Epoch: history.Epoch}
	}
	for i := range timelines {
		timeline, err := syncTimelineDocumentOf(&timelines[i])
		if err != nil {
			return err
		}
		document.Timelines = append(document.Timelines, timeline)
	}
	err := kit.PrintList(a, document, document.Timelines, func(t *kit.Table) {
		t.Row("TIMELINE", "SEQ", "SERVER TIME", "SENDER", "PAYLOAD")
		for i := range timelines {
			syncRows(t, &timelines[i])
		}
		if document.HasMore || document.NextPageToken != "" {
			t.Row("")
			t.Row("There is more.")
		}
	})
	if err != nil || !f.ack {
		return err
	}
	return acknowledge(ctx, c, request.Reader, timelines)
}

func syncRows(t *kit.Table, timeline *client.SyncedTimeline) {
	if timeline.Trimmed > 0 {
		t.Row(timeline.Timeline.ID, "", "", "", "messages before "+timeline.Trimmed.String()+" are gone")
	}
	for i := range timeline.Messages {
		m := &timeline.Messages[i]
		t.Row(m.Timeline, m.SeqID, m.ServerTime, m.Sender, ContentText(m))
	}
	if timeline.Diverged != nil {
		t.Row(timeline.Timeline.ID, "", "", "", timeline.Diverged.Error())
	} else if timeline.Timeline.Last < timeline.After {
		t.Row(timeline.Timeline.ID, timeline.Timeline.Last, "", "",
			"is the last; "+timeline.After.String()+" is beyond it")
	}
	if timeline.More {
		t.Row(timeline.Timeline.ID, "…", "", "", "up to "+timeline.Timeline.Last.String())
	}
}

// acknowledge marks the printed messages as delivered.
func acknowledge(
	ctx context.Context, c *client.Client, reader tidemark.ReaderID, timelines []client.SyncedTimeline,
) error {
	last := make(map[tidemark.TimelineID]tidemark.SeqID)
	for i := range timelines {
		for j := range timelines[i].Messages {
			last[timelines[i].Timeline.ID] = timelines[i].Messages[j].SeqID
		}
	}
	var items []client.AckItem
	for timeline, seq := range last {
		items = append(items, client.AckItem{Timeline: timeline, Delivered: seq})
	}
	var failed []error
	for part := range slices.Chunk(items, tidemark.MaxAckItems) {
		_, err := c.Ack(ctx, reader, part...)
		failed = append(failed, err)
	}
	return errors.Join(failed...)
}

// syncDocument is the JSON output of sync. With --output jsonl, each of Timelines is one line.
type syncDocument struct {
	Timelines     []syncTimelineDocument `json:"timelines"`
	HasMore       bool                   `json:"has_more"`
	NextPageToken string                 `json:"next_page_token,omitempty"`
	Position      []byte                 `json:"position,omitempty"`
	History       *historyDocument       `json:"history,omitempty"`
}

// historyDocument is the API's History.
type historyDocument struct {
	ClusterID string `json:"cluster_id"`
	Epoch     uint32 `json:"epoch"`
}

type syncTimelineDocument struct {
	Timeline       timelineDocument  `json:"timeline"`
	AfterSeqID     uint64            `json:"after_seq_id,string"`
	Messages       []exchange.Record `json:"messages"`
	PreviousDigest string            `json:"previous_digest"`
	HasMore        bool              `json:"has_more"`
	TrimmedToSeqID uint64            `json:"trimmed_to_seq_id,omitempty,string"`
	Cursor         *cursorDocument   `json:"cursor,omitempty"`
	Diverged       *divergedDocument `json:"diverged,omitempty"`
}

type divergedDocument struct {
	EqualToSeqID   uint64 `json:"equal_to_seq_id,string"`
	DiffersAtSeqID uint64 `json:"differs_at_seq_id,string"`
}

func syncTimelineDocumentOf(t *client.SyncedTimeline) (syncTimelineDocument, error) {
	document := syncTimelineDocument{
		Timeline: timelineDocumentOf(t.Timeline), AfterSeqID: uint64(t.After), HasMore: t.More,
		Messages: make([]exchange.Record, len(t.Messages)), PreviousDigest: t.PreviousDigest.String(),
		TrimmedToSeqID: uint64(t.Trimmed),
	}
	if d := t.Diverged; d != nil {
		document.Diverged = &divergedDocument{EqualToSeqID: uint64(d.EqualTo), DiffersAtSeqID: uint64(d.DiffersAt)}
	}
	if t.Cursor.Reader != "" {
		cursor := cursorDocumentOf(t.Cursor)
		document.Cursor = &cursor
	}
	for i := range t.Messages {
		var err error
		if document.Messages[i], err = RecordOf(&t.Messages[i]); err != nil {
			return document, err
		}
	}
	return document, nil
}
