// Package pebblestore keeps timelines as keys and records: messages, heads, cursors and their indexes, written
// in one kind of atomic batch together with the applied record.
//
// It promises that what it holds is an exact prefix of the batches that were committed, with the applied record
// of the last of them, whatever crashes; that a page shows one consistent view; and that damaged records are
// named and refused. Package engine stores the bytes. pebblestore knows neither Pebble, Raft nor gRPC, and must
// not import them. DESIGN.md has a map of the files, and says why it is built as it is.
//
// The messenger's features stand on the database, which calls them only through features.go.
//
// # Keys
//
// The first byte of a key is its table. Integers are big-endian, so that byte
// order is numeric order. A timeline is known in keys by its number.
//
//	0x00                                  store format
//	0x01                                  applied record
//	0x02                                  next timeline number
//	0x03  timeline id                     head record
//	0x04  number u64  seq u64             message record
//	0x05  number u64  message id          dedupe entry; the UUID of a lean entry is 0x01 and 16 bytes
//	0x06  number u64  reader              cursor record
//	0x07  length u8   reader  number u64  nothing: the timelines of a reader
//	0x08  number u64                      timeline id
//	0x09  number u64  length u8  user  seq u64
//	                                      ordinal uvarint: the index of senders, see senders.go.
//	                                      Of a run of compacted entries also how many they are, uvarint
//	0x0a  number u64  timeline id         nothing: an inbox of the recipient set
//	0x0b  number u64                      recipient set
//	0x0c  number u64                      attributes of a timeline, if it has any
//	0x0d  prefix                          retention policy
//	0x0e                                  feature level u32, if it is above 1
//	0x0f                                  start of the change feed, if there is one
//	0x10  log index u64                   changes of a log entry that changed something
//	0x11  number u64  seq u64             delivery list of a message that was fanned out at
//	                                       feature level 8 or later
//	0x12  number u64  length u8  user  0x00  seq u64
//	                                      user, of the entries of all users (length 0): a
//	                                       redacted message; see marks.go
//	0x12  number u64  length u8  user  0x01  block u64
//	                                      count uvarint of redacted messages in the block
//	0x13  …                               the same of references whose message is gone. In both, a user
//	                                       after 0xf8 has no entry under its name; see lonemarks.go
//	0x14  name, see access.NameOf         access record, see access.go
//	0x15                                  log index u64, if references are unsettled; see settled.go. Then, if
//	                                      the search has begun: next seq uvarint  timeline id text
//	0x16  number u64  user                participant record
//	0x17  length u8  user  timeline id    the same record again: the timelines of a user
//	0x18  number u64                      conversation record, of a timeline that has or had participants
//	0x19  number u64  last seq u64        run: entries that an object of the archive has
//	0x1a  number u64                      count uvarint of the entries in the timeline's runs
//	0x1b                                  state of the archive
//	0x1c  object name                     time i64, since when the object is garbage
//	0x1d  cluster id 16 bytes  epoch u32  time i64  object name
//	                                      nothing: the garbage of an owner, by age
//	0x1e  number u64                      how far the redactions of a conversation reach; see former.go
//	0x1e  number u64  last seq u64  inbox number u64
//	                                      first seq uvarint: a participation that has ended
//	0x1f  number u64                      remains of a deleted timeline; see remains.go
//	0x20  number u64  last seq u64        run without users and ids: it was dropped, and references to it may count
//	0x21                                  state of the dialogs; see upgradedialogs.go
//	0x22  user                            journal of the user's dialogs
//	0x23  length u8  user  number u64     nothing: the polled dialogs of a user
//	0x24  number u64  timeline id         mute, under the number of its user's settings
//	0x25  until i64  number u64  timeline id
//	                                      nothing: the mutes that end, by time
//	0x26                                  ordinal u64 of the newest record of changes; see feedroom.go
//	0x27  number u64  name  last seq u64  ordinal uvarint  earlier uvarint: a span of lean entries; see spans.go.
//	                                      The name is as a sender's in a head. Bit i of earlier is the entry last-1-i
//	0x28  name  number u64  kind u8       nothing: the timelines of a user; see userindex.go. Kind 1: it has sent a
//	                                      message; 2: a silent one; 4: the recipient set has its inbox
//	0x29  number u64  name  kind u8       seq uvarint at which it was written: the entries of kinds 1 and 2 again
//	0x2a                                  progress of the index of users, while that lacks older timelines
//	0x2b  SHA-256 of a user               job that erases the user
//	0x2c  ended u8  time i64  SHA-256     nothing: the running jobs by their start, and the others by their end
//	0x2d  number u64  0x00  seq u64       class  target uvarint  tags: a message with tags; see tagrecord.go
//	0x2d  number u64  0x01  tag  seq u64  class: a message with the tag
//	0x2d  number u64  0x02  tag  seq u64  list of classes with their counts, in the 1,024 entries from seq on
//	0x2d  number u64  0x03  seq u64       list of the keys of the reactions to a message, with their counts
//	0x2d  number u64  0x04  user  seq u64 list of the keys of a user's reactions to it, with their seqs
//	0x2e  number u64  user  tag           seq uvarint: a read mark. The tag of zeros stands for all
//	0x2f  number u64                      lifetime of a timeline's entries; see lifetimes.go
//	0x30  due i64  number u64             nothing: the timelines with a lifetime, by their next expiry
//	0x31  number u64                      timer of a timeline; see timers.go
//	0x32  number u64  due i64  seq u64    nothing: the messages that will expire
//	0x33  due i64  number u64             nothing: the timelines with such messages, by the first one
//	0x34  user bytes                      the users that a user has blocked
//	0x35  number u64  0x00  root u64  inbox u64
//	                                      a follower of a thread. The inbox 0 has: followers, whether it has begun
//	0x35  number u64  0x01  user  0x02  root u64
//	                                      state (0: marked; 1: followed; 2: left), read seq, newest unread seq
//	0x35  number u64  0x01  user  0x03  seq u64
//	                                      root of the thread with that newest unread reply, seq of the key before
//	0x36  number u64                      the four fields of a mainLine; see threadmainline.go
//	0x37  number u64  inbox u64           of a removed user: end, floor, hidden before, created time of the inbox
//	0x38  SHA-256 of a user, 16 bytes  number u64
//	                                      version u8: the user was removed. The empty user: a conversation was deleted
//	0x39  number u64  last seq u64        the ids that one command has kept; see keptids.go
//	0x3a  due i64  number u64  last seq u64
//	                                      nothing: those lists, by their end. A list may be gone
//	0x3b  number u64  tier u8  last seq u64
//	                                      version u8  time set: the client times of a block; see clienttimes.go
//
// The values of 0x35 to 0x37 are a version u8 and uvarints, without the zeros at their end. In 0x2d 0x02, the tag of
// zeros counts all replies that are not silent.
//
// In 0x2d and 0x2e, a tag is the first 16 bytes of the SHA-256 of its text, and a user is as a
// sender's name in a head, filled to 16 bytes. A list has a text and a uvarint for each item. A class is a byte (bit 0:
// silent; 1: it has @all; 2: a reply; 3: a reaction; 4: the sender's name follows; 5: it has expired).
//
// Server times never run backwards within a timeline, so a time is found by
// binary search over its messages, without keys of its own.
//
// # Records
//
// A record starts with its version, which is 1 unless said otherwise. Reading a higher one is
// tidemark.ErrNewerFormat; any byte out of place is tidemark.ErrCorrupt.
// "text" is a uvarint length and that many bytes.
//
// Store format:
//
//	format u32
//
// Next timeline number:
//
//	number u64, the one that the next timeline gets; the first is 1
//
// Applied record:
//
//	version u8  index u64  term u64  membership index u64  installed index u64
//	membership text
//	cluster id 16 bytes  epoch u32  time i64
//	cluster id 16 bytes  epoch u32  index u64
//	                    these only from version 2, of a cluster that has a name or was restored;
//	                    the last three are the place that it was restored at, or zeros
//	grace i64           only in version 3: the archive's grace, in nanoseconds
//
// Head record:
//
//	version u8  number uvarint  first uvarint  last uvarint  bytes uvarint
//	created time i64  last time i64  digest 16 bytes
//	flags u8  trimmed digest 16 bytes      only in version 2, of a timeline that was trimmed
//	                                       or deleted; bit 0 of the flags: it is deleted
//
// Version 3 has a summary (summary.go). After the digest come:
//
//	flags u8                  bit 0: it is deleted; bit 3: the senders below are all; bit 5: dedupe entries
//	                          may have 0x00 and a seq u64 after the id; bit 7: it has a conversation record
//	trimmed digest 16 bytes   only with bit 1
//	until i64                 only with bit 4: the latest of its runs
//	stamp uvarint             only with bit 6: the log index of its last change
//	ceiling text              only with bit 2; at most 20 bytes, and the last one is not 0
//	up to two senders:        length u8  user of up to 15 bytes  ordinal uvarint; of a
//	                          longer user 0xff and the first 15 bytes of its SHA-256
//
// Version 4 is of a timeline with lean entries (lean.go). It also has:
//
//	first lean seq uvarint  entries that are no messages uvarint      before until
//	last seq uvarint of the open span, or 0  earlier uvarint, unless that is 0      after each ordinal
//
// Version 5 is of a timeline that ends in quiet reactions (tagreactiongaps.go). It has their number u32 before the
// first lean seq.
//
// Version 6 is of an inbox whose head counts marks (inboxmarks.go). Before the first lean seq, it has:
//
//	block uvarint  redacted entries that its count lacks uvarint  quiet reactions uvarint
//
// Version 7 is of a timeline whose recipient set gets plain appends. It has the fields of version 6, each of which may
// be 0. If the first lean seq is 0, no ordinal has a span.
//
// The versions 8 to 11 are 4 to 7 of a timeline whose client times are indexed. After the trimmed digest, they have:
//
//	first indexed seq uvarint  last seq with a client time uvarint, or 0  time set of its block, unless that is 0
//
// A time set has up to three rising ranges of ticks. The tick of a time t in nanoseconds is (t + 2^63) / 2^20 + 1:
//
//	count u8  for each: first tick uvarint, less the last one before  last tick uvarint, less the first one
//
// Message record; the timeline id and the SeqID are known from the key:
//
//	version u8
//	flags u8            bit 0: a client time follows; bit 1: it is a reference; bit 2: it was
//	                    revised; bit 4: it is a revision entry, or with bit 1 a reference to
//	                    one; bit 5: it is a run of compacted entries; bit 6, with bit 4: its
//	                    size is not in the head's bytes; bit 7: it is a silent message
//	server time i64     at offset 2, where the binary search by time reads it
//	digest 16 bytes     at offset 10
//	client time i64     only with flag bit 0
//	revision uvarint  time i64  seq of its entry uvarint  redacted u8
//	original content hash 32 bytes
//	                    these five only with flag bit 2; the seq is 0 as long as an import
//	                    has not brought the entry
//	message id text
//	sender text
//	type text
//	attributes          uvarint count, then for each: key text, value text
//	payload text
//	expiry uvarint  thread uvarint  flags u8 (bit 0: it has expired)
//	                    only in the versions 3 and 4, which are otherwise 1 and 2. A revision entry
//	                    can end so too. The thread is 0 while the message's tags have it
//	after seq uvarint  digest 16 bytes
//	                    its gap, only with bit 1 of those flags
//
// A reference, which is an entry of an inbox, has the first four fields, and then the
// message that it refers to:
//
//	timeline number uvarint  seq uvarint  digest 16 bytes  message id text  user text
//
// The last three are the source's, and are kept because the source may be trimmed; user is
// that of the sender, or the byte 0xfe for a silent message.
//
// A revision entry has the first four fields, and then:
//
//	seq of the revised message uvarint  revision uvarint
//	kind u8             0: edited; 1: redacted; 2: edited, and imported without the content
//	                    because a newer revision follows
//	content hash 32 bytes  message id text  sender text
//
// Its content is in the record of the message that it revises, which has that of the newest
// revision only.
//
// A run of compacted entries, which are superseded revision entries or references to such,
// has one record, under the key of the last of them. It has the first four fields, of the
// last one, and then, until the end, the digests of those before it, 16 bytes each, the oldest first.
//
// In version 2 of these records, the message id is a UUID in 16 bytes. Its text has lower case and hyphens.
//
// The content hash of a message is in its record only once it was revised: otherwise it
// follows from the fields.
//
// Delivery list:
//
//	version u8
//	until the end: number of the inbox uvarint  seq of the entry there uvarint
//
// In version 2 the number is doubled, and has 1 added if the inbox was not in the recipient set.
// In version 3 it is multiplied by 4, and has 1 added for a listed inbox, or 2 for a mentioned one.
//
// Dedupe entry, of a message in the store or of a kept id; a reference has none:
//
//	seq u64  the first 16 bytes of the content hash
//	seq uvarint         in place of both, of a lean entry that is no revision entry, and of a kept id
//
// Kept ids:
//
//	version u8  due i64
//	until the end: seq uvarint, less the one before  the end of the dedupe key, after the number, text
//
// Cursor record:
//
//	version u8  delivered uvarint  read uvarint  updated time i64
//	floor uvarint       from version 2, where it is not 0
//	deletions uvarint   only in version 3: the count in the remains of its timeline
//
// Version 4 is a dialog. It has all of these, and then:
//
//	log index of its last change uvarint  flags u8 (bit 0: pinned; bit 1: marked as unread; bit 2: polled)
//	hidden before uvarint  with bit 3, a threadPart: behind uvarint  top uvarint  latest uvarint
//	with bit 4: changes of settings uvarint  rewinds uvarint
//	until the end: key text, value text
//
// Journal:
//
//	version u8  dialogs uvarint  polled uvarint
//	for changes, and for removals: forgotten log index uvarint  count u8
//	                    then for each: timeline number uvarint  log index uvarint, less the one before
//
// Mute:
//
//	version u8  seq of its message uvarint  muted u8  until uvarint, or 0  level u8, only if it is above mentions
//
// State of the dialogs:
//
//	version u8  number uvarint  end uvarint  part u8  after text  seq uvarint
//	unjournaled log index uvarint  some conversation always fans out u8
//
// Progress of the index of users:
//
//	version u8  number uvarint  end uvarint  part u8  rest of a key text  seq uvarint
//
// Job that erases a user:
//
//	version u8  phase u8, plus 0x80 if another pass follows
//	started i64  ended i64  log index of its progress uvarint
//	participations, messages, cursors, recipient sets, inboxes, searched, total: uvarint each
//	user text  actor text  token text      these three are empty when it has ended
//	damage text  outage text
//
// Remains of a deleted timeline:
//
//	version u8  first seq uvarint, before which its runs and delivery lists are remains
//	deletions uvarint, or 0 if no cursors are left  reader text, from which on they are
//
// Recipient set, of a timeline that has or had one:
//
//	version u8  version of the set uvarint  count uvarint
//
// Participant record:
//
//	version u8  role u8  first seq uvarint  joined time i64
//	digest of the entry before the first one, only if first seq is above 1
//	seq up to which its marks are no receipt uvarint, unless it is 0
//
// Conversation record:
//
//	version u8  flags u8 (bit 0: without fan-out; bit 1: private read marks; bit 2: always fan out;
//	                      bit 3: readers react; bit 4: only moderators mention all; bit 5: collapsed threads;
//	                      bit 6: direct; bit 7: private deletions)
//	version of the participants uvarint  count uvarint  seq up to which no reply counts uvarint, unless it is 0
//	quiet reactions u8  channel above uvarint  reactions per user u8  allowed keys text
//	                      unless all four are zero. The seq before them may then be 0
//
// Retention policy:
//
//	version u8  flags u8 (bit 0: acked by all; from level 22, bit 1: exact, bit 2: first limit)
//	max age uvarint, in nanoseconds
//	max messages uvarint  max bytes uvarint  keep at least uvarint
//	readers: count uvarint, then for each: text
//	cursor max idle uvarint  compact revisions after uvarint, both in nanoseconds
//	                    from version 2, where one of them is not 0
//	archive after uvarint, in nanoseconds  keep hot uvarint      only in version 3
//
// Run; its version is 2 if it was given up (runlost.go):
//
//	version u8  referenced u8  cluster id 16 bytes  epoch u32  generation uvarint
//	first seq uvarint  size uvarint  stored uvarint  bytes uvarint  sent uvarint  random u64
//	first time i64  last time i64  until i64  previous digest 16 bytes  digest 16 bytes  SHA-256
//	users text          for each: user text, seq uvarint of its last entry in the index of senders, or 0
//	ids text            for each: the first 6 bytes of its SHA-256
//
// Content of a run, which its object has:
//
//	version u8  timeline id text  first seq uvarint  previous digest 16 bytes
//	until the end: entries uvarint  message record text  request text  delivery list text
//	                    request is the hash in the dedupe entry of a revision entry, and else empty
//
// State of the archive:
//
//	version u8  begun i64  generation, swept, runs, entries, stored, garbage: uvarint each
//	until the end: cluster id 16 bytes  epoch u32  adopted i64  swept u8
//
// Attributes of a timeline:
//
//	version u8  count uvarint, then for each: key text, value text
//
// Lifetime:
//
//	version u8  lifetime uvarint, in nanoseconds  due i64, or 0 while the timeline is empty
//
// Timer:
//
//	version u8  timer uvarint, in nanoseconds  due i64  time of the last import i64; each may be 0
//
// Blocks:
//
//	version u8  log index uvarint  a text that has a text for each user, in byte order
//
// Start of the change feed:
//
//	version u8  feed id u64  first log index u64
//	feed id u64  log index u64      only in version 2, of a restored cluster: that of the
//	                                 parent, and where the two part
//
// Changes of a log entry, in the order of its commands; see changes.go:
//
//	version u8  leader's time i64
//	ordinal uvarint     only in version 2
//	runs until the end: kind u8  timeline number uvarint  seq uvarint
//	count uvarint       only of appended messages (kind 1): how many, from seq on
//	role u8  user text  only of a participant (kind 4), whose first seq is seq; role 0 is a removal
//	actor text          after these two, if the kind is 0x84 in place of 4
//	user text           only of a dialog (kind 5); empty for all
//
// Kind 2 is a trim, with the first seq that is retained, and kind 3 a deletion, with the last seq.
//
// Format 1 had neither the index of senders nor feature levels; Open brings such a store to format 2.
package pebblestore
