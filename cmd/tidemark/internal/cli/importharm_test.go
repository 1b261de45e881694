package cli

import (
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
)

func TestImportRefusesToFollowAnOlderExport(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	older := importOfRows(s, "1,ann,typo")
	for prefix, flags := range map[string]string{"u/": " --update", "p/": " --update --prune", "n/": " --anew"} {
		s.quiet(importOfRows(s, "1,ann,fixed", "2,ann,newer") + " --prefix " + prefix)
		s.want(exit.Failed, older+flags+" --prefix "+prefix, `message "2"`, "newest export")
		s.quiet("read "+prefix+"a", "fixed", "newer")
	}
	s.want(exit.Failed, older+" --update --prune --overrule --prefix p/", "newest export")
	s.quiet("redact p/a 2")
	s.quiet(older+" --update --prune --prefix p/", "source has changed them: 1")
}

func TestImportAnewNeitherLosesNorRevives(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	whole := importOfRows(s, "1,ann,first", "2,ann,regretted", "3,ann,last")
	newest := importOfRows(s, "1,ann,first", "3,ann,last")
	s.quiet(whole)
	s.quiet(newest + " --update --prune")
	s.want(exit.Failed, whole+" --anew", `message "2"`, "redacted")
	s.lacks("read a", "regretted")
	part := importOfRows(s, "3,ann,last")
	s.want(exit.Failed, part+" --anew", `message "1"`, "--overrule")
	s.quiet("read a", "first")
	s.quiet(newest+" --anew", "2 messages, 0 of them")
	s.quiet(part+" --anew --overrule", "1 messages, 0 of them")
}

func TestImportKeepsAPrunedMemberOut(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	const post = `{"ts":T1,"user":"U1","text":"hi"}`
	older := importOfSlack(s, `"U1","U2"`, post)
	s.quiet(older)
	s.quiet(importOfSlack(s, `"U1"`, post) + " --update --prune")
	s.want(exit.OK, older, "U2")
	s.lacks("participants conv/C1", "U2")
	s.quiet("timelines --prefix conv/ -o jsonl", `"tidemark.import.pruned":"true"`)
	s.quiet(importOfSlack(s, `"U3"`, post)+" --update --prune", "1 participants added")
	s.lacks("participants conv/C1", "U1")
}

func TestImportMergesUsersOnlyOnRequest(t *testing.T) {
	t.Parallel()
	s := &shell{t: t, endpoint: hangingUp(t)}
	line := "import --from csv --dry-run " + s.file("room,participant\na,ann\nb,anna\n") + " --user-map "
	s.want(exit.Failed, line+s.file("anna,ann\n"), `"anna"`, "ann,ann")
	s.want(exit.OK, line+s.file("anna,ann\nann,ann\n"), `gives to several users, such as "ann": 1`)
	s.lacks(line+s.file("anna,ann\nann,anna\n"), "several")
}
