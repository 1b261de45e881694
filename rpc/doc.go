// Package rpc is the gRPC door of a node: the services of rpc/tidemarkv1, with health and reflection.
//
// It translates. A request becomes words, a method of service.Service does what it asks for, and the
// answer or the error becomes a reply or a status (errors.go, docs/errors.md). A write that this node
// cannot do, because another one leads, is passed on to the leader as it came (forward.go). What a call
// means, and whether it is admitted, is package service's.
//
// Pages of messages are encoded by hand (internal/api/wire), because they are most of what nodes send.
//
// It must never import pebblestore, Pebble or hashicorp/raft.
package rpc
