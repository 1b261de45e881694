package recipes

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"tidemark"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func TestStreamAnswerStoresTheTextSoFar(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		m, ctx := startMessenger(t), t.Context()
		must.Get(0, CreateGroup(ctx, m.backend, "conv/1", "user:ann", "Tides"))
		for i, c := range []struct {
			begin, want string
			rest        io.Reader
			err         error
		}{
			{"high", "high tide", strings.NewReader(" tide"), nil},
			{"high", "high", iotest.ErrReader(io.ErrClosedPipe), io.ErrClosedPipe},
			{"high", "high", strings.NewReader(strings.Repeat("x", tidemark.MaxPayloadBytes)), tidemark.ErrInvalid},
			{"", "…", iotest.ErrReader(io.ErrClosedPipe), io.ErrClosedPipe},
		} {
			err := StreamAnswer(ctx, m.backend, "conv/1", io.MultiReader(strings.NewReader(c.begin), c.rest))
			stored := must.Get(m.backend.Get(ctx, "conv/1", tidemark.SeqID(2*i+1)))
			if !errors.Is(err, c.err) || string(stored.Payload) != c.want || stored.Type != "text" {
				t.Errorf("stored %.20q with %v, want %q with %v", stored.Payload, err, c.want, c.err)
			}
		}
	})
}
