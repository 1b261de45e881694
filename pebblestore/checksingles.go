package pebblestore

import (
	"bytes"
	"encoding/binary"
)

// checkSingles checks the tables that have only one key, and that there are no unknown tables.
func (c *checker) checkSingles() error {
	for i := range c.tables {
		if check := c.tables[i].checkSingle; check != nil {
			if err := check(c); err != nil {
				return err
			}
		}
	}
	for table := range 256 {
		if err := c.checkStrays(byte(table)); err != nil {
			return err
		}
	}
	return nil
}

// checkStrays checks that a table that has one key at most has no other one, and that there is no unknown
// table.
func (c *checker) checkStrays(table byte) error {
	if table < tableEnd && !c.tables[table].single {
		return nil
	}
	for ok := c.numbers.seek(table); ok; ok = c.numbers.next() {
		if key := c.numbers.iter.Key(); len(key) > 1 || table >= tableEnd {
			return damaged(key, "key has no place in the store")
		}
	}
	return c.numbers.err([]byte{table})
}

// required returns a record that every store has.
func (c *checker) required(key []byte) ([]byte, error) {
	value, found, err := c.look.find(key)
	if err == nil && !found {
		err = damaged(key, "record is missing")
	}
	return value, err
}

func (c *checker) checkFormat() error {
	value, err := c.required(keyFormat)
	if err == nil && !bytes.Equal(value, binary.BigEndian.AppendUint32(nil, storeFormat)) {
		err = damaged(keyFormat, "is %x", value)
	}
	return err
}

func (c *checker) checkNext() (err error) {
	if _, err = c.required(keyNextNumber); err == nil {
		c.next, err = c.look.nextNumber()
	}
	return err
}

func (c *checker) checkLevel() error {
	value, found, err := c.look.find(keyLevel)
	if found && err == nil {
		_, err = decodeLevel(value)
	}
	return err
}

func (c *checker) checkSearch() error {
	_, err := c.look.search()
	return err
}

func (c *checker) checkCountOfFeed() error {
	_, _, err := c.look.feedCount()
	return err
}
