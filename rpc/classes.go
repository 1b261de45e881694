package rpc

import (
	"context"
	"path"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"

	"tidemark/internal/auth/authn"
	"tidemark/internal/overload"
	"tidemark/rpc/service"
)

// classes has the methods of each class. docs/overload.md has the same as a table.
var classes = map[overload.Class][]string{
	overload.Cluster: {
		"Status", "AddMember", "RemoveMember", "PromoteMember", "TransferLeadership", "ResetClock", "TakeSnapshot",
		"Drain", "Erase", "ChangeAccess", "Record", "CloseSession",
	},
	overload.Write: {
		"Append", "AppendBatch", "AppendStream", "Ack", "Revise", "DeleteCursors", "SetRecipients", "UpdateTimeline",
		"Trim", "DeleteTimeline", "SetPolicy", "SetParticipants",
	},
	overload.Sync: {"Sync", "Tail", "Verify", "WhoAmI", "Can", "Attach", "Signal", "GetPresence"},
	overload.History: {
		"Read", "Get", "Explain", "ListCursors", "ListRecipients", "ListPolicies", "GetTimeline", "ListTimelines",
		"ListAccess", "ListSessions", "ListParticipants", "FindUser",
	},
	overload.Import: {"Import"},
	overload.Bulk:   {"Changes", "Audit", "Backup"},
}

// classByMethod has the class of each method by its name.
var classByMethod = func() map[string]overload.Class {
	byName := map[string]overload.Class{}
	for class, methods := range classes {
		for _, name := range methods {
			byName[name] = class
		}
	}
	return byName
}()

// ClassOf returns the class of a method, given as /PACKAGE.SERVICE/METHOD.
func ClassOf(fullMethod string) overload.Class { return classByMethod[path.Base(fullMethod)] }

// ofClient returns the context of a call with who makes it. The address of a member that passes a call on says
// nothing about that.
func ofClient(ctx context.Context, method string) context.Context {
	c := overload.Client{Class: classByMethod[method]}
	if caller := authn.CallerOf(ctx); caller != nil {
		if c.Network = overload.NetworkOf(caller.From); caller.Method != authn.Anonymous {
			c.Principal = caller.Who()
		}
	} else if from, ok := peer.FromContext(ctx); ok && !isForwarded(ctx) {
		c.Network = overload.NetworkOfAddr(from.Addr)
	}
	return service.WithClient(ctx, c)
}

// clientStream is a stream with the context of ofClient.
type clientStream struct {
	grpc.ServerStream
	ctx context.Context
}

func (s clientStream) Context() context.Context { return s.ctx }
