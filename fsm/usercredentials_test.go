//go:build !race

package fsm

import (
	"errors"
	"fmt"
	"testing"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/testbed/depth"
)

func TestAnErasureRevokesCredentials(t *testing.T) {
	t.Parallel()
	b := accessBench(t)
	b.next(granting(tidemark.GrantVerbs, "root", tidemark.VerbAdmin, false).Encode())
	const ahead = tidemark.Time(1 << 62)
	if old := b.erasure(EraseUser{User: "ann"}.Encode()); old.Revoked || b.store.Access().NotBefore("ann") != 0 {
		t.Errorf("an entry of an earlier level revokes: %+v", old)
	}
	if got := b.erasure(EraseUser{User: "bob", WallTime: ahead}.Encode()); !got.Revoked ||
		b.store.Access().NotBefore("bob") != ahead {
		t.Errorf("got %+v and %v", got, b.records())
	}
	refused := b.next(EraseUser{User: "root", WallTime: ahead}.Encode())[0].(ErasureResult)
	job, _, err := b.store.Erasure("root")
	if !errors.Is(refused.Err, tidemark.ErrLastAdmin) || job != nil || err != nil ||
		b.store.Access().NotBefore("root") != 0 {
		t.Errorf("the last admin: %+v, %+v, %v", refused, job, err)
	}
}

func TestAnErasureKeepsTheAdminsRoomForAccessRecords(t *testing.T) {
	depth.Only(t)
	records := []tidemark.AccessRecord{{Grant: &tidemark.Grant{Subject: "root", Verbs: tidemark.VerbAdmin}}}
	for i := range rule18SignOutRecords - 1 {
		revocation := &tidemark.Revocation{Principal: tidemark.Principal(fmt.Sprint("u", i)), NotBefore: 1}
		records = append(records, tidemark.AccessRecord{Revocation: revocation})
	}
	rules := access.NewRules(records...)
	for c, want := range map[EraseUser]bool{
		{User: "bob", Author: Author{Principal: "backend"}}: false,
		{User: "u7", Author: Author{Principal: "backend"}}:  true,
		{User: "bob", Author: Author{Principal: "root"}}:    true,
	} {
		if c.hasRoom(rules) != want {
			t.Errorf("%+v has room: %v", c, !want)
		}
	}
}
