package cli

import (
	"encoding/json"
	"strings"
	"testing"
)

const undelivered = "reached no participant's inbox"

func TestAppendSaysThatItReachedNoInbox(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("participants conv/1 --add ann --add bob")
	got := s.want(0, "append conv/1 hi --sender ann --message-id m -o json")
	if !strings.Contains(got.err, undelivered) || !json.Valid([]byte(got.out)) {
		t.Fatalf("got %+v", got)
	}
	s.quiet("append conv/1 hi --sender ann --message-id m")
	s.quiet("append conv/1 hi --sender ann --fan-out")
	s.quiet("append conv/1 hi --sender ann --to inbox/bob")

	_, cure, _ := strings.Cut(got.err, ": tidemark ")
	s.quiet(cure)
	s.quiet("append conv/1 cured --sender ann")
	s.quiet("read inbox/bob", "cured")

	s.quiet("append plain hi")
	s.quiet("participants channel --add ann --fan-out=false")
	s.quiet("append channel hi --sender ann")

	s.quiet("participants quiet --add ann --quiet-reactions")
	s.want(0, "append quiet hi --sender outsider", undelivered)
	s.quiet("append quiet --sender outsider --tag react/1/like")
}

func TestOnlyAPersonIsToldBeyondTheStartOfATimeline(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("participants conv/1 --add ann")
	const checkedEntries = 10 // as in package datacmd
	for range checkedEntries {
		s.want(0, "append conv/1 hi", undelivered)
	}
	s.quiet("append conv/1 hi")
	s.interactive = true
	s.want(0, "append conv/1 hi", undelivered)
}

func TestAckOfADeviceMovesTheReadMarkOfItsUser(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("participants conv/1 --add ann --add bob --messenger")
	s.quiet("append conv/1 hi --sender ann")
	s.quiet("ack conv/1 --reader bob#phone --delivered 1")
	s.quiet("unread bob -o jsonl", `"unread":"1"`)
	s.quiet("ack conv/1 --reader bob#phone --read 1")
	s.quiet("ack conv/1 --reader bob#phone --delivered 0 --rewind")
	s.quiet("unread bob -o jsonl", `"unread":"0"`)
}
