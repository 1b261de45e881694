package cli

import (
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
)

func TestBadLinesChangeNothing(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	line := "import --from csv --keep-times " +
		s.file("id,room,text,ts\n1,a,one,1709633730\n2,a,two,2024-03-05 10:15:30\n3,,three,1709633730\n")
	s.want(exit.Failed, line+" --dry-run", "line 3: ts is", "--time-zone", "line 4: timeline must not be empty",
		"would import 1 message into 1 timeline", "2 lines cannot be imported")
	s.want(exit.Failed, line, "line 3: ts is", "nothing was imported")
	s.want(exit.Failed, "read a", "not")
	s.want(exit.Failed, line+" --time-zone UTC --skip-invalid", "skipped line 4", "imported 2 messages")
	s.quiet("read a", "2024-03-05T10:15:30.000Z", "one", "two")
}

func TestImportOfSeveralFiles(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	later := s.file(`[{"timeline":7,"message_id":2,"body":"later","server_time":1709633731}]`)
	earlier := s.file(`{"timeline":7,"message_id":1,"body":"earlier","client_time":1709633730,"type":null}`)
	s.quiet("import --keep-times --prefix conv/ "+later+" "+earlier, "imported 2 messages")
	s.quiet("get conv/7 2", "later", "2024-03-05T10:15:31")
	s.quiet("import --keep-times=false "+later+" "+earlier, "imported 2 messages")
	s.quiet("get 7 2", "earlier")

	table := "import --from csv --keep-times=false --prefix one " + s.file("text,ts\nsecond,1709633731\nfirst,1709633730\n")
	s.quiet(table, "2 messages, 0 of them")
	s.want(exit.OK, table, "2 messages, 2 of them")
	s.quiet("get one 2", "first")
}

func TestDryRunOfHistory(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	const line = `{"timeline":"a","message_id":"mN","seq_id":N,"server_time":"2024-03-05T10:15:30Z"}` + "\n"
	file := s.file(strings.ReplaceAll(line, "N", "1") + strings.ReplaceAll(line, "N", "3") + "x\n")
	s.want(exit.Failed, "import --history --dry-run "+file, "line 2: seq_id must rise", "line 3: is not JSON")
	s.want(exit.Failed, "read a", "not")
}

func TestFlagsOfImport(t *testing.T) {
	t.Parallel()
	s := &shell{t: t, endpoint: hangingUp(t)}
	for flags, want := range map[string]string{
		"--from xml":                       "--from must be",
		"--history --keep-times":           "--history goes without --keep-times",
		"--history --from csv":             "--from csv goes without --history",
		"--from slack --map body=x":        "--from slack goes without --map",
		"--quoting csv":                    "--from jsonl goes without --quoting",
		"--keep-times --in-flight 5":       "goes without --in-flight",
		"--map text=body":                  "must be FIELD=COLUMN",
		"--from csv --quoting both":        "--quoting must be",
		"--time-zone Berlin":               "such as Europe/Berlin",
		"--date-order ymd":                 "--date-order must be",
		"--prune":                          "--prune needs --update",
		"--anew --keep-times=false":        "go without --keep-times=false",
		"--anew --update":                  "--anew goes without --update",
		"--prune --skip-invalid":           "--prune goes without --skip-invalid",
		"--history --user-prefix u":        "--history goes without --user-prefix",
		"--user-prefix users/":             "--user-prefix is",
		"--from slack --time-zone UTC":     "--from slack goes without --time-zone",
		"--from telegram --date-order dmy": "--from telegram goes without --date-order",
		"- -":                              "only once",
	} {
		s.want(exit.Usage, "import file "+flags, want)
	}
}
