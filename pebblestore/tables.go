package pebblestore

import (
	"fmt"

	"tidemark"
	"tidemark/pebblestore/engine"
)

// The tables, as the first bytes of their keys; see the package comment.
const (
	tableFormat byte = iota
	tableApplied
	tableNextNumber
	tableHead
	tableMessage
	tableDedupe
	tableCursor
	tableReader
	tableNumber
	tableSender
	tableRecipient
	tableRecipientSet
	tableAttributes
	tablePolicy
	tableLevel
	tableFeed
	tableChange
	tableDelivery
	tableRedacted
	tableGone
	tableAccess
	tableSettled
	tableParticipant
	tableParticipation
	tableConversation
	tableRun
	tableArchived
	tableArchive
	tableGarbage
	tableGarbageQueue
	tableFormer
	tableRemains
	tableDroppedRun
	tableDialogState
	tableJournal
	tablePolled
	tableMute
	tableMuteEnd
	tableFeedCount
	tableSpan
	tableUser
	tableAuthor
	tableBackfill
	tableErasure
	tableErasureQueue
	tableTag
	tableTagMark
	tableLifetime
	tableExpiry
	tableTimer
	tableTimed
	tableTimerQueue
	tableBlocks
	tableThread
	tableMainLine
	tableCleared
	tableEnd // not a table: the first byte that no key has
)

// table describes the keys of one table.
type table struct {
	engine.Table
	// numbered says that the keys begin with the number of a timeline, and deleted that a range deletion
	// removes them with the timeline. With remains, steps do that from RemainsLevel on.
	numbered, deleted, remains bool
	// describe renders a key for errors. It returns "" for a malformed one.
	describe func(key []byte) string
	// check checks the keys of a timeline, where the table's walker stands, and moves the walker past them.
	// It is nil for a table that is checked as a whole.
	check func(*checker, *tidemark.Head) error
}

// tables returns all tables. A new one adds its constant and its line in this file, and has a file of its
// own that reads and writes it. It is a function because descriptions refer to it in turn.
//
// Messages, and what belongs to them, are appended in the order of their SeqIDs. Heads, dedupe entries and
// recipient sets are found by their exact keys.
func tables() [tableEnd]table {
	series, filtered := engine.Table{Shape: engine.Series}, engine.Table{Shape: engine.Series, Filter: true}
	hashed := engine.Table{Shape: engine.Hashed, Filter: true}
	return withNewerTables([tableEnd]table{
		tableFormat:     {describe: always("store format")},
		tableApplied:    {describe: always("applied record")},
		tableNextNumber: {describe: always("next timeline number")},
		tableHead:       {Table: hashed, describe: named("head of timeline %q")},
		tableMessage: {
			Table: series, numbered: true, describe: sequenced("message %d"), check: (*checker).checkMessages,
		},
		tableDedupe: {
			Table: hashed, numbered: true, deleted: true, describe: describeDedupeKey, check: (*checker).countDedupe,
		},
		tableCursor: {
			numbered: true, deleted: true, remains: true, describe: numberedName("cursor of reader %q in"),
			check: (*checker).checkCursors,
		},
		tableReader: {describe: describeReaderKey},
		tableNumber: {numbered: true, describe: numbered("id")},
		tableSender: {
			Table: filtered, numbered: true, deleted: true, describe: describeSenderKey, check: (*checker).countSenders,
		},
		tableRecipient: {
			numbered: true, deleted: true, describe: numberedName("recipient %q of"), check: (*checker).checkRecipients,
		},
		tableRecipientSet: {Table: hashed, numbered: true, describe: numbered("recipient set")},
		tableAttributes:   {numbered: true, describe: numbered("attributes")},
		tablePolicy:       {describe: named("retention policy of the prefix %q")},
		tableLevel:        {describe: always("feature level")},
		tableFeed:         {describe: always("start of the change feed")},
		tableChange:       {Table: series, describe: describeChangeKey},
		tableDelivery: {
			Table: series, numbered: true, deleted: true, remains: true,
			describe: sequenced("delivery list of message %d"), check: (*checker).checkDeliveries,
		},
		tableRedacted: {
			Table: filtered, numbered: true, deleted: true, describe: describeMarkKey, check: (*checker).checkRedacted,
		},
		tableGone: {
			Table: filtered, numbered: true, deleted: true, describe: describeMarkKey, check: (*checker).checkGone,
		},
		tableAccess:  {describe: named("access record %q")},
		tableSettled: {describe: always("index of unsettled references")},
		tableParticipant: {
			numbered: true, deleted: true, describe: numberedName("participant %q of"),
			check: (*checker).checkParticipants,
		},
		tableParticipation: {describe: describeParticipationKey},
		tableConversation:  {numbered: true, describe: numbered("conversation")},
		tableRun: {
			Table: filtered, numbered: true, describe: sequenced("run up to entry %d"), check: (*checker).checkRuns,
		},
		tableArchived: {
			numbered: true, describe: numbered("count of archived entries"), check: (*checker).checkArchived,
		},
		tableArchive:      {describe: always("state of the archive")},
		tableGarbage:      {describe: named("garbage %q")},
		tableGarbageQueue: {describe: describeGarbageQueueKey},
		tableFormer: {
			numbered: true, deleted: true, describe: describeFormerKey, check: (*checker).checkFormers,
		},
		tableRemains: {Table: hashed, numbered: true, describe: numbered("remains"), check: (*checker).checkRemains},
		tableDroppedRun: {
			numbered: true, describe: sequenced("dropped run up to entry %d"), check: (*checker).checkDroppedRuns,
		},
	})
}

