package cli

import (
	"testing"
)

func TestAPlainAppendReachesTheRecipients(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("participants conv/1 --add ann --add bob")
	s.quiet("append conv/1 hello --sender ann")
	s.quiet("read inbox/bob", "hello")
	s.quiet("participants conv/2 --add ann --always-fan-out=false")
	s.lacks("append conv/2 hi -o json", "inboxes")

	s.quiet("recipients news --add inbox/ann --add inbox/bob")
	s.quiet("append news hi -o json", `"inboxes": 2`)
	s.quiet("append news hi --to inbox/cat -o json", `"inboxes": 1`)
	s.quiet("append news hi --to inbox/cat --fan-out -o json", `"inboxes": 3`)
	s.lacks("append news hi --fan-out=false -o json", "inboxes")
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
