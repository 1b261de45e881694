package age

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// The names of the stores.
const (
	Young   = "young"
	Aged    = "aged"
	Starved = "starved"
)

// store is the file of a full backup that a cluster starts from. The zero value is an empty one.
type store struct{ backup string }

type stores struct{ young, aged store }

// stores builds the backups that are missing.
func (r *run) stores(ctx context.Context) (s stores, err error) {
	if err := os.MkdirAll(r.Dir, 0o755); err != nil {
		return s, err
	}
	if s.young.backup, err = r.backupOf(ctx, r.Young); err != nil {
		return s, fmt.Errorf("build the young store: %w", err)
	}
	if r.Duration == 0 {
		return s, nil
	}
	if s.aged.backup, err = r.backupOf(ctx, r.Aged); err != nil {
		return s, fmt.Errorf("build the aged store: %w", err)
	}
	return s, nil
}

// backupOf returns the file of the store with so many messages. Its name has all that the content depends on.
func (r *run) backupOf(ctx context.Context, messages int) (string, error) {
	chat, _, _ := strings.Cut(filepath.Base(r.Chat), ".")
	file := filepath.Join(r.Dir, fmt.Sprintf("%s-%d-in-%d-%s.tmb", chat, messages, r.Conversations, r.Release))
	_, err := os.Stat(file)
	if errors.Is(err, fs.ErrNotExist) {
		return file, r.build(ctx, file, messages)
	}
	if err == nil {
		r.say("%s is kept from an earlier run", file)
	}
	return file, err
}
