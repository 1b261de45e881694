package gateway

import (
	"bytes"
	"compress/flate"
	"io"
	"strings"
	"sync"

	"github.com/gobwas/ws"

	"tidemark"
)

// This file is permessage-deflate (RFC 7692) without context takeover. A connection then keeps no state for it, and
// a message for many devices is still compressed once.

const (
	// leastDeflated is the size from which compression pays.
	leastDeflated = 512
	// flushMark ends the output of a flush, and is not sent. lastBlock lets a reader end.
	flushMark, lastBlock = "\x00\x00\xff\xff", "\x01\x00\x00\xff\xff"
)

var (
	deflaters = sync.Pool{New: func() any {
		w, _ := flate.NewWriter(nil, flate.BestSpeed) // the level is valid
		return w
	}}
	inflaters = sync.Pool{New: func() any { return flate.NewReader(nil) }}
)

func deflate(payload []byte) []byte {
	var out bytes.Buffer
	w := deflaters.Get().(*flate.Writer)
	defer deflaters.Put(w)
	w.Reset(&out)
	_, _ = w.Write(payload) // a buffer takes everything
	_ = w.Flush()
	return bytes.TrimSuffix(out.Bytes(), []byte(flushMark))
}

// inflate returns a violation unless the message is valid, and has at most limit bytes.
func inflate(message []byte, limit int) ([]byte, error) {
	r := inflaters.Get().(io.Reader)
	defer inflaters.Put(r)
	// Only a dictionary can make it fail.
	_ = r.(flate.Resetter).Reset(io.MultiReader(bytes.NewReader(message), strings.NewReader(flushMark+lastBlock)), nil)
	inflated, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	switch {
	case len(inflated) > limit:
		return nil, tooBig(limit)
	case err != nil:
		return nil, violation{ws.StatusInvalidFramePayloadData, tidemark.Invalid("frame", "cannot be inflated")}
	}
	return inflated, nil
}
