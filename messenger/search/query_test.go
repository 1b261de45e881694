package search

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

func TestWords(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.say("c",
		"Kernel panic after the upgrade", "no panic, the kernel is fine", "Café in der Straße", "明天去北京开会",
		"京北没有会", "用Ubuntu系统のｻｰﾊﾞｰ", "서울에서 만나요", "ПРИВЕТ 👍🏽 ❤️", "ＦＵＬＬ width", "ไปกรุงเทพกัน")
	s := w.open(w.options())
	for query, want := range map[string]string{
		"kernel PANIC": "c:2 c:1", `"kernel panic"`: "c:1", `"kernel pan`: "", "panic -fine": "c:1", "kern": "",
		`panic -"kernel panic"`: "c:2", "kernel nobody": "", "the -nobody -upgrade": "c:2", "cafe STRASSE": "c:3",
		"北京": "c:4", "京": "c:5 c:4", "北京　开会": "c:4", "北京会": "", "ubuntu": "c:6", "ubuntu系统": "c:6",
		"サーバー": "c:6", "サーハー": "", "서울": "c:7", "привет": "c:8", "👍": "c:8", "❤": "c:8", "full": "c:9",
		"กรุงเทพ": "c:10", "-the -京": "c:10 c:9 c:8 c:7 c:6 c:3",
		"KERN*": "c:2 c:1", "kernel*": "c:2 c:1", "ke*": "c:2 c:1", "no*": "c:2", "pan* -upg*": "c:2", "при*": "c:8",
		"zzz*": "", "kernel-pan*": "c:1",
	} {
		w.expect(s, words(query), want)
	}
}

func TestAWordThatRepeatsCostsLinearTime(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.say("c", strings.Repeat("a ", 30_000)+"b")
	s := w.open(w.options())
	w.expect(s, words(`"a a a a a a a b"`), "c:1")
	w.expect(s, words(`"a a b a"`), "")
}

// Decoding positions is what takes the time, and what allocates.
func TestAPhraseWithAPrefixCostsLinearTime(t *testing.T) {
	w := newWorld(t, 1, rpctest.Options{})
	sizes := []int{200, 2000}
	for _, n := range sizes {
		text := strings.Repeat(fmt.Sprintf("a%d ", n), n) + "z"
		for i := range n {
			text += fmt.Sprintf(" b%dx%d", n, i)
		}
		w.say("c", text)
	}
	s := w.open(w.options())
	var bytes []uint64
	for _, n := range sizes {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		w.expect(s, words(fmt.Sprintf(`"a%d b%dx*"`, n, n)), "")
		runtime.ReadMemStats(&after)
		bytes = append(bytes, after.TotalAlloc-before.TotalAlloc)
	}
	if bytes[1] > 15*bytes[0] {
		t.Errorf("%v words allocate %v bytes", sizes, bytes)
	}
	w.expect(s, words(`"a200 a200 z b2*"`), "c:1")
	w.expect(s, words(`"a2000 a20*"`), "c:2")
	w.expect(s, words(`"z a*"`), "")
	w.expect(s, words(`z -"b200x7 b200x8*"`), "c:2")
}

func TestAPhraseWithAPrefixFindsEachPlace(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.say("c", "a a a bx", "a x a a x a bx", "bx a a", "a a x a a by", "a bx a by")
	w.expect(w.open(w.options()), words(`"a a b*"`), "c:4 c:1")
}

func TestFields(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.say("a/1", "one")
	second := must(w.Append(w.ctx, client.Draft{
		Timeline: "a/10", Sender: "bob", Type: "image", Payload: []byte{0xff}, Attributes: map[string]string{"k": "v"},
	}))
	w.say("b/1", "one")
	s, at := w.open(w.options()), timestamppb.New(second.ServerTime)
	w.expect(s, &pb.SearchRequest{Prefix: "a/1"}, "a/10:1 a/1:1")
	w.expect(s, &pb.SearchRequest{Timeline: "a/1"}, "a/1:1")
	w.expect(s, &pb.SearchRequest{Sender: "bob"}, "a/10:1")
	w.expect(s, &pb.SearchRequest{Type: "text", Query: "one"}, "b/1:1 a/1:1")
	w.expect(s, &pb.SearchRequest{Attributes: map[string]string{"k": "v"}}, "a/10:1")
	w.expect(s, &pb.SearchRequest{Attributes: map[string]string{"kv": ""}}, "")
	w.expect(s, &pb.SearchRequest{Since: at}, "b/1:1 a/10:1")
	w.expect(s, &pb.SearchRequest{Until: at}, "a/1:1")
}

