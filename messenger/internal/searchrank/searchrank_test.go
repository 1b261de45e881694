package searchrank

import (
	"testing"

	pb "tidemark/rpc/tidemarkv1"
)

func TestMergeKeepsWhatThePrefixesShare(t *testing.T) {
	for _, c := range []struct {
		prefixes []string
		want     string
	}{
		{[]string{"conv/a"}, "conv/a"},
		{[]string{"conv/ab", "conv/ac", "conv/b"}, "conv/"},
		{[]string{"conv/a", "conv/"}, "conv/"},
		{[]string{"conv/", "channel/"}, "c"},
		{[]string{"conv/", "group/"}, ""},
		{[]string{"conv/", ""}, ""},
		{[]string{"conv/ä", "conv/ö"}, "conv/"}, // their first bytes are equal, but the API carries only UTF-8
		{nil, ""},
	} {
		var answers []*pb.SearchResponse
		for _, prefix := range c.prefixes {
			answers = append(answers, &pb.SearchResponse{IndexedPrefix: prefix})
		}
		if got := Merge(&pb.SearchRequest{}, answers...).GetIndexedPrefix(); got != c.want {
			t.Errorf("%q give %q, want %q", c.prefixes, got, c.want)
		}
	}
}

func TestMergeHasARuleForEachField(t *testing.T) {
	const known = 7
	if n := (&pb.SearchResponse{}).ProtoReflect().Descriptor().Fields().Len(); n != known {
		t.Errorf("SearchResponse has %d fields, and Merge drops all but %d", n, known)
	}
}
