package device_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/must"
)

func TestTheReadersOfAPostDoNotReportAtOnce(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		const tick = 100 * time.Millisecond
		var phones []phone
		for i := range 40 {
			user := fmt.Sprint("u", i)
			if c.join(chat, user); i < 16 {
				phones = append(phones, c.open(user))
			}
		}
		for i, p := range phones[:8] { // the shift outlasts a connection, and a replica
			p.SetOnline(false)
			if i%2 == 0 {
				must.Get(0, p.Suspend())
				must.Get(0, p.Resume())
			}
			p.SetOnline(true)
		}
		for delay, silent := range map[time.Duration]bool{2 * time.Second: false, 5 * time.Second: true} {
			time.Sleep(2 * quiet)
			for _, p := range phones {
				p.take()
			}
			post := client.Draft{Timeline: chat, Sender: "zoe"}
			if silent {
				post.Attributes = map[string]string{tidemark.SilentAttribute: ""}
			}
			must.Get(c.sdk.AppendBatch(within(t), []client.Draft{post}, client.FanOutEach()))
			var times []time.Duration
			for waited := tick; waited < 2*delay; waited += tick {
				time.Sleep(tick)
				for _, p := range phones {
					if slices.Contains(p.take(), ">report") {
						times = append(times, waited)
					}
				}
			}
			if len(times) != len(phones) || times[0] < delay-time.Second || slices.Max(times) > delay+time.Second+tick {
				t.Fatalf("the reports around %v left after %v", delay, times)
			}
			exact := slices.DeleteFunc(slices.Clone(times), func(at time.Duration) bool { return at < delay || at > delay+tick })
			if len(exact) > 3 || len(slices.Compact(slices.Clone(times))) <= len(phones)/2 {
				t.Errorf("the reports left together: %v", times)
			}
		}
	})
}
