package staging_test

import (
	"testing"

	"tidemark"
	"tidemark/internal/exchange/staging"
)

// A stored message may have no hash of the markup.
func TestUneditedWithoutAStoredHash(t *testing.T) {
	for _, c := range []struct {
		oldWords, oldBody, words, body, edited string
		want                                   bool
	}{
		{"a :x:", "a :x:", "a :x:", "a ❌", "", true},
		{"@U1 hi", "@Ann Lee hi", "@U1 hi", "@annie hi", "", true},
		{"in #old :heart:", "in #old :heart:", "in #new :heart:", "in #new ❤️", "", true},
		{"in #old", "in #old", "in #new", "in #new", "true", false},
		{"run #1 :x:", "run #1 :x:", "run #2 :x:", "run #2 ❌", "", false},
		{"job", "job\nby @ann\n:x: failed", "job", "job\nby @Ann Lee\n❌ failed", "", true},
		{"job", "job\nrunning", "job", "job\nfailed", "", false},
		{"job", "job", "job", "job\nfailed", "", false},
		{"@U1 typo", "@ann typo", "@U1 fixed", "@ann fixed", "", false},
	} {
		stored := map[string]string{}
		if c.oldBody != c.oldWords {
			stored[staging.SourceWords] = staging.WordsOf(c.oldWords)
		}
		e := staging.Entry{Words: staging.WordsOf(c.words)}
		e.Payload = []byte(c.body)
		e.Attributes = tidemark.AttributesFromMap(
			map[string]string{staging.SourceMarkup: "1", staging.Edited: c.edited})
		if got := e.Unedited("", []byte(c.oldBody), stored); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
