package device

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// script is a file of testdata/device, whose README describes it.
type script struct {
	Name             string `json:"name"`
	User             string `json:"user"`
	Device           string `json:"device"`
	MaxAttempts      int    `json:"max_attempts,omitempty"`
	MaxAgeMillis     int64  `json:"max_age_millis,omitempty"`
	MaxBehind        uint64 `json:"max_behind,omitempty"`
	MaxStoreBytes    int64  `json:"max_store_bytes,omitempty"`
	ConditionalEdits bool   `json:"conditional_edits,omitempty"`
	Pushes           bool   `json:"pushes,omitempty"`
	Steps            []step `json:"steps"`
}

type step struct {
	input
	outcome
}

type input struct {
	At         int64             `json:"at"`
	Do         string            `json:"do"`
	Frames     []json.RawMessage `json:"frames,omitempty"`
	Timeline   string            `json:"timeline,omitempty"`
	ID         string            `json:"id,omitempty"`
	Priority   Priority          `json:"priority,omitempty"`
	First      uint64            `json:"first,omitempty"`
	Last       uint64            `json:"last,omitempty"`
	Count      int               `json:"count,omitempty"`
	Around     uint64            `json:"around,omitempty"`
	After      int               `json:"after,omitempty"`
	Operation  *Operation        `json:"operation,omitempty"`
	Update     *DialogUpdate     `json:"update,omitempty"`
	Tag        string            `json:"tag,omitempty"`
	MainLine   bool              `json:"without_replies,omitempty"`
	Optimistic bool              `json:"optimistic,omitempty"`
	Offset     int64             `json:"offset,omitempty"`
	Confirm    bool              `json:"confirm,omitempty"`
	StoreFails bool              `json:"store_fails,omitempty"`
}

type outcome struct {
	Fails  bool              `json:"fails,omitempty"`
	Sent   []json.RawMessage `json:"sent,omitempty"`
	Events []string          `json:"events,omitempty"`
	State  []string          `json:"state,omitempty"`
	Window string            `json:"window,omitempty"`
	Shows  string            `json:"shows,omitempty"`
	Wake   int64             `json:"wake,omitempty"`
}

// failingStore refuses commits while it is told to.
type failingStore struct {
	Memory
	fails bool
}

var errFull = errors.New("the store is full")

func (s *failingStore) Commit(b *Batch) error {
	if s.fails {
		return errFull
	}
	return s.Memory.Commit(b)
}

// player runs the steps of a script.
type player struct {
	*Replica
	config Config
	store  failingStore
	saved  map[string][]byte
	// seen describes the window of the last step, if that was one.
	seen       string
	lastWindow Window
	// described is the last Shows of an outcome.
	described string
}

func newPlayer(s *script) *player {
	p := &player{config: Config{
		User: s.User, Device: s.Device, MaxAttempts: s.MaxAttempts,
		MaxAge:    time.Duration(s.MaxAgeMillis) * time.Millisecond,
		MaxBehind: s.MaxBehind, OverwritingEdits: !s.ConditionalEdits, WithoutPushes: !s.Pushes,
		MaxStoreBytes: s.MaxStoreBytes,
	}}
	p.Replica = must.Get(OpenReplica(&p.store, p.config))
	return p
}

func (p *player) play(in *input, frames []*pb.GatewayFrame) (Output, error) {
	now := time.UnixMilli(in.At)
	p.store.fails = in.StoreFails
	p.seen = ""
	switch in.Do {
	case "back_up":
		p.saved = recordsOf(&p.store)
		return p.Tick(now)
	case "restart_without_terms":
		p.dropTerms()
		p.Replica = must.Get(OpenReplica(&p.store, p.config))
		return p.Tick(now)
	case "open_copy":
		must.Get(0, p.store.Commit(&Batch{Deletes: [][2]string{{"", record.LastKey}}, Puts: p.saved}))
		p.config.Device, p.config.AdoptCopy = in.ID, true
		fallthrough
	case "restart":
		p.Replica = must.Get(OpenReplica(&p.store, p.config))
		return p.Tick(now)
	case "tick":
		return p.Tick(now)
	case "connected":
		return p.Connected(now)
	case "hello":
		return p.Hello(now)
	case "flush":
		return p.Flush(now, in.Confirm)
	case "mark_tag_read":
		return p.MarkTagRead(now, in.Timeline, in.Tag, in.Last)
	case "set_clock_offset":
		return p.SetClockOffset(now, time.Duration(in.Offset)*time.Millisecond)
	case "update_dialog":
		return p.UpdateDialog(now, in.Timeline, *in.Update)
	case "disconnected":
		return p.Disconnected(now)
	case "receive":
		return p.Receive(now, frames...)
	case "follow":
		return p.Follow(now, in.Timeline, in.Priority)
	case "load":
		return p.Load(now, in.Timeline, record.Span(in.First, in.Last))
	case "mark_read":
		return p.MarkRead(now, in.Timeline, in.Last)
	case "mark_main_read":
		return p.MarkMainRead(now, in.Timeline, in.Last)
	case "follow_thread", "leave_thread":
		return p.SetFollowing(now, in.Timeline, in.Last, in.Do == "follow_thread")
	case "block", "unblock":
		return p.SetBlocked(now, in.ID, in.Do == "block")
	case "mark_unread":
		return p.MarkUnread(now, in.Timeline, in.Last)
	case "clear":
		return p.Clear(now, in.Timeline)
	case "hide":
		return p.Hide(now, in.Timeline)
	case "evict":
		return p.Evict(now, in.Timeline)
	case "forget":
		return p.Forget(now, in.Timeline)
	case "window":
		w, fetch := p.window(in.Timeline, in.view())
		p.lastWindow = w
		if p.seen = describeWindow(w); in.Optimistic {
			p.seen += describeTexts(w)
		}
		if fetch != nil {
			return fetch(p.Replica, now)
		}
		return p.Tick(now)
	case "submit":
		return p.Submit(now, *in.Operation)
	case "retry":
		return p.Retry(now, in.Timeline, in.ID)
	case "discard":
		return p.Discard(now, in.Timeline, in.ID)
	}
	panic("no step does " + in.Do)
}

