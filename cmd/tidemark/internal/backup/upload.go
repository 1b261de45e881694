package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"tidemark/housekeeping/archive/bucket"
)

// Upload is a backup on its way into a bucket. No object exists before Commit. Call either Commit or Abort, once.
type Upload struct {
	ctx    context.Context
	cancel context.CancelFunc
	place  Place
	pipe   *io.PipeWriter
	bytes  int64
	// ended receives the result of the Put. reported says that Write has returned it.
	ended    chan error
	reported bool
}

// Create begins an upload, and returns its location. In a folder it names the backup after now. It refuses a name that
// exists.
func (p *Place) Create(ctx context.Context, now time.Time) (u *Upload, location string, err error) {
	if strings.Contains(p.name, "*") {
		return nil, "", errors.New("the name of a new backup must not have a *")
	}
	place := *p
	if place.name == "" {
		place.name = now.UTC().Format(timeLayout) + extension
	}
	if err := place.checkFree(ctx); err != nil {
		return nil, "", err
	}
	ctx, cancel := context.WithCancel(ctx)
	content, pipe := io.Pipe()
	u = &Upload{ctx: ctx, cancel: cancel, place: place, pipe: pipe, ended: make(chan error, 1)}
	go func() {
		err := place.folder.Put(ctx, place.name, content, -1)
		content.CloseWithError(err)
		u.ended <- err
	}()
	return u, place.String(), nil
}

func (p *Place) checkFree(ctx context.Context) error {
	objects, err := p.list(ctx)
	if len(objects) > 0 {
		return fmt.Errorf("%s exists, and a backup replaces none: choose another name", p)
	}
	if errors.Is(err, fs.ErrNotExist) { // Put creates the directory, or fails.
		return nil
	}
	return err
}

// Write may wait for as long as the upload of a part takes.
func (u *Upload) Write(p []byte) (int, error) {
	n, err := u.pipe.Write(p)
	u.bytes += int64(n)
	u.reported = err != nil
	return n, err
}

// Commit completes the object, and confirms that the store lists it. After an error it is whole, or does not exist.
func (u *Upload) Commit() error {
	// Another backup may have taken the name during the upload.
	if err := u.place.checkFree(u.ctx); err != nil {
		return errors.Join(err, u.Abort())
	}
	defer u.cancel()
	if err := errors.Join(u.pipe.Close(), <-u.ended); err != nil {
		return err
	}
	objects, err := u.place.list(u.ctx)
	if err != nil {
		return fmt.Errorf("the backup was uploaded, but could not be confirmed: %w", err)
	}
	if len(objects) != 1 || objects[0].Size != u.bytes {
		return fmt.Errorf("the store acknowledged %s, but does not list it with its %d bytes", &u.place, u.bytes)
	}
	return nil
}

// Abort discards what was uploaded.
func (u *Upload) Abort() error {
	u.cancel()
	u.pipe.CloseWithError(context.Canceled)
	if err := <-u.ended; errors.Is(err, bucket.ErrPartsLeft) && !u.reported {
		return bucket.ErrPartsLeft
	}
	return nil
}
