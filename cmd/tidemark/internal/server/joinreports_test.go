package server

import (
	"fmt"
	"testing"
	"time"

	"tidemark"
)

func TestAJoinUnderLoadDoesNotFloodTheLog(t *testing.T) {
	var reports joinReports
	now, lines := time.Now(), 0
	for lag := range int(2 * joinReportInterval / joinInterval) {
		now = now.Add(joinInterval)
		if reports.due(fmt.Errorf("%w: it lacks %d entries", tidemark.ErrMemberNotReady, lag), now) {
			lines++
		}
	}
	if lines != 2 {
		t.Errorf("%d lines in two intervals", lines)
	}
	if !reports.due(tidemark.ErrNoLeader, now) {
		t.Error("another reason is not logged at once")
	}
}
