package rows_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"tidemark/internal/exchange"
	"tidemark/internal/exchange/rows"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/staging/stagingtest"
)

func csv(t *testing.T, text string, o rows.Options) string {
	t.Helper()
	return stagingtest.Text(t, text, func(s *staging.Stage, in *staging.Input) error { return rows.ReadCSV(s, in, &o) })
}

// In these tests T stands for a time.
var timed = strings.NewReplacer("T", "1709633730")

const sent = " 2024-03-05T10:15:30Z "

func TestSpellingsOfOneTable(t *testing.T) {
	const want = "7 1" + sent + `al "a,b;c\t\"d\"\r\ne\\"` + "\n7 2" + sent + ` ""` + "\n"
	const body, quoted = "a,b;c\t\"d\"\r\ne\\", "\"a,b;c\t\"\"d\"\"\r\ne\\\""
	const header, rest = "id,room,sender,body,ts", "1,7,al," + quoted + ",T\n2,7,,,T\n"
	const tabs = "id\troom\tsender\tbody\tts\n"
	for name, text := range map[string]string{
		"PostgreSQL's CSV": header + "\n" + rest,
		"no last line end": header + "\n" + strings.TrimSpace(rest),
		"a workbook": "\ufeffsep=;\r\nAll messages;;\r\n;;\r\nID;Room ID;Sender;Body;Created At;\r\n" +
			"1;7;al;" + quoted + ";T;\r\n;;;;;\r\n\r\n2;7;;;T;\r\n",
		"CR":          header + "\r1,7,al," + quoted + ",T\r2,7,,,T\r",
		"CR twice":    header + "\r\r\n1,7,al," + quoted + ",T\r\r\n2,7,,,T\r\r\n",
		"spaces":      "id, room, sender, body, ts\n1, 7 , al, " + quoted + " , T\n2, 7, NULL, , T\n",
		"bars":        "ts|id|room|sender|body\nT|1|7|al|" + quoted + "\r\nT|2|7||\r\n",
		"apostrophes": "'id','room','sender','body','ts'\n1,7,'al','" + body + "',T\n2,7,'','',T\n",
		"TSV":         tabs + "1\t7\tal\t" + quoted + "\tT\n2\t7\t\t\tT\n",
		"COPY's text": tabs + "1\t7\tal\t" + `a,b;c\t"d"\r\ne\\` + "\tT\n2\t7\t\\N\t\\N\tT\n",
		"OUTFILE":     tabs + "1\t7\tal\ta,b;c\\\t\"d\"\r\\\ne\\\\\tT\n2\t7\t\\N\t\\N\tT\n",
		"ENCLOSED BY": header + "\n1,7,\"al\",\"a,b;c\t\\\"d\\\"\r\\\ne\\\\\",T\n2,7,\\N,\\N,T\n",
	} {
		if got := csv(t, timed.Replace(text), rows.Options{}); got != want {
			t.Errorf("%s:\n%swant\n%s", name, got, want)
		}
	}
	if got := csv(t, timed.Replace(rest), rows.Options{Columns: strings.Split(header, ",")}); got != want {
		t.Errorf("without a header:\n%s", got)
	}
}

