package wire

// BackupGraceKey is the metadata of a request for a backup. Without it, a node at feature level 21 leaves the archive's
// grace out of the header.
const BackupGraceKey = "tidemark-backup-grace"

// BackupReportKey is the metadata of a request for a backup whose caller reports when it has stored it.
const BackupReportKey = "tidemark-backup-report"

// BackupKeepForKey is the metadata of the report of a backup whose schedule keeps backups for a time, as
// time.Duration prints it.
const BackupKeepForKey = "tidemark-backup-keep-for"
