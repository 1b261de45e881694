package measure

import (
	"crypto/rand"
	mathrand "math/rand/v2"
	"sync"

	"tidemark"
	"tidemark/client"
)

// noise is where payloads begin, and as many bytes as the largest one has.
var noise = sync.OnceValue(func() []byte {
	b := make([]byte, 4<<20+tidemark.MaxPayloadBytes)
	_, _ = rand.Read(b) // it never fails
	return b
})

// Draft returns a message of payload random bytes.
func Draft(timeline tidemark.TimelineID, payload int) client.Draft {
	return client.Draft{Timeline: timeline, Sender: Sender, Payload: Payload(payload)}
}

// Payload returns size random bytes, at most tidemark.MaxPayloadBytes, which the caller must not
// change. A store can compress neither one payload nor many of them together.
func Payload(size int) []byte {
	b := noise()
	at := mathrand.IntN(len(b) - size + 1)
	return b[at : at+size : at+size]
}
