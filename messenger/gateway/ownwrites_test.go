package gateway

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// The steps are w for a write, aINDEX for an answer, and nINDEX*COMMANDS for a notice. "!" follows a foreign change.
func TestOwnWritesAreToldFromOthersInAnyOrder(t *testing.T) {
	for _, script := range []string{
		"n5*1!", "w a5 n5*1", "w n5*1 a5", "w a5 n5*2!", "w n5*2 a5!", "w n5*1 a0!", "w n5*1 a6! n6*1",
		"w w n5*2 a5 a5", "w w a5 n5*2 a5", "w a5 n5*1 n5*1!", "w w n5*1 a6!", "w a5 w a6 n5*1 n6*1",
		"w" + strings.Repeat(" n5*1", maxUnmatched) + " n6*1!",
	} {
		var w ownWrites
		for i, step := range strings.Fields(script) {
			n, foreign := &pb.DialogNotice{}, false
			_, _ = fmt.Sscanf(step[1:], "%d*%d", &n.LogIndex, &n.Commands) // a step has up to two numbers
			switch step[0] {
			case 'w':
				w.inFlight++
			case 'a':
				foreign = w.answer(n.LogIndex)
			case 'n':
				foreign = w.notice(n)
			}
			if foreign != strings.HasSuffix(step, "!") {
				t.Errorf("%s: step %d reports %t", script, i, foreign)
			}
		}
	}
}

func TestOnlyWritesThatANoticeCountsAreOwn(t *testing.T) {
	for request, want := range map[string]bool{
		`"ack": {"reader": "bob", "items": [{"timeline": "conv/1", "read_seq_id": 1}]}`:      true,
		`"ack": {"reader": "bob", "items": [{"timeline": "conv/1", "delivered_seq_id": 1}]}`: false,
		`"ack": {"reader": "bob", "items": [{"timeline": "inbox/bob", "read_seq_id": 1}]}`:   false,
		`"ack": {"reader": "bob#d", "items": [{"timeline": "conv/1", "read_seq_id": 1}]}`:    false,
		`"update_dialogs": {"user": "bob"}`:                                                  true,
		`"update_dialogs": {"user": "ann"}`:                                                  false,
	} {
		r := &pb.DeviceFrame{}
		if must.Get(0, protojson.Unmarshal([]byte("{"+request+"}"), r)); writesDialogs(r, "bob") != want {
			t.Errorf("%s: want %t", request, want)
		}
	}
}
