package cli

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/raftnode"
	"tidemark/testbed/rpctest"
)

// scheduleOnDisk is a daily full backup of one node, kept for three days.
type scheduleOnDisk struct {
	t         *testing.T
	node, dir string
	// ahead is by how much the wall clock of the node is ahead of that of the command.
	ahead atomic.Int64
}

func newScheduleOnDisk(t *testing.T) *scheduleOnDisk {
	s := &scheduleOnDisk{t: t, dir: filepath.Join(t.TempDir(), "backups")}
	s.ahead.Store(int64(-commandAhead))
	s.node = rpctest.Start(t, 1, rpctest.Options{Raft: func(_ string, cfg *raftnode.Config) {
		cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(s.ahead.Load())) }
	}}).Leader().Address
	return s
}

// commandAhead is by how much the clock of the command is wrong in these tests.
const commandAhead = 1000 * 24 * time.Hour

func (s *scheduleOnDisk) folder() string { return "file://" + s.dir + "/" }

func (s *scheduleOnDisk) run() backupRun {
	runOn(s.t, s.node, "", "append", "c", "text").document(s.t)
	return runOn(s.t, s.node, "", "backup", s.folder(), "--full-every", "1d", "--keep-for", "3d")
}

// want runs the schedule, and checks the kind of its backup.
func (s *scheduleOnDisk) want(kind string) backupRun {
	s.t.Helper()
	run := s.run()
	if made := run.document(s.t); made["kind"] != kind || !strings.HasSuffix(made["file"].(string), "Z-"+kind+".tmb") {
		s.t.Fatalf("want a backup of the kind %s, got %+v", kind, run)
	}
	return run
}

func (s *scheduleOnDisk) names(pattern string) []string {
	names, err := filepath.Glob(filepath.Join(s.dir, pattern))
	if err != nil {
		s.t.Fatal(err)
	}
	return names
}

// pass makes all backups older, by the times in their names.
func (s *scheduleOnDisk) pass(d time.Duration) {
	const layout = "20060102T150405.000Z"
	for _, name := range s.names("2*.tmb") {
		stamp := filepath.Base(name)[:len(layout)]
		began, err := time.Parse(layout, stamp)
		if err == nil {
			err = os.Rename(name, strings.Replace(name, stamp, began.Add(-d).Format(layout), 1))
		}
		if err != nil {
			s.t.Fatal(err)
		}
	}
}

