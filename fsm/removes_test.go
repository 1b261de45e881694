package fsm

import (
	"testing"

	"tidemark"
)

func TestRemoves(t *testing.T) {
	t.Parallel()
	ack := func(item AckItem) []byte { return Ack{Reader: "r", Items: []AckItem{{Read: seq(1)}, item}}.Encode() }
	dialog := func(u tidemark.DialogUpdate) []byte {
		return UpdateDialogs{User: "u", Items: []DialogItem{{DialogUpdate: u}}}.Encode()
	}
	plain := appendOf("t", "m", "text")
	for name, c := range map[string]struct {
		command []byte
		want    bool
	}{
		"append":               {plain, false},
		"batch":                {AppendBatch{Items: []Append{{Draft: draft("t", "m", "")}}}.Encode(), false},
		"no-op":                {Noop{}.Encode(), false},
		"marks":                {ack(AckItem{Delivered: seq(2), Read: seq(1)}), false},
		"reading a dialog":     {dialog(tidemark.DialogUpdate{Read: 3}), false},
		"marks of many":        {Acks{Acks: []Ack{{}, {Items: []AckItem{{Read: seq(1)}}}}}.Encode(), false},
		"a floor among them":   {Acks{Acks: []Ack{{}, {Items: []AckItem{{Floor: seq(1)}}}}}.Encode(), true},
		"floor":                {ack(AckItem{Floor: seq(2)}), true},
		"clearing a dialog":    {dialog(tidemark.DialogUpdate{Floor: 3}), true},
		"hiding a dialog":      {dialog(tidemark.DialogUpdate{HideBefore: 3}), true},
		"a dialog's attribute": {dialog(tidemark.DialogUpdate{RemoveAttributes: []string{"draft"}}), true},
		"edit":                 {Revise{Draft: draft("t", "r", "new"), SeqID: 1}.Encode(), true},
		"trim":                 {Trim{Timeline: "t", First: 2}.Encode(), true},
		"deletion":             {DeleteTimeline{Timeline: "t"}.Encode(), true},
		"title":                {UpdateTimeline{Timeline: "t", Remove: []string{"title"}}.Encode(), true},
		"participants":         {SetParticipants{Timeline: "t"}.Encode(), true},
		"recipients":           {SetRecipients{Timeline: "t"}.Encode(), true},
		"import":               {Import{Timeline: "t"}.Encode(), true},
		"revocation":           {Act{Command: ChangeAccess{}.Encode()}.Encode(), true},
	} {
		if got := Removes(entryOf(1, plain, c.command, plain).Data); got != c.want {
			t.Errorf("%s: Removes is %v, want %v", name, got, c.want)
		}
	}
}