func TestCausesAreNamed(t *testing.T) {
	const header, tabs = "id,room,body,ts\n", "id\troom\tbody\tts\n"
	for text, want := range map[string]string{
		"":                              "the file is empty",
		"1,7,hi,T\n":                    "name its columns with --columns",
		"id,group,body,ts\n":            "give --map timeline=COLUMN",
		"id,room,note,ts\n":             "give --map body=COLUMN",
		"id,room,body\n":                "give --map time=COLUMN",
		"id,room,text,message,ts\n":     `both "text" and "message" may be the body; choose with --map body=text`,
		header + "1,7,a,b,T\n":          "bad line 2: has 5 fields, and the file has 4 columns",
		header + "1,7,\"a\nb\",T\n2\n":  "bad line 4: has 1 fields",
		header + "1,,a,T\n":             "bad line 2: timeline must not be empty",
		header + "1,_7,a,T\n":           `must not begin with "_"`,
		header + ",7,a,T\n":             "bad line 2: message_id must not be empty",
		header + "1.2E+17,7,a,T\n":      "a spreadsheet has rounded it",
		header + "1,7,gr\xfc\xdf,T\n":   "is not UTF-8",
		header + "1,7,a,2024-03-05\n":   `ts is "2024-03-05": the zone is missing; give --time-zone`,
		header + "1,7,a,9000000000\n":   "lies in the future",
		header + "1,7,a,\n":             "bad line 2: has no time to keep",
		header + "1,7,a,T\n1,7,b,T\n":   `bad line 3: message_id "1" is that of another message of 7, on line 2`,
		header + "1,7,\"a,T\n2,7,b,T\n": "is not closed; if quotes are text in this file, give --quoting\n7 2",
		header + "1,7,\"a\"b,T\n":       "bad line 2: text follows a closing quote",
		header + "1,7.0,a,T\n":          `1 values of timeline that end in ".0"`,
		header + "1,7 ,a,T\n":           "1 values of timeline that begin or end with a space",
		header + "1,7,NULL,T\n":         "1 bodies that read NULL, which is taken as text",
		header + "1,7,a,T\n" + header:   "1 repeats of the header",
		tabs + "1\t7\tC:\\new\tT\n":     "line 2: a backslash may begin an escape or be text; give --quoting",
		tabs + "1\t7\t\"a\"\tT\n":       "line 2: a field begins with a quote",
		tabs + "1\t7\t\"a\" b\\w\tT\n":  `"\"a\" b\\w"`,
		header + "1,7,C:\\new,T\n":      `"C:\\new"`,

		tabs + "1\t7\t" + strings.Repeat(`\\`, 8) + "\tT\n":          "1 files read as --quoting text",
		"id\troom\tts\tsender\tbody\n1\t7\tT\t\\N\ta\\\\\r\n":        `"a\\\r"`,
		header + "1,7," + strings.Repeat("x", 256<<10+1) + ",T\n":    "bad line 2: payload has 262145 bytes",
		header + "1,7," + strings.Repeat("x", exchange.MaxLineBytes): "error: line 2: is longer than 4194304 bytes",
	} {
		if got := csv(t, timed.Replace(text), rows.Options{NeedsTime: true}); !strings.Contains(got, want) {
			t.Errorf("%.80q:\n%swant\n%s", text, got, want)
		}
	}
}

