package peer

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/internal/overload/ratelog"
)

// TestRefusalsDoNotFloodTheLog: strangers may cause any number of refusals.
func TestRefusalsDoNotFloodTheLog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		l := refusalLog{logger: slog.New(slog.NewTextHandler(&out, nil))}
		for range 1000 {
			l.log(Refusal{Peer: "n9", Inbound: true, Reason: ReasonNotMember, Detail: "who?"})
		}
		l.log(Refusal{Peer: "n2", Reason: ReasonNotMember})
		if n := strings.Count(out.String(), "\n"); n != 2 {
			t.Errorf("%d lines for one reason in each direction:\n%s", n, out.String())
		}
		time.Sleep(ratelog.Interval)
		l.log(Refusal{Inbound: true, Reason: ReasonNotMember})
		if !strings.Contains(out.String(), "omitted=999") {
			t.Errorf("the log does not say what it left out:\n%s", out.String())
		}
		out.Reset()
		for r := range 256 {
			l.log(Refusal{Reason: Reason(r)})
		}
		if n := strings.Count(out.String(), "\n"); n > int(reasonCount)+1 {
			t.Errorf("%d lines for reasons that another node makes up", n)
		}
	})
}

// A refusal that is not logged does not wait for another one that is being written.
func TestRefusalsDoNotWaitForAHangingLog(t *testing.T) {
	t.Parallel()
	writing, hang := make(chan struct{}), make(chan struct{})
	l := refusalLog{logger: slog.New(slog.NewTextHandler(writerFunc(func(p []byte) (int, error) {
		close(writing)
		<-hang
		return len(p), nil
	}), nil))}
	var first sync.WaitGroup
	first.Go(func() { l.log(Refusal{Reason: ReasonNotMember}) })
	<-writing
	l.log(Refusal{Reason: ReasonNotMember})
	close(hang)
	first.Wait()
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }
