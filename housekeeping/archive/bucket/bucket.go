// Package bucket keeps objects in an S3-compatible store, or in a directory.
package bucket

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"iter"
	"time"
)

// Bucket has the objects below one location. Names are relative to that, with slashes between their parts. All
// methods are safe for concurrent use, and return when their context ends.
type Bucket interface {
	// Put stores an object durably, whole or not at all, in place of one with the name. size is -1 if it is not known.
	// After an error the object may exist.
	Put(ctx context.Context, name string, content io.Reader, size int64) error
	// Get opens an object, or returns ErrNotFound. It is one request.
	Get(ctx context.Context, name string) (io.ReadCloser, error)
	// List yields the objects whose names begin with a prefix, in any order. An error ends it.
	List(ctx context.Context, prefix string) iter.Seq2[Object, error]
	// Folders returns the first parts of the names that have several, sorted. A folder may have no objects left.
	Folders(ctx context.Context) ([]string, error)
	// Delete removes an object, which need not exist.
	Delete(ctx context.Context, name string) error
	// Check returns an error if the store says that it keeps deleted objects, unless that was allowed. MayKeepDeleted
	// names the other cases.
	Check(ctx context.Context) error
	// String returns the location, without credentials.
	String() string
}

// Object is an entry of a listing.
type Object struct {
	Name     string
	Size     int64
	Modified time.Time
}

// ErrNotFound says that the store answered, and does not have the object. A bucket that does not exist, and a refusal
// of the credentials, are other errors.
var ErrNotFound = errors.New("no such object")

// ErrRefused says that the store answered, and that it would answer a retry in the same way.
var ErrRefused = errors.New("refused")

// IsRefusal reports whether a retry would fail as a request has.
func IsRefusal(err error) bool { return errors.Is(err, ErrRefused) || errors.Is(err, fs.ErrPermission) }
