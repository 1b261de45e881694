package proposer

import "testing"

func TestSealAndOpen(t *testing.T) {
	t.Parallel()
	data := append(EntryHead(1<<40), "commands"...)
	fence, body, err := OpenEntry(data)
	if err != nil || fence != 1<<40 || string(body) != "commands" {
		t.Fatal(fence, string(body), err)
	}
	if want := "\x01\x00\x00\x01\x00\x00\x00\x00\x00commands"; string(data) != want {
		t.Fatalf("the format changed: %x", data)
	}
}

func FuzzOpenEntry(f *testing.F) {
	f.Add(append(EntryHead(7), "x"...))
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, data []byte) {
		fence, body, err := OpenEntry(data)
		if err == nil && data[0] == entryVersion && string(append(EntryHead(fence), body...)) != string(data) {
			t.Fatalf("%x does not come back", data)
		}
	})
}
