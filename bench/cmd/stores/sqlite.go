package main

import (
	"database/sql"
	"errors"
	"maps"
	"slices"

	_ "modernc.org/sqlite" // registers the driver

	"tidemark/device"
)

// sqlite is a device.Store that is as durable as boltstore: each commit waits for the disk.
type sqlite struct {
	*sql.DB
	scan, put, remove *sql.Stmt
}

func openSQLite(path string) (store, error) {
	db, err := sql.Open("sqlite", path+"?_pragma=journal_mode(WAL)&_pragma=synchronous(FULL)")
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(1)
	_, err = db.Exec("CREATE TABLE IF NOT EXISTS pairs (key TEXT PRIMARY KEY, value BLOB) WITHOUT ROWID")
	prepare := func(query string) *sql.Stmt {
		statement, failure := db.Prepare(query)
		err = errors.Join(err, failure)
		return statement
	}
	s := &sqlite{
		DB:     db,
		scan:   prepare("SELECT key, value FROM pairs WHERE key BETWEEN ? AND ? ORDER BY key"),
		put:    prepare("INSERT OR REPLACE INTO pairs VALUES (?, ?)"),
		remove: prepare("DELETE FROM pairs WHERE key BETWEEN ? AND ?"),
	}
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return s, nil
}

func (s *sqlite) Scan(first, last string, visit func(key string, value []byte) error) error {
	rows, err := s.scan.Query(first, last)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var key string
		var value sql.RawBytes
		if err := rows.Scan(&key, &value); err != nil {
			return err
		}
		if err := visit(key, value); err != nil {
			return err
		}
	}
	return rows.Err()
}

func (s *sqlite) Commit(b *device.Batch) error {
	tx, err := s.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	put, remove := tx.Stmt(s.put), tx.Stmt(s.remove)
	for _, deleted := range b.Deletes {
		if _, err := remove.Exec(deleted[0], deleted[1]); err != nil {
			return err
		}
	}
	for _, key := range slices.Sorted(maps.Keys(b.Puts)) {
		if _, err := put.Exec(key, b.Puts[key]); err != nil {
			return err
		}
	}
	return tx.Commit()
}
