package record

import (
	"encoding/json"
	"testing"
)

// A device that missed this stored mark would keep a conversation's text in its inbox, where no redaction reaches it.
func TestAStoredTimelineStaysAConversation(t *testing.T) {
	var timeline Timeline
	err := json.Unmarshal([]byte(`{"id":"room/1","conversation":true}`), &timeline)
	if err != nil || timeline.ID != "room/1" || !timeline.Conversation {
		t.Errorf("the timeline is %+v: %v", timeline, err)
	}
}