func TestScheduleKeepsEveryMomentOfItsTime(t *testing.T) {
	t.Parallel()
	s := newScheduleOnDisk(t)
	runOn(t, s.node, "", "backup", s.folder()).document(t)
	if err := os.WriteFile(filepath.Join(s.dir, "notes-full.txt"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	var runs []backupRun
	for range 6 {
		s.pass(14 * time.Hour)
		runs = append(runs, s.want("full"))
		s.pass(14 * time.Hour)
		runs = append(runs, s.want("increment"))
	}
	// The full backups are 14, 42, 70, 98, 126 and 154 hours old. The moment 72 hours ago needs the fourth.
	if fulls, all := s.names("2*-full.tmb"), s.names("2*-*.tmb"); len(fulls) != 4 || len(all) != 8 {
		t.Errorf("the schedule has left %q", all)
	}
	if others := append(s.names("2*Z.tmb"), s.names("notes*")...); len(others) != 2 {
		t.Errorf("of the operator's own files, %q are left", others)
	}
	for _, run := range runs[5:] {
		moment := run.index(t, "index") - 1
		restored := runOn(t, s.node, "", restoreArgs(t, s.folder(), "--to-index", fmt.Sprint(moment))...)
		if restored.index(t, "parent_index") != moment {
			t.Errorf("index %d: %+v", moment, restored)
		}
	}
}

func TestScheduleAfterAPauseOrAWrongClock(t *testing.T) {
	t.Parallel()
	s := newScheduleOnDisk(t)
	s.want("full")
	s.want("increment")
	s.pass(100 * 24 * time.Hour)
	s.want("full")
	if all := s.names("*.tmb"); len(all) != 3 {
		t.Errorf("the state of yesterday needs the old backups, and %q are left", all)
	}
	s.pass(-200 * 24 * time.Hour)
	s.want("full")
	s.want("increment")
}

func TestScheduleGoesByTheClusterClock(t *testing.T) {
	t.Parallel()
	s := newScheduleOnDisk(t)
	name := path.Base(s.want("full").document(t)["file"].(string))
	if name > time.Now().Add(48*time.Hour-commandAhead).Format("20060102") {
		t.Errorf("%s is named by the clock of the command", name)
	}
	s.pass(2 * 24 * time.Hour)
	s.want("full")
	s.pass(4 * 24 * time.Hour)
	s.ahead.Add(int64(100 * 24 * time.Hour))
	if run := s.want("full"); !strings.Contains(run.errs, "deletes nothing") || len(s.names("*.tmb")) != 3 {
		t.Errorf("after a jump of the node's clock, %q are left: %+v", s.names("*.tmb"), run)
	}
}

func TestScheduleDeletesOnlyWhatItsOldestFullBackupCovers(t *testing.T) {
	t.Parallel()
	s, other := newScheduleOnDisk(t), newScheduleOnDisk(t)
	other.want("full")
	foreign := filepath.Join(s.dir, "20000101T000000.000Z-full.tmb")
	note := filepath.Join(s.dir, "20000102T000000.000Z-full.tmb")
	misnamed := filepath.Join(s.dir, "20000103T000000.000Z-increment.tmb")
	s.want("full")
	s.pass(2 * 24 * time.Hour)
	s.want("full")
	s.want("increment")
	s.want("increment")
	s.pass(4 * 24 * time.Hour)
	err := errors.Join(os.Rename(other.names("*.tmb")[0], foreign), os.WriteFile(note, []byte("text"), 0o600),
		os.Rename(s.names("*-increment.tmb")[0], misnamed))
	if err != nil {
		t.Fatal(err)
	}
	run := s.run()
	if run.status == 0 || !strings.Contains(run.errs, "deleted 1 expired") || !strings.Contains(run.errs, "move it") {
		t.Errorf("%+v", run)
	}
	if left := s.names("2000*"); !slices.Equal(left, []string{foreign, note, misnamed}) {
		t.Errorf("only %q are left", left)
	}
}

func TestScheduleKeepsWhatReplacesADamagedFullBackup(t *testing.T) {
	t.Parallel()
	s := newScheduleOnDisk(t)
	s.want("full")
	s.pass(2 * 24 * time.Hour)
	size := s.want("full").index(t, "bytes")
	s.pass(4 * 24 * time.Hour)
	if err := os.Truncate(s.names("*.tmb")[1], int64(size)-1); err != nil {
		t.Fatal(err)
	}
	s.run().wantFailure(t, 3, "the oldest backup to keep is not usable")
	if all := s.names("*.tmb"); len(all) != 3 {
		t.Errorf("the folder has %q", all)
	}
}

func TestScheduleThatTheLogNoLongerReaches(t *testing.T) {
	t.Parallel()
	s := newScheduleOnDisk(t)
	s.want("full")
	runOn(t, s.node, "", "redact", "c", "1").document(t)
	if erased := runOn(t, s.node, "", "erase"); erased.status != 0 {
		t.Fatalf("%+v", erased)
	}
	if run := s.want("full"); !strings.Contains(run.errs, "writing a full backup instead") {
		t.Errorf("the command does not say why: %+v", run)
	}
	s.want("increment")
	if all := s.names("*.tmb"); len(all) != 3 {
		t.Errorf("the folder has %q", all)
	}
}

func TestScheduleThatFailsDeletesNothing(t *testing.T) {
	t.Parallel()
	s := newScheduleOnDisk(t)
	s.want("full")
	s.pass(2 * 24 * time.Hour)
	s.want("full")
	own := s.node
	s.node = rpctest.Start(t, 1, rpctest.Options{}).Leader().Address
	s.run().wantFailure(t, 1, "choose a new folder")
	s.pass(4 * 24 * time.Hour)
	s.run().wantFailure(t, 1, "choose a new folder")
	if all := s.names("*.tmb"); len(all) != 2 {
		t.Fatalf("after the runs for another cluster, the folder has %q", all)
	}
	s.node = own
	if err := os.Truncate(s.names("*.tmb")[1], 10); err != nil {
		t.Fatal(err)
	}
	s.run().wantFailure(t, 3, "the oldest backup to keep is not usable")
	if all := s.names("*.tmb"); len(all) != 3 {
		t.Errorf("the folder has %q", all)
	}
}

func TestScheduleInABucket(t *testing.T) {
	t.Parallel()
	node := rpctest.Start(t, 1, rpctest.Options{}).Leader().Address
	m := newMockS3(t)
	const folder, expired = "s3://tidemark/backups/", "backups/20200101T000000.000Z-full.tmb"
	for _, name := range []string{path.Base(expired), "20200102T000000.000Z-full.tmb"} {
		m.run(t, node, "backup", folder+name).document(t)
	}
	args := []string{"backup", folder, "--full-every=1d", "--s3-addressing=path"}
	if kind := m.run(t, node, args...).document(t)["kind"]; kind != "full" || len(m.sizes(t)) != 3 {
		t.Errorf("without --keep-for, a backup of the kind %s leaves %v", kind, m.sizes(t))
	}
	args = append(args, "--keep-for=3d")
	m.Set(buckettest.Fail, buckettest.Delete)
	m.run(t, node, args...).wantFailure(t, 1, "the backup is complete, but --keep-for has failed")
	m.Set(buckettest.None)
	if run := m.run(t, node, args...); run.status != 0 || !strings.Contains(run.errs, "deleted 1 expired backup") {
		t.Errorf("%+v", run)
	}
	if left := m.sizes(t); len(left) != 4 || left[expired] > 0 {
		t.Errorf("the bucket has %v", left)
	}
}

func TestScheduleRefusesFlagsThatCannotWork(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := &shell{t: t, endpoint: hangingUp(t)}
	for line, says := range map[string]string{
		"file://DIR/ --keep-for 1d":                       "--keep-for needs --full-every",
		"file://DIR/ --full-every 1d --after file://DIR/": "exclude each other",
		"file://DIR/name --full-every 1d":                 "needs a folder",
		"DIR/ --full-every 1d":                            "needs a folder",
	} {
		s.want(2, "backup "+strings.ReplaceAll(line, "DIR", dir), says)
	}
}
