package backup

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Stray is a file or an object among backups that cannot be read as one.
type Stray struct {
	Name     string
	Modified time.Time
	// Err names the file.
	Err error
}

// foreignError is the error of a directory, or of a file that does not begin like a backup.
type foreignError struct{ error }

func (e foreignError) Unwrap() error { return e.error }

// Describe says what is wrong with the stray. files are the backups beside it.
func (s Stray) Describe(files []File) string {
	if _, foreign := errors.AsType[foreignError](s.Err); foreign && !s.MayBeBackup(files) {
		return s.Name + " is no backup"
	}
	return s.Err.Error()
}

// extension ends the names that Tidemark gives to backups. Operators may choose any other.
const extension = ".tmb"

// MayBeBackup reports whether the stray may be a backup that is damaged or out of reach, and not something else such as
// a note or a checksum. files are the backups beside it.
func (s Stray) MayBeBackup(files []File) bool {
	_, foreign := errors.AsType[foreignError](s.Err)
	named := func(name string) bool { return strings.Contains(path.Base(name), extension) }
	switch {
	case strings.HasSuffix(strings.TrimSuffix(s.Name, ".gz"), extension):
		return true
	case foreign:
		return false
	}
	return errors.Is(s.Err, ErrDamaged) || named(s.Name) || len(files) == 0 ||
		slices.ContainsFunc(files, func(f File) bool { return !named(f.Name) })
}

var timeInName = regexp.MustCompile(`\d{8}T\d{6}(\.\d{3})?`)

// precedes reports whether the stray was made before a backup. Times in names count first, because a copy of a folder
// has other times of modification.
func (s Stray) precedes(f *File) bool {
	own, other := timeInName.FindString(path.Base(s.Name)), timeInName.FindString(path.Base(f.Name))
	if own != "" && other != "" && own != other {
		return own < other
	}
	return cmp.Or(s.Modified.Compare(f.Modified), cmp.Compare(s.Name, f.Name)) < 0
}

// maxStrayErrors bounds the strays in one error.
const maxStrayErrors = 10

// Needed returns an error if a restore up to until may need one of the strays: the files do not get there, or they end
// before a stray was made. Without a stray that may be a backup, it leaves the errors of the files to Chain.
func Needed(files []File, strays []Stray, until Until) error {
	chain, broken := Chain(files, until)
	var needed []error
	for _, s := range slices.Backward(strays) {
		switch {
		case len(needed) == maxStrayErrors, len(files) > 0 && !s.MayBeBackup(files):
		case broken != nil:
			needed = append(needed, s.Err)
		case until == Until{}:
			end := chain[len(chain)-1].To
			if !slices.ContainsFunc(files, func(f File) bool { return f.To == end && s.precedes(&f) }) {
				needed = append(needed, fmt.Errorf("%w; it may have a later state than the other backups: "+
					"repair it or move it away, or restore with --to-index %d", s.Err, end))
			}
		}
	}
	if len(needed) > 0 && len(files) > 0 {
		needed = append(needed, broken)
	}
	return errors.Join(needed...)
}
