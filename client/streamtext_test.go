package client_test

import (
	"errors"
	"io"
	"testing"

	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

func TestABrokenStreamStoresWholeCharacters(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := dialReal(t, rpctest.Start(t, 1, rpctest.Options{}).Addresses())
		const answer = "👍é"
		placeholder := client.Draft{Timeline: "conv/1", Sender: "bot", Payload: []byte("…")}
		for written, want := range []string{"…", "…", "…", "…", "👍", "👍", answer} {
			placed, err := c.StreamText(testContext(t), placeholder, func(w io.Writer) error {
				must.Get(io.WriteString(w, answer[:written]))
				return io.ErrUnexpectedEOF
			})
			stored := must.Get(c.Get(testContext(t), placeholder.Timeline, placed.SeqID)).Payload
			if !errors.Is(err, io.ErrUnexpectedEOF) || string(stored) != want {
				t.Errorf("after %d bytes: stored %q with %v, want %q", written, stored, err, want)
			}
		}
	})
}
