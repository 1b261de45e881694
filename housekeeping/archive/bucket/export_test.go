package bucket

import (
	"context"
	"net"
	"net/http"
)

// FindEndpoint lets a test see the endpoint without a request to it.
var FindEndpoint = findEndpoint

// DialOnly sends all requests of an S3 bucket to one address, so that a test resolves no name.
func DialOnly(b Bucket, address string) {
	transport := b.(*s3).core.CredContext().Client.Transport.(*http.Transport)
	transport.Proxy = nil
	transport.DialContext = func(ctx context.Context, network, _ string) (net.Conn, error) {
		return dial(ctx, network, address)
	}
}
