package tidemark

import (
	"errors"
	"strings"
	"testing"
)

func TestAnUpdateOfLevelsAndThreadsIsValidated(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		update DialogUpdate
		want   string
	}{
		{DialogUpdate{MainRead: 1}, ""},
		{DialogUpdate{LeaveThreads: []SeqID{1}}, ""},
		{DialogUpdate{Notify: NotifyNothing, MutedUntil: 1}, ""},
		{DialogUpdate{Notify: NotifyEverything, MutedUntil: 1}, "muted_until"},
		{DialogUpdate{Notify: NotifyNothing + 1}, "notification_level is 5"},
		{DialogUpdate{Notify: NotifyNothing, Muted: new(true)}, "together with muted"},
		{DialogUpdate{FollowThreads: []SeqID{0}}, "follow_threads has 0"},
		{DialogUpdate{FollowThreads: []SeqID{1}, LeaveThreads: []SeqID{1}}, "twice"},
		{DialogUpdate{LeaveThreads: make([]SeqID, MaxTags+1)}, "limit is 16"},
	} {
		c.update.Timeline = "conv/1"
		err := c.update.Validate()
		if errors.Is(err, ErrInvalid) != (c.want != "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v gives %v, want %q", c.update, err, c.want)
		}
	}
}
