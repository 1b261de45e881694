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
	tableRemoval
	tableKeptIDs
	tableKeptQueue
	tableClientTimes
	tableEnd // not a table: the first byte that no key has
)

// table has all properties of one table.
type table struct {
	engine.Table
	// single says that the table has at most one key, which is its first byte.
	single bool
	// numbered says that the keys begin with the number of a timeline, and deleted that a range deletion
	// removes and purges them with the timeline. With remains, steps do that from RemainsLevel on.
	numbered, deleted, remains bool
	// A table that a batch purges needs one of these two. With purged, a node that does not know the keys searches the
	// table for old values, as after a snapshot or a restore. textless excuses a table that has only numbers.
	purged, textless bool
	// cached says that nearly each request of a device looks a key up. cut says that the keys share no file with those
	// of lower tables.
	cached, cut bool
	// describe renders a key for errors. It returns "" for a malformed one.
	describe func(key []byte) string
	// check checks the keys of a timeline, where the table's walker stands, and moves the walker past them.
	// It is nil for a table that is checked as a whole.
	check func(*checker, *tidemark.Head) error
	// checkSingle checks the record of a single table. It is nil if a later step of the check reads that.
	checkSingle func(*checker) error
}

// Messages, and what belongs to them, are appended in the order of their SeqIDs. Heads, dedupe entries and
// recipient sets are found by their exact keys.
var (
	asSeries         = engine.Table{Shape: engine.Series}
	asFilteredSeries = engine.Table{Shape: engine.Series, Filter: true}
	asHash           = engine.Table{Shape: engine.Hashed}
	asFilteredHash   = engine.Table{Shape: engine.Hashed, Filter: true}
)

