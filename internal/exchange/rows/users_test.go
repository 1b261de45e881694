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
		{"\ufeffU1;ann\r\n;\r\n  \r\nU2;bob;\r\n", both},
		{"U1\tann\rU2\tbob\r", both},
		{"U1 | ann\nU2 | \"bob\"\n", both},
		{"'U1','ann'\n'U2','bob'\n", both},
		{"sep=;\nU1;ann\nU2;bob\n", both},
		{"Our users;\n\nSlack ID;New name\nU1;ann\nSlack ID;New name\nU2;bob\n", both},
		{"Users, March 2024\nnew,old\nann,U1\nbob,U2\n", both},
		{"Users,by IT,2024\nold,new\nU1,ann\nU2,bob\n", both},
		{"Ann Lee,ann\nold,new\nU2,bob\n", "Ann Lee:ann"},
		{"New email,Old email\nann,U1\nbob,U2\n", both},
		{"new,old\nann,U1\nbob,U2\n", both},
		{"note;old;;new\nx;U1;;ann\n;U2;;bob\n", both},
		{"slack_id,slack_name,new\nU1,a,ann\n", "needs a header with old and new"},
		{"auth0|7,ann\n", "map[auth0|7:ann] <nil>"},
		{`CORP\nina,nina`, `map[CORP\nina:nina] <nil>`},
		{"Lee, Ann;ann\nU2;bob\n", "map[Lee, Ann:ann U2:bob] <nil>"},
		{"U1\nU2,bob\n", "line 1: must be OLD,NEW"},
		{"U1,ann\nU2,bob,admin\n", "line 2: must be OLD,NEW"},
		{"old\tnew\nU1\t\\N\n", "line 2: must be OLD,NEW"},
		{"U1,\"ann\nU2,bob\n", "line 1: a quote"},
		{"1.23457E+17,ann\n", "rounded"},
		{"old,new\n,\n", "is empty"},
	} {
		var users staging.Users
		err := rows.ReadUsers(&users, strings.NewReader(c[0]))
		if got := fmt.Sprint(users.Names, err); !strings.Contains(got, c[1]) {
			t.Errorf("%q gives %s, want %s", c[0], got, c[1])
		}
	}
}
