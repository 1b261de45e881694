package participation

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/jsonfile"
)

const (
	chat = "party/1"
	// late is after all writes of the story.
	late = time.Minute
)

// during returns a time after the write with a SeqId has ended, and before the next begins.
func during(seq uint64) time.Duration { return time.Duration(seq)*time.Second + 700*time.Millisecond }

// story returns a record without an anomaly. Bob takes part from #3 to #7, and again from #11 on. The write with SeqId
// n has the id and text "wn", and takes the first half of second n. Nobody has learned that #3 and #7 took effect.
func story() *Record {
	r := &Record{}
	var ids []string
	for i, w := range []Write{
		{Kind: Join, Subject: "ann", Role: tidemark.Writer},
		{Kind: Append, Call: Call{User: "ann"}},
		{Kind: Join, Subject: "bob", Role: tidemark.Writer, Outcome: history.Unknown},
		{Kind: Append, Call: Call{User: "ann"}},
		{Kind: Append, Call: Call{User: "bob"}},
		{Kind: Edit, Call: Call{User: "ann"}, Target: 2},
		{Kind: Remove, Subject: "bob", Outcome: history.Unknown},
		{Kind: Edit, Call: Call{User: "ann"}, Target: 4},
		{Kind: Recall, Target: 5},
		{Kind: Append, Call: Call{User: "ann"}},
		{Kind: Join, Subject: "bob", Role: tidemark.Reader},
		{Kind: Append},
	} {
		w.ID = fmt.Sprint("w", i+1)
		w.Room = chat
		w.Began = time.Duration(i+1) * time.Second
		w.Ended = w.Began + time.Second/2
		if w.Outcome != history.Unknown {
			w.Outcome = history.OK
			w.Seq = uint64(i + 1)
		}
		r.Writes = append(r.Writes, w)
		ids = append(ids, w.ID)
	}
	r.Rooms = map[string]Log{chat: {IDs: ids, End: 12}}
	// This removal of Ann never took effect.
	r.Writes = append(r.Writes,
		Write{Call: Call{Room: chat}, ID: "lost", Kind: Remove, Subject: "ann", Outcome: history.Unknown})
	r.Subscriptions = []Subscription{
		{
			Call:    bob(during(3), during(7), true),
			Entries: []Entry{skip(3), live(3), live(4), live(5), {Seq: 6, At: during(6)}},
		},
		{Call: bob(during(8), during(8), true), After: 6},
		{Call: bob(during(11), 0, false), After: 6, Entries: []Entry{skip(11), live(11), live(12)}},
		{Call: Call{Room: chat, User: "ann"}, After: 11, Entries: []Entry{live(12)}},
		{Call: bob(during(3), 0, false), After: 2, Open: true, ByInbox: 5, Entries: []Entry{{Seq: 6, At: during(6)}}},
	}
	r.Writes[3].After = "w2"
	r.Writes[3].Echoed = true
	r.Marks = []Mark{{User: "bob", Confirmed: 2, Stored: 3, Reported: 4}}
	r.Signals = []Signal{{Sent: Call{Room: chat, User: "ann"}, Got: bob(during(3), during(5), false)}}
	r.Reads = []Read{
		{Call: bob(during(5), during(5), false), Limit: 2, Last: 5, Entries: []Entry{live(3), live(4)}},
		{Call: bob(late, late, false), Limit: 5, Newest: true, Last: 12, Entries: []Entry{live(11), live(12)}},
	}
	r.Inboxes = []Inbox{{User: "bob", Whole: true, Entries: []Delivery{
		event("joined writer 3"), reference(3, "w3"), reference(4, ""), reference(5, ""), event("removed"),
		reference(9, ""), event("joined reader 11"), reference(11, "w11"), reference(12, "w12"),
	}}}
	return r
}

func bob(began, ended time.Duration, denied bool) Call {
	return Call{Room: chat, User: "bob", Began: began, Ended: ended, Denied: denied}
}

// live is an entry that comes at once, with its own text.
func live(seq uint64) Entry { return Entry{Seq: seq, Text: fmt.Sprint("w", seq), At: during(seq)} }

func skip(seq uint64) Entry { return Entry{Seq: seq, Skip: true, At: during(seq)} }

func event(text string) Delivery { return Delivery{Room: chat, Event: text} }

func reference(seq uint64, text string) Delivery {
	return Delivery{Room: chat, Entry: Entry{Seq: seq, Text: text, At: late}}
}

func (r *Record) push(subscription int, e Entry) {
	r.Subscriptions[subscription].Entries = append(r.Subscriptions[subscription].Entries, e)
}

// extend adds a write after the end of the story, of which nobody has learned.
func (r *Record) extend(w Write) {
	w.ID = "w13"
	w.Room = chat
	w.Began = 13 * time.Second
	w.Outcome = history.Unknown
	r.Writes = append(r.Writes, w)
	r.Rooms[chat] = Log{IDs: append(r.Rooms[chat].IDs, w.ID), End: 12}
}

