package bucket_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/testbed/must"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) || errors.Is(err, bucket.ErrNotFound) {
		t.Errorf("got the error %v, want one with %q that is not ErrNotFound", err, text)
	}
}

func put(ctx context.Context, b bucket.Bucket, name, text string) error {
	return b.Put(ctx, name, strings.NewReader(text), int64(len(text)))
}

func get(ctx context.Context, b bucket.Bucket, name string) (string, error) {
	content, err := b.Get(ctx, name)
	if err != nil {
		return "", err
	}
	defer content.Close()
	data, err := io.ReadAll(content)
	return string(data), err
}

func list(ctx context.Context, b bucket.Bucket, prefix string) (names []string, err error) {
	for object, err := range b.List(ctx, prefix) {
		if err != nil {
			return names, err
		}
		names = append(names, object.Name)
	}
	slices.Sort(names)
	return names, nil
}

// everyRequest returns the errors of a put, a get, a listing and a delete. They run at once, since each may retry.
func everyRequest(ctx context.Context, b bucket.Bucket, name string) []error {
	errs := make([]error, 4)
	var group errgroup.Group
	group.Go(func() error { errs[0] = put(ctx, b, name, "text"); return nil })
	group.Go(func() error { _, errs[1] = get(ctx, b, name); return nil })
	group.Go(func() error { _, errs[2] = list(ctx, b, name); return nil })
	group.Go(func() error { errs[3] = b.Delete(ctx, name); return nil })
	_ = group.Wait()
	return errs
}

func noise(size int) []byte {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(data)
	return data
}

// s3Stores runs a test with the mock and, under `make test-archive`, with a real store.
func s3Stores(t *testing.T, test func(t *testing.T, location string, o bucket.Options)) {
	t.Run("mock", func(t *testing.T) {
		t.Parallel()
		test(t, "s3://tidemark/some/prefix", buckettest.Serve(t, &buckettest.Server{Bucket: buckettest.Memory()}))
	})
	if endpoint := os.Getenv(buckettest.Variable); endpoint != "" {
		t.Run("real", func(t *testing.T) {
			t.Parallel()
			location, _, _ := buckettest.Location(t)
			test(t, location, buckettest.Options(t, endpoint))
		})
	}
}

// allStores runs a test with an empty bucket of each kind.
func allStores(t *testing.T, test func(*testing.T, bucket.Bucket)) {
	t.Parallel()
	t.Run("memory", func(t *testing.T) { test(t, buckettest.Memory()) })
	t.Run("directory", func(t *testing.T) { test(t, must.Get(bucket.Open("file://"+t.TempDir(), bucket.Options{}))) })
	s3Stores(t, func(t *testing.T, location string, o bucket.Options) {
		o.PartBytes = bucket.MinPartBytes
		test(t, must.Get(bucket.Open(location, o)))
	})
}

func TestPutGetDelete(t *testing.T) {
	allStores(t, func(t *testing.T, b bucket.Bucket) {
		ctx := t.Context()
		check(t, b.Check(ctx))
		for _, name := range []string{"a", "deep/er/name", "ü 消息+%41&<x>?#=.tmb"} {
			for _, text := range []string{"first", "", "replaced"} {
				check(t, put(ctx, b, name, text))
				if got := must.Get(get(ctx, b, name)); got != text {
					t.Errorf("%s has %q, want %q", name, got, text)
				}
			}
			if got := must.Get(list(ctx, b, "")); !slices.Equal(got, []string{name}) {
				t.Errorf("listed %q, want %q", got, name)
			}
			check(t, b.Delete(ctx, name))
			check(t, b.Delete(ctx, name))
			if _, err := b.Get(ctx, name); !errors.Is(err, bucket.ErrNotFound) {
				t.Errorf("get the deleted %s: %v", name, err)
			}
		}
	})
}

