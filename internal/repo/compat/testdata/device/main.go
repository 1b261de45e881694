// Command device uses a device's bbolt store. It compiles against the releases and against the tree.
//
//	device fill STORE GATEWAY   follow a conversation, read a part of it, and then pin, react and write offline
//	device show STORE           print what the store holds, as JSON
//	device send STORE GATEWAY   go online until the outbox is empty
//	device obey STORE GATEWAY   do each line "CONVERSATION VERB NUMBER" of the input, and print its state
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"log"
	"os"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"tidemark/device"
	"tidemark/device/boltstore"
)

const conversation, tagged = "conv/replayed", "conv/tagged/replayed"

var config = device.Config{User: "bob", Device: "laptop", MaxAge: 100 * 365 * 24 * time.Hour}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	store := must(boltstore.Open(os.Args[2]))
	defer store.Close()
	if os.Args[1] == "show" {
		show(must(device.OpenReplica(store, config)))
		return
	}
	if os.Args[1] == "obey" {
		config.Device = os.Args[2]
	}
	d := must(device.Open(device.Options{Config: config, Store: store, Dial: device.WebSocket(nil, os.Args[3])}))
	defer d.Close()
	if os.Args[1] == "obey" {
		obey(d)
		return
	}
	if os.Args[1] == "send" {
		await(d, conversation, func(w device.Window) bool { return len(w.Pending) == 0 && !hasUnsentPin(w.Timeline) })
		return
	}
	check(d.Follow(conversation, device.OnScreen))
	await(d, conversation, func(w device.Window) bool { return len(w.Messages) >= 5 && !w.Loading })
	check(d.MarkRead(conversation, 5))
	await(d, conversation, func(w device.Window) bool { return w.Timeline.ReadAcked == 5 })
	tags, hasTags := any(d).(tagger)
	if hasTags {
		check(d.Follow(tagged, device.OnScreen))
		await(d, tagged, func(w device.Window) bool { return len(w.Messages) >= 3 && !w.Loading })
	}
	d.SetOnline(false)
	if hasTags {
		check(tags.MarkTagRead(tagged, "thread/1", 2))
		check(tags.Pin(conversation, true))
		must(tags.React(conversation, 5, "offline"))
	}
	must(d.Send(conversation, device.Content{Payload: []byte("offline 1"), Attributes: map[string]string{"a": "b"}}))
	must(d.Send(conversation, device.Content{Payload: []byte("offline 2"), Type: "text/plain"}))
}

// Older releases lack these methods.
type (
	marker interface {
		MarkUnread(timeline string, seq uint64) error
		Clear(timeline string) error
		Hide(timeline string) error
	}
	muter interface {
		Mute(timeline string, muted bool) error
	}
	tagger interface {
		MarkTagRead(timeline, tag string, seq uint64) error
		Pin(timeline string, pinned bool) error
		React(timeline string, seq uint64, key string) (string, error)
	}
)

// hasUnsentPin reads the fields through JSON, because older releases lack them.
func hasUnsentPin(t device.Timeline) bool {
	var newer struct {
		Pinned bool
		Dialog struct{ Pinned bool }
	}
	check(json.Unmarshal(must(json.Marshal(t)), &newer))
	return newer.Pinned != newer.Dialog.Pinned
}

func obey(d *device.Device) {
	dialogs, hasDialogs := any(d).(muter)
	if !hasDialogs {
		check(d.Follow(d.Settings(), device.Followed))
	}
	for marks := any(d).(marker); ; {
		var id, verb string
		var number uint64
		must(fmt.Scanln(&id, &verb, &number))
		switch verb {
		case "read":
			check(d.MarkRead(id, number))
		case "unread":
			check(marks.MarkUnread(id, number))
		case "open":
			check(d.Follow(id, device.OnScreen))
		case "online":
			d.SetOnline(number == 1)
		case "texts":
			for _, m := range first(d.Window(context.Background(), id, 0, int(number))).Messages {
				fmt.Printf("%s", m.GetPayload())
			}
			fmt.Println()
			continue
		case "burst":
			d.SetOnline(false)
			for i := range number {
				must(d.Send(id, device.Content{Payload: fmt.Append(nil, i)}))
			}
			d.SetOnline(true)
			await(d, id, func(w device.Window) bool { return len(w.Pending) == 0 })
		case "clear":
			check(marks.Clear(id))
		case "hide":
			check(marks.Hide(id))
		case "mute":
			if hasDialogs {
				check(dialogs.Mute(id, number == 1))
			} else {
				must(d.Set("mute/"+id, fmt.Append(nil, number == 1)))
			}
		}
		t := first(d.Window(context.Background(), id, 0, 0)).Timeline
		var newer struct{ Muted, Hidden bool }
		check(json.Unmarshal(must(json.Marshal(t)), &newer))
		if !hasDialogs {
			for _, m := range first(d.Window(context.Background(), d.Settings(), 0, 100)).Messages {
				if m.GetType() == "mute/"+id {
					newer.Muted = string(m.GetPayload()) == "true"
				}
			}
		}
		fmt.Printf("read %d, unread %d, muted %v, hidden %v\n", t.Read, t.Unread, newer.Muted, newer.Hidden)
	}
}

func first[T any](values iter.Seq[T]) (value T) {
	for value = range values {
		break
	}
	return value
}

func await(d *device.Device, timeline string, met func(device.Window) bool) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	var last device.Window
	for last = range d.Window(ctx, timeline, 0, 100) {
		if met(last) {
			return
		}
	}
	log.Fatalf("the window stays at %+v", last)
}

func show(r *device.Replica) {
	messages := map[string][]json.RawMessage{}
	for _, timeline := range r.Timelines() {
		for _, m := range must(r.Messages(timeline.ID, device.Interval{First: 1, Last: 1000})) {
			messages[timeline.ID] = append(messages[timeline.ID], must(protojson.Marshal(m)))
		}
	}
	check(json.NewEncoder(os.Stdout).Encode(map[string]any{
		"timelines": r.Timelines(), "outbox": r.Outbox(), "messages": messages,
	}))
}
