package ratelog

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestOneLineAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lines Lines[string]
		written, left := 0, 0
		for range 10 * 60 {
			if omitted, due := lines.Due("heartbeat"); due {
				written, left = written+1, left+omitted
			}
			time.Sleep(time.Second)
		}
		if written != 10 || left != 10*60-10-59 {
			t.Errorf("in ten minutes %d lines were written, and %d said to be omitted", written, left)
		}
		if omitted, due := lines.Due("another kind"); !due || omitted != 0 {
			t.Errorf("the first line of another kind: %d omitted, due: %t", omitted, due)
		}
	})
}

func TestWarnSaysWhatItOmits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lines Lines[string]
		var out bytes.Buffer
		logger := slog.New(slog.NewTextHandler(&out, nil))
		for range 61 {
			lines.Warn(logger, "n2", "it does not answer", "peer", "n2")
			time.Sleep(time.Second)
		}
		if text := out.String(); strings.Count(text, "\n") != 2 || !strings.Contains(text, "peer=n2 omitted=59") {
			t.Errorf("61 warnings made these lines:\n%s", text)
		}
	})
}
