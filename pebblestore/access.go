package pebblestore

import (
	"encoding/binary"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/pebblestore/engine"
)

// An access record is version u8 and, by the kind that its name begins with:
//
//	grant       subject text  scope text  verbs uvarint  exact u8  deny u8
//	            and, only of a grant for participants, the byte 1, or of one as the named user, the bytes 0 1
//	key         name text  principal text  then twice, for the current and the previous secret:
//	            hash 32 bytes  issued i64  expires i64
//	revocation  principal text  not before i64
//	assignment  principal text  role text

func accessKey(r tidemark.AccessRecord) []byte {
	return append([]byte{tableAccess}, access.NameOf(r)...)
}

func appendAccess(b []byte, r tidemark.AccessRecord) []byte {
	b = append(b, recordVersion)
	switch {
	case r.Grant != nil:
		b = appendText(appendText(b, r.Grant.Subject), r.Grant.Scope)
		b = binary.AppendUvarint(b, uint64(r.Grant.Verbs))
		b = append(b, byteOf(r.Grant.Exact), byteOf(r.Grant.Deny))
		if r.Grant.AsUser {
			return append(b, 0, 1)
		}
		if r.Grant.Participants {
			b = append(b, 1)
		}
		return b
	case r.Key != nil:
		b = appendText(appendText(b, r.Key.Name), r.Key.Principal)
		for _, v := range []tidemark.KeyVersion{r.Key.Current, r.Key.Previous} {
			b = appendTime(appendTime(append(b, v.Hash[:]...), v.Issued), v.Expires)
		}
		return b
	case r.Revocation != nil:
		return appendTime(appendText(b, r.Revocation.Principal), r.Revocation.NotBefore)
	}
	return appendText(appendText(b, r.Assignment.Principal), r.Assignment.Role)
}

func byteOf(set bool) byte {
	if set {
		return 1
	}
	return 0
}

// decodeAccess shares no memory with key and record.
func decodeAccess(key, record []byte) (r tidemark.AccessRecord, err error) {
	d := decoder{rest: record}
	if err := d.version(key); err != nil {
		return r, err
	}
	if len(key) < 2 {
		return r, damaged(key, "key is malformed")
	}
	switch access.Kind(key[1]) {
	case access.Grants:
		r.Grant = &tidemark.Grant{
			Subject: tidemark.Subject(d.text()), Scope: string(d.text()), Verbs: tidemark.Verbs(d.uvarint()),
			Exact: d.boolean(), Deny: d.boolean(),
		}
		if len(d.rest) > 0 {
			r.Grant.Participants = d.boolean()
			r.Grant.AsUser = !r.Grant.Participants && d.boolean()
			d.bad = d.bad || r.Grant.Participants == r.Grant.AsUser
		}
	case access.Keys:
		r.Key = &tidemark.Key{Name: string(d.text()), Principal: tidemark.Principal(d.text())}
		for _, v := range []*tidemark.KeyVersion{&r.Key.Current, &r.Key.Previous} {
			*v = tidemark.KeyVersion{Hash: tidemark.KeyHash(d.content()), Issued: d.time(), Expires: d.time()}
		}
	case access.Revocations:
		r.Revocation = &tidemark.Revocation{Principal: tidemark.Principal(d.text()), NotBefore: d.time()}
	case access.Assignments:
		r.Assignment = &tidemark.Assignment{Principal: tidemark.Principal(d.text()), Role: tidemark.Role(d.text())}
	default:
		return r, damaged(key, "key is malformed")
	}
	d.bad = d.bad || access.NameOf(r) != string(key[1:])
	return r, d.finish(key)
}

// Access returns the access rules that the last committed batch left. It also works after Close.
func (s *Store) Access() *access.Rules { return s.access.Load() }

// Access returns the access rules as this batch leaves them.
func (b *Batch) Access() *access.Rules {
	if b.access != nil {
		return b.access
	}
	return b.store.Access()
}

// PutAccess writes a record in place of the one with the same name.
func (b *Batch) PutAccess(r tidemark.AccessRecord) {
	if b.err != nil {
		return
	}
	key, record := accessKey(r), appendAccess(nil, r)
	// The rules get a copy. It is what a restart would read, and keeps no log entry alive.
	own, err := decodeAccess(key, record)
	if err != nil {
		b.fail(err)
		return
	}
	b.engine.Set(key, record)
	b.access = b.Access().With(own)
}

// DeleteAccess deletes the record that has the name of the given one.
func (b *Batch) DeleteAccess(r tidemark.AccessRecord) {
	if b.err == nil {
		b.engine.Delete(accessKey(r))
		b.access = b.Access().Without(r)
	}
}

// readAccess returns the rules of a state that has just been opened, and closes its view.
func readAccess(opened *engine.View, err error) (*access.Rules, error) {
	if err != nil {
		return nil, err
	}
	v := &view{rows: rows{engine: opened, iter: opened.Iterator()}}
	defer v.close()
	records, err := v.accessRecords()
	if err != nil {
		return nil, err
	}
	return access.NewRules(records...), nil
}

func (v *view) accessRecords() (records []tidemark.AccessRecord, err error) {
	prefix := []byte{tableAccess}
	err = v.scan(prefix, prefix, func(key, record []byte) (bool, error) {
		r, err := decodeAccess(key, record)
		records = append(records, r)
		return true, err
	})
	return records, err
}

func (c *checker) checkAccess() error {
	_, err := c.look.accessRecords()
	return err
}
