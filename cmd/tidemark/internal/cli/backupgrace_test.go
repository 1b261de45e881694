package cli

import (
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
)

func TestTheArchiveKeepsWhatTheScheduleOfBackupsNeeds(t *testing.T) {
	t.Parallel()
	n, location := newAloneNode(t), "--archive=file://"+t.TempDir()
	stop := n.start(location)
	n.await("/metrics", `\ntidemark_archive_grace_seconds 1.2096e\+06\n`)
	n.want(exit.OK, "append conv/1 hello")
	n.want(exit.OK, "backup file://"+t.TempDir()+"/ --full-every 24h --keep-for 100d")
	n.await("/metrics", `\ntidemark_archive_grace_seconds 8.64e\+06\n`)
	n.want(exit.OK, "backup --end-schedule default")
	n.await("/metrics", `\ntidemark_archive_grace_seconds 8.64e\+06\n`)
	stop()
	n.start(location, "--archive-grace=14d")
	n.await("/metrics", `\ntidemark_archive_grace_seconds 1.2096e\+06\n`)
}