// tables returns all tables. A new one adds its constant and its row in this file, and has a file of its
// own that reads and writes it. It is a function because descriptions refer to it in turn.
func tables() [tableEnd]table {
	return [tableEnd]table{
		tableFormat:     {single: true, describe: always("store format"), checkSingle: (*checker).checkFormat},
		tableApplied:    {single: true, describe: always("applied record")},
		tableNextNumber: {single: true, describe: always("next timeline number"), checkSingle: (*checker).checkNext},
		tableHead:       {Table: asFilteredHash, describe: named("head of timeline %q")},
		tableMessage: {
			Table: asSeries, numbered: true, purged: true, cut: true,
			describe: sequenced("message %d"), check: (*checker).checkMessages,
		},
		tableDedupe: {
			Table: asFilteredHash, numbered: true, deleted: true, purged: true, cut: true,
			describe: describeDedupeKey, check: (*checker).countDedupe,
		},
		tableCursor: {
			numbered: true, deleted: true, remains: true, purged: true, cached: true, cut: true,
			describe: numberedName("cursor of reader %q in"), check: (*checker).checkCursors,
		},
		tableReader: {describe: describeReaderKey},
		tableNumber: {numbered: true, cached: true, describe: numbered("id")},
		tableSender: {
			Table: asFilteredSeries, numbered: true, deleted: true, purged: true,
			describe: describeSenderKey, check: (*checker).countSenders,
		},
		tableRecipient: {
			numbered: true, deleted: true, purged: true,
			describe: numberedName("recipient %q of"), check: (*checker).checkRecipients,
		},
		tableRecipientSet: {Table: asFilteredHash, numbered: true, describe: numbered("recipient set")},
		tableAttributes:   {numbered: true, purged: true, cached: true, describe: numbered("attributes")},
		tablePolicy:       {describe: named("retention policy of the prefix %q")},
		tableLevel:        {single: true, describe: always("feature level"), checkSingle: (*checker).checkLevel},
		tableFeed:         {single: true, describe: always("start of the change feed")},
		tableChange:       {Table: asSeries, describe: describeChangeKey},
		tableDelivery: {
			Table: asSeries, numbered: true, deleted: true, remains: true, textless: true,
			describe: sequenced("delivery list of message %d"), check: (*checker).checkDeliveries,
		},
		tableRedacted: {
			Table: asFilteredSeries, numbered: true, deleted: true, purged: true,
			describe: describeMarkKey, check: (*checker).checkRedacted,
		},
		tableGone: {
			Table: asFilteredSeries, numbered: true, deleted: true, purged: true,
			describe: describeMarkKey, check: (*checker).checkGone,
		},
		tableAccess: {describe: named("access record %q")},
		tableSettled: {
			single: true, describe: always("index of unsettled references"), checkSingle: (*checker).checkSearch,
		},
		tableParticipant: {
			numbered: true, deleted: true, purged: true, cached: true,
			describe: numberedName("participant %q of"), check: (*checker).checkParticipants,
		},
		tableParticipation: {describe: describeParticipationKey},
		tableConversation:  {numbered: true, cached: true, describe: numbered("conversation")},
		tableRun: {
			Table: asFilteredSeries, numbered: true, purged: true,
			describe: sequenced("run up to entry %d"), check: (*checker).checkRuns,
		},
		tableArchived: {
			numbered: true, describe: numbered("count of archived entries"), check: (*checker).checkArchived,
		},
		tableArchive:      {single: true, describe: always("state of the archive")},
		tableGarbage:      {describe: named("garbage %q")},
		tableGarbageQueue: {describe: describeGarbageQueueKey},
		tableFormer: {
			numbered: true, deleted: true, textless: true, describe: describeFormerKey, check: (*checker).checkFormers,
		},
		tableRemains: {
			Table: asFilteredHash, numbered: true, purged: true,
			describe: numbered("remains"), check: (*checker).checkRemains,
		},
		tableDroppedRun: {
			numbered: true, describe: sequenced("dropped run up to entry %d"), check: (*checker).checkDroppedRuns,
		},
		tableDialogState: {
			single: true, cached: true,
			describe: always("state of the dialogs"), checkSingle: (*checker).checkDialogState,
		},
		tableJournal: {Table: asHash, cached: true, describe: named("journal of user %q")},
		tablePolled:  {describe: describePolledKey},
		tableMute: {
			numbered: true, deleted: true, purged: true, cached: true,
			describe: numberedName("mute of %q in"), check: (*checker).checkMutes,
		},
		tableMuteEnd: {describe: named("end of a mute %q")},
		tableFeedCount: {
			Table: asHash, single: true, cached: true,
			describe: always("count of the change feed"), checkSingle: (*checker).checkCountOfFeed,
		},
		tableSpan: {
			Table: asFilteredSeries, numbered: true, deleted: true, purged: true,
			describe: describeSpanKey, check: (*checker).countSpans,
		},
		tableUser:   {describe: describeUserKey},
		tableAuthor: {numbered: true, describe: describeUserKey, check: (*checker).checkAuthors},
		tableBackfill: {
			single: true, describe: always("progress of the index of users"), checkSingle: (*checker).checkBackfill,
		},
		tableErasure:      {purged: true, describe: named("erasure of the user with the hash %x")},
		tableErasureQueue: {describe: named("entry %x in the queue of erasures")},
		tableTag: {
			Table: asFilteredSeries, numbered: true, deleted: true, purged: true,
			describe: describeTagKey, check: (*checker).checkTags,
		},
		tableTagMark: {
			numbered: true, deleted: true, purged: true,
			describe: numberedName("read mark %x of a tag in"), check: (*checker).checkTagMarks,
		},
		tableLifetime: {Table: asFilteredHash, numbered: true, describe: numbered("lifetime")},
		tableExpiry:   {describe: named("item %x in the queue of expiries")},
		tableTimer:    {Table: asFilteredHash, numbered: true, describe: numbered("timer")},
		tableTimed: {
			numbered: true, deleted: true, textless: true,
			describe: numberedName("expiry %x in"), check: (*checker).checkTimed,
		},
		tableTimerQueue: {describe: named("item %x in the queue of timers")},
		tableBlocks:     {Table: asFilteredHash, purged: true, describe: named("blocks of user %q")},
		tableThread: {
			Table: asFilteredSeries, numbered: true, deleted: true, purged: true,
			describe: numberedName("record %x of the threads of"), check: (*checker).checkThreads,
		},
		tableMainLine: {
			Table: asFilteredHash, numbered: true, deleted: true, textless: true,
			describe: numbered("main line"), check: checkSeqIDs(tableMainLine),
		},
		tableCleared: {
			Table: asFilteredHash, numbered: true, deleted: true, textless: true,
			describe: numberedName("deletion by inbox %x in"), check: checkSeqIDs(tableCleared),
		},
		tableRemoval: {cached: true, textless: true, describe: named("removal %x")},
		tableKeptIDs: {
			Table: asSeries, numbered: true, deleted: true, purged: true,
			describe: sequenced("kept ids up to entry %d"), check: (*checker).checkKeptIDs,
		},
		tableKeptQueue: {describe: named("item %x in the queue of kept ids")},
		tableClientTimes: {
			Table: asSeries, numbered: true, deleted: true, textless: true,
			describe: describeClientTimesKey, check: (*checker).checkClientTimes,
		},
	}
}

// tablesWith returns the tables that have a property, in rising order.
func tablesWith(has func(*table) bool) (firstBytes []byte) {
	for i, table := range tables() {
		if has(&table) {
			firstBytes = append(firstBytes, byte(i))
		}
	}
	return firstBytes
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
