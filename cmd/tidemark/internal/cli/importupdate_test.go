package cli

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"tidemark/cmd/tidemark/internal/exit"
)

// importOfRows returns the command for rows such as "1,ann,hello" of the room a. The id is also the second.
func importOfRows(s *shell, rows ...string) string {
	table := "id,sender,text,room,ts\n"
	for _, row := range rows {
		table += row + ",a,170963370" + row[:1] + "\n"
	}
	return "import --from csv --keep-times " + s.file(table)
}

// importOfSlack returns the command for the channel C1. T in a message begins a time.
func importOfSlack(s *shell, members string, messages ...string) string {
	dir := s.t.TempDir()
	day := strings.ReplaceAll(strings.Join(messages, ","), "T", "170963370")
	err := os.CopyFS(dir, fstest.MapFS{
		"users.json":        {Data: []byte(`[{"id":"U1","name":"ann"},{"id":"U2","name":"bob"}]`)},
		"channels.json":     {Data: []byte(`[{"id":"C1","name":"c","members":[` + members + `]}]`)},
		"c/2024-03-05.json": {Data: []byte("[" + day + "]")},
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return "import --from slack --keep-times " + dir
}

func TestImportUpdateFollowsATable(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet(importOfRows(s, "0,ann,ancient", "1,ann,typo", "2,ann,regretted", "4,ann,kept"))
	s.quiet("import --from csv " + s.file("room,participant\na,bob\n"))
	second := importOfRows(s, "1,ann,fixed", "3,ann,late", "4,ann,kept", "5,ann,new")
	s.want(exit.OK, second+" --update", `lack message "2" of a; --prune`, "source has changed them: 1")
	s.quiet("read a", "fixed", "regretted", "late", "2024-03-05T10:15:05")
	s.quiet(second+" --update --prune", "4 of them there before", "source has deleted them: 1")
	s.quiet("read a -o jsonl", `"tidemark.import.revision-5"`)
	s.lacks("read a", "typo", "regretted")
	s.lacks(second+" --update --prune", "source has")
	s.quiet(second, "4 of them there before")

	// What happens in the cluster stays, and stays unread.
	s.quiet("append a live --fan-out")
	s.quiet("revise a 4 mine")
	third := importOfRows(s, "1,ann,again", "3,ann,later", "4,ann,theirs", "5,ann,new", "6,ann,last")
	s.quiet(third+" --update --prune", "source has changed them: 2")
	s.quiet(third, "5 of them there before")
	s.quiet("read a", "ancient", "again", "later", "mine", "live", "last")
	s.quiet("cursors --reader bob -o jsonl", `"unread":"2"`)

	deletion := s.file("id,room,text,ts,gone\n0,a,,1709633700,2024-03-06\n")
	s.quiet("import --from csv --keep-times --update --map deleted=gone " + deletion)
	s.lacks("read a", "ancient")
	s.want(exit.OK, "export --prefix a") // It verifies the digests.

	s.quiet("append other/a secret")
	s.want(exit.Failed, third+" --update --prune --prefix other/", "it has other messages")
}

func TestImportUpdateFollowsSlack(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	const post = `{"ts":T1,"user":"U1","text":%q,"files":[{"name":"a.pdf","url_private":"u"}]}`
	s.quiet(importOfSlack(s, `"U1","U2"`, fmt.Sprintf(post, "typo"), `{"ts":T2,"user":"U1","text":"regretted"}`))
	second := importOfSlack(s, `"U1"`, fmt.Sprintf(post, "fixed"), `{"subtype":"message_deleted","original_ts":"T2"}`)
	s.want(exit.Failed, second, "--update applies the edit", `has deleted message "1709633702"`)
	s.want(exit.OK, second+" --update", "lack the participant U2")
	s.quiet("get conv/C1 1 -o jsonl", "fixed", "a.pdf")
	s.lacks("read conv/C1", "regretted")
	s.quiet(second + " --update --prune")
	s.lacks("participants conv/C1", "U2")
	s.quiet("participants conv/C1 --add zoe")
	s.want(exit.OK, second+" --update --prune", "zoe of conv/C1; it stays")
}

func TestImportAnew(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	line := importOfSlack(s, `"U1"`, `{"ts":T1,"user":"U1","text":"<@U2>"}`, `{"ts":T2,"user":"U2","text":"two"}`)
	s.quiet(line)
	line += " --user-prefix user: --user-map " + s.file("\ufeffU1, anna\r\nU2,rob\r\n")
	s.want(exit.Failed, line, `from "U1" and not from "user:anna"`, "--anew")
	s.want(exit.Failed, line+" --update --prune", "it gets no participants")
	s.lacks("participants conv/C1", "anna")
	s.quiet("participants conv/C1", "U1")
	for range 2 {
		s.quiet(line+" --anew", "2 messages, 0 of them")
		s.quiet(line, "2 messages, 2 of them")
	}
	s.quiet("read conv/C1 -o jsonl", "user:anna", "@rob", `"mentions":"user:rob"`, `"client_time":"2024-03-05T10:15:01`)
	// Later releases must read these.
	s.quiet("get conv/C1 5 -o jsonl", `"tidemark.import.time":"2024-03-05T10:15:01Z"`,
		`"tidemark.import.words":"5296389a36f6735a"`)
	s.quiet("timelines --prefix conv/ -o jsonl", `"tidemark.import.start":"5"`)
	s.lacks("read conv/C1", "U1")
	s.lacks("participants conv/C1", "U1")
	s.quiet("cursors --reader user:anna -o jsonl", `"unread":"0"`)

	for i, decision := range []string{
		"append %s live --fan-out", "redact %s 1", "trim %s --first 2", "participants %s --add zoe",
	} {
		again := fmt.Sprintf("%s --prefix %d/", line, i)
		id := fmt.Sprint(i, "/C1")
		s.quiet(again)
		s.quiet(fmt.Sprintf(decision, id))
		s.want(exit.Failed, again+" --anew", "in the cluster")
		s.quiet("get "+id+" 2", "two")
	}
	s.quiet("delete conv/C1 --yes")
	s.want(exit.Failed, line+" --anew", "it was deleted")
	s.quiet(line+" --anew --overrule", "2 messages, 0 of them", "1 participants added")
}

// The stored messages have ids in their mentions, and the summaries of cards.
func TestImportOverMessagesThatWereRenderedOtherwise(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	old := "import --from csv --keep-times --prefix conv/ " +
		s.file("room,id,ts,sender,text\nC1,1709633701,1709633701,U1,@U2\nC1,1709633702,1709633702,B1,1 commit\n")
	line := importOfSlack(s, `"U1"`, `{"ts":T1,"user":"U1","text":"<@U2>"}`,
		`{"ts":T2,"bot_id":"B1","attachments":[{"fallback":"1 commit","text":"fix it"}]}`)
	for _, flags := range []string{"", " --keep-times=false --prefix appended/"} {
		s.want(exit.OK, old+flags)
		s.want(exit.OK, line+flags, "2 messages, 2 of them", "which --update applies: 1")
	}
	s.quiet(line+" --update", "2 messages, 2 of them")
	s.quiet("read conv/C1", "fix it")
	s.quiet("get conv/C1 1 -o jsonl", "@bob", `"@U2"`) // It has got its tag.
}

func TestImportUpdateEditsOnlyWhatSlackHasEdited(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	export := func(name, file, card string) string {
		return importOfSlack(s, `"U1"`, `{"ts":T1,"text":"<@U9|`+name+`> in <#C9|`+name+`> :x:"}`,
			`{"ts":T2,"files":[{`+file+`}]}`, `{"ts":T3,"text":"job","attachments":[{"text":"`+card+`"}]}`)
	}
	s.quiet(export("old", `"name":"a.txt","url_private":"u","preview":"secret"`, ":x:"))
	// Later releases must make this hash again.
	s.quiet("get conv/C1 1 -o jsonl", `"tidemark.import.markup":"a3202cf23cdb06a5"`)
	renamed := export("new", `"mode":"hidden_by_limit"`, ":x:")
	s.quiet(renamed, "3 of them there before")
	s.lacks(renamed+" --update", "edited")
	s.quiet("read conv/C1", "@old in #old", "secret")
	s.quiet(export("new", `"mode":"tombstone"`, ":ok:")+" --update", "source has changed them: 2")
	s.lacks("read conv/C1 -o jsonl", "secret", "a.txt", "@new")
}

func TestImportKeepsThreadsWithoutRootsWhole(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	const tombstone, reply = `{"ts":T1,"thread_ts":T1,"subtype":"tombstone"}`, `{"ts":T3,"thread_ts":T1,"text":"a"}`
	day := []string{tombstone, `{"ts":T2,"text":"other"}`, reply, `{"ts":T4,"thread_ts":T0,"text":"b"}`}
	more := append(day, `{"ts":T5,"thread_ts":T0,"text":"c"}`, `{"ts":T6,"thread_ts":T1,"text":"d"}`)
	for prefix, flags := range map[string]string{"kept/": " --update --prune", "appended/": " --keep-times=false"} {
		flags += " --prefix " + prefix
		s.want(exit.OK, importOfSlack(s, `"U1"`, day...)+flags, "missing roots of threads: 2")
		s.lacks(importOfSlack(s, `"U1"`, more...)+flags, "missing roots", "redacted")
		for i, want := range []string{
			"was deleted", "other", "thread/1", "is not available", "thread/4", "thread/4", "thread/1",
		} {
			s.quiet(fmt.Sprintf("get %sC1 %d -o jsonl", prefix, i+1), want)
		}
	}
	// Later releases must make this id again.
	s.quiet("get kept/C1 1 -o jsonl", "tidemark.import.root-b642ab2006392ff8")
	s.quiet(importOfSlack(s, `"U1"`, more...)+" --prefix kept/ --anew", "missing roots of threads: 2")

	// A root that was imported before its deletion keeps its thread.
	s.quiet(importOfSlack(s, `"U1"`, `{"ts":T1,"text":"regretted"}`))
	s.quiet(importOfSlack(s, `"U1"`, tombstone, reply)+" --update", "source has deleted them: 1")
	s.quiet("get conv/C1 2 -o jsonl", "thread/1")

	table := s.file("id,room,text,ts,gone,root\n1,a,regretted,1709633701,t,\n2,a,reply,1709633702,,1\n")
	s.quiet("import --from csv --keep-times --map deleted=gone,thread=root " + table)
	s.quiet("get a 2 -o jsonl", "thread/1")
	s.lacks("read a", "regretted")
}

func TestImportKeepsAThreadWholeWhenItsRootComesLate(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	day := []string{`{"ts":T2,"thread_ts":T1,"text":"a"}`}
	s.quiet(importOfSlack(s, `"U1"`, day...))
	day = append(day, `{"ts":T1,"text":"root"}`)
	for seq := 4; seq <= 5; seq++ {
		day = append(day, fmt.Sprintf(`{"ts":T%d,"thread_ts":T1,"text":"b"}`, seq))
		s.lacks(importOfSlack(s, `"U1"`, day...)+" --update", "other threads")
		s.quiet(fmt.Sprintf("get conv/C1 %d -o jsonl", seq), "thread/1")
	}
}

func TestImportRecognizesASecondExport(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	for i := range 2 {
		export := s.file(fmt.Sprintf(`{"id":5,"messages":[{"id":1,"date":1709633701,"file":"chat_%d/a.pdf"}]}`, i))
		s.lacks("import --from telegram --keep-times --file-prefix old/ "+export, "--update")
	}
	s.quiet("get conv/5 1 -o jsonl", "old/chat_0/a.pdf")
	for _, post := range []string{
		`"post","post":{"team":"t","channel":"c","user":%q`,
		`"direct_post","direct_post":{"channel_members":["ann",%q],"user":"ann"`,
	} {
		line := func(user string) string {
			return "import --from mattermost --keep-times " + s.file(`{"type":"version","version":1}`+"\n"+
				`{"type":`+fmt.Sprintf(post, user)+`,"message":"hi","create_at":1709633730000}}`)
		}
		s.want(exit.OK, line("bob"))
		s.want(exit.Failed, line("robert"), "renamed", "--user-map", "(0 messages")
		s.want(exit.OK, line("robert")+" --user-map "+s.file("robert,bob"), "1 messages, 1 of them")
	}
}

func TestImportNamesTheMissingFlag(t *testing.T) {
	t.Parallel()
	s := &shell{t: t, endpoint: hangingUp(t)}
	for _, c := range []struct{ flags, file, want, cure string }{
		{"--from csv", "room,sent_by,text\n7,ann,x\n", "--map sender=COLUMN", "--map sender="},
		{"--map body=b", `{"room":7,"player":"ann","b":"x"}`, "--map sender=COLUMN", "--map sender=player"},
		{"--from csv --prefix r-", "group_id,sender,text\n7,ann,x\n", "--map timeline=COLUMN", "--map timeline="},
		{"--from csv", "room,participant,role\n7,ann,Owner\n7,bob,2\n", "--role-map", "--role-map 2=reader"},
		{"--from csv", "room,user,text,Date,Time\n7,a,x,2024-03-05,10:15Z\n", "time=Date+Time", "--map time=Date+Time"},
	} {
		line := "import " + c.flags + " " + s.file(c.file)
		s.want(exit.Failed, line, c.want, "nothing was imported")
		s.want(exit.OK, line+" --dry-run "+c.cure)
	}
	for content, want := range map[string]string{
		"": "is empty", "a,b\nc\n": "line 2: must be OLD,NEW", "a,b\na,c": "already", "a,b/c": "inbox", "a,u:b": "second",
	} {
		s.want(exit.Failed, "import file --user-prefix u: --user-map "+s.file(content), want)
	}
}
