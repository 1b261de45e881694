package transfer_test

import (
	"fmt"
	"strings"
	"testing"

	"tidemark"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange/chats"
	"tidemark/testbed/bare"
	"tidemark/testbed/bubble"
)

func bulkUser(name string) string {
	return `{"type":"user","user":{"username":"` + name + `","teams":[{"name":"t","channels":[{"name":"c"}]}]}}` + "\n"
}

const onlyAFile = `"attachments":[{"path":"a.png"}],`

// emptyPosts have no text, so shows leaves them out.
func emptyPosts(n int) string {
	var old strings.Builder
	for i := range n {
		fmt.Fprintf(&old, `{"type":"post","post":{"team":"t","channel":"c",%s"user":"ann","create_at":%d}}`+"\n",
			onlyAFile, 1709000000000+int64(i))
	}
	return old.String()
}

func TestUpdateCostsByWhatIsNew(t *testing.T) { bubble.Run(t, testUpdateCostsByWhatIsNew) }

func testUpdateCostsByWhatIsNew(t *testing.T) {
	s := newSite(t)
	file := emptyPosts(3000) + posts()
	s.imports(keeping, file, 3003, 0)
	for i, step := range []struct {
		file          string
		added         int
		calls, writes int64
	}{{file, 0, 5, 0}, {withOneMoreReply(file), 1, 14, 2}, {withOneMoreReply(file), 0, 5, 0}} {
		s.calls.Store(0)
		s.writes.Store(0)
		s.imports(updating, step.file, step.added, 0)
		if calls, writes := s.calls.Load(), -s.writes.Load(); calls > step.calls || writes != step.writes {
			t.Errorf("update %d took %d calls, %d of them imports", i, calls, writes)
		}
		wantUnread(t.Context(), t, s.c, "bob", room+":0")
	}
}

func TestReceiptHidesNoChange(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	old := emptyPosts(100)
	s.imports(keeping, old+posts(), 103, 0)
	s.imports(updating, old+posts("bob +1"), 0, 1)
	edited := old + strings.Replace(posts("bob +1"), "other", "edited", 1)
	s.imports(updating, edited, 0, 0, "source has changed them:1")
	s.imports(updating, bulkUser("dee")+edited, 0, 0)
	less := old + posts("bob +1")[:strings.Index(posts("bob +1"), "\n")]
	for range 2 {
		s.imports(updating, edited, 0, 0, "lack the participant dee")
	}
	for range 2 {
		s.imports(updating, less, 0, 0, "lack message")
	}
	s.imports(transfer.Move{KeepTimes: true, Update: true, Prune: true}, less, 0, 0, "were removed")
	s.shows("root @all 👍1; reply in:root @bob")
	s.must(s.c.SetParticipants(t.Context(), room,
		tidemark.ParticipantChange{Add: []tidemark.Join{{User: "eve"}}, Remove: []tidemark.Principal{"bob"}}))
	for range 2 {
		s.imports(updating, less, 0, 0, "lack the participant eve", "bob is not added")
	}
}

func TestReceiptTellsNothingOfAShortHistory(t *testing.T) {
	t.Parallel()
	receipts := map[string]bool{}
	for _, code := range []string{"123456", "654321"} {
		s, file := newSite(t), strings.Replace(posts(), "other", code, 1)
		s.imports(keeping, file, 3, 0)
		head, err := s.c.Timeline(t.Context(), room)
		s.must(head, err)
		receipts[head.Attributes["tidemark.import.receipt"]] = true
		s.writes.Store(1) // Even a mark fails.
		s.imports(updating, file, 0, 0)
	}
	if len(receipts) != 1 {
		t.Errorf("the texts show in %v", receipts)
	}
}

func TestUpdateMarksAfterAnInterruption(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.imports(keeping, posts(), 3, 0)
	s.must(s.c.SetParticipants(t.Context(), room, bare.Change(tidemark.ParticipantChange{})))
	s.writes.Store(2)
	s.move(updating, chats.ReadMattermost, bulkHead+withOneMoreReply(posts()))
	s.unread(1)
	s.imports(updating, withOneMoreReply(posts()), 0, 0)
	s.unread(0)
}

func TestUpdateAfterRetentionHasEmptiedATimeline(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.imports(keeping, posts(), 3, 0)
	s.must(s.c.Trim(t.Context(), room, 4))
	s.imports(updating, posts(), 0, 0)
	s.imports(updating, withOneMoreReply(posts()), 2, 0)
	s.shows("The; new in:The")
}

// Without its flag --attachments, Mattermost exports nothing of a post that has only a file.
func TestAnEmptyPostSaysSoUntilItsFileComes(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.imports(keeping, strings.Replace(emptyPosts(1), onlyAFile, "", 1), 1, 0)
	s.shows("The")
	s.imports(updating, emptyPosts(1), 0, 0, "source has changed them:1")
	s.shows("")
}
