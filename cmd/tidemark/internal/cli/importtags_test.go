package cli

import "testing"

func TestImportTagsOfATable(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	table := s.file("id,room,sender,text,ts,root,reply_to\n" +
		"70,a,U1,root,1709633701,70,\n71,a,U1,@here @U1,1709633702,70,\n" +
		"72,a,U1,quote,1709633703,0,70\n73,a,U1,orphan,1709633704,1,\n")
	s.quiet("import --from csv --keep-times --map thread=root --user-prefix user: --user-map "+
		s.file("U1,ann\n")+" "+table, "missing roots of threads: 1")
	s.quiet("get a 5 -o jsonl", "orphan", `"tidemark.tags":"thread/4"`)
	s.quiet("get a 2 -o jsonl", `"tidemark.tags":"thread/1\n@all\n@user:ann"`)
	for _, seq := range []string{"1", "3", "4"} {
		s.lacks("get a -o jsonl "+seq, "tidemark.tags")
	}
}