// variant changes the story, which must then have exactly one anomaly with a text, or none if that is empty.
type variant struct {
	name, want string
	change     func(*Record)
}

func try(t *testing.T, anomaly string, variants []variant) {
	for _, v := range variants {
		t.Run(v.name, func(t *testing.T) {
			r := story()
			v.change(r)
			found := Check(r)
			if v.want == "" && len(found) > 0 {
				t.Errorf("found %+v, want nothing", found)
			}
			if v.want != "" &&
				(len(found) != 1 || found[0].Checker != anomaly || !strings.Contains(found[0].Summary, v.want)) {
				t.Errorf("found %+v, want one %s with %q", found, anomaly, v.want)
			}
		})
	}
}

func TestNoFalseAlarms(t *testing.T) {
	try(t, "", []variant{
		{"the story", "", func(*Record) {}},
		{"a message from before the removal comes after it", "", func(r *Record) {
			r.Subscriptions[0].Entries[3].At = during(10)
		}},
		{"a denial while a join may be under way", "", func(r *Record) {
			r.Reads = append(r.Reads, Read{Call: bob(during(3), during(3), true)})
		}},
		{"a local read of an old state", "", func(r *Record) {
			r.Reads[0].Call = bob(late, late, false)
			r.Reads[0].Local = true
		}},
		{"a local denial", "", func(r *Record) {
			r.Reads = append(r.Reads, Read{Call: bob(late, late, true), Local: true})
		}},
		{"a removal after the end stops a device", "", func(r *Record) {
			r.extend(Write{Kind: Remove, Subject: "ann"})
			r.Subscriptions[3].Entries = nil
		}},
		{"an append after the end", "", func(r *Record) { r.extend(Write{Kind: Append}) }},
		{"a join with the history", "", func(r *Record) {
			r.extend(Write{Kind: Join, Subject: "bob", Role: tidemark.Reader, History: true})
			r.push(0, Entry{Seq: 7, Text: "w7", At: late})
		}},
	})
}

func TestLeaks(t *testing.T) {
	try(t, Leak, []variant{
		{"pushed after a removal", "got #7 by a subscription", func(r *Record) { r.push(0, live(7)) }},
		{"pushed from before a join", "got #2 by a subscription", func(r *Record) {
			r.Subscriptions[1].After = 1
			r.push(1, Entry{Seq: 2, At: late})
		}},
		{"pushed before a join with the history", "got #7 by a subscription", func(r *Record) {
			r.extend(Write{Kind: Join, Subject: "bob", Role: tidemark.Reader, History: true})
			r.push(0, live(7))
		}},
		{"the edit of a hidden message", "that #6 gave to #2", func(r *Record) {
			r.Subscriptions[0].Entries[4].Text = "w6"
		}},
		{"an old reference shows a later edit", "that #8 gave to #4", func(r *Record) {
			r.Inboxes[0].Entries[2].Text = "w8"
		}},
		{"the text of another message", `foreign text "w10"`, func(r *Record) { r.Reads[1].Entries[0].Text = "w10" }},
		{"delivered while away", "got #10 by its inbox", func(r *Record) {
			r.Inboxes[0].Entries = slices.Insert(r.Inboxes[0].Entries, 6, reference(10, "w10"))
		}},
		{"a signal while away", "got a signal", func(r *Record) { r.Signals[0].Got = bob(during(8), during(9), false) }},
		{"read while away", "at #10, and was no participant", func(r *Record) { r.Reads[0].Last = 10 }},
		{"read from an earlier participation", "has read #3, and saw the room from #11", func(r *Record) {
			r.Reads[1].Entries = []Entry{live(3)}
		}},
	})
}

