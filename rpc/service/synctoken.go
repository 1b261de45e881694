package service

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"hash/crc32"

	"tidemark"
	"tidemark/internal/query"
)

// syncToken says what a client has of a user's dialogs. It is URL-safe base64 without padding of:
//
//	u8    version, 2
//	8 B   scope
//	      the numbers, each a uvarint
//	u32   CRC-32 of all that
//
// It grants nothing: a caller that makes one up can only miss its own changes.
type syncToken struct {
	scope syncScope
	query.DialogSync
}

const syncTokenVersion = 2

// syncScope identifies the history, the user, the prefix and the caller's rights.
type syncScope [8]byte

func syncScopeOf(history tidemark.History, s *query.DialogScope) syncScope {
	hash := sha256.Sum256(append(history.Append(nil), string(s.User)+"\x00"+s.Prefix+"\x00"+s.Rights...))
	return syncScope(hash[:])
}

func (t *syncToken) numbers() []*uint64 {
	return []*uint64{
		&t.Since.Index, (*uint64)(&t.Since.Inbox), &t.Next.Index, (*uint64)(&t.Next.Inbox), &t.After,
		&t.Totals.Unread, &t.Totals.Badge, &t.Totals.UnreadDialogs, &t.Totals.BadgeDialogs,
		&t.Totals.Mentions, &t.Totals.MutedMentions,
	}
}

func (t *syncToken) String() string {
	b := append([]byte{syncTokenVersion}, t.scope[:]...)
	for _, number := range t.numbers() {
		b = binary.AppendUvarint(b, *number)
	}
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(b)))
}

var errNoSyncToken = tidemark.Invalid("sync_token",
	"is not one that SyncDialogs has returned; leave it out to list anew")

// parseSyncToken returns the zero value for no token, and for one of another version.
func parseSyncToken(text string) (t syncToken, err error) {
	if text == "" {
		return t, nil
	}
	raw, err := base64.RawURLEncoding.Strict().DecodeString(text)
	end := len(raw) - crc32.Size
	if err != nil || end <= len(t.scope) || crc32.ChecksumIEEE(raw[:end]) != binary.BigEndian.Uint32(raw[end:]) {
		return t, errNoSyncToken
	}
	if raw[0] != syncTokenVersion {
		return t, nil
	}
	rest := raw[1+copy(t.scope[:], raw[1:]) : end]
	for _, number := range t.numbers() {
		var n int
		if *number, n = binary.Uvarint(rest); n <= 0 {
			return t, errNoSyncToken
		}
		rest = rest[n:]
	}
	return t, nil
}
