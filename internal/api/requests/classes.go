package requests

import (
	"path"

	"tidemark/internal/overload"
)

// classes has the methods of each class. docs/reference/overload.md has the same as a table.
var classes = map[overload.Class][]string{
	overload.Cluster: {
		"Status", "AddMember", "RemoveMember", "PromoteMember", "TransferLeadership", "ResetClock", "TakeSnapshot",
		"Drain", "Erase", "ChangeAccess", "Record", "CloseSession", "GetArchiveStatus", "CollectArchive",
		"ClaimArchive", "AdoptArchive", "GiveUpRun", "ReportBackup", "ReportDeadlines",
	},
	overload.Write: {
		"Append", "AppendBatch", "AppendStream", "Ack", "Revise", "DeleteCursors", "SetRecipients", "UpdateTimeline",
		"Trim", "DeleteTimeline", "SetPolicy", "SetParticipants", "UpdateDialogs", "EraseUser", "UpdateBlocks",
	},
	overload.Sync: {
		"Sync", "Tail", "Verify", "WhoAmI", "Can", "Attach", "Multiplex", "Signal", "GetPresence", "SyncDialogs",
		"ListBlocks", "Share",
	},
	overload.History: {
		"Read", "Get", "Explain", "ListCursors", "ListRecipients", "ListPolicies", "GetTimeline", "ListTimelines",
		"ListAccess", "ListSessions", "ListParticipants", "FindUser", "ListDialogs", "GetUnread", "GetUserErasure",
		"CountTags", "ListUserErasures", "ListThreads",
	},
	overload.Import: {"Import"},
	overload.Bulk:   {"Changes", "Audit", "Backup", "VerifyArchive", "ThawArchive"},
}

// ClassByMethod has the class of each method by its name.
var ClassByMethod = func() map[string]overload.Class {
	byName := map[string]overload.Class{}
	for class, methods := range classes {
		for _, name := range methods {
			byName[name] = class
		}
	}
	return byName
}()

// ClassOf returns the class of a method, given as /PACKAGE.SERVICE/METHOD.
func ClassOf(fullMethod string) overload.Class { return ClassByMethod[path.Base(fullMethod)] }
