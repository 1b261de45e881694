// The smallest device: send a message, online or not, and show the conversation once the cluster has it. It needs a
// gateway at 127.0.0.1:7405, such as that of tidemark dev --gateways 1.
package main

import (
	"context"
	"fmt"
	"log"

	"tidemark/device"
	"tidemark/device/boltstore"
)

func main() {
	store, err := boltstore.Open("alice.db")
	if err != nil {
		log.Fatal(err)
	}
	defer store.Close()
	d, err := device.Open(device.Options{
		Config: device.Config{User: "alice", Device: "laptop"},
		Store:  store,
		Dial:   device.WebSocket(nil, "http://127.0.0.1:7405"),
	})
	if err != nil {
		log.Fatal(err)
	}
	defer d.Close()

	if err := d.Follow("conv/7", device.OnScreen); err != nil {
		log.Fatal(err)
	}
	if _, err := d.Send("conv/7", device.Content{Payload: []byte("hello")}); err != nil {
		log.Fatal(err)
	}
	for window := range d.Window(context.Background(), "conv/7", 0, 20) {
		if len(window.Pending) == 0 {
			for _, m := range window.Messages {
				fmt.Printf("%d %s: %s\n", m.SeqId, m.Sender, m.Payload)
			}
			return
		}
	}
}
