package chats_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"tidemark/internal/exchange/chats"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/staging/stagingtest"
	"tidemark/internal/exchange/timetext"
)

// same compares with a text whose lines may continue after a backslash.
func same(t *testing.T, what, got, want string) {
	t.Helper()
	if want = strings.ReplaceAll(want[1:], "\\\n", ""); got != want {
		t.Errorf("%s:\n%swant\n%s", what, got, want)
	}
}

func says(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("got\n%.1000swant %q", got, want)
	}
}

func zipped(t testing.TB, files map[string]string) []byte {
	t.Helper()
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for name, content := range files {
		file, err := w.Create(name)
		if err == nil {
			_, err = file.Write([]byte(content))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return archive.Bytes()
}

// zipOf writes a zip file, and returns its path.
func zipOf(t *testing.T, files map[string]string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "export.zip")
	if err := os.WriteFile(path, zipped(t, files), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestSlack(t *testing.T) {
	const want = `
C01 is named general
C01 1709633730.000200 2024-03-05T10:15:30.0002Z U01 \
"@here Q&A in #general: 1 < 2, notes (https://example.org/?a=1&b=2), example.org" sender_name=Alice [@all] U01:👋 U02:👋
C01 1709633800.000300 2024-03-05T10:16:40.0003Z B01 "build 7 passed" sender_name=ci
C01 1709720000.000100 2024-03-06T10:13:20.0001Z U02 "here you are, @Alice" attachments=[{"name":"plan.pdf",\
"type":"application/pdf","size":1200,"url":"https://files.example.org/F01/plan.pdf"},\
{"title":"This file was deleted.","missing":"deleted"}] \
mentions=U01 reply_to=1709633730.000200 sender_name=bob in 1709633730.000200 [@U01]
C01 has U01
C01 has U02
D01 1709640000.000100 2024-03-05T12:00:00.0001Z U02 "grüß dich" sender_name=bob
D01 has U01
D01 has U02
1 files that Slack has deleted or hidden
1 files, of which the attribute attachments has the address
1 further fields of files
1 notices, such as joins and new topics
2 values of the field "channel.created"
1 values of the field "reply_count"
`
	same(t, "the directory", stagingtest.File(t, "testdata/slack", chats.ReadSlack), want)
	for _, top := range []string{"", "My export/"} {
		files := map[string]string{"__MACOSX/general/2024-03-05.json": "\x00"}
		names, _ := fs.Glob(os.DirFS("testdata/slack"), "*/*.json")
		for _, name := range append(names, "users.json", "channels.json", "dms.json") {
			files[top+name] = read(t, "slack/"+name)
		}
		same(t, "the zip file with "+top, stagingtest.File(t, zipOf(t, files), chats.ReadSlack), want)
	}
}

func TestBadSlack(t *testing.T) {
	const day = "general/2024-03-05.json"
	of := func(name, content string) string {
		files := map[string]string{"channels.json": `[{"id":"C01","name":"general"}]`, name: content}
		return stagingtest.File(t, zipOf(t, files), chats.ReadSlack)
	}
	says(t, of(day, "[\n{\"text\":5},\n{\"text\":\"a\"},\n{\"ts\":\"1709633730.1\"}]"),
		"bad line 2: text must be a string; it is a number\nbad line 3: ts is missing\nC01 is named general\nC01 17")
	says(t, of(day, "[\n{"), "error: "+day+": line 2: the file ends too early")
	says(t, of("other/2024-03-05.json", "[]"), "bad line 1: its folder is in none of channels.json")
	says(t, of("FC:F01:Plan/2024-03-05.json", "[]"), "1 days with comments on files")
	says(t, of("channels.json", "[]"), "it is no export of Slack")
	says(t, of(day, strings.Repeat(" ", staging.AnyInflationBytes+1)), "error: the zip file inflates to more than")
	says(t, stagingtest.File(t, "testdata/bulk.jsonl", chats.ReadSlack), "a zip file or a directory")
	file := `{"name":"` + strings.Repeat("n", 1500) + `","url_private":"u"}`
	says(t, of(day, fmt.Sprintf(`[{"ts":"1709633730.1","files":[%s,%[1]s,%[1]s]}]`, file)),
		"1 files whose address does not fit into the attributes\n2 files, of which")
}

func telegram(times timetext.Parser) stagingtest.Reader {
	return func(s *staging.Stage, in *staging.Input) error { return chats.ReadTelegram(s, in, times) }
}

func TestTelegram(t *testing.T) {
	same(t, "an account", stagingtest.File(t, "testdata/result.json", telegram(timetext.Parser{})), `
2 is named Bob
2 41 2024-03-05T10:15:30Z user2 "see these notes (https://example.org/)" sender_name=Bob
2 57 2024-03-05T10:16:30Z user2 "" attachments=[{"type":"image/jpeg","size":900,"path":"photos/photo_1.jpg",\
"export":"testdata/result.json"}] \
reply_to=41 sender_name=Bob
2 has user2
2 has user1
700 is named Hikers
700 2 2024-03-05T00:55:00Z user3 "rain\ngeo:1.5,2.5" forwarded_from=Weather
700 4 2024-03-05T00:56:40Z user1 "" attachments=[{"name":"map.gpx","type":"application/gpx+xml"}] sender_name=Alice
1 files that were not exported
1 files, of which the attribute attachments has the address
1 formats of texts
1 messages that Telegram could not export
1 notices, such as joins and new topics
1 reactions whose user the files do not name
1 values of the field "about"
1 values of the field "contacts"
1 groups and channels without participants, because Telegram exports none
`)
	const old = `{"type":"personal_chat","id":2,"messages":[
		{"id":5,"type":"message","date":"2020-01-29T11:41:46","from_id":1,"text":"hi"}]}`
	same(t, "one chat of an older version", stagingtest.Text(t, old, telegram(timetext.Parser{Zone: time.UTC})), `
2 5 2020-01-29T11:41:46Z user1 "hi"
2 has user1
2 has user2
`)
	for text, want := range map[string]string{
		old:                      `bad line 2: date is "2020-01-29T11:41:46": the zone is missing; give --time-zone`,
		old + old:                "a second document",
		"<!DOCTYPE html>":        "export in the format JSON",
		"":                       "the file is empty",
		`{"about":""}`:           "it has no member messages",
		`{"messages":[],"id":1}`: "the id of a chat must precede its messages",
		`{"chats":{"list":[` + old + "," + old + "]}}": "two chats have the id 2",
	} {
		says(t, stagingtest.Text(t, text, telegram(timetext.Parser{})), want)
	}
}

func TestMattermost(t *testing.T) {
	const want = `
@alice+bob 1709640000000-bob 2024-03-05T12:00:00Z bob "grüß dich"
@alice+bob has bob
@alice+bob has alice
acme/town-square is named Town Square
acme/town-square 1709633730000-alice 2024-03-05T10:15:30Z alice "**hello**" bob:👋
acme/town-square 1709633730000-alice-2 2024-03-05T10:15:30Z alice "in the same millisecond"
acme/town-square 1709720000000-bob 2024-03-06T10:13:20Z bob "late answer" \
attachments=[{"name":"plan.pdf","path":"data/20240306/plan.pdf"}] reply_to=1709633730000-alice in 1709633730000-alice
acme/town-square has alice moderator
acme/town-square has bob
1 files, of which the attribute attachments has the address
1 lines of the type "team"
1 memberships of deactivated users
1 notices, such as joins and new topics
1 values of the field "channel.type"
`
	same(t, "the lines", stagingtest.File(t, "testdata/bulk.jsonl", chats.ReadMattermost), want)
	archive := zipOf(t, map[string]string{"import.jsonl": read(t, "bulk.jsonl"), "data/plan.pdf": "%PDF"})
	same(t, "the zip file", stagingtest.File(t, archive, chats.ReadMattermost), want)
	const version = `{"type":"version","version":1}` + "\n"
	for text, want := range map[string]string{
		"":                               "it is no bulk export",
		`{"type":"post"}`:                "it is no bulk export",
		`{"type":"version","version":2}`: "only 1 is known",
		version + `{"type":"Post"}`:      `bad line 2: the type "Post" is unknown`,
		version + `{"type":"post"}`:      "bad line 2: post is missing",
		version + "{\n{}":                "bad line 2: ends too early: it is no whole JSON value\nbad line 3: type is",
		version + `{"type":"post","post":{"team":"t","create_at":1709633730000}}`: "team or channel is missing",
	} {
		says(t, stagingtest.Text(t, text, chats.ReadMattermost), want)
	}
}
