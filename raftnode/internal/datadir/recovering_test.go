package datadir

import (
	"errors"
	"testing"
)

func TestUnfinishedRecoveryOfLevel20(t *testing.T) {
	t.Parallel()
	if err := RefuseRecovering("testdata/level-20"); !errors.Is(err, ErrRecovering) {
		t.Errorf("got %v, want %v", err, ErrRecovering)
	}
}
