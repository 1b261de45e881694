// Package client is the Go SDK of Tidemark. It appends messages to timelines, reads them, and
// follows them as they grow.
//
// This is a complete program:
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
//		if err != nil {
//			log.Fatal(err)
//		}
//		defer c.Close()
//		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
//		defer cancel()
//
//		sent, err := c.Append(ctx, client.Draft{Timeline: "conv/7", Sender: "alice", Payload: []byte("hello")})
//		if err != nil {
//			log.Fatal(err)
//		}
//		fmt.Println("appended as", sent.SeqID)
//		for message, err := range c.Messages(ctx, "conv/7") {
//			if err != nil {
//				log.Fatal(err)
//			}
//			fmt.Printf("%d %s: %s\n", message.SeqID, message.Sender, message.Payload)
//		}
//	}
//
// # Where to start
//
//   - To append: [Client.Append]; [Client.AppendAsync] to keep many appends in flight;
//     [Client.AppendBatch] for several messages in one call.
//   - To read: [Client.Messages] for all messages or the newest ones, [Client.Get] for one.
//   - To follow: [Client.Follow] for one timeline, [Tail] for up to 100,000 on one stream, and
//     [Changes] for every change of every timeline.
//   - For unread counts and read receipts: [Client.Ack] and [Client.Conversations].
//   - For a user's list of conversations and its badge: [Client.Dialogs], [Client.SyncDialogs],
//     [Client.UpdateDialogs] and [Client.GetUnread].
//   - For disappearing messages, unread threads and blocking: [Client.SetTimer], [Client.Threads] and
//     [Client.UpdateBlocks].
//   - To bring a device up to date: [Client.Sync].
//   - To search: [Client.Search]. To make a call with the token of a user: [Client.As].
//   - To operate a cluster: [Client.Cluster].
//
// # Retries and errors
//
// The client finds the leader, follows it, and retries what is safe to retry, until the context of
// the call ends. Give every call a context with a deadline.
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
// By default a read is [Linearizable]: it shows every write that was acknowledged before. [Session]
// reads are cheaper and show at least what this client has written and read. Pass the consistency
// to a read, or set a default with [WithConsistency].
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
