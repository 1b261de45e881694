package search

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/reasons"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

// indexOf returns a server without a cluster. Each message is in a timeline of its own, which is named by its number.
func indexOf(t *testing.T, messages ...client.Draft) *Server {
	s := &Server{now: time.Now, index: newIndex(t.TempDir()), cluster: &cluster{}, queries: newQueryPool(), timeout: patience}
	s.progress.Store(&progress{})
	s.metrics = newMetrics(s)
	check(s.index.open())
	t.Cleanup(func() { check(s.index.close()) })
	b := s.index.newBatch()
	for i, m := range messages {
		m.Timeline = tidemark.TimelineID(fmt.Sprint(i))
		b.putMessage(&client.Message{Draft: m, SeqID: 1})
	}
	check(b.write(nil))
	return s
}

type textCase struct{ text, query string }

// expectFound checks whether each query finds its text. A hit must also mark something.
func expectFound(t *testing.T, want bool, cases []textCase) {
	t.Helper()
	messages := make([]client.Draft, len(cases))
	for i, c := range cases {
		messages[i].Payload = []byte(c.text)
	}
	s := indexOf(t, messages...)
	for i, c := range cases {
		answer, err := s.search(t.Context(), &pb.SearchRequest{Query: c.query, Timeline: fmt.Sprint(i)})
		if found := len(answer.GetHits()) > 0; err != nil || found != want {
			t.Errorf("%q finds %q: %v, %v", c.query, c.text, found, err)
		} else if found && c.text != c.query &&
			!slices.ContainsFunc(answer.GetHits()[0].GetSnippet(), (*pb.SnippetPart).GetMatch) {
			t.Errorf("%q marks nothing in %q", c.query, c.text)
		}
	}
}

func TestSpellingsOfOneWord(t *testing.T) {
	t.Parallel()
	var cases []textCase
	for _, spellings := range []string{
		"Işık ışık ISIK", "İstanbul istanbul", "Łódź lodz", "Søren soren", "Đà da", "Ærø aero", "cœur coeur",
		"Þór thor", "STRAẞE strasse", "Donau\u00addampf donaudampf", "𝐛𝐨𝐥𝐝 ʙᴏʟᴅ bold",
		"ещё ЕЩЕ", "за́мок замок", "ґанок ганок", "пʼять п'ять п’ять", "oʻzbek o'zbek o‘zbek",
		"Οδός ΟΔΟΣ οδος", "ᾠδή ωδη", "ინგლისი ᲘᲜᲒᲚᲘᲡᲘ", "ինչո՞ւ ԻՆՉՈՒ", "ᏣᎳᎩ ꮳꮃꭹ",
		"أحمد احمد", "شكراً شكرا", "جمـــيل جميل", "علی علي على", "کتاب كِتاب", "مدرسة مدرسه", "ٱلله الله",
		"ﻣﺮﺣﺒﺎ مرحبا", "שָׁלוֹם שלום", "ש\u200fלום שלום", "ܫܠܵܡܵܐ ܫܠܡܐ", "२०२६ ۲۰۲۶ ٢٠٢٦ ๒๐๒๖ ２０２６ 2026",
		"ज़रूर जरूर", "हूँ हूं", "അവൻ അവന്\u200d", "ශ්\u200dරී ශ්රී", "20℃ 20°C", "Ⅷ viii", "€5 5€", "❤️ ❤",
		"𞤀𞤣𞤤𞤢\U0001e944𞤥 𞤢𞤣𞤤𞤢𞤥", "ߒߞߏ\u07eb ߒߞߏ", "װאָס וואס", "don't don’t dont", "col·lecció colleccio",
		"น\u0e49\u0e33 น\u0e49\u0e4d\u0e32 น\u0e4d\u0e49\u0e32", "ນ\u0ec9\u0eb3 ນ\u0ecd\u0ec9\u0eb2",
	} {
		for _, text := range strings.Fields(spellings) {
			for _, query := range strings.Fields(spellings) {
				cases = append(cases, textCase{"a " + text + " b", query})
			}
		}
	}
	expectFound(t, true, cases)
}

func TestWordsThatDiffer(t *testing.T) {
	t.Parallel()
	var cases []textCase
	for _, pair := range []string{
		"काम कम", "दिन दीन", "कुल कल", "পাতা পিতা", "பல் பால்", "ਦਿਲ ਦਾਲ", "ข้าว ข่าว", "ດີ ດູ", "ကို ကူ", "ངོ ངུ",
		"ކަޅު ކުޅި", "かき かぎ", "мой мои", "นำ นา", "C++ C#", "1️⃣ 2️⃣", "$5 €5", "🇸🇪 🇪🇸🇪🇪🇩🇪",
		"🏴\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f " +
			"🏴\U000e0067\U000e0062\U000e0077\U000e006c\U000e0073\U000e007f",
	} {
		one, other, _ := strings.Cut(pair, " ")
		cases = append(cases, textCase{one, other}, textCase{other, one})
	}
	expectFound(t, false, cases)
}

