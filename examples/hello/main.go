// The five calls of a frontend: append, read, tail, sync and acknowledge. The program needs a cluster at
// 127.0.0.1:7400, such as that of make run.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"tidemark/client"
)

func main() {
	c, err := client.New([]string{"127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420"})
	check(err)
	defer c.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()

	// Append a message.
	sent, err := c.Append(ctx, client.Draft{Timeline: "conv/7", Sender: "alice", Payload: []byte("hello")})
	check(err)
	fmt.Println("appended as", sent.SeqID)

	// Read the newest 50 messages.
	page, err := c.Read(ctx, "conv/7", client.Newest(50))
	check(err)
	for _, message := range page.Messages {
		fmt.Printf("%d %s: %s\n", message.SeqID, message.Sender, message.Payload)
	}

	// Tail the timeline. Without the break, the loop waits for new messages.
	for message, err := range c.Follow(ctx, "conv/7", client.After(sent.SeqID-1)) {
		check(err)
		fmt.Println("the tail delivers", message.SeqID)
		break
	}

	// Sync what bob has missed.
	have := []client.Have{{Timeline: "conv/7", FromCursor: true}}
	for news, err := range c.SyncAll(ctx, client.SyncRequest{Reader: "bob", Have: have}) {
		check(err)
		fmt.Println("bob has missed", len(news.Messages))
	}

	// Acknowledge that bob has read it.
	cursors, err := c.Ack(ctx, "bob", client.AckItem{Timeline: "conv/7", Read: sent.SeqID})
	check(err)
	fmt.Println("bob has read up to", cursors[0].Read)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
