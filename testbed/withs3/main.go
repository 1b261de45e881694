// Command withs3 runs a command beside a real SeaweedFS on loopback, and gives it the store's URL in TEST_TIDEMARK_S3.
// The store has the bucket and the made-up keys of package buckettest. Its data is removed at the end.
//
//	withs3 -weed PROGRAM COMMAND…
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/testbed/child"
	"tidemark/testbed/localcluster"
)

// startTimeout only guards against a hang.
const startTimeout = 3 * time.Minute

const identities = `{"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List", "Tagging"],
"credentials": [{"accessKey": "` + buckettest.AccessKey + `", "secretKey": "` + buckettest.SecretKey + `"}]}]}`

func main() {
	weed := flag.String("weed", "weed", "the `program` of SeaweedFS")
	flag.Parse()
	if err := run(*weed, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "withs3:", err)
		os.Exit(1)
	}
}

func run(weed string, command []string) (err error) {
	if len(command) == 0 {
		return errors.New("name the command to run")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	dir, err := os.MkdirTemp("", "seaweedfs")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	server, address, err := start(weed, dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Kill()) }()
	if err := prepare(ctx, server, address); err != nil {
		log, _ := os.ReadFile(server.LogPath) // The log only adds to the error.
		return fmt.Errorf("%w\n%s", err, log)
	}
	fmt.Printf("SeaweedFS serves at %s, %.1f s after its start\n", address, time.Since(server.Started).Seconds())
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Env = append(os.Environ(), buckettest.Variable+"=http://"+address)
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	return cmd.Run()
}

// start returns the address of the S3 port. By default weed would bind the machine's outer address and fixed ports.
func start(weed, dir string) (server *child.Process, address string, err error) {
	if err := os.WriteFile(filepath.Join(dir, "s3.json"), []byte(identities), 0o600); err != nil {
		return nil, "", err
	}
	ports := []string{
		"s3.port", "s3.port.grpc", "master.port", "master.port.grpc",
		"volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc",
	}
	addresses, err := localcluster.FreeAddresses(len(ports))
	if err != nil {
		return nil, "", err
	}
	cmd := exec.Command(weed, "server", "-dir="+dir, "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
		"-master.telemetry=false", "-master.volumeSizeLimitMB=1024", "-volume.max=64", "-volume.minFreeSpace=100MiB",
		"-filer", "-filer.localSocket="+filepath.Join(dir, "filer.sock"),
		"-s3", "-s3.config=s3.json", "-s3.port.iceberg=0", "-s3.localSocket="+filepath.Join(dir, "s3.sock"))
	for i, name := range ports {
		_, port, _ := net.SplitHostPort(addresses[i])
		cmd.Args = append(cmd.Args, "-"+name+"="+port)
	}
	// weed would take settings and keys from the user's directories and environment.
	cmd.Dir = dir
	cmd.Env = []string{"HOME=" + dir, "TMPDIR=" + dir}
	server, err = child.Start("SeaweedFS", filepath.Join(dir, "log"), cmd, nil)
	return server, addresses[0], err
}

// prepare creates the bucket, and waits until it takes an object.
func prepare(ctx context.Context, server *child.Process, address string) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	keys := credentials.NewStaticV4(buckettest.AccessKey, buckettest.SecretKey, "")
	client, err := minio.New(address, &minio.Options{Creds: keys, Region: buckettest.Region, MaxRetries: 1})
	if err != nil {
		return err
	}
	return server.WaitReady(ctx, func(ctx context.Context) error {
		err := client.MakeBucket(ctx, buckettest.BucketName, minio.MakeBucketOptions{})
		if err != nil && !strings.HasPrefix(minio.ToErrorResponse(err).Code, "BucketAlready") {
			return err
		}
		content := strings.NewReader("x")
		_, err = client.PutObject(ctx, buckettest.BucketName, "ready", content, 1, minio.PutObjectOptions{})
		return err
	})
}