func TestQueriesAsPeopleTypeThem(t *testing.T) {
	t.Parallel()
	expectFound(t, true, []textCase{
		{"run ls -la there", "ls -la"}, {"git push --force", "push —force"}, {"use `rm -rf`", "rm -rf"},
		{"a kernel panic", "“kernel panic”"}, {"don’t", "dont"}, {"می\u200cخواهم", "میخواهم"},
		{"می\u200cخواهم", "می خواهم"}, {"I like C++17", "c++"}, {"I like C++", "c"}, {"x=>y", "=>"},
		{"fine :-)", ":-)"}, {"(up 5%)", "%"}, {"it costs 5 €", "€"}, {"a≠b", "≠"}, {"look ‼️", "‼"},
		{"tired 🫩", "🫩"}, {"🇪🇸🇪🇪", "🇪🇪"}, {"1️⃣2️⃣", "2️⃣"}, {"1️⃣#️⃣", "#️⃣"}, {"photo", "photo\ufffc"},
		{"get_user_name", "get_user_na*"}, {"PLT-3699", "PLT-36*"}, {"kernel panic", `"kernel pan*"`},
		{"kernel panic", `"kernel p"*`}, {"kernel", "k*"}, {"שלומך", "שלום*"}, {"x ab x ac", `"x ac*"`},
		{"*one* *two* and *three*", "*one* *two* *three*"}, {"ㄅㄆㄇ", "ㄆ"},
	})
	expectFound(t, false, []textCase{
		{"ls la", "ls -la"}, {"a kernel-panic", "a -panic"}, {"nothing", "--force"}, {"nothing", "->next"},
		{"panic, kernel", "„kernel panic“"}, {"a kernel panic", "a -«kernel panic»"}, {"plan C", "C++"},
		{"get_user_id name", "get_user_na*"}, {"a kernel panic", `a -"kernel pa*"`}, {"5 cats", "$5"},
		{"no, I don't", `no -"I don't"`},
	})
}

// Any text finds itself, whatever it has of the syntax of queries.
func TestPastedText(t *testing.T) {
	t.Parallel()
	pieces := strings.Split(`a|bc|É|7|北|น้|кот|كِ|कि| | | |-|-|--|—|"|“|»|'|’|+|#|$|≠|=>|:)|.|\|\n|{|😀|🇸🇪|#️⃣|½|`+
		"\u200c|\u200d|\u0301|\u00a0|\n|ـ", "|")
	dice := rand.New(rand.NewPCG(3, 4))
	var cases []textCase
	for range 2000 {
		text := []string{"x ", "x"}[dice.IntN(2)]
		for range 1 + dice.IntN(12) {
			text += pieces[dice.IntN(len(pieces))]
		}
		text += []string{"", "", "*"}[dice.IntN(3)]
		cases = append(cases, textCase{text, text})
	}
	expectFound(t, true, cases)
}

func TestStringsOfJSON(t *testing.T) {
	t.Parallel()
	wrapped := string(must(json.Marshal(map[string]string{"body": `{"text":"caf\u00e9\nopen"}`})))
	expectFound(t, true, []textCase{
		{`{"text":"\u5317\u4EAC"}`, "北京"}, {`["\ud83d\ude00"]`, "😀"}, {`"a\tsecond"`, "second"},
		{`{"a":{"b":["\u003cdiv\u003e"]}}`, "div"}, {wrapped, `"café open"`}, {`{"caf\u00e9":12345}`, "cafe 12345"},
		{"\ufeff{\"a\":\"x\\ny\"}\n{\"a\":\"b\\nc\"}\n", "y c"}, {`{"path":"C:\\new"}`, "new"},
		{`{"text":"one\ntwo \u5317"}`, `"text":"one\ntwo \u5317"`}, {`in C:\new`, `C:\new`}, {`{"cut":"C:\new`, "new"},
		{`{"a":"caf\u00e9","b":NaN}`, "café"}, {"{\"a\":\"caf\\u00e9\nraw\"}", "café"}, {wrapped, wrapped},
		{`12:00 sent {"a":"caf\u00e9"} in 3 ms`, "café"}, {`{"a":1} opens "C:\new"`, "new"},
		{`C:\new {"a":"\u5317"}`, `C:\new {"a":"\u5317"}`},
	})
	expectFound(t, false, []textCase{{`{"text":"a\nb"}`, "nb"}, {`{"text":"\u5317"}`, "u5317"}})
}

func TestASenderIncludesItsDevices(t *testing.T) {
	t.Parallel()
	s := indexOf(t, []client.Draft{{Sender: "al"}, {Sender: "al#phone"}, {Sender: "alice#pc"}}...)
	w := &world{t: t, ctx: t.Context()}
	w.expect(s, &pb.SearchRequest{Sender: "al"}, "1:1 0:1")
	w.expect(s, &pb.SearchRequest{Sender: "al#phone"}, "1:1")
}

func TestIndexOfAnotherAnalyzerIsRebuilt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.say("c", "one")
	o := w.options()
	for _, age := range []func(*progress){func(p *progress) { p.Format = 2 }, func(p *progress) { p.Unicode = "9" }} {
		s := w.open(o)
		old, b := *s.progress.Load(), s.index.newBatch()
		age(&old)
		b.remove("c", 1)
		check(b.write(&old))
		check(s.Close())
		s = w.open(o)
		w.expect(s, words("one"), "c:1")
		check(s.Close())
	}
}

// The cost of a snippet does not grow with the text after its first match. AllocsPerRun forbids t.Parallel.
func TestSnippetOfALargeText(t *testing.T) {
	text, phrases := strings.Repeat("Ab ", 80_000), [][]string{{"ab", "ab"}}
	if allocations := testing.AllocsPerRun(1, func() { snippet(text, phrases) }); allocations > 2000 {
		t.Errorf("a snippet takes %v allocations", allocations)
	}
}

func TestATimeoutSaysWhatToDo(t *testing.T) {
	t.Parallel()
	s := indexOf(t, client.Draft{Payload: []byte("one")})
	ctx, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	_, err := s.search(ctx, words("one"))
	told := reasons.StatusOf(err, nil)
	if told.Code() != codes.DeadlineExceeded || !strings.Contains(told.Message(), "add") {
		t.Errorf("the caller gets %v", told)
	}
}
