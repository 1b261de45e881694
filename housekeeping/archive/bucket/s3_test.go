package bucket_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/testbed/must"
)

// faultyS3 returns a client of the mock, and what is behind the mock.
func faultyS3(t *testing.T) (bucket.Bucket, *buckettest.Server, *buckettest.Faulty) {
	faulty := buckettest.NewFaulty(buckettest.Memory())
	server := &buckettest.Server{Bucket: faulty}
	o := buckettest.Serve(t, server)
	o.PartBytes = bucket.MinPartBytes
	return must.Get(bucket.Open("s3://tidemark", o)), server, faulty
}

// answering returns a client of a server that is no working store.
func answering(t *testing.T, handler http.HandlerFunc) bucket.Bucket {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return must.Get(bucket.Open("s3://tidemark", buckettest.Options(t, server.URL)))
}

func writeKeys(t *testing.T, o bucket.Options, id, secret string) {
	text := fmt.Sprintf("[default]\naws_access_key_id=%s\naws_secret_access_key=%s\n", id, secret)
	check(t, os.WriteFile(o.CredentialsFile, []byte(text), 0o600))
}

func TestEachCallIsOneRequest(t *testing.T) {
	t.Parallel()
	b, server, _ := faultyS3(t)
	if server.Requests() != 0 {
		t.Errorf("Open made %d requests", server.Requests())
	}
	check(t, put(t.Context(), b, "name", "text"))
	must.Get(get(t.Context(), b, "name"))
	must.Get(list(t.Context(), b, ""))
	check(t, b.Delete(t.Context(), "name"))
	if _, err := b.Get(t.Context(), "name"); !errors.Is(err, bucket.ErrNotFound) || server.Requests() != 5 {
		t.Errorf("five calls made %d requests; the last returned %v", server.Requests(), err)
	}
}

func TestRetriesAreBounded(t *testing.T) {
	t.Parallel()
	b, server, faulty := faultyS3(t)
	faulty.Set(buckettest.Fail)
	for _, err := range everyRequest(t.Context(), b, "name") {
		wantError(t, err, "503")
	}
	if server.Requests() != 4*3 {
		t.Errorf("four calls made %d requests", server.Requests())
	}
}

func TestRetryAfterOneFault(t *testing.T) {
	t.Parallel()
	for _, fault := range []buckettest.Fault{buckettest.Fail, buckettest.LoseAnswer} {
		b, _, faulty := faultyS3(t)
		faulty.Observe(func(buckettest.Op, string) {
			faulty.Set([]buckettest.Fault{buckettest.None, fault}[faulty.Count()%2])
		})
		check(t, put(t.Context(), b, "name", "text"))
		if text := must.Get(get(t.Context(), b, "name")); text != "text" || faulty.Count() != 4 {
			t.Errorf("fault %d: got %q with %d requests", fault, text, faulty.Count())
		}
	}
}

