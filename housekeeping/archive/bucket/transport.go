package bucket

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"

	"tidemark/internal/auth/pki"
)

const (
	// attempts bounds the tries of a request. minio-go waits at most 1.4 s in all between and after them.
	attempts    = 3
	dialTimeout = 2 * time.Second
	// stallTimeout ends an attempt during which no byte moves. A caller that cannot wait so long sets a deadline.
	stallTimeout = 30 * time.Second
)

// defaultHost stands for Amazon S3 in any region.
const defaultHost = "s3.amazonaws.com"

func findEndpoint(o Options) (*url.URL, error) {
	text := cmp.Or(o.Endpoint, os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"), defaultHost)
	if !IsLocation(text) {
		text = "https://" + text
	}
	if strings.Contains(text, "@") {
		return nil, errors.New("the S3 endpoint must not contain credentials: give --s3-credentials-file")
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" ||
		strings.Trim(u.Path, "/")+u.RawQuery+u.Fragment != "" {
		return nil, errors.New("the S3 endpoint must be https://host[:port] or http://host[:port], without a path")
	}
	return u, nil
}

// findLookup returns where requests name the bucket.
func findLookup(endpoint *url.URL, o Options) (minio.BucketLookupType, error) {
	switch o.Addressing {
	case "", "auto":
		return minio.BucketLookupAuto, nil
	case "path":
		return minio.BucketLookupPath, nil
	case "virtual":
		if net.ParseIP(endpoint.Hostname()) != nil {
			return 0, errors.New("--s3-addressing virtual needs an S3 endpoint with a host name, not an IP address")
		}
		return minio.BucketLookupDNS, nil
	}
	return 0, fmt.Errorf("--s3-addressing must be auto, path or virtual; it is %q", o.Addressing)
}

func newTransport(endpoint *url.URL, o Options) (*http.Transport, error) {
	transport := &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         dial,
		MaxIdleConnsPerHost: 32,
		IdleConnTimeout:     stallTimeout / 2,
		DisableCompression:  true,
	}
	if endpoint.Scheme == "http" {
		if o.CAFile != "" {
			return nil, errors.New("--s3-ca-file needs an S3 endpoint with https")
		}
		return transport, nil
	}
	name := cmp.Or(o.CAFile, os.Getenv("AWS_CA_BUNDLE"))
	if name == "" {
		return transport, nil
	}
	authorities, err := pki.ReadCertificates(name)
	if err != nil {
		return nil, fmt.Errorf("read the CA file for S3: %w", err)
	}
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	for _, authority := range authorities {
		roots.AddCert(authority)
	}
	transport.TLSClientConfig = &tls.Config{RootCAs: roots}
	return transport, nil
}

func dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return watchedConn{conn, stallTimeout}, nil
}

// watchedConn fails if it stalls. The timeouts of net/http do not cover bodies. A write extends the deadline of reads
// too, because the transport waits for the answer during an upload.
type watchedConn struct {
	net.Conn
	timeout time.Duration
}

func (c watchedConn) Read(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(c.timeout)) // If this fails, so does the read.
	return c.Conn.Read(p)
}

func (c watchedConn) Write(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(c.timeout))
	return c.Conn.Write(p)
}
