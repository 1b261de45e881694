// Command device uses a device's bbolt store. It compiles against the latest release and against the tree.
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
		await(d, conversation, func(w device.Window) bool {
			return len(w.Pending) == 0 && w.Timeline.Pinned == w.Timeline.Dialog.Pinned
		})
		return
	}
	check(d.Follow(conversation, device.OnScreen))
	await(d, conversation, func(w device.Window) bool { return len(w.Messages) >= 5 && !w.Loading })
	check(d.MarkRead(conversation, 5))
	await(d, conversation, func(w device.Window) bool { return w.Timeline.ReadAcked == 5 })
	check(d.Follow(tagged, device.OnScreen))
	await(d, tagged, func(w device.Window) bool { return len(w.Messages) >= 3 && !w.Loading })
	d.SetOnline(false)
	check(d.MarkTagRead(tagged, "thread/1", 2))
	check(d.Pin(conversation, true))
	must(d.React(conversation, 5, "offline"))
	must(d.Send(conversation, device.Content{Payload: []byte("offline 1"), Attributes: map[string]string{"a": "b"}}))
	must(d.Send(conversation, device.Content{Payload: []byte("offline 2"), Type: "text/plain"}))
}

func obey(d *device.Device) {
	for {
		var id, verb string
		var number uint64
		must(fmt.Scanln(&id, &verb, &number))
		switch verb {
		case "read":
			check(d.MarkRead(id, number))
		case "unread":
			check(d.MarkUnread(id, number))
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
			check(d.Clear(id))
		case "hide":
			check(d.Hide(id))
		case "mute":
			check(d.Mute(id, number == 1))
		}
		t := first(d.Window(context.Background(), id, 0, 0)).Timeline
		fmt.Printf("read %d, unread %d, muted %v, hidden %v\n", t.Read, t.Unread, t.Muted, t.Hidden)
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
