package scenario

import (
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/jsonfile"
)

func checkers(v Verdict) (names []string) {
	for _, a := range v.Anomalies {
		names = append(names, a.Checker)
	}
	return slices.Compact(names)
}

func expect(t *testing.T, name string, v Verdict, want string) {
	t.Helper()
	if got := checkers(v); want == "" && len(got) > 0 || want != "" && !slices.Equal(got, []string{want}) {
		t.Errorf("%s: found %v, want %q", name, v.Anomalies, want)
	}
}

// inTurn makes a record of looks that follow each other, one in each second. They are at n1 unless they say so.
func inTurn(looks ...Look) *Record {
	for i := range looks {
		from := time.Duration(i) * time.Second
		looks[i].Span = Span{from, from + time.Millisecond}
		if looks[i].Node == "" {
			looks[i].Node = "n1"
		}
	}
	return &Record{Removal: &RemovalRecord{Looks: looks, Passes: []Pass{{User: "pass-1", Way: KeyRevoked, Mark: 9}}}}
}

func room(first, last tidemark.SeqID, texts ...Text) Look {
	return Look{First: first, Last: last, Texts: texts}
}

func TestRemovalsStayShown(t *testing.T) {
	original, edited, recall := Text{Seq: 2}, Text{Seq: 2, Revision: 1}, Text{Seq: 2, Revision: 2, Recalled: true}
	admitted, refused := Look{Pass: 1, Admitted: true}, Look{Pass: 1}
	for name, c := range map[string]struct {
		record *Record
		want   string
	}{
		"each step in order":   {inTurn(room(1, 2, original), room(1, 3, edited), room(1, 4, recall), room(5, 5)), ""},
		"an edit is undone":    {inTurn(room(1, 3, edited), room(1, 2, original)), TextReturned},
		"a recall is undone":   {inTurn(room(1, 4, recall), room(1, 3, edited)), TextReturned},
		"a trim is undone":     {inTurn(room(3, 4), room(1, 4, original)), TextReturned},
		"in the inbox":         {inTurn(room(3, 4), Look{Texts: []Text{original}}), TextReturned},
		"shown in the inbox":   {inTurn(Look{Texts: []Text{recall}}, room(1, 2, original)), TextReturned},
		"after an empty state": {inTurn(room(1, 4, recall), room(1, 1), room(1, 2, original)), TextReturned},
		"appends are lost":     {inTurn(room(1, 7, edited), room(1, 3, edited)), ""},
		"no text comes back":   {inTurn(room(3, 4), room(1, 4, recall)), ""},
		"another node is late": {inTurn(room(1, 4, recall), Look{Node: "n2", Texts: []Text{original}}), ""},

		"a pass is withdrawn":     {inTurn(admitted, room(1, 9), refused, refused), ""},
		"a pass comes back":       {inTurn(room(1, 9), refused, admitted), AccessReturned},
		"a pass is not known yet": {inTurn(room(1, 8), refused, admitted), ""},
		"another node admits":     {inTurn(room(1, 9), refused, Look{Node: "n2", Pass: 1, Admitted: true}), ""},
	} {
		expect(t, name, Check(c.record, nil), c.want)
	}
}

func TestOnlyALossOfSyncedDataExcusesAReturn(t *testing.T) {
	record := inTurn(room(3, 4), room(3, 4), room(3, 4), room(1, 2, Text{Seq: 2}))
	between := func(name string, from time.Duration) []history.Fault {
		return []history.Fault{{Name: name, From: from, To: from + 200*time.Millisecond}}
	}
	expect(t, "power", Check(record, between("power-all", 2500*time.Millisecond)), TextReturned)
	expect(t, "rolled back", Check(record, between("rolled-back", 2500*time.Millisecond)), "")
	expect(t, "rolled back before", Check(record, between("rolled-back", 500*time.Millisecond)), TextReturned)
}

func TestRemovalsAreCounted(t *testing.T) {
	alone := Look{Leaderless: true}
	record := inTurn(Look{Pass: 1, Admitted: true}, room(2, 9, Text{Seq: 3, Revision: 1}), Look{Pass: 1}, alone, alone)
	faults := []history.Fault{{Name: "kill-alone", From: 2500 * time.Millisecond, To: 3500 * time.Millisecond}}
	want := Counts{Removals: 2, Refusals: 1, Alone: 1, Passes: len(record.Removal.Passes), Crashes: 1}
	if got := Check(record, faults).Counts; got != want || got.Idle(Removal) {
		t.Errorf("counted %+v, want %+v", got, want)
	}
	if !Check(inTurn(room(1, 2, Text{Seq: 2})), nil).Counts.Idle(Removal) {
		t.Error("a run without a removal is not idle")
	}
	looks := record.Removal.Looks
	if !Check(inTurn(looks[:2]...), nil).Counts.Idle(Removal) {
		t.Error("a run with passes and without a refusal is not idle")
	}
	if !Check(inTurn(looks[:3]...), faults).Counts.Idle(Removal) {
		t.Error("a run in which no node has answered alone is not idle")
	}
}

