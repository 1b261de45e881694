package wire

// BackupGraceKey is the metadata of a request for a backup whose header may have the archive's grace. It is no field of
// the request, because an older node refuses a field that it does not know.
const BackupGraceKey = "tidemark-backup-grace"

// BackupReportKey is the metadata of a request for a backup whose caller reports when it has stored it.
const BackupReportKey = "tidemark-backup-report"

// BackupKeepForKey is the metadata of the report of a backup whose schedule keeps backups for a time, as
// time.Duration prints it.
const BackupKeepForKey = "tidemark-backup-keep-for"
