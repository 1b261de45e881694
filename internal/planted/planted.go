// Package planted names the planted bugs: faults that a server can be built with on purpose, to
// prove that the test harnesses find them.
//
//	go build -tags plantedbugs -o tidemark ./cmd/tidemark
//	TIDEMARK_PLANTED_BUG=early-ack ./tidemark serve …
//
// Without the build tag, Is always returns false and the compiler removes the code that depends on
// it. An ordinary build therefore contains neither the variable nor the bugs; a test checks this.
//
// The package imports nothing from the module, and every package may import it.
package planted

// Bug is the name of a planted bug, as given in the environment variable.
type Bug string

// The planted bugs. The code of each one describes it in detail.
const (
	// EarlyAck acknowledges entries of the log before they are fsynced (logstore).
	EarlyAck Bug = "early-ack"
	// NoReadIndex serves linearizable reads from the node's applied state without a read index
	// (raftnode).
	NoReadIndex Bug = "no-read-index"
	// NoDedupe does not look up message ids (fsm).
	NoDedupe Bug = "no-dedupe"
	// HeartbeatFastPath handles heartbeats outside Raft's main loop (peer).
	HeartbeatFastPath Bug = "heartbeat-fast-path"
	// CursorRegress lets cursors move back (fsm).
	CursorRegress Bug = "cursor-regress"
	// TimeRegress uses the leader's wall clock as the server time, even if it goes back (raftnode,
	// fsm).
	TimeRegress Bug = "time-regress"
	// LeaderClock uses the leader's wall clock for server times and retention (raftnode).
	LeaderClock Bug = "leader-clock"
	// AppliedOutsideBatch writes the applied index separately from the data (pebblestore).
	AppliedOutsideBatch Bug = "applied-outside-batch"
	// RestoreWithoutRename copies a received snapshot over the current state (pebblestore).
	RestoreWithoutRename Bug = "restore-without-rename"
	// UnverifiedLog reads log entries without checking their checksums (logstore).
	UnverifiedLog Bug = "unverified-log"
	// RefusedInFlight reports writes that were in flight during a leadership transfer as not
	// applied, although they may be (raftnode).
	RefusedInFlight Bug = "refused-in-flight"
	// ClockLease lets a leader answer linearizable reads for a while by its own clock alone
	// (raftnode).
	ClockLease Bug = "clock-lease"
	// FreshOnArrival measures the age of a node's data from the leader's answer instead of from the
	// request (raftnode).
	FreshOnArrival Bug = "fresh-on-arrival"
	// SnapshotWithoutCursors installs a received snapshot without its cursors (pebblestore).
	SnapshotWithoutCursors Bug = "snapshot-without-cursors"
	// UngatedChange applies appends differently from the previous version, without a feature level
	// (fsm).
	UngatedChange Bug = "ungated-change"
	// UnreadByDevice counts messages from the user's other devices as unread (pebblestore).
	UnreadByDevice Bug = "unread-by-device"
	// FanOutInTwo delivers to half of the inboxes only with the next log entry, and forgets to when
	// the process ends in between (fsm).
	FanOutInTwo Bug = "fan-out-in-two"
	// TrimOneTooFar trims one message more than the policy allows (housekeeping).
	TrimOneTooFar Bug = "trim-one-too-far"
	// SessionForgets does not let session reads wait for what the session has seen (rpc/service).
	SessionForgets Bug = "session-forgets"
	// TailSkip skips a message when a tail continues after another one (rpc/service).
	TailSkip Bug = "tail-skip"
	// ChangesSkip skips the rest of a log entry when a change feed continues in the middle of it
	// (pebblestore).
	ChangesSkip Bug = "changes-skip"
	// UnreadRedacted counts redacted messages as unread (pebblestore).
	UnreadRedacted Bug = "unread-redacted"
	// FalseConflict rejects a conditional append after every eighth message although its condition
	// holds (fsm).
	FalseConflict Bug = "false-conflict"
	// SnapshotBesideInstall opens a snapshot with a lock order that deadlocks with a concurrent
	// install (pebblestore).
	SnapshotBesideInstall Bug = "snapshot-beside-install"
	// SettleLate syncs what a start found on the disk only after a library has acted on it
	// (logstore).
	SettleLate Bug = "settle-late"
	// HoldOneShort keeps the log entries after a snapshot for its receiver, but not the entry at
	// the snapshot's index, whose term the sender needs (raftnode).
	HoldOneShort Bug = "hold-one-short"
	// RepeatRefused lets a follower refuse a repeated request whose previous entry is the last one
	// of its snapshot (raftnode).
	RepeatRefused Bug = "repeat-refused"
	// PinAmidBatch compares replicas at a log index without the earlier entries that are still in a
	// batch (fsm).
	PinAmidBatch Bug = "pin-amid-batch"
	// DeleteRestarts starts with SeqID 1 again after a timeline was deleted (fsm).
	DeleteRestarts Bug = "delete-restarts"
	// ImportUnchecked accepts an imported message as a duplicate by its id and SeqID alone (fsm).
	ImportUnchecked Bug = "import-unchecked"
	// AttributesReplaced removes the timeline attributes that a change does not mention (fsm).
	AttributesReplaced Bug = "attributes-replaced"
	// ExplainNext explains a message with the inboxes of the next message (pebblestore).
	ExplainNext Bug = "explain-next"
	// FormsAlone lets a node without data form a cluster alone, without asking the others
	// (raftnode).
	FormsAlone Bug = "forms-alone"
	// RolledBackUnseen admits a node although its data directory was rolled back (peer).
	RolledBackUnseen Bug = "rolled-back-unseen"
	// BackupCutShort ends a backup after its first part as if it were complete (rpc/service).
	BackupCutShort Bug = "backup-cut-short"
	// IncrementOneShort omits the first entry from an incremental backup (raftnode).
	IncrementOneShort Bug = "increment-one-short"
	// GatewaySkip skips what a device has missed when it resumes at a gateway that follows the timeline (gateway).
	GatewaySkip Bug = "gateway-skip"
	// RemovalUnheard lets the subscriptions of a participant go on after its removal (gateway).
	RemovalUnheard Bug = "removal-unheard"
	// SessionsMixed sends some calls of a gateway under the session of another user (internal/api/multiplex).
	SessionsMixed Bug = "sessions-mixed"
	// CrashForgetsRemoval does not replay the log up to the last removal when a node starts (raftnode).
	CrashForgetsRemoval Bug = "crash-forgets-removal"
	// CommitOfOtherTerm lets a follower apply its log up to a reported commit, although its entries are of another
	// term (raftnode).
	CommitOfOtherTerm Bug = "commit-of-other-term"
	// OldAnswer lets a read index round count a voter's answer to an earlier round (raftnode).
	OldAnswer Bug = "old-answer"
	// HoldsNeverYield keeps the log and the checkpoints for others while the disk fills up (internal/diskbudget).
	HoldsNeverYield Bug = "holds-never-yield"
	// ReadTrustsRaft lets a read wait for Raft's applied index in place of the store's (raftnode).
	ReadTrustsRaft Bug = "read-trusts-raft"
	// CutBeyondStore cuts the log up to Raft's applied index, beyond what the store has (raftnode).
	CutBeyondStore Bug = "cut-beyond-store"
)

