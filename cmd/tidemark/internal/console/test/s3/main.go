// Command s3 serves an empty bucket on loopback for the console's tests, until its standard input ends.
//
// It prints one line with the flags that reach the bucket. Its argument is a directory for the credentials.
package main

import (
	"fmt"
	"io"
	"log"
	"os"
	"strings"

	"tidemark/housekeeping/archive/bucket/buckettest"
)

// process is a buckettest.TB that leaves the cleaning up to its caller.
type process struct{ dir string }

func (process) Helper()           {}
func (process) Fatal(args ...any) { log.Fatal(args...) }
func (process) Cleanup(func())    {}
func (p process) TempDir() string { return p.dir }

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: s3 DIRECTORY")
	}
	flags, _ := buckettest.Flags(buckettest.Serve(process{os.Args[1]}, &buckettest.Server{Bucket: buckettest.Memory()}))
	fmt.Println(strings.Join(flags, "\t"))
	_, _ = io.Copy(io.Discard, os.Stdin) // an error ends the input too
}
