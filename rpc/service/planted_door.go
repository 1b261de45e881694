package service

import (
	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/planted"
)

// The bugs in this file are planted on purpose in test builds: see package planted.

// plantedSessionForgets has session reads not wait for what the session has seen. The check
// "session-violation" finds it.
func plantedSessionForgets() bool { return planted.Is(planted.SessionForgets) }

// plantedBackupCutShort ends a backup after its first part as if it were complete. The check "backup"
// finds it.
func plantedBackupCutShort() bool { return planted.Is(planted.BackupCutShort) }

// plantedReaderIgnored gives a frontend that names a device the whole conversation. The comparison of a frontend with
// its users in package rpc finds it.
func plantedReaderIgnored(p *access.Permissions, reader tidemark.ReaderID) bool {
	return planted.Is(planted.ReaderIgnored) && p.ForUsers() != p && reader.User() != string(reader)
}

// plantedSenderUnjudged lets a frontend revise any message, whoever the sender is. The same comparison finds it.
func plantedSenderUnjudged(verbs tidemark.Verbs) bool {
	return planted.Is(planted.SenderUnjudged) && verbs == tidemark.VerbRevise
}
