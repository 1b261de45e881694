package kit

import (
	"github.com/spf13/pflag"

	"tidemark/housekeeping/archive/bucket"
)

// S3Flags registers the flags that say how to reach a location with s3://.
func S3Flags(set *pflag.FlagSet, o *bucket.Options) {
	set.StringVar(&o.Endpoint, "s3-endpoint", o.Endpoint,
		"`URL` of the S3-compatible store; if empty, $AWS_ENDPOINT_URL_S3, $AWS_ENDPOINT_URL or Amazon S3")
	set.StringVar(&o.Region, "s3-region", o.Region, "`region` of the bucket; if empty, $AWS_REGION or us-east-1")
	set.StringVar(&o.Addressing, "s3-addressing", o.Addressing,
		"`style` of requests: path (HOST/BUCKET), virtual (BUCKET.HOST) or auto; if empty, auto")
	set.StringVar(&o.CredentialsFile, "s3-credentials-file", o.CredentialsFile,
		"AWS credentials `file`, read again when it changes; if empty, $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY")
	set.StringVar(&o.CAFile, "s3-ca-file", o.CAFile, "PEM `file` with further certificates to trust for the store")
	set.BoolVar(&o.Metadata, "s3-metadata", o.Metadata, "get the credentials from the cloud's metadata service")
	set.BoolVar(&o.AllowVersioning, "s3-allow-versioning", o.AllowVersioning,
		"accept an archive in a bucket with versioning, which keeps redacted messages in old versions")
}
