package messengercmd

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/internal/exchange"
)

type dialogDocument struct {
	Timeline          tidemark.TimelineID `json:"timeline"`
	Role              string              `json:"role,omitempty"`
	FirstSeqID        uint64              `json:"first_seq_id,string"`
	LastSeqID         uint64              `json:"last_seq_id,string"`
	ReadSeqID         uint64              `json:"read_seq_id,string"`
	FloorSeqID        uint64              `json:"floor_seq_id,omitempty,string"`
	Unread            uint64              `json:"unread,string"`
	Muted             bool                `json:"muted"`
	MutedUntil        time.Time           `json:"muted_until,omitzero"`
	Pinned            bool                `json:"pinned"`
	MarkedUnread      bool                `json:"marked_unread"`
	Hidden            bool                `json:"hidden"`
	HiddenBeforeSeqID uint64              `json:"hidden_before_seq_id,omitempty,string"`
	Attributes        map[string]string   `json:"attributes,omitempty"`
	Version           uint64              `json:"version,string"`
	ActiveAt          time.Time           `json:"active_at,omitzero"`
	Preview           *previewDocument    `json:"preview,omitempty"`
	mentionsDocument
	Level   string                 `json:"notification_level,omitempty"`
	Direct  bool                   `json:"direct,omitempty"`
	Threads *dialogThreadsDocument `json:"threads,omitempty"`
}

type dialogThreadsDocument struct {
	Unread         uint64         `json:"unread,string"`
	UnreadMentions uint64         `json:"unread_mentions,string"`
	Read           tidemark.SeqID `json:"read_seq_id,string"`
	Count          uint64         `json:"count,string"`
}

type previewDocument struct {
	Newest *exchange.Record `json:"newest,omitempty"`
	// Attributes are those of the timeline.
	Attributes map[string]string `json:"attributes,omitempty"`
}

type totalsDocument struct {
	Unread        uint64 `json:"unread,string"`
	Badge         uint64 `json:"badge,string"`
	UnreadDialogs uint64 `json:"unread_dialogs,string"`
	BadgeDialogs  uint64 `json:"badge_dialogs,string"`
	Mentions      uint64 `json:"mentions,string"`
	MutedMentions uint64 `json:"muted_mentions,string"`
}

type dialogsDocument struct {
	Dialogs []dialogDocument `json:"dialogs"`
	Totals  totalsDocument   `json:"totals"`
}

type dialogChangesDocument struct {
	dialogsDocument
	Removed   []tidemark.TimelineID `json:"removed"`
	FromStart bool                  `json:"from_start"`
	SyncToken string                `json:"sync_token"`
}

func dialogDocumentOf(d *client.Dialog) (dialogDocument, error) {
	document := dialogDocument{
		Timeline: d.Timeline, Role: d.Role.String(), FirstSeqID: uint64(d.First), LastSeqID: uint64(d.Last),
		ReadSeqID: uint64(d.Read), FloorSeqID: uint64(d.Floor), Unread: d.Unread, Muted: d.Muted, Pinned: d.Pinned,
		MarkedUnread: d.MarkedUnread, Hidden: d.Hidden, HiddenBeforeSeqID: uint64(d.HiddenBefore),
		Attributes: d.Attributes.Map(), Version: d.Version, ActiveAt: d.ActiveTime.Go(),
		mentionsDocument: mentionsDocument{d.Mentions.Unread, d.Mentions.Next},
		Level:            d.Notify.String(), Direct: d.Direct,
	}
	if t := d.Threads; t != nil {
		document.Threads = &dialogThreadsDocument{t.Unread, t.UnreadMentions, t.Read, t.Count}
	}
	if d.MutedUntil != 0 {
		document.MutedUntil = d.MutedUntil.Go()
	}
	if d.Preview == nil {
		return document, nil
	}
	document.Preview = &previewDocument{Attributes: d.Preview.Attributes}
	if d.Preview.Newest == nil {
		return document, nil
	}
	newest, err := datacmd.RecordOf(d.Preview.Newest)
	document.Preview.Newest = &newest
	return document, err
}

func dialogRows(t *kit.Table, dialogs []client.Dialog, previews bool) {
	heading := []any{"TIMELINE", "ROLE", "READ", "LAST", "UNREAD", "ACTIVE", "STATE"}
	if previews {
		heading = append(heading, "SENDER", "NEWEST")
	}
	t.Row(heading...)
	for _, d := range dialogs {
		cells := []any{
			d.Timeline, cmp.Or(d.Role.String(), "-"), d.Read, d.Last, d.Unread, d.ActiveTime.Go(), dialogState(&d),
		}
		if d.Preview != nil && d.Preview.Newest != nil {
			cells = append(cells, d.Preview.Newest.Sender, datacmd.ContentText(d.Preview.Newest))
		} else if previews {
			cells = append(cells, "-", "-")
		}
		t.Row(cells...)
	}
}

func dialogState(d *client.Dialog) string {
	var words []string
	if d.Pinned {
		words = append(words, "pinned")
	}
	if d.MutedUntil != 0 {
		words = append(words, "muted until "+kit.CellText(d.MutedUntil.Go()))
	} else if d.Muted {
		words = append(words, "muted")
	}
	if d.Notify > tidemark.NotifyMentions {
		words = append(words, "notifies of "+d.Notify.String())
	}
	if t := d.Threads; t != nil && t.Count > 0 {
		words = append(words, fmt.Sprintf("%d unread in %s", t.Unread, kit.Counted(t.Count, "thread")))
	}
	if d.MarkedUnread {
		words = append(words, "marked unread")
	}
	if d.Hidden {
		words = append(words, "hidden")
	}
	if d.Mentions.Unread > 0 {
		words = append(words, mentionsText(d.Mentions.Unread, d.Mentions.Next))
	}
	return cmp.Or(strings.Join(words, ", "), "-")
}
