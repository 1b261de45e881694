package bucket_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/testbed/must"
)

// withAddressing returns a client of a mock that has the name host, and takes only requests of one style.
func withAddressing(t *testing.T, host, addressing string, takesVirtual bool) bucket.Bucket {
	store := &buckettest.Server{Bucket: buckettest.Memory()}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case takesVirtual && r.Host == "tidemark."+host:
			r.URL.Path = "/tidemark" + r.URL.Path
			store.ServeHTTP(w, r)
		case !takesVirtual && r.Host == host:
			store.ServeHTTP(w, r)
		default:
			w.WriteHeader(http.StatusForbidden)
			_, _ = io.WriteString(w, "<Error><Code>PathStyleDomainForbidden</Code></Error>")
		}
	}))
	t.Cleanup(server.Close)
	o := buckettest.Options(t, server.URL)
	o.Endpoint = "http://" + host
	o.Addressing = addressing
	o.PartBytes = bucket.MinPartBytes
	b := must.Get(bucket.Open("s3://tidemark/prefix", o))
	bucket.DialOnly(b, server.Listener.Addr().String())
	return b
}

func TestAddressing(t *testing.T) {
	t.Parallel()
	// minio-go knows a store of Alibaba by the end of its name.
	const unknown, known = "store.test", "test.aliyuncs.com"
	large := strings.Repeat("x", bucket.MinPartBytes+1)
	for _, c := range []struct {
		host, addressing string
		virtual          bool
	}{
		{unknown, "", false}, {unknown, "auto", false}, {unknown, "path", false}, {unknown, "virtual", true},
		{known, "", true}, {known, "auto", true}, {known, "path", false},
	} {
		t.Run(c.host+"/"+c.addressing, func(t *testing.T) {
			b := withAddressing(t, c.host, c.addressing, c.virtual)
			check(t, b.Check(t.Context()))
			check(t, put(t.Context(), b, "small", "text"))
			check(t, b.Put(t.Context(), "large", strings.NewReader(large), -1))
			check(t, b.Delete(t.Context(), "small"))
			if got := must.Get(get(t.Context(), b, "large")); got != large || len(must.Get(list(t.Context(), b, ""))) != 1 {
				t.Errorf("got %d bytes of %d, or a wrong listing", len(got), len(large))
			}
		})
	}
	wantError(t, put(t.Context(), withAddressing(t, unknown, "", true), "name", "text"), "give --s3-addressing virtual")
}

// All requests go to the mock, which only notes the host that they name.
func TestRequestsNameTheGivenHostOfAmazon(t *testing.T) {
	t.Parallel()
	for _, host := range []string{"s3.eu-west-1.amazonaws.com", "s3.dualstack.eu-west-1.amazonaws.com"} {
		named := make(chan string, 1)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			named <- r.Host
			w.WriteHeader(http.StatusNoContent)
		}))
		t.Cleanup(server.Close)
		o := buckettest.Options(t, server.URL)
		o.Endpoint, o.Region = "http://"+host, "eu-west-1"
		b := must.Get(bucket.Open("s3://tidemark", o))
		bucket.DialOnly(b, server.Listener.Addr().String())
		check(t, b.Delete(t.Context(), "name"))
		if got := <-named; got != "tidemark."+host {
			t.Errorf("a request for %s names %s", host, got)
		}
	}
}

func TestAddressingThatCannotWork(t *testing.T) {
	t.Parallel()
	for addressing, says := range map[string]string{"dns": "must be auto, path or virtual", "virtual": "a host name"} {
		o := buckettest.Options(t, "http://127.0.0.1:1")
		o.Addressing = addressing
		_, err := bucket.Open("s3://tidemark", o)
		wantError(t, err, says)
	}
}

func TestKeysThatMayNotReadTheVersioning(t *testing.T) {
	t.Parallel()
	b := answering(t, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusForbidden)
		_, _ = io.WriteString(w, "<Error><Code>AccessDenied</Code></Error>")
	})
	wantError(t, b.Check(t.Context()), "give --s3-allow-versioning")
}

// Neither Open nor MayKeepDeleted makes a request.
func TestABucketThatMayKeepDeletedObjectsIsNamed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		endpoint   string
		versioning bool
		says       string
	}{
		{"storage.googleapis.com", false, "--clear-soft-delete gs://chat`"},
		{"store.test", true, "--s3-allow-versioning"},
		{"store.test", false, ""},
	} {
		o := buckettest.Options(t, "http://127.0.0.1:1")
		o.Endpoint, o.AllowVersioning = c.endpoint, c.versioning
		got := bucket.MayKeepDeleted(must.Get(bucket.Open("s3://chat/archive", o)))
		if !strings.Contains(got, c.says) || (got == "") != (c.says == "") {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