// These are bugs of package device. Its model test finds them.
const (
	// DeviceDoubleEcho keeps an operation in the outbox when its echo comes before its answer.
	DeviceDoubleEcho Bug = "device-double-echo"
	// DeviceHoleForgotten ignores the head that a slow device is told.
	DeviceHoleForgotten Bug = "device-hole-forgotten"
	// DeviceAckBeforeStore acknowledges messages whose transaction has failed.
	DeviceAckBeforeStore Bug = "device-ack-before-store"
	// DeviceUnreadRedacted goes on counting a message that was redacted.
	DeviceUnreadRedacted Bug = "device-unread-redacted"
	// DeviceStateLate applies a message before the connection has brought its dialog.
	DeviceStateLate Bug = "device-state-late"
	// DeviceWaitsForList holds a message until the last page of the list, although its dialog has come.
	DeviceWaitsForList Bug = "device-waits-for-list"
	// DeviceTimerOff makes a message last because the device has not heard of the conversation's timer.
	DeviceTimerOff Bug = "device-timer-off"
	// DeviceSentDropped takes a sent message out of the outbox although the stream has skipped it.
	DeviceSentDropped Bug = "device-sent-dropped"
	// DeviceRowMissing leaves a hidden conversation out of the list although a message waits there.
	DeviceRowMissing Bug = "device-row-missing"
	// DeviceRecallHidden shows a message with a pending recall as if it were only edited.
	DeviceRecallHidden Bug = "device-recall-hidden"
	// DeviceYieldsToAll gives up a setting after any change of its dialog.
	DeviceYieldsToAll Bug = "device-yields-to-all"
	// DeviceDropsSilently gives up a setting at a removal without an event.
	DeviceDropsSilently Bug = "device-drops-silently"
	// DeviceLeaveUndone reports a leave as sent that has yielded to a join.
	DeviceLeaveUndone Bug = "device-leave-undone"
	// DeviceDiscardIgnored keeps an operation in flight that the app has discarded.
	DeviceDiscardIgnored Bug = "device-discard-ignored"
	// DeviceMergeLoses drops the attributes that a merging edit does not name.
	DeviceMergeLoses Bug = "device-merge-loses"
)

