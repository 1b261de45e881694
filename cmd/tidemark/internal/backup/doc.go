// Package backup reads backups in files and buckets, and uploads them. A full backup holds the state after one log
// entry. An increment holds the log entries from one index to another. The package identifies and verifies backups,
// and selects those that lead to a log index or a time. It restores nothing.
package backup
