package bucket

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// ErrVersioning is returned by Check for a bucket that keeps deleted objects. Its other errors are outages.
var ErrVersioning = errors.New("the bucket has versioning")

// s3 keeps objects below a prefix of a bucket.
type s3 struct {
	core   *minio.Core
	bucket string
	// prefix is empty, or ends with a slash.
	prefix          string
	partBytes       int64
	allowVersioning bool
}

func openS3(location string, o Options) (Bucket, error) {
	s := &s3{partBytes: cmp.Or(o.PartBytes, DefaultPartBytes), allowVersioning: o.AllowVersioning}
	if s.partBytes < MinPartBytes || s.partBytes > MaxPartBytes {
		return nil, errors.New("the size of a part must be between 5 MiB and 5 GiB")
	}
	if err := s.parse(location); err != nil {
		return nil, err
	}
	endpoint, err := findEndpoint(o)
	if err != nil {
		return nil, err
	}
	lookup, err := findLookup(endpoint, o)
	if err != nil {
		return nil, err
	}
	transport, err := newTransport(endpoint, o)
	if err != nil {
		return nil, err
	}
	keys, err := findCredentials(o)
	if err != nil {
		return nil, err
	}
	// Without a region, minio-go would ask the store for it.
	region := cmp.Or(o.Region, os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"),
		s3utils.GetRegionFromURL(*endpoint), "us-east-1")
	s.core, err = minio.NewCore(endpoint.Host, &minio.Options{
		Creds: keys, Secure: endpoint.Scheme == "https", Transport: transport, Region: region, MaxRetries: attempts,
		BucketLookup: lookup,
	})
	if err != nil {
		return nil, fmt.Errorf("the S3 endpoint is not valid: %w", err)
	}
	// minio-go would replace each regional host of Amazon by its twin for IPv6, which a firewall may not allow.
	host := endpoint.Hostname()
	s.core.SetS3EnableDualstack(host == defaultHost || strings.Contains(host, "dualstack"))
	return s, nil
}

func (s *s3) parse(location string) error {
	s.bucket, s.prefix, _ = strings.Cut(location, "/")
	if strings.ContainsAny(s.bucket, ":@") || strings.Contains(location, "?") {
		return errors.New("a location must not contain credentials, a port or a query: " +
			"write s3://bucket/prefix, and give --s3-endpoint and --s3-credentials-file")
	}
	if err := s3utils.CheckValidBucketName(s.bucket); err != nil {
		return fmt.Errorf("the location does not name a bucket: %w", err)
	}
	if s.prefix == "" {
		return nil
	}
	s.prefix = strings.TrimSuffix(s.prefix, "/")
	if err := CheckName(s.prefix); err != nil {
		return fmt.Errorf("the prefix of the location is not valid: %w", err)
	}
	s.prefix += "/"
	return nil
}

func (s *s3) String() string { return strings.TrimSuffix("s3://"+s.bucket+"/"+s.prefix, "/") }

func (s *s3) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	if err := cmp.Or(CheckName(name), ctx.Err()); err != nil {
		return nil, failure("get", s, name, err)
	}
	// The GetObject of minio.Client is lazy, and may make further requests.
	body, _, _, err := s.core.GetObject(ctx, s.bucket, s.prefix+name, minio.GetObjectOptions{})
	if err != nil {
		return nil, failure("get", s, name, translate(err))
	}
	return download{body, ctx, s, name}, nil
}

func (s *s3) Delete(ctx context.Context, name string) error {
	err := cmp.Or(CheckName(name), ctx.Err())
	if err == nil {
		err = translate(s.core.RemoveObject(ctx, s.bucket, s.prefix+name, minio.RemoveObjectOptions{}))
	}
	if err == ErrNotFound { // S3 answers with success, but not every store does.
		return nil
	}
	return failure("delete", s, name, err)
}

func (s *s3) List(ctx context.Context, prefix string) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		if err := s.list(ctx, prefix, yield); err != nil {
			yield(Object{}, failure("list", s, prefix, err))
		}
	}
}

func (s *s3) list(ctx context.Context, prefix string, yield func(Object, error) bool) error {
	if err := CheckPrefix(prefix); err != nil {
		return err
	}
	options := minio.ListObjectsOptions{Prefix: s.prefix + prefix, Recursive: true, FetchOwner: new(false)}
	for info := range s.core.ListObjectsIter(ctx, s.bucket, options) {
		if info.Err != nil {
			return translate(info.Err)
		}
		// The consoles of stores make folders as empty objects whose names end with a slash.
		name, ok := strings.CutPrefix(info.Key, s.prefix)
		if ok && CheckName(name) == nil && !yield(Object{name, info.Size, info.LastModified}, nil) {
			return nil
		}
	}
	// When the context ends between two pages, minio-go ends the listing as if it were complete.
	return ctx.Err()
}

