package gateway

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

func TestAppendsPassAFloodOfHistory(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, refused := newCalls(), make(chan error, maxCalls)
		reader := func(n int) overload.Client {
			class := requests.ClassOf(pb.TimelineService_Read_FullMethodName)
			return overload.Client{Class: class, Principal: fmt.Sprint(n % 100)}
		}
		enter := func(caller overload.Client) error {
			_, err := c.enter(t.Context(), caller)
			return err
		}
		const reading = maxCallsUnderWay * 7 / 8
		for n := range reading {
			must.Get(0, enter(reader(n)))
		}
		for n := range maxCallsUnderWay - reading {
			must.Get(0, enter(overload.Client{Class: overload.Write, Principal: fmt.Sprint(n % 100)}))
		}
		for n := range maxCalls - maxCallsUnderWay {
			go func() { refused <- enter(reader(n)) }()
		}
		synctest.Wait()
		if n := len(refused); n != maxCalls*3/8 || !errors.Is(<-refused, tidemark.ErrOverloaded) {
			t.Fatalf("%d reads are refused at once", n)
		}
		writer := overload.Client{Class: requests.ClassOf(pb.TimelineService_Append_FullMethodName), Principal: "alice"}
		entered := make(chan error)
		go func() { entered <- enter(writer) }()
		synctest.Wait()
		c.leave(reader(0))
		must.Get(0, <-entered) // ahead of all reads that wait

		// Reads that go on waiting are given up.
		for n := range 200 {
			time.Sleep(200 * time.Millisecond)
			c.leave(reader(1 + n))
		}
		synctest.Wait()
		if waiting := c.admitted.Used() - c.underWay.Used(); waiting > 0 {
			t.Errorf("%d reads still wait", waiting)
		}
	})
}