func TestMisses(t *testing.T) {
	try(t, Miss, []variant{
		{"a gap", "got #5 after #3", func(r *Record) {
			r.Subscriptions[0].Entries = slices.Delete(r.Subscriptions[0].Entries, 2, 3)
		}},
		{"an open room leaves out what no inbox has", "got #11 after #5", func(r *Record) {
			r.Subscriptions[4].Entries = []Entry{live(11)}
		}},
		{"twice", "got #12 after #12", func(r *Record) { r.push(2, live(12)) }},
		{"a skip too far", "skip from #6 to #12", func(r *Record) {
			r.Subscriptions[2].Entries = []Entry{skip(12), live(12)}
		}},
		{"a device that stalls", "ann has stopped at #11", func(r *Record) { r.Subscriptions[3].Entries = nil }},
		{"a subscription is cut", "denied a subscription", func(r *Record) {
			r.Subscriptions[2].Call = bob(during(11), late, true)
		}},
		{"a read is denied", "denied a read", func(r *Record) { r.Reads[0].Denied = true }},
		{"an append is denied", "denied an append", func(r *Record) {
			r.Writes = append(r.Writes,
				Write{Call: bob(during(5), during(5), true), ID: "x", Kind: Append, Outcome: history.Fail})
		}},
		{"a stale read", "at #5 after #12", func(r *Record) { r.Reads[0].Call = bob(late, late, false) }},
		{"a page begins late", "has read [12], and not [11 12]", func(r *Record) {
			r.Reads[1].Entries = r.Reads[1].Entries[1:]
		}},
		{"the archive ends a page early", "", func(r *Record) {
			r.Reads[1].MayBeShort = true
			r.Reads[1].Entries = r.Reads[1].Entries[1:]
		}},
		{"a short page lacks the newest entry", "has read [11], and not [12]", func(r *Record) {
			r.Reads[1].MayBeShort = true
			r.Reads[1].Entries = r.Reads[1].Entries[:1]
		}},
		{"a short page is empty", "has read [], and not [12]", func(r *Record) {
			r.Reads[1].MayBeShort = true
			r.Reads[1].Entries = nil
		}},
		{"no text before the recall", "#5 by a subscription without", func(r *Record) {
			r.Subscriptions[0].Entries[3].Text = ""
		}},
		{"no text in the inbox", "#3 by its inbox without", func(r *Record) { r.Inboxes[0].Entries[1].Text = "" }},
		{"no recall after a removal", "where {seq:9", func(r *Record) {
			r.Inboxes[0].Entries = slices.Delete(r.Inboxes[0].Entries, 5, 6)
		}},
		{"a wrong event", "event:joined reader 11} is due", func(r *Record) {
			r.Inboxes[0].Entries[6].Event = "joined reader 12"
		}},
		{"an inbox ends early", "ends before {seq:12", func(r *Record) {
			r.Inboxes[0].Entries = r.Inboxes[0].Entries[:8]
		}},
		{"delivered twice", "after all that is due", func(r *Record) {
			r.Inboxes[0].Entries = append(r.Inboxes[0].Entries, reference(12, "w12"))
		}},
	})
}

func TestBadWrites(t *testing.T) {
	const forbidden = "who was not allowed to"
	try(t, BadWrite, []variant{
		{"after a removal", forbidden, func(r *Record) { r.Writes[9].User = "bob" }},
		{"by a reader", forbidden, func(r *Record) { r.Writes[11].User = "bob" }},
		{"a writer recalls for another", forbidden, func(r *Record) { r.Writes[8].User = "ann" }},
		{"a moderator recalls for another", "", func(r *Record) {
			r.Writes[0].Role = tidemark.Moderator
			r.Writes[8].User = "ann"
		}},
		{"a moderator edits for another", forbidden, func(r *Record) {
			r.Writes[0].Role = tidemark.Moderator
			r.extend(Write{Kind: Edit, Call: Call{User: "ann"}, Target: 12})
		}},
		{"an edit from before the join", forbidden, func(r *Record) {
			r.Writes[10].Role = tidemark.Writer
			r.Inboxes = nil
			r.extend(Write{Kind: Edit, Call: Call{User: "bob"}, Target: 5})
		}},
		{"acknowledged and lost", "acknowledged as #13", func(r *Record) {
			r.Writes[12].Outcome = history.OK
			r.Writes[12].Seq = 13
		}},
		{"failed and there", "has failed", func(r *Record) { r.Writes[6].Outcome = history.Fail }},
		{"a signal of a reader", forbidden, func(r *Record) {
			r.Signals[0] = Signal{Sent: bob(late, 0, false), Got: Call{Room: chat, User: "ann", Ended: late}}
		}},
		{"before its predecessor", "has overtaken w10", func(r *Record) { r.Writes[3].After = "w10" }},
		{"behind one that may be retried", "has overtaken lost", func(r *Record) {
			r.Writes[3].After = "lost"
			r.Writes[12].Reason = "OVERLOADED"
		}},
		{"behind one without an answer", "", func(r *Record) { r.Writes[3].After = "lost" }},
		{"by nobody", "nobody can have written", func(r *Record) { r.Rooms[chat].IDs[9] = "phantom" }},
	})
}

func TestBadMarks(t *testing.T) {
	try(t, BadMark, []variant{
		{"confirmed and lost", "mark is 1", func(r *Record) { r.Marks[0].Stored = 1 }},
		{"never reported", "mark is 5", func(r *Record) { r.Marks[0].Stored = 5 }},
	})
}

func TestSavedRecordIsTheSame(t *testing.T) {
	path := filepath.Join(t.TempDir(), File)
	if err := jsonfile.Write(path, story()); err != nil {
		t.Fatal(err)
	}
	if loaded, err := jsonfile.Read[Record](path); err != nil || !reflect.DeepEqual(loaded, story()) {
		t.Errorf("loaded %+v, %v", loaded, err)
	}
}

func TestRecordWithoutARemovalIsIdle(t *testing.T) {
	r := story()
	if counts := r.Counts(); !counts.Idle() {
		t.Errorf("%v is not idle", counts)
	}
	r.Writes[6].Outcome = history.OK
	if counts := r.Counts(); counts.Idle() {
		t.Errorf("%v is idle", counts)
	}
}
