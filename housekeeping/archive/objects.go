package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klauspost/compress/zstd"

	"tidemark/housekeeping/archive/bucket"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

// An object is the content of its run as one zstd frame.

// must is for constructors that only fail for bad options.
func must[T any](made T, err error) T {
	if err != nil {
		panic(err)
	}
	return made
}

// requestTimeout bounds one request. An object has some hundred kilobytes at most.
const requestTimeout = 20 * time.Second

// objects makes the requests, and counts them.
type objects struct {
	bucket                     bucket.Bucket
	puts, gets, lists, deletes atomic.Uint64
	failed                     atomic.Uint64
	encoder                    func() *zstd.Encoder
	decoder                    func() *zstd.Decoder
}

func newObjects(b bucket.Bucket) *objects {
	return &objects{
		bucket: b,
		encoder: sync.OnceValue(func() *zstd.Encoder {
			return must(zstd.NewWriter(nil, zstd.WithEncoderConcurrency(2), zstd.WithWindowSize(raftlog.MaxEntryBytes)))
		}),
		decoder: sync.OnceValue(func() *zstd.Decoder {
			return must(zstd.NewReader(nil, zstd.WithDecoderMaxMemory(2*raftlog.MaxEntryBytes)))
		}),
	}
}

func (o *objects) request(ctx context.Context, count *atomic.Uint64, do func(context.Context) error) error {
	if o.bucket == nil {
		return ErrNotConfigured
	}
	count.Add(1)
	bounded, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	err := do(bounded)
	if err == nil {
		return nil
	}
	if ctx.Err() == nil && !errors.Is(err, bucket.ErrNotFound) {
		o.failed.Add(1)
	}
	return bucketError{err}
}

func (o *objects) put(ctx context.Context, name string, data []byte) error {
	return o.request(ctx, &o.puts, func(ctx context.Context) error {
		return o.bucket.Put(ctx, name, bytes.NewReader(data), int64(len(data)))
	})
}

// get returns at most one byte more than limit.
func (o *objects) get(ctx context.Context, name string, limit uint64) (data []byte, err error) {
	err = o.request(ctx, &o.gets, func(ctx context.Context) error {
		body, err := o.bucket.Get(ctx, name)
		if err != nil {
			return err
		}
		defer body.Close()
		buffer := bytes.NewBuffer(make([]byte, 0, limit+bytes.MinRead))
		_, err = buffer.ReadFrom(io.LimitReader(body, int64(limit)+1))
		data = buffer.Bytes()
		return err
	})
	return data, err
}

func (o *objects) delete(ctx context.Context, name string) error {
	return o.request(ctx, &o.deletes, func(ctx context.Context) error { return o.bucket.Delete(ctx, name) })
}

// badObject is what is wrong with an object that the bucket has answered for.
type badObject struct{ error }

// read returns the content of a run, a badObject, or an error of the bucket.
func (o *objects) read(ctx context.Context, run *query.Run) (*query.RunContent, error) {
	data, err := o.get(ctx, run.Object.String(), run.Stored)
	switch {
	case errors.Is(err, bucket.ErrNotFound):
		return nil, badObject{errMissing}
	case err != nil:
		return nil, err
	case uint64(len(data)) != run.Stored:
		return nil, badObject{fmt.Errorf("it does not have the %d bytes that were written", run.Stored)}
	}
	encoded, err := o.decoder().DecodeAll(data, make([]byte, 0, run.Size))
	if err != nil {
		return nil, badObject{fmt.Errorf("it cannot be decompressed: %w", err)}
	}
	content, err := pebblestore.ParseRun(run, encoded)
	if err != nil {
		return nil, badObject{err}
	}
	return content, nil
}

var errMissing = errors.New("the object store does not have it")
