// Command files serves the chat's backend with attachments, and a bucket in memory, for the tests in a browser. Its
// arguments are a node, the key of the tokens, and the two addresses to serve. It exits when its input ends.
package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"sync"

	"tidemark/client"
	"tidemark/examples/chat"
	"tidemark/testbed/must"
)

func main() {
	node, key, backendAddress, bucketAddress := os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	backend := must.Get(chat.Open(chat.Config{
		Cluster: must.Get(client.New([]string{node})),
		Key:     must.Get(chat.ReadKey(key)),
		Presign: func(_ context.Context, method, object string) (*url.URL, error) {
			return &url.URL{Scheme: "http", Host: bucketAddress, Path: "/" + object, RawQuery: method}, nil
		},
	}))
	go http.Serve(must.Get(net.Listen("tcp", backendAddress)), backend)
	go http.Serve(must.Get(net.Listen("tcp", bucketAddress)), &bucket{})
	fmt.Println("ready")
	must.Get(io.Copy(io.Discard, os.Stdin))
}

// bucket allows the method that the query of a URL names.
type bucket struct{ objects sync.Map }

func (b *bucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Access-Control-Allow-Origin", "*")
	w.Header().Set("Access-Control-Allow-Methods", "GET, PUT")
	object, exists := b.objects.Load(r.URL.Path)
	switch {
	case r.Method == http.MethodOptions:
	case r.Method != r.URL.RawQuery:
		w.WriteHeader(http.StatusForbidden)
	case r.Method == http.MethodPut:
		b.objects.Store(r.URL.Path, must.Get(io.ReadAll(r.Body)))
	case exists:
		must.Get(w.Write(object.([]byte)))
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}
