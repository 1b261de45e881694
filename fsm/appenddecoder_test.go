package fsm

import (
	"errors"
	"reflect"
	"testing"

	"tidemark"
)

func TestAppendDecoder(t *testing.T) {
	t.Parallel()
	var d AppendDecoder
	last := tidemark.SeqID(7)
	for _, want := range []Append{
		{Draft: tidemark.Draft{
			Timeline: "conv/1", ID: "m1", Sender: "alice", Payload: []byte("hello"), ClientTime: tidemark.NoTime,
			Attributes: tidemark.Attributes{{Key: "a", Value: "1"}, {Key: "b", Value: ""}},
		}, Expected: &last},
		{Draft: tidemark.Draft{Timeline: "conv/2", ID: "m2", ClientTime: 5}, AdvanceSender: true},
	} {
		got, err := d.Decode(want.Encode())
		if err != nil || !reflect.DeepEqual(*got, want) {
			t.Fatalf("got %+v, %v; want %+v", got, err, want)
		}
	}
	for name, command := range map[string][]byte{
		"nothing":         nil,
		"another command": Noop{}.Encode(),
		"a leader's mark": participantAppend.Encode(),
		"two commands":    append(Append{}.Encode(), Append{}.Encode()...),
		"cut off":         Append{Draft: tidemark.Draft{Timeline: "conv/1"}}.Encode()[:4],
		"out of order":    {0x0a, 6, 0x12, 1, 'm', 0x0a, 1, 't'},
	} {
		if _, err := d.Decode(command); !errors.Is(err, tidemark.ErrCorrupt) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
