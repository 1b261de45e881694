package exchange_test

import (
	"fmt"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/exchange"
)

// The timeline is long enough for the file, and has only even SeqIDs.
func TestNumberingFindsRoots(t *testing.T) {
	var n exchange.Numbering
	defer n.Close()
	take := func(timeline tidemark.TimelineID, seq, root tidemark.SeqID, want string) {
		d := tidemark.Draft{Timeline: timeline, ID: tidemark.MessageID(fmt.Sprint(seq))}
		d.Attributes = tidemark.Attributes{{Key: tidemark.TagsAttribute, Value: tidemark.ThreadTag(root)}}
		if got, err := n.Take(&d, seq); err != nil || string(got.To) != want {
			t.Fatalf("the root %d of %s is %q, %v", root, timeline, got.To, err)
		}
	}
	for seq := tidemark.SeqID(2); seq < 36000; seq += 4 {
		take("a", seq, seq/2, "")
		take("a", seq+2, seq/2+1, fmt.Sprint(seq/2+1))
	}
	take("b", 50000, 2, "")
}

func TestTagsTakeOnlyTheRoomThatIsLeft(t *testing.T) {
	tagging := exchange.Tagging{Reply: true, Plain: []string{"@all", "@bob"}}
	for lost, want := range []string{"thread/7\n@all\n@bob", "thread/7\n@all", "thread/7", ""} {
		full := strings.Repeat("x", tidemark.MaxAttributesBytes-1-len(tidemark.TagsAttribute)-len(want))
		got, n := tagging.Apply(tidemark.Attributes{{Key: "a", Value: full}}, 7, 0)
		if tags := got.Value(tidemark.TagsAttribute); n != lost || tags != want || got.Value("a") != full {
			t.Errorf("got %q and lost %d, want %q", tags, n, want)
		}
	}
}