func (s *s3) Check(ctx context.Context) error {
	if err := ctx.Err(); err != nil || s.allowVersioning {
		return err
	}
	versioning, err := s.core.GetBucketVersioning(ctx, s.bucket)
	switch {
	case minio.ToErrorResponse(err).StatusCode == http.StatusNotImplemented: // The store has no versioning.
		return nil
	case minio.ToErrorResponse(err).Code == "AccessDenied":
		return fmt.Errorf("get the versioning of %s: %w: grant s3:GetBucketVersioning, or give --s3-allow-versioning "+
			"if the bucket keeps no deleted objects", s, translate(err))
	case err != nil:
		return fmt.Errorf("get the versioning of %s: %w", s, translate(err))
	case versioning.Enabled() || versioning.Suspended():
		// Suspending keeps the versions that exist, and a delete does not remove them.
		return fmt.Errorf("%s: %w (%s), and would keep redacted messages: use a bucket without it, or expire old "+
			"versions by a lifecycle rule and give --s3-allow-versioning", s, ErrVersioning, versioning.Status)
	}
	return nil
}

// MayKeepDeleted says why a bucket may keep deleted objects although Check accepts it. It returns "" if it knows no
// reason, and makes no request.
func MayKeepDeleted(b Bucket) string {
	s, ok := b.(*s3)
	switch {
	case !ok:
	case s3utils.IsGoogleEndpoint(*s.core.EndpointURL()):
		return "Google Cloud Storage keeps them for seven days by default, which this node cannot check; " +
			"turn that off with `gcloud storage buckets update --clear-soft-delete gs://" + s.bucket + "`"
	case s.allowVersioning:
		return "--s3-allow-versioning is set; let a lifecycle rule expire old versions"
	}
	return ""
}

// hints explain the error codes of S3 that an operator can repair.
var hints = map[string]string{
	"AccessDenied":                 "the credentials are wrong, or lack a permission",
	"InvalidAccessKeyId":           "the store does not know the access key",
	"SignatureDoesNotMatch":        "the secret key is wrong",
	"ExpiredToken":                 "the session token has expired",
	"InvalidToken":                 "the session token is wrong",
	"NoSuchBucket":                 "the bucket does not exist",
	"AuthorizationHeaderMalformed": "check --s3-region",
	"PermanentRedirect":            "check --s3-region and --s3-endpoint",
	"PathStyleDomainForbidden":     "give --s3-addressing virtual",
	"RequestTimeTooSkewed":         "check the clock of this machine",
	"InvalidObjectState":           "the object is in a storage class that cannot be read at once",
}

// translate keeps only the status and the code of an answer. Its text may repeat the headers of the request, which
// have the session token.
func translate(err error) error {
	if failed, ok := errors.AsType[*url.Error](err); ok {
		if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
			return failed.Err
		}
		// The cause is not wrapped, or callers would take a refused connection for one to a node.
		return fmt.Errorf("no answer from the store: %v", failed.Err)
	}
	answer, ok := errors.AsType[minio.ErrorResponse](err)
	switch {
	case !ok || answer.StatusCode == 0:
		return err
	case answer.XMLName.Local == "":
		// minio-go makes up a code for an answer that has none, such as NoSuchKey for the 404 of a proxy.
		return fmt.Errorf("the endpoint answered with status %d, and not as S3 does", answer.StatusCode)
	case answer.Code == minio.NoSuchKey:
		return ErrNotFound
	}
	text := fmt.Sprintf("the store answered %d %.64q", answer.StatusCode, answer.Code)
	if hint := hints[answer.Code]; hint != "" {
		text += ": " + hint
	}
	if answer.Region != "" {
		text += fmt.Sprintf(" (the bucket is in the region %.32q)", answer.Region)
	}
	if status := answer.StatusCode; status/100 == 4 && status != http.StatusRequestTimeout &&
		status != http.StatusTooManyRequests {
		return refusal(text)
	}
	return errors.New(text)
}

// refusal is an ErrRefused in the store's words.
type refusal string

func (r refusal) Error() string        { return string(r) }
func (r refusal) Is(target error) bool { return target == ErrRefused }