func TestListByPrefix(t *testing.T) {
	allStores(t, func(t *testing.T, b bucket.Bucket) {
		ctx := t.Context()
		begin := time.Now().Add(-2 * time.Second)
		names := []string{"a/b/c", "a/bc", "a/d", "ab", "b"}
		for _, name := range names {
			check(t, put(ctx, b, name, name))
		}
		for _, prefix := range []string{"", "a", "a/", "a/b", "a/b/", "a/b/c", "ab/", "c", "c/d/"} {
			want := slices.DeleteFunc(slices.Clone(names), func(n string) bool { return !strings.HasPrefix(n, prefix) })
			if got := must.Get(list(ctx, b, prefix)); !slices.Equal(got, want) {
				t.Errorf("%q has %q, want %q", prefix, got, want)
			}
		}
		for o, err := range b.List(ctx, "") {
			if err != nil || o.Size != int64(len(o.Name)) || o.Modified.Before(begin) || o.Modified.After(time.Now()) {
				t.Errorf("listed %+v, %v", o, err)
			}
		}
		for range b.List(ctx, "") {
			break // The runtime panics if the listing goes on.
		}
		if _, err := b.Get(ctx, "ab/c"); !errors.Is(err, bucket.ErrNotFound) {
			t.Errorf("get a name below an object: %v", err)
		}
	})
}

func TestListInPages(t *testing.T) {
	allStores(t, func(t *testing.T, b bucket.Bucket) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var names []string
		var group errgroup.Group
		group.SetLimit(16)
		for i := range 1050 {
			name := fmt.Sprintf("%d/%04d", i/400, i)
			names = append(names, name)
			group.Go(func() error { return put(ctx, b, name, "x") })
		}
		check(t, group.Wait())
		if got := must.Get(list(ctx, b, "")); !slices.Equal(got, names) {
			t.Errorf("listed %d names, want %d", len(got), len(names))
		}
		var last error
		for _, last = range b.List(ctx, "") {
			cancel()
		}
		if !errors.Is(last, context.Canceled) {
			t.Errorf("a listing that was cut short ends with %v", last)
		}
	})
}

func TestLargeObjects(t *testing.T) {
	data := noise(2*bucket.MinPartBytes + 1)
	allStores(t, func(t *testing.T, b bucket.Bucket) {
		for _, c := range []struct{ length, stated int }{
			{0, -1}, {100_000, -1}, {bucket.MinPartBytes, -1}, {len(data), -1}, {len(data) - 1, len(data) - 1},
		} {
			stream := struct{ io.Reader }{bytes.NewReader(data[:c.length])}
			check(t, b.Put(t.Context(), "large", stream, int64(c.stated)))
			if got := must.Get(get(t.Context(), b, "large")); got != string(data[:c.length]) {
				t.Errorf("%+v: got %d other bytes", c, len(got))
			}
		}
	})
}

func TestFailedPutChangesNothing(t *testing.T) {
	data := noise(bucket.MinPartBytes + 100)
	allStores(t, func(t *testing.T, b bucket.Bucket) {
		ctx := t.Context()
		check(t, put(ctx, b, "old", "whole"))
		for _, name := range []string{"old", "new"} {
			for _, length := range []int{10, len(data)} {
				// This error must not pass for the end of the content.
				broken := io.MultiReader(bytes.NewReader(data[:length]), iotest.ErrReader(io.ErrUnexpectedEOF))
				wantError(t, b.Put(ctx, name, broken, -1), "unexpected EOF")
			}
			wantError(t, b.Put(ctx, name, strings.NewReader("short"), 6), "stated size")
			wantError(t, b.Put(ctx, name, strings.NewReader("long"), 3), "stated size")
		}
		names := must.Get(list(ctx, b, ""))
		if text := must.Get(get(ctx, b, "old")); text != "whole" || len(names) != 1 {
			t.Errorf("the bucket has %q, and the old object %d bytes", names, len(text))
		}
	})
}

func TestBadNamesAndEndedContexts(t *testing.T) {
	allStores(t, func(t *testing.T, b bucket.Bucket) {
		for _, name := range []string{
			"../x", "a/../../x", "/x", "a//b", "./x", "a\x00", "a\\b", "\xff", ".tidemark-tmp/x",
			strings.Repeat("x", 1025),
		} {
			for _, err := range everyRequest(t.Context(), b, name) {
				wantError(t, err, "the name ")
			}
		}
		for _, name := range []string{"", ".", "a/"} {
			wantError(t, put(t.Context(), b, name, "text"), "the name ")
		}
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		for _, err := range append(everyRequest(ended, b, "name"), b.Check(ended)) {
			if !errors.Is(err, context.Canceled) {
				t.Errorf("a request with an ended context returned %v", err)
			}
		}
		if names := must.Get(list(t.Context(), b, "")); len(names) > 0 {
			t.Errorf("the bucket has %q", names)
		}
	})
}