// withNewerTables adds the tables that came with DialogLevel and later.
func withNewerTables(all [tableEnd]table) [tableEnd]table {
	hashed := engine.Table{Shape: engine.Hashed}
	all[tableDialogState] = table{describe: always("state of the dialogs")}
	all[tableJournal] = table{Table: hashed, describe: named("journal of user %q")}
	all[tablePolled] = table{describe: describePolledKey}
	all[tableMute] = table{
		numbered: true, deleted: true, describe: numberedName("mute of %q in"), check: (*checker).checkMutes,
	}
	all[tableMuteEnd] = table{describe: named("end of a mute %q")}
	all[tableFeedCount] = table{Table: hashed, describe: always("count of the change feed")}
	all[tableSpan] = table{
		Table: engine.Table{Shape: engine.Series, Filter: true}, numbered: true, deleted: true,
		describe: describeSpanKey, check: (*checker).countSpans,
	}
	all[tableUser] = table{describe: describeUserKey}
	all[tableAuthor] = table{numbered: true, describe: describeUserKey, check: (*checker).checkAuthors}
	all[tableBackfill] = table{describe: always("progress of the index of users")}
	all[tableErasure] = table{describe: named("erasure of the user with the hash %x")}
	all[tableErasureQueue] = table{describe: named("entry %x in the queue of erasures")}
	all[tableTag] = table{
		Table: engine.Table{Shape: engine.Series, Filter: true}, numbered: true, deleted: true,
		describe: describeTagKey, check: (*checker).checkTags,
	}
	all[tableTagMark] = table{
		numbered: true, deleted: true, describe: numberedName("read mark %x of a tag in"),
		check: (*checker).checkTagMarks,
	}
	all[tableLifetime] = table{
		Table: engine.Table{Shape: engine.Hashed, Filter: true}, numbered: true, describe: numbered("lifetime"),
	}
	all[tableExpiry] = table{describe: named("item %x in the queue of expiries")}
	filtered := engine.Table{Shape: engine.Hashed, Filter: true}
	all[tableTimer] = table{Table: filtered, numbered: true, describe: numbered("timer")}
	all[tableTimed] = table{
		numbered: true, deleted: true, describe: numberedName("expiry %x in"), check: (*checker).checkTimed,
	}
	all[tableTimerQueue] = table{describe: named("item %x in the queue of timers")}
	all[tableBlocks] = table{Table: filtered, describe: named("blocks of user %q")}
	all[tableThread] = table{
		Table: engine.Table{Shape: engine.Series, Filter: true}, numbered: true, deleted: true,
		describe: numberedName("record %x of the threads of"), check: (*checker).checkThreads,
	}
	all[tableMainLine] = table{
		Table: filtered, numbered: true, deleted: true, describe: numbered("main line"),
		check: checkSeqIDs(tableMainLine),
	}
	all[tableCleared] = table{
		Table: filtered, numbered: true, deleted: true, describe: numberedName("deletion by inbox %x in"),
		check: checkSeqIDs(tableCleared),
	}
	return all
}

// describeKey renders a key for errors.
func describeKey(key []byte) string {
	if len(key) == 0 {
		return "empty key"
	}
	if key[0] < tableEnd {
		if text := tables()[key[0]].describe(key); text != "" {
			return text
		}
	}
	return fmt.Sprintf("key %x", key)
}

// The functions below return functions for table.describe.

// always describes the only key of a table.
func always(text string) func([]byte) string { return func([]byte) string { return text } }

// named describes keys that are a name.
func named(format string) func([]byte) string {
	return func(key []byte) string { return fmt.Sprintf(format, key[1:]) }
}

// numbered describes keys that are the number of a timeline.
func numbered(what string) func([]byte) string {
	return func(key []byte) string {
		number, rest, ok := splitNumber(key)
		if !ok || len(rest) > 0 {
			return ""
		}
		return fmt.Sprintf("%s of timeline number %d", what, number)
	}
}

// numberedName describes keys that are the number of a timeline and a name.
func numberedName(format string) func([]byte) string {
	return func(key []byte) string {
		number, name, ok := splitNumber(key)
		if !ok {
			return ""
		}
		return fmt.Sprintf(format+" timeline number %d", name, number)
	}
}

// sequenced describes keys that are the number of a timeline and a SeqID.
func sequenced(format string) func([]byte) string {
	return func(key []byte) string {
		number, seq, ok := splitMessageKey(key)
		if !ok {
			return ""
		}
		return fmt.Sprintf(format+" of timeline number %d", seq, number)
	}
}