func TestWhatAnEntryShows(t *testing.T) {
	text := tidemark.Draft{Payload: []byte("x")}
	for name, c := range map[string]struct {
		entry tidemark.Message
		want  Text
	}{
		"message":    {tidemark.Message{SeqID: 2, Draft: text}, Text{Seq: 2}},
		"reference":  {tidemark.Message{SeqID: 7, Draft: text, Source: &tidemark.Source{SeqID: 2}}, Text{Seq: 2}},
		"gone":       {tidemark.Message{SeqID: 7, Source: &tidemark.Source{SeqID: 2, Gone: true}}, Text{}},
		"edited":     {tidemark.Message{SeqID: 2, Draft: text, Revision: &tidemark.Revision{Number: 1}}, Text{2, 1, false}},
		"edit":       {tidemark.Message{SeqID: 3, Draft: text, Revises: &tidemark.Revises{SeqID: 2, Number: 1}}, Text{2, 1, false}},
		"superseded": {tidemark.Message{SeqID: 3, Revises: &tidemark.Revises{SeqID: 2, Number: 1}}, Text{}},
		"recalled":   {tidemark.Message{SeqID: 2, Revision: &tidemark.Revision{Number: 1, Redacted: true}}, Text{2, 1, true}},
	} {
		if got, ok := textOf(&c.entry); ok != (c.want != Text{}) || ok && got != c.want {
			t.Errorf("%s shows %+v (%v), want %+v", name, got, ok, c.want)
		}
	}
}

// lunch is a conversation with correct answers, from before and after its revisions.
func lunch() *TagRecord {
	r := &TagRecord{Finished: true, Writes: []TagWrite{
		{ID: "root", Sender: "ann", Tags: []string{"@bob"}, Seq: 1},
		{ID: "reply", Sender: "bob", Tags: []string{"@ann", "thread/1"}, Seq: 2},
		{ID: "like", Sender: "bob", Tags: []string{"react/1/like"}, Seq: 3},
		{ID: "again", Sender: "bob", Tags: []string{"react/1/like"}}, // its answer was lost
		{ID: "too", Sender: "ann", Tags: []string{"react/1/like"}, Seq: 5},
		{ID: "back", Sender: "ann", Tags: []string{"unreact/1/like"}, Seq: 6},
		{ID: "edit", Sender: "ann", Tags: []string{"@ann"}, Target: 1, Seq: 7},
		{ID: "recall", Sender: "bob", Target: 2, Redact: true, Seq: 8},
	}}
	for _, w := range r.Writes {
		r.Order = append(r.Order, w.ID)
	}
	r.Writes = append(r.Writes, TagWrite{ID: "lost", Sender: "ann", Tags: []string{"@ann"}})
	mentions := query.Range{Seq: 1, Limit: 2, Reader: "ann", Tags: &tidemark.TagOptions{Tags: []string{"@ann"}}}
	mainLine := newest(tagRoom, 3)
	mainLine.Tags = &tidemark.TagOptions{WithoutReplies: true, WithoutReactions: true}
	r.Pages = []TagPageSeen{
		{Range: mentions, Last: 6, Seqs: []tidemark.SeqID{2}},
		{Range: mainLine, Last: 8, Seqs: []tidemark.SeqID{7}, More: true},
		{Range: mentions, Last: 8, Seqs: []tidemark.SeqID{1}, Summaries: []tidemark.MessageSummary{
			{SeqID: 1, Reactions: []tidemark.ReactionCount{{Key: "like", Count: 1}}},
		}},
	}
	reply := tidemark.TagCount{Count: 1, Last: 2, Unread: 1, FirstUnread: 2}
	mention := reply
	mention.Tag = "@ann"
	r.Counts = []TagCountsSeen{{
		Query: TagQuery{Reader: "ann", Tags: []string{"@ann", "react/1/like"}, SeqIDs: []tidemark.SeqID{1, 2}},
		TagCounts: TagCounts{
			Last: 5, Counts: []tidemark.TagCount{mention, {Tag: "react/1/like", Count: 2, Last: 5}},
			Summaries: []tidemark.MessageSummary{
				{SeqID: 1, Replies: reply, Reactions: []tidemark.ReactionCount{{Key: "like", Count: 2, Own: true}}},
			},
		},
	}}
	return r
}

