package chat

import "testing"

func TestAnEarlierImportHidesItsHistoryFromNewcomers(t *testing.T) {
	if g := groupOf(map[string]string{"name": "Boss"}); !g.HideHistory {
		t.Errorf("what may be a personal chat is %+v", g)
	}
	if g := groupOf(map[string]string{"name": "general", "title": "general"}); g.HideHistory {
		t.Errorf("a channel is %+v", g)
	}
}
