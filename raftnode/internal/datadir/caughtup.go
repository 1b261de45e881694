package datadir

import (
	"path/filepath"
)

// caughtUpFile exists once the node has caught up with a leader. It names the incarnation, so a copy of the file says
// nothing about another directory.
const caughtUpFile = "CAUGHTUP"

type caughtUp struct {
	Incarnation string `json:"incarnation"`
}

// HasCaughtUp reports whether MarkCaughtUp was called for this directory. A file that cannot be read counts as none:
// the node writes it again when it has caught up.
func HasCaughtUp(d *Directory) bool {
	var mark caughtUp
	return ReadSmallFile(filepath.Join(d.path, caughtUpFile), &mark) == nil && mark.Incarnation == d.id.Incarnation
}

// MarkCaughtUp durably records that the directory has all entries that were committed before it was created.
func MarkCaughtUp(d *Directory) error {
	return WriteSmallFile(filepath.Join(d.path, caughtUpFile), caughtUp{d.id.Incarnation})
}