func TestTagsAgreeWithTheHistory(t *testing.T) {
	for name, c := range map[string]struct {
		change func(r *TagRecord)
		want   string
	}{
		"nothing":                    {func(*TagRecord) {}, ""},
		"a page ends early, says so": {func(r *TagRecord) { r.Pages[1].Seqs = nil }, ""},
		"a recall leaves its thread": {func(r *TagRecord) { r.Pages[1].Seqs = []tidemark.SeqID{2, 7, 8} }, TagPage},
		"a page misses a match":      {func(r *TagRecord) { r.Pages[0].Seqs = nil }, TagPage},
		"a page has a hole":          {func(r *TagRecord) { r.Pages[1].Seqs = []tidemark.SeqID{1} }, TagPage},
		"a page hides the rest":      {func(r *TagRecord) { r.Pages[1].More = false }, TagPage},
		"a recalled mention stays":   {func(r *TagRecord) { r.Pages[2].Seqs = []tidemark.SeqID{1, 2} }, TagPage},
		"a page has no summary":      {func(r *TagRecord) { r.Pages[2].Summaries = nil }, TagCount},
		"a count is off":             {func(r *TagRecord) { r.Counts[0].Counts[0].Count++ }, TagCount},
		"a mention is not unread":    {func(r *TagRecord) { r.Counts[0].Counts[0].Unread-- }, TagCount},
		"a user reacts twice":        {func(r *TagRecord) { r.Counts[0].Summaries[0].Reactions[0].Count++ }, TagCount},
		"counts of another state":    {func(r *TagRecord) { r.Counts[0].Last++ }, TagCount},
		"an append is lost":          {func(r *TagRecord) { r.Order[2] = "lost" }, TagHistory},
		"an entry is doubled":        {func(r *TagRecord) { r.Order = append(r.Order, "again") }, TagHistory},
		"an entry has vanished":      {func(r *TagRecord) { r.Pages[0].Last = 9 }, TagHistory},
	} {
		r := lunch()
		c.change(r)
		expect(t, name, Check(&Record{Tags: r}, nil), c.want)
	}
}

// eachSecond has message n appended at second n, by a cluster clock that is a day ahead.
func eachSecond(looks ...ExpiryLook) *LifetimeRecord {
	r := &LifetimeRecord{Looks: looks}
	for n := 1; n <= 10; n++ {
		at := time.Duration(n) * time.Second
		r.Sent = append(r.Sent, Sent{at, at + time.Millisecond, Appended{tidemark.SeqID(n), tidemark.Time(24*time.Hour + at)}})
	}
	return r
}

func TestMessagesExpireOnTime(t *testing.T) {
	const at = 4900 * time.Millisecond
	stepped := []history.Fault{{Name: "clock-one", From: time.Second, To: 2 * time.Second}}
	for name, c := range map[string]struct {
		record *LifetimeRecord
		faults []history.Fault
		want   string
	}{
		"on time":                  {eachSecond(ExpiryLook{To: at, Trimmed: 1, Withheld: 2}), nil, ""},
		"trimmed early":            {eachSecond(ExpiryLook{To: at, Trimmed: 3}), nil, ExpiredEarly},
		"withheld early":           {eachSecond(ExpiryLook{To: at, Withheld: 3}), nil, ExpiredEarly},
		"withheld by a bad clock":  {eachSecond(ExpiryLook{To: at, Withheld: 3}), stepped, ""},
		"dated by a bad clock":     {eachSecond(ExpiryLook{To: at, Withheld: 3}), []history.Fault{{Name: "clock-one", From: at + 1}}, ""},
		"trimmed by a bad clock":   {eachSecond(ExpiryLook{To: at, Trimmed: 3}), stepped, ExpiredEarly},
		"nothing dates the look":   {eachSecond(ExpiryLook{To: time.Minute, Trimmed: 10}), nil, ""},
		"all is gone":              {&LifetimeRecord{Left: []Left{{}}}, nil, ""},
		"never trimmed":            {&LifetimeRecord{Left: []Left{{Entries: 1}}}, nil, ExpiredLate},
		"still counted":            {&LifetimeRecord{Left: []Left{{Tagged: 1}}}, nil, ExpiredLate},
		"the trim waits for clock": {&LifetimeRecord{Left: []Left{{Entries: 1}}, SteppedClocks: true}, stepped, ""},
		"and text is shown":        {&LifetimeRecord{Left: []Left{{Entries: 1, Texts: 1}}, SteppedClocks: true}, stepped, ExpiredLate},
	} {
		expect(t, name, Check(&Record{Lifetime: c.record}, c.faults), c.want)
	}
}

func TestRecordIsJudgedAgainFromItsFile(t *testing.T) {
	record := inTurn(room(3, 4), room(1, 4, Text{Seq: 2}))
	record.Tags = lunch()
	record.Lifetime = eachSecond(ExpiryLook{To: time.Second, Trimmed: 1})
	path := filepath.Join(t.TempDir(), File)
	if err := jsonfile.Write(path, record); err != nil {
		t.Fatal(err)
	}
	if loaded, err := jsonfile.Read[Record](path); err != nil || !reflect.DeepEqual(loaded, record) {
		t.Errorf("loaded %+v (%v), want %+v", loaded, err, record)
	}
}