func TestStoreThatHangs(t *testing.T) {
	t.Parallel()
	b, _, faulty := faultyS3(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	faulty.Set(buckettest.Hang)
	faulty.Observe(func(buckettest.Op, string) {
		if faulty.Count() == 4 {
			cancel()
		}
	})
	for _, err := range everyRequest(ctx, b, "name") {
		if !errors.Is(err, context.Canceled) {
			t.Errorf("got %v", err)
		}
	}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

func TestFailedUploadIsAborted(t *testing.T) {
	t.Parallel()
	data := noise(2 * bucket.MinPartBytes)
	b, server, faulty := faultyS3(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var during int
	interrupt := readerFunc(func([]byte) (int, error) {
		during = server.Uploads()
		cancel()
		return 0, nil
	})
	err := b.Put(ctx, "name", io.MultiReader(bytes.NewReader(data), interrupt), -1)
	if !errors.Is(err, context.Canceled) || during != 1 || server.Uploads() != 0 {
		t.Errorf("%v; %d uploads before the interruption, and %d after it", err, during, server.Uploads())
	}
	faulty.Set(buckettest.Fail, buckettest.Put)
	wantError(t, b.Put(t.Context(), "name", bytes.NewReader(data), -1), "503")
	if names := must.Get(list(t.Context(), b, "")); len(names) > 0 || server.Uploads() != 0 {
		t.Errorf("left are the objects %q and %d uploads", names, server.Uploads())
	}
}

func TestSizeLimit(t *testing.T) {
	t.Parallel()
	server := &buckettest.Server{Bucket: buckettest.Memory()}
	b := must.Get(bucket.Open("s3://tidemark", buckettest.Serve(t, server)))
	// A terabyte passes the limit, and fails only for want of content.
	wantError(t, b.Put(t.Context(), "name", strings.NewReader(""), 1<<40), "stated size")
	wantError(t, b.Put(t.Context(), "name", strings.NewReader(""), 2<<40), "10000 parts")
	if server.Requests() != 0 {
		t.Errorf("made %d requests", server.Requests())
	}
}

func TestMissingBucket(t *testing.T) {
	t.Parallel()
	s3Stores(t, func(t *testing.T, _ string, o bucket.Options) {
		b := must.Get(bucket.Open("s3://missing-"+strings.ToLower(rand.Text()), o))
		_, getError := b.Get(t.Context(), "name")
		_, listError := list(t.Context(), b, "")
		// SeaweedFS creates a bucket when an admin puts an object into it, so Put is left out.
		for _, err := range []error{getError, listError, b.Check(t.Context())} {
			wantError(t, err, "the bucket does not exist")
		}
	})
}

func TestWrongKeysAndRotation(t *testing.T) {
	t.Parallel()
	s3Stores(t, func(t *testing.T, location string, o bucket.Options) {
		b := must.Get(bucket.Open(location, o))
		check(t, put(t.Context(), b, "name", "text"))
		wrong := [][2]string{{"other-key", "other-secret"}}
		if o.Endpoint == os.Getenv(buckettest.Variable) { // The mock checks no signature.
			wrong = append(wrong, [2]string{buckettest.AccessKey, "other-secret"})
		}
		for _, keys := range wrong {
			writeKeys(t, o, keys[0], keys[1])
			for _, err := range append(everyRequest(t.Context(), b, "name"), b.Check(t.Context())) {
				wantError(t, err, "403")
			}
		}
		writeKeys(t, o, buckettest.AccessKey, "")
		wantError(t, b.Delete(t.Context(), "name"), "lacks aws_access_key_id or aws_secret_access_key")
		writeKeys(t, o, buckettest.AccessKey, buckettest.SecretKey)
		must.Get(get(t.Context(), b, "name"))
	})
}

func TestVersioning(t *testing.T) {
	t.Parallel()
	refused := func(location string, o bucket.Options) {
		t.Helper()
		if err := must.Get(bucket.Open(location, o)).Check(t.Context()); !errors.Is(err, bucket.ErrVersioning) {
			t.Errorf("%s at %s: %v", location, o.Endpoint, err)
		}
		o.AllowVersioning = true
		check(t, must.Get(bucket.Open(location, o)).Check(t.Context()))
	}
	for _, status := range []string{"Enabled", "Suspended"} {
		server := &buckettest.Server{Bucket: buckettest.Memory(), Versioning: status}
		refused("s3://tidemark", buckettest.Serve(t, server))
	}
	without := answering(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNotImplemented) })
	check(t, without.Check(t.Context()))
	if endpoint := os.Getenv(buckettest.Variable); endpoint != "" {
		o := buckettest.Options(t, endpoint)
		keys := credentials.NewStaticV4(buckettest.AccessKey, buckettest.SecretKey, "")
		admin := must.Get(minio.New(strings.TrimPrefix(endpoint, "http://"), &minio.Options{Creds: keys, Region: o.Region}))
		name := "versioned-" + strings.ToLower(rand.Text())
		check(t, admin.MakeBucket(t.Context(), name, minio.MakeBucketOptions{}))
		check(t, admin.EnableVersioning(t.Context(), name))
		refused("s3://"+name+"/prefix", o)
	}
}

func TestAnswersThatAreNoMissingObject(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status     int
		body, says string
	}{
		{404, "", "not as S3 does"},
		{404, "<html>no such page</html>", "not as S3 does"},
		{400, "AUTHORIZATION", "not as S3 does"},
		{403, "<Error><Code>InvalidToken</Code><Message>AUTHORIZATION</Message></Error>", "session token is wrong"},
		{400, "<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu-west-1</Region></Error>", "eu-west-1"},
	} {
		b := answering(t, func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(c.status)
			fmt.Fprint(w, strings.ReplaceAll(c.body, "AUTHORIZATION", r.Header.Get("Authorization")))
		})
		for _, err := range everyRequest(t.Context(), b, "name") {
			wantError(t, err, c.says)
			if strings.Contains(fmt.Sprint(err), buckettest.AccessKey) {
				t.Errorf("the error repeats the request: %v", err)
			}
		}
	}
}

func TestBrokenDownloadIsNoShortObject(t *testing.T) {
	t.Parallel()
	b := answering(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Last-Modified", "Mon, 05 Jan 2026 03:12:00 GMT")
		w.Header().Set("Content-Length", "100")
		fmt.Fprint(w, "less")
	})
	if _, err := get(t.Context(), b, "name"); err == nil || errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("got %v", err)
	}
}

func TestTLS(t *testing.T) {
	t.Parallel()
	server := httptest.NewUnstartedServer(&buckettest.Server{Bucket: buckettest.Memory()})
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	o := buckettest.Options(t, server.URL)
	o.Endpoint = strings.TrimPrefix(o.Endpoint, "https://") // Without a scheme it is https.
	wantError(t, put(t.Context(), must.Get(bucket.Open("s3://tidemark", o)), "name", "text"), "certificate")
	o.CAFile = filepath.Join(t.TempDir(), "ca.pem")
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	check(t, os.WriteFile(o.CAFile, certificate, 0o600))
	check(t, put(t.Context(), must.Get(bucket.Open("s3://tidemark", o)), "name", "text"))
}