// Servers for parts of the timelines give together the pages of one server for all.
func TestPagesAndInstances(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	for i := range 4 {
		w.say(tidemark.TimelineID(fmt.Sprint("ab"[i%2:][:1], "/", i)), "fox", "a fox in a long line", "fox fox den", "dog")
	}
	open := func(prefix string) *Server {
		o := w.options()
		o.Prefix = prefix
		return w.open(o)
	}
	whole, a, b := open(""), open("a/"), open("b/")
	w.expect(a, &pb.SearchRequest{Query: "fox", Order: pb.SearchOrder_SEARCH_ORDER_SCORE, PageSize: 2},
		"a/2:1 a/0:1 a/2:3 a/0:3 a/2:2 a/0:2")
	for order := range pb.SearchOrder_name {
		want := names(pages(w.ctx, &pb.SearchRequest{Query: "fox", Order: pb.SearchOrder(order)}, whole))
		for size := uint32(1); size <= 13; size++ {
			got := pages(w.ctx, &pb.SearchRequest{Query: "fox", Order: pb.SearchOrder(order), PageSize: size}, a, b)
			if !slices.Equal(names(got), want) || len(got) != int((11+size)/size) || got[len(got)-1].GetTotal() != 12 {
				t.Errorf("order %d: %d pages of %d have %v, want %v", order, len(got), size, names(got), want)
			}
		}
	}
}

func TestSnippets(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("界", 100)
	for _, c := range []struct{ text, query, want string }{
		{"<b>Café</b> or cafe?", "cafe", "<b>[Café]</b> or [cafe]?"},
		{"a b c a", `"a b" "b c"`, "[a b c] a"},
		{"Kernels, a kern, no ker", "kern*", "[Kernels], a [kern], no ker"},
		{"去北京吧北", "北京", "去[北京]吧北"},
		{long + " fox " + long, "fox", "…" + long[:60] + " [fox] " + long[:174] + "…"},
		{long, "", long[:240] + "…"},
		{"", "", ""},
	} {
		got := ""
		for _, part := range snippet(c.text, must(parse(words(c.query))).wanted) {
			got += fmt.Sprintf(map[bool]string{true: "[%s]", false: "%s"}[part.Match], part.Text)
		}
		if got != c.want {
			t.Errorf("%q in %q is shown as %q, want %q", c.query, c.text, got, c.want)
		}
	}
}

func TestErrorsNameFieldAndLimit(t *testing.T) {
	t.Parallel()
	many := map[string]string{}
	for i := range 17 {
		many[fmt.Sprint(i)] = ""
	}
	for want, r := range map[string]*pb.SearchRequest{
		"query: has 1025 bytes; limit is 1024": words(strings.Repeat("a", 1025)),
		"query: has 65 words; limit is 64":     words(strings.Repeat("界", 65)),
		"query: must have at most 2 words":     words("abc* abd* -abe*"),
		"query: must have a word":              words("?!"),
		"sender: has 256 bytes; limit is 255":  {Sender: strings.Repeat("a", 256)},
		"attributes: has 17 keys; limit is 16": {Attributes: many},
		"page_size: is 101; limit is 100":      {PageSize: 101},
		"page_token: is not":                   {PageToken: "abc"},
		"order: must be":                       {Order: 9},
		"timelines: must not be set":           {Timelines: true, Type: "text"},
		"until: must be between":               {Until: &timestamppb.Timestamp{Seconds: 1 << 36}},
		"prefix: must not contain":             {Prefix: "a\x00"},
	} {
		_, err := parse(r)
		invalid, ok := errors.AsType[*tidemark.InvalidError](err)
		if !ok || !strings.HasPrefix(invalid.Field+": "+invalid.Rule, want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