// dropTerms gives the store the format without Account.Terms and Timeline.TimerSeconds.
func (p *player) dropTerms() {
	records := recordsOf(&p.store)
	for key, value := range records {
		if key == record.AccountKey || strings.HasPrefix(key, record.TimelinePrefix) {
			var fields map[string]json.RawMessage
			must.Get(0, json.Unmarshal(value, &fields))
			delete(fields, "terms")
			delete(fields, "timer_seconds")
			records[key] = record.Encode(fields)
		}
	}
	must.Get(0, p.store.Commit(&Batch{Puts: records}))
}

func toJSON(m proto.Message) json.RawMessage {
	return must.Get(protojson.MarshalOptions{UseProtoNames: true}.Marshal(m))
}

func (p *player) outcomeOf(out Output, err error) outcome {
	o := outcome{Fails: err != nil}
	if err == nil {
		o.Window = p.seen
		if now := p.screen().String(); now != p.described {
			o.Shows, p.described = now, now
		}
	}
	if !out.Wake.IsZero() {
		o.Wake = out.Wake.UnixMilli()
	}
	for _, f := range out.Frames {
		o.Sent = append(o.Sent, toJSON(f))
	}
	for _, e := range out.Events {
		o.Events = append(o.Events, describeEvent(e))
	}
	for _, id := range out.Changed {
		if t := p.ledger.Timelines[id]; t != nil {
			o.State = append(o.State, describeTimeline(t.Timeline))
		} else {
			o.State = append(o.State, id+" forgotten")
		}
	}
	if out.BlocksChanged {
		o.State = append(o.State, "blocks ["+strings.Join(p.Blocks(), ",")+"]")
	}
	return o
}

func describeEvent(e Event) string {
	words := []any{e.Kind, e.Timeline}
	switch e.Kind {
	case Arrived:
		words = append(words, e.New.GetSeqId(), e.New.GetMessageId(), string(e.New.GetPayload()))
	case Revised:
		words = append(words, e.New.GetSeqId(), string(e.Old.GetPayload()), "to", string(e.New.GetPayload()))
	case Outbox, Removed:
		words = append(words, e.Operation.ID, e.Operation.State, e.Operation.SeqID, e.Operation.Reason)
		words = append(words, e.Operation.Detail)
	case Refused:
		words = append(words, e.Reason)
	case Joined, Changed:
		words = append(words, e.Role, e.To)
	case HistoryChanged, News, Left:
	default:
		words = append(words, e.From, e.To)
	}
	return strings.Join(strings.Fields(fmt.Sprintln(words...)), " ")
}

func describeTimeline(t Timeline) string {
	var intervals []string
	for _, i := range t.Intervals {
		intervals = append(intervals, fmt.Sprintf("%d-%d", i.First, i.Last))
	}
	return fmt.Sprintf("%s [%s] floor=%d complete=%d announced=%d read=%d delivered=%d unread=%d stale=%t doubt=%d",
		t.ID, strings.Join(intervals, ","), t.Floor, t.Complete, t.Announced, t.Read, t.Delivered, t.Unread, t.Stale,
		t.Doubt) + describeListing(t)
}