// HooksPositionEarly moves the position of a hook past events before the endpoint has answered (messenger/hooks).
const HooksPositionEarly Bug = "hooks-position-early"

// OfHooks returns the bugs of the hook server. Only a run with hooks can find them.
func OfHooks() []Bug { return []Bug{HooksPositionEarly} }

// These are bugs of package housekeeping/archive.
const (
	// ArchivedUnverified replaces entries by a run without reading its object back.
	ArchivedUnverified Bug = "archived-unverified"
	// CollectedEarly deletes garbage after half of its grace.
	CollectedEarly Bug = "collected-early"
)

// OfArchive returns the bugs of the archive. Only a run with an archive can find them.
func OfArchive() []Bug { return []Bug{ArchivedUnverified, CollectedEarly} }

// FlushHashesLost leaves the hashes of one flush out of the saved filters (pebblestore).
const FlushHashesLost Bug = "flush-hashes-lost"

// UnlockedPool reads how full a pool is without its lock (internal/overload). Only the race detector finds it.
const UnlockedPool Bug = "unlocked-pool"

// OfStore returns the bugs that the crash tests of package pebblestore find.
func OfStore() []Bug { return []Bug{FlushHashesLost} }

// OfDevices returns the bugs of package device.
func OfDevices() []Bug {
	return []Bug{
		DeviceDoubleEcho, DeviceHoleForgotten, DeviceAckBeforeStore, DeviceUnreadRedacted, DeviceStateLate,
		DeviceWaitsForList, DeviceTimerOff, DeviceSentDropped, DeviceRowMissing, DeviceRecallHidden, DeviceYieldsToAll,
		DeviceDropsSilently, DeviceLeaveUndone, DeviceDiscardIgnored, DeviceMergeLoses,
	}
}

// OfSimulation returns the bugs of the server that need a fault at one instant, disks that follow each write, or slow
// applying. Only the simulation looks for them.
func OfSimulation() []Bug {
	return []Bug{RepeatRefused, HoldsNeverYield, ReadTrustsRaft, CutBeyondStore}
}

// All returns the other planted bugs of the server in a fixed order.
func All() []Bug {
	return []Bug{
		EarlyAck, NoReadIndex, NoDedupe, HeartbeatFastPath, CursorRegress, TimeRegress, LeaderClock,
		AppliedOutsideBatch, RestoreWithoutRename, UnverifiedLog, RefusedInFlight, ClockLease,
		FreshOnArrival, SnapshotWithoutCursors, UngatedChange, UnreadByDevice, FanOutInTwo,
		TrimOneTooFar, SessionForgets, TailSkip, ChangesSkip, UnreadRedacted, FalseConflict, PinAmidBatch,
		DeleteRestarts, ImportUnchecked, AttributesReplaced, ExplainNext, BackupCutShort,
		SnapshotBesideInstall, SettleLate, HoldOneShort, FormsAlone,
		RolledBackUnseen, IncrementOneShort, GatewaySkip, RemovalUnheard, SessionsMixed, CrashForgetsRemoval,
		CommitOfOtherTerm, OldAnswer,
	}
}

// Tag is the build tag that includes the bugs. Variable is the environment variable that selects
// one when the process starts; without it the server behaves normally.
const (
	Tag      = "plantedbugs"
	Variable = "TIDEMARK_PLANTED_BUG"
)
