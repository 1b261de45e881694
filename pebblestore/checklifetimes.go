package pebblestore

import (
	"tidemark"
	"tidemark/internal/query"
)

// checkLifetimes checks each lifetime. Each has its own item in the queue unless its timeline is empty, so there are
// no others if the counts are equal.
func (c *checker) checkLifetimes() error {
	queued, items := 0, 0
	lifetimes, queue := []byte{tableLifetime}, []byte{tableExpiry}
	err := c.numbers.scan(lifetimes, lifetimes, func(key, _ []byte) (bool, error) {
		r, err := c.checkLifetime(key)
		if r.due != 0 {
			queued++
		}
		return true, err
	})
	if err != nil {
		return err
	}
	err = c.look.scan(queue, queue, func(key, value []byte) (bool, error) {
		items++
		_, err := decodeExpiry(key, value)
		return true, err
	})
	if err == nil && items != queued {
		err = damaged(queue, "there are %d items for %d timelines whose entries expire", items, queued)
	}
	return err
}

func (c *checker) checkLifetime(key []byte) (r lifetimeRecord, err error) {
	number, rest, ok := splitNumber(key)
	if !ok || len(rest) != 0 || number == 0 || number >= c.next {
		return r, damaged(key, "there is no such timeline")
	}
	r, h, err := c.look.lifetimeAndHead(number)
	if err != nil {
		return r, err
	}
	attributes, err := c.look.attributes(number)
	if err != nil {
		return r, err
	}
	due, err := c.look.firstExpiry(&h, r.lifetime)
	switch {
	case err != nil:
		return r, err
	case r.lifetime != tidemark.LifetimeOf(attributes.Map()):
		return r, damaged(key, "is %v, which the timeline's attribute does not say", r.lifetime)
	case r.due > due || r.due == 0 && due != 0:
		return r, damaged(key, "is due at %d, and the oldest entry at %d", r.due, due)
	case due == 0:
		return r, nil
	}
	_, found, err := c.look.find(expiryKey(tableExpiry, query.Expiry{Due: r.due, Number: number}))
	if err == nil && !found {
		err = damaged(key, "is not in the queue of expiries")
	}
	return r, err
}
