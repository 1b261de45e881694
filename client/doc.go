// Package client is the Go SDK of Tidemark. A frontend needs five calls: it appends, reads, tails,
// syncs and acknowledges. This complete program makes each of them:
//
//	package main
//
//	import (
//		"context"
//		"fmt"
//		"log"
//		"time"
//
//		"tidemark/client"
//	)
//
//	func main() {
//		c, err := client.New([]string{"127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420"})
//		check(err)
//		defer c.Close()
//		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
//		defer cancel()
//
//		// Append a message.
//		sent, err := c.Append(ctx, client.Draft{Timeline: "conv/7", Sender: "alice", Payload: []byte("hello")})
//		check(err)
//		fmt.Println("appended as", sent.SeqID)
//
//		// Read the newest 50 messages.
//		page, err := c.Read(ctx, "conv/7", client.Newest(50))
//		check(err)
//		for _, message := range page.Messages {
//			fmt.Printf("%d %s: %s\n", message.SeqID, message.Sender, message.Payload)
//		}
//
//		// Tail the timeline. Without the break, the loop waits for new messages.
//		for message, err := range c.Follow(ctx, "conv/7", client.After(sent.SeqID-1)) {
//			check(err)
//			fmt.Println("the tail delivers", message.SeqID)
//			break
//		}
//
//		// Sync what bob has missed.
//		have := []client.Have{{Timeline: "conv/7", FromCursor: true}}
//		for news, err := range c.SyncAll(ctx, client.SyncRequest{Reader: "bob", Have: have}) {
//			check(err)
//			fmt.Println("bob has missed", len(news.Messages))
//		}
//
//		// Acknowledge that bob has read it.
//		cursors, err := c.Ack(ctx, "bob", client.AckItem{Timeline: "conv/7", Read: sent.SeqID})
//		check(err)
//		fmt.Println("bob has read up to", cursors[0].Read)
//	}
//
//	func check(err error) {
//		if err != nil {
//			log.Fatal(err)
//		}
//	}
//
// # The five calls
//
//   - Append: [Client.Append]; [Client.AppendAsync] to keep many appends in flight;
//     [Client.AppendBatch] for several messages in one call.
//   - Read: [Client.Read] for one page, [Client.Messages] for all pages, [Client.Get] for one
//     message. [MessagesOnly] selects what a screen draws, and [SentBy] one sender. [To] and
//     [ToTime] end the read.
//   - Tail: [Client.Follow] for one timeline, [Tail] for up to 100,000 on one stream.
//   - Sync: [Client.Sync] returns what is new in many timelines, and [Client.SyncAll] repeats that
//     until nothing is left.
//   - Ack: [Client.Ack] moves a reader's cursors. [Client.Conversations] lists them with their unread
//     counts.
//
// # Other calls
//
//   - For every change of every timeline: [Changes].
//   - For a user's list of conversations and its badge: [Client.Dialogs], [Client.SyncDialogs],
//     [Client.UpdateDialogs] and [Client.GetUnread].
//   - For disappearing messages, unread threads and blocking: [Client.SetTimer], [Client.Threads] and
//     [Client.UpdateBlocks].
//   - To search: [Client.Search]. To make a call with the token of a user: [Client.As].
//   - To operate a cluster: [Client.Cluster].
//
// # Retries and errors
//
// The client finds the leader, follows it, and retries what is safe to retry, until the context of
// the call ends. Give every call a context with a deadline. If the cluster is overloaded, calls wait
// in the client and are sent oldest first; see docs/reference/overload.md.
//
// An error tells what happened to a write:
//
//   - It wraps [tidemark.ErrOutcomeUnknown]: the write may have been applied, or may still be. For
//     an append, the error is an [*UnknownOutcomeError]. Call Append again with the draft in it:
//     the message id ensures that the timeline has the message once, not twice.
//   - Any other error: nothing was changed, and nothing will be.
//
// A [*BatchError] or [*PartialError] holds such an error for each item that failed. The other items
// succeeded.
//
// Errors wrap those of package tidemark, for use with [errors.Is] and [errors.As]:
//
//	if errors.Is(err, tidemark.ErrTimelineNotFound) {
//		return nil // nobody has written yet
//	}
//
// # Concurrency and order
//
// All methods of a [Client] may be called concurrently. Appends of one goroutine to one timeline
// take effect in the order of the calls, even if the client has to send some of them again. This
// holds for Append and AppendAsync, which share one stream. An AppendBatch comes after an earlier
// append only if that append has returned.
//
// # Consistency
//
// By default a read is [Linearizable]: it shows every write that was acknowledged before. It goes to
// the leader while that has room. [Session] reads are spread over the endpoints, and show at least
// what this client has written and read. Pass the consistency to a read, or set a default with
// [WithConsistency].
//
// # After a restore
//
// A cluster that was restored from a backup may have other messages under the SeqIDs that a device
// already knows. Pass the digest of the device's last message to Sync or Tail: they report whether
// the timeline has diverged, and [Client.LastEqual] finds the last message that is still equal. The
// cluster refuses positions of its earlier history with [tidemark.ErrHistoryChanged].
// [IfHistoryOf] protects any other call in the same way.
package client

// The SDK stands on package tidemark and the generated API alone. It must not import a package of
// the server: programs that use it would link the server too.
