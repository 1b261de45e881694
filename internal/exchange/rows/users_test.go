package rows_test

import (
	"fmt"
	"strings"
	"testing"

	"tidemark/internal/exchange/rows"
	"tidemark/internal/exchange/staging"
)

func TestReadUsers(t *testing.T) {
	const both = "map[U1:ann U2:bob] <nil>"
	for _, c := range [][2]string{
		{"U1,ann\nU2,bob", both},
		{"\ufeffU1,ann\r\n,\r\n  \r\nU2,bob,\r\n", both},
		{"U1 , ann\n\"U2\", \"bob\"\n", both},
		{"old,new\nU1,ann\n", "map[U1:ann old:new] <nil>"},
		{"auth0|7,ann\n", "map[auth0|7:ann] <nil>"},
		{`CORP\nina,nina`, `map[CORP\nina:nina] <nil>`},
		{"\"Lee, Ann\",ann\nslack,slack\n", "map[Lee, Ann:ann slack:slack] <nil>"},
		{"U1;ann\n", "line 1: must be OLD,NEW"},
		{"U1\tann\n", "line 1: must be OLD,NEW"},
		{"Lee, Ann;ann\n", "line 1: must be OLD,NEW"},
		{"U1,ann\rU2,bob\r", "line 1: must be OLD,NEW"},
		{"'U1','ann'\n", "line 1: must be OLD,NEW"},
		{"U\x001\x00,\x00a\x00", "line 1: must be OLD,NEW"},
		{"U1\nU2,bob\n", "line 1: must be OLD,NEW"},
		{"U1,ann\nU2,bob,admin\n", "line 2: must be OLD,NEW"},
		{"U1,ann\n\ufeffU2,bob\n", "line 2: must be OLD,NEW"},
		{"U1,ann\n\nU2,\\N\n", "line 3: must be OLD,NEW"},
		{"U1,NULL\n", "line 1: must be OLD,NEW"},
		{"Users, March 2024\nnew,old\nann,U1\n", "line 2: this header has the new names first"},
		{"Name,Slack ID\nann,U1\n", "line 1: this header has the new names first"},
		{"U1,\"ann\nU2,bob\n", "record on line 1"},
		{"U1,ren\xe9\n", "line 1: is not UTF-8"},
		{"1.23457E+17,ann\n", "rounded"},
		{",\n", "is empty"},
	} {
		var users staging.Users
		err := rows.ReadUsers(&users, strings.NewReader(c[0]))
		if got := fmt.Sprint(users.Names, err); !strings.Contains(got, c[1]) {
			t.Errorf("%q gives %s, want %s", c[0], got, c[1])
		}
	}
}
