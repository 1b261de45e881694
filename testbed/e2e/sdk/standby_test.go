//go:build sdk

package sdk

import (
	"slices"
	"testing"
)

// A standby is the first endpoint of each driver, and refuses it. No call may fail for that.
func TestStandbyAmongTheEndpoints(t *testing.T) {
	scenario(t, func(s *stage) {
		s.start()
		standby, err := s.Join()
		must(t, err)
		standby.Args = append(standby.Args, "--standby")
		must(t, standby.Start())
		must(t, standby.WaitReady(s.context()))
		slices.Reverse(s.Nodes)
		s.open(nil)
		s.each(s.warmUp)
		s.each(s.goOn)
	})
}
