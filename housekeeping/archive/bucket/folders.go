package bucket

import (
	"context"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/minio/minio-go/v7"
)

func (d *directory) Folders(ctx context.Context) (folders []string, err error) {
	err = d.in(ctx, func(root *os.Root) error {
		entries, err := fs.ReadDir(root.FS(), ".")
		for _, entry := range entries {
			if entry.IsDir() && CheckName(entry.Name()) == nil {
				folders = append(folders, entry.Name())
			}
		}
		return err
	})
	return folders, failure("list", d, "", err)
}

// Folders lists with a delimiter, so the store returns each folder once in place of its objects.
func (s *s3) Folders(ctx context.Context) (folders []string, err error) {
	options := minio.ListObjectsOptions{Prefix: s.prefix, FetchOwner: new(false)}
	for info := range s.core.ListObjectsIter(ctx, s.bucket, options) {
		if info.Err != nil {
			return nil, failure("list", s, "", translate(info.Err))
		}
		if folder, _, ok := strings.Cut(strings.TrimPrefix(info.Key, s.prefix), "/"); ok && CheckName(folder) == nil {
			folders = append(folders, folder)
		}
	}
	slices.Sort(folders)
	return slices.Compact(folders), failure("list", s, "", ctx.Err())
}

// Address returns the location of a bucket together with its store. Two stores may have a bucket of the same name.
func Address(b Bucket) string {
	if s, ok := b.(*s3); ok {
		return s.String() + " at " + s.core.EndpointURL().Host
	}
	return b.String()
}
