package tidemark

import "time"

// Limits of one call. Package rpc enforces each of them with an InvalidError that names the field
// and the limit, before it proposes anything.
const (
	// MaxTimelineIDBytes leaves room for another system's id after a prefix. One append may list a
	// thousand timeline ids.
	MaxTimelineIDBytes = 320
	// MaxMessageIDBytes fits the ids of most other systems. Each message id is stored twice on
	// disk.
	MaxMessageIDBytes = 255
	// MaxReaderIDBytes fits user#device. Storage keys have one byte for the length.
	MaxReaderIDBytes = 255
	// MaxSenderBytes equals MaxReaderIDBytes because a sender is also a reader.
	MaxSenderBytes = MaxReaderIDBytes
	// MaxTypeBytes fits the longest media type.
	MaxTypeBytes = 255
	// MaxAttributesBytes bounds all keys and values of one message or timeline together.
	MaxAttributesBytes = 4 << 10
	// MaxPayloadBytes keeps a message well below the size of one Raft entry. Store larger bodies in
	// an object store, and their address in the payload.
	MaxPayloadBytes = 256 << 10
	// MaxImportSeqID is the highest SeqID that an import may assign. It leaves room for more
	// appends than any timeline will ever see.
	MaxImportSeqID SeqID = 1 << 62
	// MaxBatchMessages and MaxBatchBytes bound one AppendBatch.
	MaxBatchMessages = 1024
	MaxBatchBytes    = 4 << 20
	// MaxPageMessages and MaxPageBytes bound one page of a read. DefaultPageMessages applies to a
	// read that gives no limit.
	MaxPageMessages     = 1000
	DefaultPageMessages = 100
	MaxPageBytes        = 4 << 20
	// MaxTailSubscriptions bounds the subscriptions of one Tail, and MaxTailRequestItems how many
	// of them one request adds or ends.
	MaxTailSubscriptions = 100_000
	MaxTailRequestItems  = 1024
	// MaxSyncPositions bounds the timelines of one Sync.
	MaxSyncPositions = 10_000
	// MaxKnownDigests bounds the digests with which a reader describes its copy of one timeline. It
	// is enough for steps that double in length, back to the start. MaxSyncDigests bounds the
	// digests of one Sync, two for each timeline, because each may cost a look-up.
	MaxKnownDigests = 64
	MaxSyncDigests  = 2 * MaxSyncPositions
	// MaxVerifyPoints bounds the digests that one Verify compares.
	MaxVerifyPoints = 1024
	// MaxAckItems bounds the cursors of one Ack.
	MaxAckItems = 1024
	// MaxListItems bounds one page of timelines or cursors. DefaultListItems applies to a listing
	// that gives no limit.
	MaxListItems     = 1000
	DefaultListItems = 100
	// MaxConversations bounds the timelines that a listing by latest activity sorts.
	MaxConversations = 100_000
	// MaxRecipients bounds a recipient set. Applying an append to that many inboxes takes each
	// replica some fifty milliseconds, during which it applies nothing else. It takes seconds if the
	// inboxes must be read from a slow disk, as after a start. Use fan-out on read for larger groups.
	MaxRecipients = 10_000
	// MaxListedInboxes bounds the inboxes that one append lists, because its log entry holds them.
	// MaxRecipientChanges bounds how many inboxes one call adds to and removes from a recipient
	// set.
	MaxListedInboxes    = 1000
	MaxRecipientChanges = 1000
	// MaxParticipants bounds the participants of a conversation without fan-out; with fan-out the limit is
	// MaxRecipients. MaxParticipantChanges bounds how many users one call adds and removes.
	MaxParticipants       = 1_000_000
	MaxParticipantChanges = 1000
	// MaxDeleteCursors bounds the cursors that one call or command deletes.
	MaxDeleteCursors = 1024
	// MaxDeviceCursors is how many devices of an end user have a cursor in one timeline. A further one takes the place
	// of the one that was idle for the longest time.
	MaxDeviceCursors = 100
	// MaxPolicies bounds the retention policies of a cluster, because each is checked for each
	// timeline. MaxPolicyReaders bounds the readers that one policy names.
	MaxPolicies      = 256
	MaxPolicyReaders = 16
	// MaxPrincipalBytes equals MaxReaderIDBytes because a principal is also a reader. MaxRoleBytes
	// and MaxKeyNameBytes fit any name that a person chooses.
	MaxPrincipalBytes = MaxReaderIDBytes
	MaxRoleBytes      = 128
	MaxKeyNameBytes   = 128
	// MaxSubjectGrants bounds the grants of one principal or role, and MaxRoles the roles of one
	// principal: each connection collects its principal's grants again after a change.
	MaxSubjectGrants = 1000
	MaxRoles         = 16
	// MaxAccessRecords bounds grants, role assignments, keys and revocations together, because each
	// node keeps them in memory.
	MaxAccessRecords = 1_000_000
	// MaxKeyLifetime keeps the expiry of an API key within the range of a Time.
	MaxKeyLifetime = 20 * 365 * 24 * time.Hour
	// MaxClockSkew is how far a machine's wall clock may differ from the cluster clock before its
	// node logs a warning. It also bounds how far an imported server time may be ahead of the
	// cluster clock.
	MaxClockSkew = 500 * time.Millisecond
)
