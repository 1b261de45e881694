package datacmd

import (
	"testing"

	"tidemark/client"
)

func TestBacklogOfATail(t *testing.T) {
	t.Parallel()
	for name, last := range map[string]client.TailEvent{
		"messages":     {Messages: []client.Message{{SeqID: 4}, {SeqID: 5}}},
		"a notice":     {Notified: 5},
		"a deletion":   {Trimmed: 6},
		"another node": {CaughtUp: true, Last: 5},
	} {
		b := backlog{end: 5}
		if b.endsWith(&client.TailEvent{CaughtUp: true, Last: 3}) || !b.endsWith(&last) {
			t.Errorf("with %s, the backlog is %+v", name, b)
		}
	}
}
