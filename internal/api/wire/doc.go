// Package wire encodes and decodes the messages that clients and nodes exchange most, without the
// generated code, which allocates an object for each message and for each part of it.
//
// Each type of message has one function that lists its fields for package coder. Tests compare the
// functions with the code generated from timeline.proto.
//
// The SDK uses the package too, so it must not import server code.
package wire
