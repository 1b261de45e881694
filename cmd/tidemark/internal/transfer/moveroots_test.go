package transfer_test

import "testing"

func TestANewReplyJoinsAThreadWhoseRootWasTrimmed(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.imports(keeping, posts(), 3, 0)
	s.must(s.c.Trim(t.Context(), room, 2))
	s.imports(updating, withOneMoreReply(posts()), 1, 0)
	s.shows("other; reply thread/1 @bob; new thread/1")
}
