package bucket_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/testbed/must"
)

// withoutAWS hides the settings of whoever runs the test.
func withoutAWS(t *testing.T) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
}

func TestLocations(t *testing.T) {
	t.Parallel()
	o := buckettest.Options(t, "http://127.0.0.1:1")
	for location, want := range map[string]string{
		"s3://chat": "s3://chat", "s3://chat/": "s3://chat", "s3://chat/a/b/": "s3://chat/a/b",
		"file:///no/such/a%20b/": "file:///no/such/a%20b",
	} {
		if got := must.Get(bucket.Open(location, o)).String(); got != want || !bucket.IsLocation(location) {
			t.Errorf("%s is %s, want %s", location, got, want)
		}
	}
	for location, says := range map[string]string{
		"": "s3://bucket/prefix", "/path": "s3://bucket/prefix", "https://id:hunter2@host": "s3://bucket/prefix",
		"s3://": "name a bucket", "s3:///prefix": "name a bucket", "s3://a b c": "name a bucket",
		"s3://id:hunter2@chat/a": "credentials", "s3://id:hunter2/MORE@chat": "credentials",
		"s3://hunter2@chat": "credentials", "s3://chat/a?key=hunter2": "credentials",
		"s3://chat//": "prefix", "s3://chat/a/../b": "prefix",
		"file://": "three slashes", "file://id:hunter2@host/path": "three slashes",
	} {
		_, err := bucket.Open(location, o)
		if wantError(t, err, says); strings.Contains(fmt.Sprint(err), "hunter2") {
			t.Errorf("the error has the secret: %v", err)
		}
	}
	if bucket.IsLocation("backup.tmb") || bucket.IsLocation("./s3://a") {
		t.Error("the name of a file is a location")
	}
}

func TestOptionsThatAreRefused(t *testing.T) {
	withoutAWS(t)
	malformed := filepath.Join(t.TempDir(), "malformed")
	check(t, os.WriteFile(malformed, []byte("[default]\nhunter2\n"), 0o600))
	for says, change := range map[string]func(*bucket.Options){
		"there are no credentials": func(o *bucket.Options) { o.CredentialsFile = "" },
		"no such file":             func(o *bucket.Options) { o.CredentialsFile += "x" },
		"not a credentials file":   func(o *bucket.Options) { o.CredentialsFile = malformed },
		"the profile [other]":      func(o *bucket.Options) { o.Profile = "other" },
		"either":                   func(o *bucket.Options) { o.Metadata = true },
		"must not contain":         func(o *bucket.Options) { o.Endpoint = "https://id:hunter2@127.0.0.1:1" },
		"without a path":           func(o *bucket.Options) { o.Endpoint += "/hunter2" },
		"must be https":            func(o *bucket.Options) { o.Endpoint = "ftp://127.0.0.1:1" },
		"not in PEM":               func(o *bucket.Options) { o.CAFile = malformed },
		"between 5 MiB and 5 GiB":  func(o *bucket.Options) { o.PartBytes = bucket.MinPartBytes - 1 },
		"endpoint with https": func(o *bucket.Options) {
			o.Endpoint = "http://127.0.0.1:1"
			o.CAFile = malformed
		},
	} {
		o := buckettest.Options(t, "https://127.0.0.1:1")
		change(&o)
		_, err := bucket.Open("s3://chat", o)
		if wantError(t, err, says); strings.Contains(fmt.Sprint(err), "hunter2") {
			t.Errorf("the error has the secret: %v", err)
		}
	}
}

func TestEnvironment(t *testing.T) {
	withoutAWS(t)
	o := buckettest.Serve(t, &buckettest.Server{Bucket: buckettest.Memory()})
	use := func(o bucket.Options) error {
		b, err := bucket.Open("s3://tidemark", o)
		if err != nil {
			return err
		}
		return b.Check(t.Context())
	}
	t.Setenv("AWS_ENDPOINT_URL", "http://127.0.0.1:1")
	t.Setenv("AWS_ENDPOINT_URL_S3", o.Endpoint)
	if got := must.Get(bucket.FindEndpoint(bucket.Options{})).String(); got != o.Endpoint {
		t.Fatalf("the endpoint is %s, want %s", got, o.Endpoint)
	}
	bare := bucket.Options{Endpoint: o.Endpoint}
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", o.CredentialsFile)
	check(t, use(bare))
	t.Setenv("AWS_PROFILE", "other")
	wantError(t, use(bare), "the profile [other]")
	t.Setenv("AWS_ACCESS_KEY_ID", buckettest.AccessKey)
	wantError(t, use(bare), "only one of")
	t.Setenv("AWS_SECRET_ACCESS_KEY", buckettest.SecretKey)
	check(t, use(bare))
	t.Setenv("AWS_ACCESS_KEY_ID", "other-key")
	wantError(t, use(bare), "does not know the access key")
	check(t, use(o)) // The file of the options comes first.
}
