package multiplex

import (
	"reflect"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"

	"tidemark"
)

// This file tells whether gRPC would do more with a call than a stream does. Such a call must go the usual way.

// codecOf returns the codec that the options of a call force, or nil. known is false if they ask for anything else,
// such as headers, credentials or compression.
func codecOf(options []grpc.CallOption) (codec encoding.CodecV2, known bool) {
	known = true
	for _, option := range options {
		switch option := option.(type) {
		case grpc.StaticMethodCallOption:
		case grpc.MaxRecvMsgSizeCallOption:
			// A frame beyond it would end the stream for all calls.
			known = known && option.MaxRecvMsgSize >= tidemark.MaxPageBytes+2*frameBytes
		case grpc.ForceCodecV2CallOption:
			codec = option.CodecV2
		default:
			known = false
		}
	}
	return codec, known
}

// addsNothing reports whether a connection has no stats handler, and only so many credentials for each call. Both act
// below the interceptors, and may go by the context of a call. On a stream, a call that such credentials would sign in
// as a user would run as the client, and a handler that traces would miss it.
//
// gRPC does not export the options of a connection. If a later version keeps them elsewhere, the result is false.
func addsNothing(conn *grpc.ClientConn, credentials int) bool {
	field := func(name string, kind reflect.Kind) (v reflect.Value, ok bool) {
		v = reflect.ValueOf(conn).Elem()
		for _, step := range []string{"dopts", "copts", name} {
			if v.Kind() != reflect.Struct {
				return v, false
			}
			v = v.FieldByName(step)
		}
		return v, v.Kind() == kind
	}
	perCall, ok1 := field("PerRPCCredentials", reflect.Slice)
	bundle, ok2 := field("CredsBundle", reflect.Interface)
	handlers, ok3 := field("StatsHandlers", reflect.Slice)
	return ok1 && ok2 && ok3 && perCall.Len() == credentials && bundle.IsNil() && handlers.Len() == 0
}
