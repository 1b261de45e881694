package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"tidemark/housekeeping/archive/bucket"
)

// ErrEmpty is returned for a folder or a pattern without any backup.
var ErrEmpty = errors.New("there are no backups")

// Place is where backups are in a bucket: one name in a folder, the names that match a pattern with *, or the whole
// folder. It never includes the folders below.
type Place struct {
	folder bucket.Bucket
	// name is empty for the whole folder.
	name string
}

// OpenPlace opens a location. One that ends with a slash is a folder. Its errors do not repeat the location.
func OpenPlace(location string, o bucket.Options) (*Place, error) {
	if strings.Count(location, "/") == 2 { // s3://bucket
		location += "/"
	}
	end := strings.LastIndex(location, "/") + 1
	o.Flat = true
	folder, err := bucket.Open(location[:end], o)
	if err != nil {
		return nil, err
	}
	name := location[end:]
	if strings.Contains(name, "?") || strings.Contains(location[:end], "*") {
		return nil, errors.New("the location of a backup must not have a ?, and may have a * only in its last part")
	}
	if name != "" {
		err = bucket.CheckName(name)
	}
	return &Place{folder, name}, err
}

func (p *Place) String() string { return p.locationOf(p.name) }

func (p *Place) locationOf(name string) string {
	return strings.TrimSuffix(p.folder.String(), "/") + "/" + name
}

// Object is a backup in a bucket. It is read with the context in which it was found.
type Object struct {
	bucket.Object
	// Location names the object in messages.
	Location string
	get      func() (io.ReadCloser, error)
}

// Find returns the objects of the place, the oldest first. It is an error if there are none.
func (p *Place) Find(ctx context.Context) ([]*Object, error) {
	objects, err := p.list(ctx)
	switch {
	case err != nil || len(objects) > 0:
		return objects, err
	case p.name == "" || strings.Contains(p.name, "*"):
		return nil, fmt.Errorf("%w in %s", ErrEmpty, p)
	}
	return nil, fmt.Errorf("%s does not exist; the location of a folder ends with a slash", p)
}

func (p *Place) list(ctx context.Context) (objects []*Object, err error) {
	pattern := cmp.Or(p.name, "*")
	matches := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, "[^/]*") + "$")
	prefix, _, _ := strings.Cut(pattern, "*")
	for object, err := range p.folder.List(ctx, prefix) {
		if err != nil {
			return nil, err
		}
		if matches.MatchString(object.Name) {
			get := func() (io.ReadCloser, error) { return p.folder.Get(ctx, object.Name) }
			objects = append(objects, &Object{object, p.locationOf(object.Name), get})
		}
	}
	slices.SortFunc(objects, func(a, b *Object) int {
		return cmp.Or(a.Modified.Compare(b.Modified), cmp.Compare(a.Name, b.Name))
	})
	return objects, nil
}

// Newest returns the backups that an increment may continue, the best first: the newest increment, and then the newest
// full backup if that ends later. Continuing the increment keeps every moment around the full backup restorable.
//
// It passes over the strays that it returns. An increment that continues an earlier backup covers what they held.
// If there are only strays, the error wraps ErrEmpty.
func (p *Place) Newest(ctx context.Context) (files []File, strays []Stray, err error) {
	objects, err := p.Find(ctx)
	if p.name == "" && errors.Is(err, fs.ErrNotExist) { // The first backup creates the directory.
		err = fmt.Errorf("%w in %s", ErrEmpty, p)
	}
	if err != nil {
		return nil, nil, err
	}
	unread := 0
	for _, object := range slices.Backward(objects) {
		f, err := object.Open()
		switch {
		case err != nil && (ctx.Err() != nil || p.name == object.Name):
			return nil, nil, err
		case err != nil:
			stray := Stray{object.Location, object.Modified, err}
			if strays = append(strays, stray); stray.MayBeBackup(files) {
				unread++
			}
		case len(files) > 0 && f.History != files[0].History:
			return files, strays, nil
		case !f.Full && len(files) > 0 && files[0].To > f.To:
			return []File{f, files[0]}, strays, nil
		case !f.Full:
			return []File{f}, strays, nil
		case len(files) == 0:
			files = []File{f}
		}
		if unread == maxUnread {
			break
		}
	}
	if len(files) == 0 {
		err = fmt.Errorf("%w in %s that can be read", ErrEmpty, p)
	}
	return files, strays, err
}

// maxUnread is how many backups Newest passes over. All older ones may be in a cold class, or the store may be failing.
const maxUnread = 8

// Open reads the header of the backup, and ends the download.
func (o *Object) Open() (File, error) {
	content, err := o.get()
	if err != nil {
		return File{}, err
	}
	defer content.Close()
	f, err := read(o.Location, content, readHeader)
	f.Bytes = o.Size
	f.object = o
	return f, err
}

// Verify is VerifyStream for the object.
func (o *Object) Verify(progress *atomic.Int64) (File, error) {
	content, err := o.get()
	if err != nil {
		return File{}, err
	}
	defer content.Close()
	return VerifyStream(o.Location, content, progress)
}
