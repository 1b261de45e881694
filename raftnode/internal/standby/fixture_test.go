package standby

import (
	"errors"
	"flag"
	"os"
	"strings"
	"testing"
	"time"

	"tidemark/internal/testbed/must"
	"tidemark/raftnode/peer"
)

const level20Fixture = "testdata/level-20"

var writeLevel20 = flag.Bool("write-level-20", false, "write "+level20Fixture+" if it does not exist")

func TestFilesOfLevel20(t *testing.T) {
	at := time.Date(2027, 1, 5, 3, 12, 0, 0, time.UTC)
	want := Contact{Complete: at, Heard: at.Add(time.Second)}
	if *writeLevel20 && os.Mkdir(level20Fixture, 0o755) == nil {
		roster := must.Get(OpenRoster(level20Fixture))
		t.Log(Mark(level20Fixture, want), Supersede(level20Fixture, "far", "chat, epoch 3"),
			roster.Update([]string{"far", "n4"}, map[string]peer.Info{"far": {Standby: true}, "n4": {}}, at))
	}
	if got, marked, err := ReadMark(level20Fixture); got != want || !marked {
		t.Errorf("the mark is %v: %v", got, err)
	}
	if lags := must.Get(OpenRoster(level20Fixture)).Lags(); len(lags) != 1 || lags["far"].Since.IsZero() {
		t.Errorf("the roster is %v", lags)
	}
	err := RefuseSuperseded(level20Fixture)
	if !errors.Is(err, ErrSuperseded) || !strings.Contains(err.Error(), "far now belongs to cluster chat, epoch 3") {
		t.Errorf("a start: %v", err)
	}
}