func mapOf(t *testing.T, text string) map[string]string {
	t.Helper()
	m, err := rows.ParseMap(strings.Split(text, ","))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestMap(t *testing.T) {
	text := "Nr,Raum,Text,Day,Clock,Lang,IP\n1,7,hi,2024-03-05,10:15:30Z,de,x\n"
	o := rows.Options{Map: mapOf(t, "message_id=nr,timeline=raum,time=day+clock,attributes.lang=Lang,sender=")}
	if got := csv(t, text, o); got != "7 1"+sent+` "hi" lang=de`+"\n1 values of the column \"IP\"\n" {
		t.Errorf("messages:\n%s", got)
	}
	o.Map = mapOf(t, "participant=user_id")
	if got := csv(t, "room,user_id,role\n7,al,Moderator\n7,bo,\n7,bo,\n", o); got != "7 has al moderator\n7 has bo\n" {
		t.Errorf("members:\n%s", got)
	}
	o.Map = mapOf(t, "message_id=event_id,body=content.body,time=origin_server_ts,sender=")
	objects := func(s *staging.Stage, in *staging.Input) error { return rows.ReadObjects(s, in, &o) }
	text = `{"event_id":"a","room_id":7,"origin_server_ts":1709633730000,"content":{"body":"hi"},"x":[1]}
		{"event_id":"b","room_id":7,"origin_server_ts":1709633730000}`
	want := "7 a" + sent + ` "hi"` + "\n7 b" + sent + ` ""` + "\n1 values of the column \"x\"\n"
	if got := stagingtest.Text(t, text, objects); got != want {
		t.Errorf("objects:\n%s", got)
	}
	o.Map["body"] = "contnet.body"
	if got := stagingtest.Text(t, text, objects); !strings.Contains(got, "no object has such a member") {
		t.Errorf("a misspelled member:\n%s", got)
	}
}

// Two equal rows without ids are two messages. Rows without a time stay where they are, and numeric ids order the
// messages of one second.
func TestOrderAndIDs(t *testing.T) {
	got := csv(t, timed.Replace("room,body,ts\n7,ok,T\n7,ok,T\n"), rows.Options{})
	if lines := strings.Split(got, "\n"); strings.Fields(lines[1])[1] != strings.Fields(lines[0])[1]+"-2" {
		t.Errorf("without ids:\n%s", got)
	}
	text := "id,room,body,ts\n10,7,,T\n9,7,,T\n1,7,,\n5,8,,T\n2,7,,T.5\n3,7,,\n9,7,,T\n"
	var order []string
	for line := range strings.Lines(csv(t, timed.Replace(text), rows.Options{})) {
		order = append(order, strings.Join(strings.Fields(line)[:2], " "))
	}
	if got := strings.Join(order, ","); got != "7 1,7 9,7 10,7 2,7 3,8 5,1 repeats,2 messages" {
		t.Errorf("got %s", got)
	}
}

// Whatever the bodies are, a file in any style is read right, or refused with the flag that decides. With the flag it
// is always read right.
func TestNoStyleIsMisread(t *testing.T) {
	backslashes := strings.NewReplacer(`\`, `\\`, "\t", `\t`, "\n", `\n`, "\r", `\r`)
	enclosed := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", "\\\n")
	quoted := func(body string) string {
		if !strings.ContainsAny(body, "\t,\"\r\n") {
			return body
		}
		return `"` + strings.ReplaceAll(body, `"`, `""`) + `"`
	}
	pieces := []string{"a", "n", " ", "word ", `"`, `\`, ",", "\t", "\n", "\r\n"}
	rng := rand.New(rand.NewPCG(3, 4))
	for _, style := range []struct {
		quoting, separator string
		write              func(string) string
	}{
		{"csv", ",", quoted}, {"csv", "\t", quoted}, {"text", "\t", backslashes.Replace},
		{"mysql", ",", func(body string) string { return `"` + enclosed.Replace(body) + `"` }},
	} {
		for range 60 {
			text, want := strings.Join([]string{"id", "room", "body", "ts\n"}, style.separator), ""
			for id := range 1 + rng.IntN(4) {
				body := ""
				for range rng.IntN(6) {
					body += pieces[rng.IntN(len(pieces))]
				}
				text += strings.Join([]string{fmt.Sprint(id), "7", style.write(body), "1709633730\n"}, style.separator)
				want += fmt.Sprintf("7 %d%s %q\n", id, sent, body)
			}
			if got := csv(t, text, rows.Options{}); got != want && !strings.Contains(got, "give --quoting") {
				t.Errorf("%s %q:\n%swant\n%s", style.quoting, text, got, want)
			}
			if got := csv(t, text, rows.Options{Quoting: style.quoting}); got != want {
				t.Errorf("with --quoting %s, %q:\n%swant\n%s", style.quoting, text, got, want)
			}
		}
	}
}

// A row may lie across the end of the window.
func TestLargeFile(t *testing.T) {
	body := strings.Repeat("x\"\n", 50_000)
	text, want := "id,room,body,ts\r\n", ""
	for id := range 30 {
		text += fmt.Sprintf("%d,7,\"%s\",1709633730\r\n", id, strings.ReplaceAll(body, `"`, `""`))
		want += fmt.Sprintf("7 %d%s %q\n", id, sent, body)
	}
	if got := csv(t, text+"x\r\n", rows.Options{}); !strings.HasPrefix(got, "bad line 1500032: ") ||
		!strings.HasSuffix(got, want) {
		t.Errorf("got %.200s", got)
	}
}
