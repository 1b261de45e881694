// Command device uses a device's bbolt store. It compiles against the releases and against the tree.
//
//	device fill STORE GATEWAY   follow a conversation, read a part of it, and write two messages offline
//	device show STORE           print what the store holds, as JSON
//	device send STORE GATEWAY   go online until the outbox is empty
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"tidemark/device"
	"tidemark/device/boltstore"
)

const conversation = "conv/replayed"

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
	d := must(device.Open(device.Options{Config: config, Store: store, Dial: device.WebSocket(nil, os.Args[3])}))
	defer d.Close()
	if os.Args[1] == "send" {
		await(d, func(w device.Window) bool { return len(w.Pending) == 0 })
		return
	}
	check(d.Follow(conversation, device.OnScreen))
	await(d, func(w device.Window) bool { return len(w.Messages) >= 5 && !w.Loading })
	check(d.MarkRead(conversation, 5))
	await(d, func(w device.Window) bool { return w.Timeline.ReadAcked == 5 })
	d.SetOnline(false)
	must(d.Send(conversation, device.Content{Payload: []byte("offline 1"), Attributes: map[string]string{"a": "b"}}))
	must(d.Send(conversation, device.Content{Payload: []byte("offline 2"), Type: "text/plain"}))
}

func await(d *device.Device, met func(device.Window) bool) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	var last device.Window
	for last = range d.Window(ctx, conversation, 0, 100) {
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
