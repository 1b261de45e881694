//go:build sdk

package sdk

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"tidemark"
	"tidemark/client"
)

// The cluster is restored from a backup that lacks messages which the drivers have seen. Other messages take their
// SeqIDs before the drivers reconnect, so only digests and positions tell.
func TestRestoredCluster(t *testing.T) {
	scenario(t, func(s *stage) {
		s.start()
		s.open(nil)
		s.each(s.warmUp)
		s.each(func(d *driver) error {
			if _, err := d.call(Request{Op: Tail, Stream: "quiet", Timeline: d.prefix() + "quiet"}); err != nil {
				return err
			}
			return s.appendQuiet(d)
		})
		backup := s.backUp()
		s.each(s.goOn)

		s.setFronts(shut)
		s.restore(backup)
		s.each(s.overwrite)
		s.setFronts(passed)

		s.each(func(d *driver) error {
			return errors.Join(
				d.endsWith("tail", len(d.sent), "DIVERGED", "HISTORY_CHANGED"),
				d.endsWith("feed", len(d.sent), "HISTORY_CHANGED"),
				// The backup has all that this tail has seen, so it goes on.
				s.appendQuiet(d),
			)
		})
		s.each(s.sessionStartsAgain)
	})
}

// appendQuiet appends to the timeline of the stream "quiet", and waits until that has delivered all of it.
func (s *stage) appendQuiet(d *driver) error {
	timeline := d.prefix() + "quiet"
	if _, err := d.appendOne(Request{Timeline: timeline}, patience); err != nil {
		return err
	}
	stored, err := s.stored(timeline)
	if err != nil {
		return err
	}
	return d.delivers("quiet", stored)
}

func (s *stage) backUp() (path string) {
	file, err := os.Create(filepath.Join(s.dir, "backup"))
	must(s.tb, err)
	_, err = s.admin.Cluster().Backup(s.context(), file)
	must(s.tb, errors.Join(err, file.Close()))
	return file.Name()
}

// restore replaces the cluster by a restored one at the same addresses.
func (s *stage) restore(backup string) {
	must(s.tb, s.KillAll())
	for _, node := range s.Nodes {
		must(s.tb, os.RemoveAll(node.DataDir))
		members := node.Args[slices.Index(node.Args, "--initial-cluster")+1]
		out, err := exec.CommandContext(s.context(), program, "restore", backup,
			"--node-id", node.ID, "--data-dir", node.DataDir, "--initial-cluster", members).CombinedOutput()
		if err != nil {
			s.tb.Fatalf("restore on %s: %v\n%s", node.ID, err, out)
		}
	}
	s.start()
}

// overwrite makes the driver's timeline longer than it was before the restore.
func (s *stage) overwrite(d *driver) error {
	drafts := make([]client.Draft, len(d.sent))
	for i := range drafts {
		drafts[i] = client.Draft{Timeline: tidemark.TimelineID(d.timeline()), Payload: []byte("another history")}
	}
	_, err := s.admin.AppendBatch(s.context(), drafts)
	return err
}

// sessionStartsAgain expects that a session read tells of the new history once, although other replies came first.
func (s *stage) sessionStartsAgain(d *driver) error {
	read := Request{Op: Read, Timeline: d.timeline(), Session: true}
	_, err := d.call(read)
	if err := refused("the first session read", err, "HISTORY_CHANGED"); err != nil {
		return err
	}
	if _, err := d.appendOne(Request{}, patience); err != nil {
		return err
	}
	answer, err := d.call(read)
	if err != nil {
		return fmt.Errorf("the second session read: %w", err)
	}
	stored, err := s.stored(d.timeline())
	if err != nil {
		return err
	}
	return same("the second session read", answer.Messages, stored)
}
