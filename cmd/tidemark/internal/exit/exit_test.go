package exit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"testing"

	"tidemark"
	"tidemark/raftnode"
)

func TestStatus(t *testing.T) {
	for _, test := range []struct {
		err  error
		want int
	}{
		{nil, OK},
		{errors.New("anything"), Failed},
		{context.DeadlineExceeded, Failed},
		{tidemark.ErrInvalid, Failed},
		{fmt.Errorf("%w: %w", tidemark.ErrOutcomeUnknown, context.DeadlineExceeded), Unknown},
		{fmt.Errorf("flag: %w", Usagef("no")), Usage},
		{fmt.Errorf("open: %w", tidemark.ErrCorrupt), Broken},
		{tidemark.ErrNewerFormat, Broken},
		{tidemark.ErrForeignData, Broken},
		{raftnode.ErrRecovering, Broken},
		{tidemark.ErrDiskFull, DiskFull},
		{&fs.PathError{Op: "write", Path: "x", Err: syscall.ENOSPC}, DiskFull},
		{&raftnode.Standstill{What: []string{"apply"}}, Restart},
		// A log that could not be written on a full disk is not damaged.
		{fmt.Errorf("%w: %w", tidemark.ErrCorrupt, tidemark.ErrDiskFull), DiskFull},
	} {
		if got := Status(test.err); got != test.want {
			t.Errorf("Status(%v) = %d, want %d", test.err, got, test.want)
		}
	}
}

func TestTheArchiveIsNotTakenForANode(t *testing.T) {
	for want, err := range map[string]error{
		"archive verify": fmt.Errorf("%w: %w", tidemark.ErrArchiveDamaged, tidemark.ErrCorrupt),
		"archive status": fmt.Errorf("%w: %w: tls: bad", context.DeadlineExceeded, tidemark.ErrArchiveUnavailable),
	} {
		if Status(err) != Failed || !strings.Contains(NextStep(err), want) {
			t.Errorf("%v has the status %d and the next step %q", err, Status(err), NextStep(err))
		}
	}
}

func TestNextStepForWhatOperatorsMeet(t *testing.T) {
	for _, err := range []error{
		Usagef("x"), tidemark.ErrCorrupt, tidemark.ErrDiskFull, tidemark.ErrForeignData, tidemark.ErrNewerFormat,
		tidemark.ErrNoLeader, tidemark.ErrOutcomeUnknown, os.NewSyscallError("bind", syscall.EADDRINUSE),
		raftnode.ErrRecovering,
	} {
		if NextStep(fmt.Errorf("wrapped: %w", err)) == "" {
			t.Errorf("nothing to do about %v", err)
		}
	}
}