// describeListing leaves out what is zero.
func describeListing(t Timeline) (text string) {
	if t.Newest != nil {
		text += fmt.Sprintf(" newest=%d:%s", t.Newest.SeqId, t.Newest.Payload)
	}
	if title := t.Attributes["title"]; title != "" {
		text += " title=" + title
	}
	if t.Role != "" {
		text += " role=" + t.Role
	}
	if t.Left {
		text += " left"
	}
	if t.Hidden {
		text += " hidden"
	}
	if t.Muted {
		text += fmt.Sprint(" muted=", t.MutedUntilMillis)
	}
	if t.Pinned {
		text += " pinned"
	}
	if t.MarkedUnread {
		text += " marked"
	}
	for _, key := range slices.Sorted(maps.Keys(t.DialogAttributes)) {
		text += fmt.Sprintf(" %s:%.8s", key, t.DialogAttributes[key])
	}
	if t.UnreadMentions+t.NextMention > 0 {
		text += fmt.Sprintf(" mentions=%d:%d", t.UnreadMentions, t.NextMention)
	}
	if t.Expired > 0 {
		text += fmt.Sprint(" expired=", t.Expired)
	}
	if t.TimerSeconds != nil && *t.TimerSeconds > 0 {
		text += fmt.Sprint(" timer=", *t.TimerSeconds)
	}
	if t.NotificationLevel > tidemark.NotifyMentions {
		text += fmt.Sprint(" level=", t.NotificationLevel)
	}
	if t.CollapsedThreads {
		text += fmt.Sprintf(" threads=%d[%s]", t.UnreadReplies, describeThreads(t.UnreadThreads))
	}
	if t.Channel {
		text += " channel"
	}
	if t.QuietReactions {
		text += fmt.Sprintf(" quiet=%d[%s]", t.ReactionsPerUser, strings.Join(t.ReactionKeys, ","))
	}
	if t.NewestBlocked {
		text += " blocked"
	}
	if !t.Unsent.IsZero() || len(t.UnsentTags)+len(t.UnsentFollows) > 0 {
		text += " unsent"
	}
	return text
}

func describeThreads(threads []Thread) string {
	var all []string
	for _, th := range threads {
		all = append(all, fmt.Sprintf("%d:%d:%d", th.Root, th.Unread, th.UnreadMentions))
	}
	return strings.Join(all, ",")
}

func describeWindow(w Window) string {
	var seqs []string
	for _, m := range w.Messages {
		text, s := fmt.Sprint(m.SeqId), w.Summaries[m.SeqId]
		if record.IsExpired(m) {
			text += " expired"
		}
		for _, c := range s.Reactions {
			if text += fmt.Sprintf(" %s=%d", c.Key, c.Count); c.Own {
				text += "*"
			}
		}
		text += describeCount("replies", s.Replies)
		if s.Following {
			text += " following"
		}
		if slices.Contains(w.Blocked, m.SeqId) {
			text += " blocked"
		}
		seqs = append(seqs, text)
	}
	text := fmt.Sprintf("[%s] loading=%t older=%t", strings.Join(seqs, ","), w.Loading, w.Older)
	if w.Newer {
		text += " newer"
	}
	return text + describeCount("tagged", w.Tagged)
}

func describeText(m *pb.Message) string {
	if m.GetRevision().GetRedacted() {
		return "-"
	}
	return string(m.Payload)
}

func describeTexts(w Window) string {
	var texts, pending []string
	for _, m := range w.Messages {
		texts = append(texts, describeText(m))
	}
	for _, op := range w.Pending {
		pending = append(pending, op.ID)
	}
	return fmt.Sprintf(" texts=[%s] pending=[%s]", strings.Join(texts, ","), strings.Join(pending, ","))
}

func describeCount(name string, c tidemark.TagCount) string {
	if c.Count == 0 {
		return ""
	}
	return fmt.Sprintf(" %s=%d:%d:%d", name, c.Count, c.Unread, c.FirstUnread)
}

// plain returns a value as JSON has it, so that spaces do not count.
func plain(v any) (decoded any) {
	must.Get(0, json.Unmarshal(record.Encode(v), &decoded))
	return decoded
}

const scripts = "../testdata/device"

func TestConformance(t *testing.T) {
	files := must.Get(filepath.Glob(scripts + "/*.json"))
	if len(files) < len(allStories()) {
		t.Errorf("there are %d scripts of %d stories; run the tests with -update", len(files), len(allStories()))
	}
	for _, file := range files {
		if difference := firstDifference(file); difference != "" {
			t.Error(difference)
		}
	}
}

// firstDifference plays a script, and describes the first step with another outcome.
func firstDifference(file string) string {
	var s script
	must.Get(0, json.Unmarshal(must.Get(os.ReadFile(file)), &s))
	p := newPlayer(&s)
	for n, step := range s.Steps {
		frames := make([]*pb.GatewayFrame, len(step.Frames))
		for i, text := range step.Frames {
			frames[i] = &pb.GatewayFrame{}
			must.Get(0, protojson.Unmarshal(text, frames[i]))
		}
		if got := p.outcomeOf(p.play(&step.input, frames)); !reflect.DeepEqual(plain(got), plain(step.outcome)) {
			return fmt.Sprintf("%s, step %d:\ngot  %s\nwant %s",
				file, n, record.Encode(got), record.Encode(step.outcome))
		}
	}
	return ""
}
