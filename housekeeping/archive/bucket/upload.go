package bucket

import (
	"bytes"
	"cmp"
	"context"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/minio/minio-go/v7"
)

// The limits of a multipart upload in S3.
const (
	MinPartBytes = 5 << 20
	MaxPartBytes = 5 << 30
	MaxParts     = 10_000
)

// DefaultPartBytes lets an object have 1.3 TB. An upload holds two parts in memory. Parts do not grow during an upload,
// because some stores need them to be equal.
const DefaultPartBytes = 128 << 20

// ErrPartsLeft is joined to the error of a Put whose multipart upload could not be aborted.
var ErrPartsLeft = errors.New("the parts of the upload stay in the bucket until a lifecycle rule aborts it")

// abortTimeout bounds the removal of the parts of a failed upload.
const abortTimeout = 5 * time.Second

func (s *s3) Put(ctx context.Context, name string, content io.Reader, size int64) error {
	err := CheckName(name)
	if err == nil && size > MaxParts*s.partBytes {
		err = s.tooLarge()
	}
	if err == nil {
		err = s.put(ctx, s.prefix+name, &source{ctx: ctx, from: content, size: size})
	}
	return failure("put", s, name, err)
}

func (s *s3) tooLarge() error {
	return fmt.Errorf("the object is larger than %d parts of %d bytes: choose larger parts", MaxParts, s.partBytes)
}

// put sends from memory, so that a request can be retried. minio-go's own PutObject allocates a whole part for any
// stream of unknown size, and leaves the parts behind when the context ends.
func (s *s3) put(ctx context.Context, key string, content *source) error {
	first, last, err := s.readPart(content, nil)
	if err != nil {
		return err
	}
	if last {
		sums := checksums(first)
		_, err := s.core.PutObject(ctx, s.bucket, key, bytes.NewReader(first), int64(len(first)),
			sums.Md5Base64, sums.Sha256Hex, minio.PutObjectOptions{DisableContentSha256: true})
		return translate(err)
	}
	id, err := s.core.NewMultipartUpload(ctx, s.bucket, key, minio.PutObjectOptions{})
	if err != nil {
		return translate(err)
	}
	parts, err := s.putParts(ctx, key, id, first, content)
	if err == nil {
		_, err = s.core.CompleteMultipartUpload(ctx, s.bucket, key, id, parts, minio.PutObjectOptions{})
		err = translate(err)
	}
	if err != nil {
		return errors.Join(err, s.abort(ctx, key, id))
	}
	return nil
}

// putParts reads each part while it sends the one before.
func (s *s3) putParts(ctx context.Context, key, id string, part []byte, content *source) ([]minio.CompletePart, error) {
	var parts []minio.CompletePart
	var next []byte
	for last := false; len(part) > 0; part, next = next, part {
		number := len(parts) + 1
		if number > MaxParts {
			return nil, s.tooLarge()
		}
		var sent minio.ObjectPart
		done := make(chan error, 1)
		go func() {
			var err error
			sent, err = s.core.PutObjectPart(ctx, s.bucket, key, id, number,
				bytes.NewReader(part), int64(len(part)), checksums(part))
			done <- translate(err)
		}()
		var err error
		if next = next[:0]; !last {
			next, last, err = s.readPart(content, slices.Grow(next, len(part)))
		}
		if err := cmp.Or(err, <-done); err != nil {
			return nil, err
		}
		parts = append(parts, minio.CompletePart{PartNumber: number, ETag: sent.ETag})
	}
	return parts, nil
}

// readPart fills an empty buffer, and grows it as needed. last says that the content has ended.
func (s *s3) readPart(content *source, part []byte) (_ []byte, last bool, err error) {
	for int64(len(part)) < s.partBytes {
		if len(part) == cap(part) {
			// One byte more than a known size lets the next read see the end.
			size := max(content.size+1, 4*int64(len(part)), 4<<10)
			part = append(make([]byte, 0, min(size, s.partBytes)), part...)
		}
		n, err := content.Read(part[len(part):min(int64(cap(part)), s.partBytes)])
		part = part[:len(part)+n]
		if err == io.EOF {
			return part, true, nil
		}
		if err != nil {
			return nil, false, err
		}
	}
	return part, false, nil
}

// checksums make the store refuse a body that was damaged on its way. Every store knows these two, unlike the newer
// trailers, and a bucket with Object Lock demands the first.
func checksums(body []byte) minio.PutObjectPartOptions {
	weak := md5.Sum(body)
	strong := sha256.Sum256(body)
	return minio.PutObjectPartOptions{
		Md5Base64:            base64.StdEncoding.EncodeToString(weak[:]),
		Sha256Hex:            hex.EncodeToString(strong[:]),
		DisableContentSha256: true, // This disables only the signature in chunks.
	}
}

// abort removes the parts of an upload, also after the context has ended. No listing shows them, but they cost money.
func (s *s3) abort(ctx context.Context, key, id string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTimeout)
	defer cancel()
	err := s.core.AbortMultipartUpload(ctx, s.bucket, key, id)
	if err == nil || minio.ToErrorResponse(err).Code == minio.NoSuchUpload {
		return nil
	}
	return fmt.Errorf("%w: %v", ErrPartsLeft, translate(err))
}
