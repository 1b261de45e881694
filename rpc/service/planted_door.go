package service

import "tidemark/internal/planted"

// The bugs in this file are planted on purpose in test builds: see package planted.

// plantedSessionForgets has session reads not wait for what the session has seen. The check
// "session-violation" finds it.
func plantedSessionForgets() bool { return planted.Is(planted.SessionForgets) }

// plantedBackupCutShort ends a backup after its first part as if it were complete. The check "backup"
// finds it.
func plantedBackupCutShort() bool { return planted.Is(planted.BackupCutShort) }
