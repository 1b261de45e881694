// Package buckettest has buckets for tests, fault injection and benchmarks. It does not import package testing, so
// programs can use it too.
package buckettest

import (
	"crypto/rand"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"tidemark/housekeeping/archive/bucket"
)

// Variable names the environment variable with the URL of a real store on loopback. `make test-archive` sets it.
const Variable = "TEST_TIDEMARK_S3"

// The bucket and the made-up keys of that store, and of a Server.
const (
	BucketName = "tidemark"
	Region     = "us-east-1"
	AccessKey  = "test-access-key"
	SecretKey  = "test-secret-key"
)

// TB is the part of testing.TB that the package needs.
type TB interface {
	Helper()
	Fatal(args ...any)
	TempDir() string
	Cleanup(func())
}

// New returns an empty bucket: a directory, or a prefix in the store that Variable names.
func New(t TB) bucket.Bucket {
	t.Helper()
	location, _, _ := Location(t)
	return Open(t, location)
}

// Location is New for a test of the binary, which needs the flags and the additions to its environment.
func Location(t TB) (location string, flags, env []string) {
	t.Helper()
	if os.Getenv(Variable) == "" {
		return "file://" + t.TempDir(), nil, nil
	}
	flags, env = Flags(Options(t, os.Getenv(Variable)))
	return "s3://" + BucketName + "/" + rand.Text(), flags, env
}

// Open opens what Location returned, or a location below it.
func Open(t TB, location string) bucket.Bucket {
	t.Helper()
	var o bucket.Options
	if !strings.HasPrefix(location, "file://") {
		o = Options(t, os.Getenv(Variable))
	}
	b, err := bucket.Open(location, o)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Options returns the options for a store on loopback with the made-up keys. They override all variables of AWS.
func Options(t TB, endpoint string) bucket.Options {
	t.Helper()
	u, err := url.Parse(endpoint)
	if err != nil {
		t.Fatal(err)
	}
	if address, err := netip.ParseAddr(u.Hostname()); err != nil || !address.IsLoopback() {
		t.Fatal("the S3 endpoint of a test must be a URL with a loopback address, and is: ", endpoint)
	}
	name := filepath.Join(t.TempDir(), "credentials")
	keys := "[default]\naws_access_key_id = " + AccessKey + "\naws_secret_access_key = " + SecretKey + "\n"
	if err := os.WriteFile(name, []byte(keys), 0o600); err != nil {
		t.Fatal(err)
	}
	return bucket.Options{Endpoint: endpoint, Region: Region, CredentialsFile: name, Profile: "default"}
}

// Flags returns the result of Options as flags of the binary, and additions to its environment.
func Flags(o bucket.Options) (flags, env []string) {
	return []string{"--s3-endpoint", o.Endpoint, "--s3-region", o.Region, "--s3-credentials-file", o.CredentialsFile},
		[]string{"AWS_PROFILE=" + o.Profile}
}

// Serve runs a Server on loopback until the test ends. The location s3://tidemark has the objects of its bucket.
func Serve(t TB, s *Server) bucket.Options {
	t.Helper()
	server := httptest.NewServer(s)
	t.Cleanup(func() {
		server.CloseClientConnections() // This ends the requests that hang.
		server.Close()
	})
	return Options(t, server.URL)
}
