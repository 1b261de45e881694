package measure

import (
	"errors"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

func TestFollowAllEndsWhenAFollowFails(t *testing.T) {
	c := must.Get(client.New(rpctest.Start(t, 1, rpctest.Options{}).Addresses()))
	defer c.Close()
	tail := must.Get(c.Tail())
	defer tail.Close()
	err := FollowAll(t.Context(), tail, 2, func(int) tidemark.TimelineID { return "" })
	if !errors.Is(err, tidemark.ErrInvalid) {
		t.Errorf("the error is %v", err)
	}
}
