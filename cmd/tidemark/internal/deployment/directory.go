package deployment

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"tidemark"
	"tidemark/internal/auth/pki"
	"tidemark/internal/files/durable"
	"tidemark/internal/files/textfile"
)

// Directory has the secrets of a deployment, and the files of its machines. One process uses it at a time.
type Directory struct {
	path   string
	lock   *os.File
	ledger ledger
}

// ledger is what the directory knows of the cluster.
type ledger struct {
	// Founders are the voters that the first apply has found, as ID=ADDRESS.
	Founders []string `json:"founders,omitempty"`
	// FounderLeft stays set if the founders return. Their disks are empty then, so they would form a second cluster.
	FounderLeft bool `json:"founder_left,omitempty"`
	// Aged has, for each holder, the key that was replaced only because of its age. Nobody has asked to end it.
	Aged map[string]string `json:"aged,omitempty"`
	// Keys has the names of the keys that the cluster has ever had, and when they expire. One that the cluster lacks
	// may have leaked, so it is never added again.
	Keys map[string]time.Time `json:"keys,omitempty"`
}

// sees notes who the voters are, as ID=ADDRESS. It reports whether a founder is missing for the first time.
func (l *ledger) sees(voters []string) bool {
	if l.FounderLeft {
		return false
	}
	hasLeft := func(founder string) bool { return !slices.Contains(voters, founder) }
	l.FounderLeft = slices.ContainsFunc(l.Founders, hasLeft)
	return l.FounderLeft
}

const ledgerFile = "applied.json"

// Open locks a directory that Write has made.
func Open(path string) (*Directory, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	lock, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("%w; run `tidemark deploy write` first", err)
	}
	dir := &Directory{path: path, lock: lock}
	dir.ledger = ledger{Aged: make(map[string]string), Keys: make(map[string]time.Time)}
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		lock.Close()
		return nil, fmt.Errorf("another `tidemark deploy` is using %s: %w", path, err)
	}
	text, err := textfile.Read(dir.in(ledgerFile))
	if err == nil {
		err = json.Unmarshal(text, &dir.ledger)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		dir.Close()
		return nil, fmt.Errorf("%s: %w", dir.in(ledgerFile), err)
	}
	return dir, nil
}

// Close unlocks the directory.
func (dir *Directory) Close() error {
	return errors.Join(unix.Flock(int(dir.lock.Fd()), unix.LOCK_UN), dir.lock.Close())
}

func (dir *Directory) in(names ...string) string {
	return filepath.Join(dir.path, filepath.Join(names...))
}

// Admin returns the credentials of the admin.
func (dir *Directory) Admin() pki.Files {
	base := dir.in("certs", "client-"+admin)
	return pki.Files{CA: dir.in("ca.crt"), Cert: base + ".crt", Key: base + ".key"}
}

func (dir *Directory) saveLedger() error {
	text, err := json.MarshalIndent(dir.ledger, "", "  ")
	if err == nil {
		_, err = put(dir.in(ledgerFile), append(text, '\n'))
	}
	return err
}

// put replaces a file in one step, unless it has the content already. Only its owner can read it.
func put(path string, content []byte) (changed bool, err error) {
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, content) {
		return false, os.Chmod(path, 0o600)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return false, err
	}
	return true, durable.WriteFile(path, content, 0o600)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// apiKey is a key as the cluster knows it.
type apiKey struct {
	name string
	hash tidemark.KeyHash
}

func (dir *Directory) keyFile(holder string) string { return dir.in("secrets", holder+".token") }

func (dir *Directory) readKey(holder string) (apiKey, error) {
	text, err := textfile.Read(dir.keyFile(holder))
	if err != nil {
		return apiKey{}, err
	}
	secret := strings.TrimSpace(string(text))
	if !tidemark.IsAPIKey(secret) {
		return apiKey{}, fmt.Errorf("%s has no API key; delete the file to get a new one", dir.keyFile(holder))
	}
	hash := tidemark.HashAPIKey(secret)
	return apiKey{fmt.Sprintf("%s.%x", holder, hash[:4]), hash}, nil
}

// checkOwns refuses the directory of another cluster. It needs no key of the authority.
func (d *Deployment) checkOwns(dir *Directory) error {
	authority, err := pki.ReadCertificates(dir.in("certs", "ca.crt"))
	if err != nil {
		return err
	}
	if uris := authority[0].URIs; len(uris) > 0 && uris[0].Host != d.cluster {
		return fmt.Errorf("%s belongs to the cluster %s, and the file describes %s; give each its own --dir",
			dir.path, uris[0].Host, d.cluster)
	}
	return nil
}
