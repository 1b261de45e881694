package bucket

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Options say how to reach an S3-compatible store. A directory needs none.
type Options struct {
	// Endpoint is the URL of the store. Without a scheme it is https. The default is AWS_ENDPOINT_URL_S3, then
	// AWS_ENDPOINT_URL, then Amazon S3.
	Endpoint string
	// Region defaults to AWS_REGION, then AWS_DEFAULT_REGION, then the one in an endpoint of Amazon, then us-east-1.
	Region string
	// Addressing says where a request names the bucket: "path" in its path, and "virtual" in its host. The default,
	// "auto", is virtual for the endpoints of Amazon, Google and Alibaba, and path for all others.
	Addressing string
	// CredentialsFile has keys in the shared format of AWS, and is read for each request. Without it the keys are
	// AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or else in AWS_SHARED_CREDENTIALS_FILE.
	CredentialsFile string
	// Profile is the section of that file. The default is AWS_PROFILE, then "default".
	Profile string
	// CAFile has PEM certificates to trust beside those of the system. The default is AWS_CA_BUNDLE.
	CAFile string
	// Metadata takes the keys from the cloud's metadata or identity service, and from nowhere else.
	Metadata bool
	// AllowVersioning makes Check accept a bucket that keeps deleted objects.
	AllowVersioning bool
	// PartBytes is the size of the parts in which a large object is uploaded. 0 is DefaultPartBytes.
	PartBytes int64
	// Flat lets List leave out the folders below the location. One of them may be unreadable, as lost+found is.
	Flat bool
}

var scheme = regexp.MustCompile(`^[a-zA-Z][a-zA-Z0-9+.-]*://`)

// IsLocation reports whether a text begins with a scheme, unlike the name of a file. Open may still refuse it.
func IsLocation(text string) bool { return scheme.MatchString(text) }

// Open returns the objects below s3://bucket/prefix or file:///path. A location is taken literally: percent signs
// escape nothing. Open makes no request, so it succeeds while the store is down. Its errors do not repeat a malformed
// location, which may hold a secret.
func Open(location string, o Options) (Bucket, error) {
	if rest, ok := strings.CutPrefix(location, "s3://"); ok {
		return openS3(rest, o)
	}
	if rest, ok := strings.CutPrefix(location, "file://"); ok {
		return openDirectory(rest, o.Flat)
	}
	return nil, errors.New("a location must be s3://bucket/prefix or file:///path")
}

// maxNameBytes is the limit of S3 on a key.
const maxNameBytes = 1024

// CheckName returns an error unless every kind of store can take the name of an object as it is.
func CheckName(name string) error {
	odd := func(r rune) bool { return r == '\\' || unicode.IsControl(r) }
	switch {
	case len(name) > maxNameBytes:
		return fmt.Errorf("the name of an object has at most %d bytes", maxNameBytes)
	case !fs.ValidPath(name) || name == "." || strings.ContainsFunc(name, odd):
		return errors.New(`the name of an object is UTF-8 without control characters and backslashes, ` +
			`and no part between its slashes is empty, "." or ".."`)
	case slices.Contains(strings.Split(name, "/"), tempDir):
		return fmt.Errorf("the name %s is reserved", tempDir)
	}
	return nil
}

// CheckPrefix returns an error if no name begins with a prefix.
func CheckPrefix(prefix string) error { return CheckName(prefix + "x") }

// failure says what failed, and where. It returns nil for nil.
func failure(verb string, b Bucket, name string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s %s/%s: %w", verb, b, name, err)
}
