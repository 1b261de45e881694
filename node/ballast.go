package node

import (
	"errors"
	"os"
	"path/filepath"
)

// BallastName is the name of a file in the data directory that occupies half of the disk reserve. If something
// else fills the disk, a member that the others need deletes the file. It can then apply the trims and deletions
// that free more space.
const BallastName = "ballast"

func (d directory) ballast() string { return filepath.Join(string(d), BallastName) }

// CreateBallast implements Volume.
func (d directory) CreateBallast(size uint64) error {
	if info, err := os.Stat(d.ballast()); err == nil && info.Size() == int64(size) || size == 0 {
		return nil
	}
	file, err := os.Create(d.ballast())
	if err != nil {
		return err
	}
	if err := errors.Join(allocate(file, int64(size)), file.Close()); err != nil {
		return errors.Join(err, os.Remove(d.ballast()))
	}
	return nil
}

// RemoveBallast implements Volume.
func (d directory) RemoveBallast() bool { return os.Remove(d.ballast()) == nil }
