// Package service is the logic behind every door of a node: words in, words out.
//
// It validates requests, authorizes them (rules.go), admits them, waits until a read may be answered at its
// consistency, has writes applied on the leader or names it, and serves tails, the change
// feed and backups. A door such as package rpc translates: it turns a request of its
// protocol into the words, calls a method of Service, and turns the answer or the error
// back.
//
// On a node that does not lead, a write fails with a *NotLeaderError that names the leader.
// The door passes the request on to that node, marked by Forwarded, so that it cannot loop.
//
// The package knows the Raft node and the store by interfaces that it declares itself
// (node.go, store.go). DESIGN.md lists the parts of a Service. The package must never
// import gRPC, protobuf, raftnode, pebblestore or another door.
package service
