package rows_test

import (
	"strings"
	"testing"

	"tidemark/internal/exchange/rows"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/staging/stagingtest"
)

func TestMarksOfDeletedRows(t *testing.T) {
	for want, values := range map[string][]string{
		"7 has lost 1": {
			"TRUE", "t", "1", "1.0", "01", "1709633730", "\x01", "0x01", "3/6/24 9:00", "25.03.2024",
			"2024-03-05 10:00:00+00", "2024-03-05 10:00 CET",
		},
		`"text"`: {
			"", "NULL", "False", "0", "0.0", "\x00", `\0`, "0x00", "0000-00-00 00:00:00", "0001-01-01T00:00:00Z",
			"1970-01-01 00:00:00", "9999-12-31", "infinity", "99991231", "19700101000000", "253402300799000",
		},
		"bad line 2: gone is": {"WAHR", "FALSCH", "-1", "x", "on", "2999-01-01", "room 2024", "2147483647"},
	} {
		for _, value := range values {
			o := rows.Options{Map: mapOf(t, "deleted=gone"), Quoting: "none"}
			if got := csv(t, "id,room,body,ts,gone\n1,7,text,1709633730,"+value+"\n", o); !strings.Contains(got, want) {
				t.Errorf("%q:\n%swant %s", value, got, want)
			}
		}
	}
}

func TestNoFieldIsIgnored(t *testing.T) {
	const members, messages = "room,participant,left_at\n7,al,\n7,bo,2024-03-05\n", "id,room,body,sender,ts,is_deleted\n"
	for _, c := range [][3]string{
		{members, "deleted=left_at", "7 has al\n1 members who have left\n"},
		{members, "title=", `bad line 3: left_at is "2024-03-05"; give --map "deleted=left_at"`},
		{members, "deleted=", "7 has al\n7 has bo\n"},
		{members, "time=left_at", "a table of members has no field time"},
		{members, "attributes.a=left_at", "a table of members has no field attributes.a"},
		{"room,participant,left\n7,al,true\n", "title=", `bad line 2: left is "true"`},
		{"id,room,body,sender,ts,deleted_time\n1,7,a,al,T,2024-03-05\n", "title=", "bad line 2: deleted_time is"},
		{messages, "role=sender", "a table of messages has no field role"},
		{messages + "1,7,a,al,T,0\n2,7,b,al,T,1\n", "title=", `bad line 3: is_deleted is "1"`},
	} {
		if got := csv(t, timed.Replace(c[0]), rows.Options{Map: mapOf(t, c[1])}); !strings.Contains(got, c[2]) {
			t.Errorf("--map %s:\n%swant %s", c[1], got, c[2])
		}
	}

	o := rows.Options{Map: mapOf(t, "deleted=gone,sender=")}
	objects := func(s *staging.Stage, in *staging.Input) error { return rows.ReadObjects(s, in, &o) }
	text := `{"id":1,"room":7,"body":"a","ts":T,"gone":null}` + "\n" + `{"id":2,"room":7,"body":"b","ts":T,"gone":{"by":3}}`
	if got := stagingtest.Text(t, timed.Replace(text), objects); !strings.Contains(got, "bad line 2: gone is an object") {
		t.Errorf("an object as a mark:\n%s", got)
	}
	o = rows.Options{Map: mapOf(t, "sender=")}
	text = `{"id":1,"room":7,"body":"a","ts":T,"deleted":{"user":"al"}}`
	if got := stagingtest.Text(t, timed.Replace(text), objects); !strings.Contains(got, "bad line 1: deleted.user is") {
		t.Errorf("an object as an unmapped mark:\n%s", got)
	}

	for header, used := range map[string]bool{"room,participant,role\n": true, "room,participant,rank\n": false} {
		o = rows.Options{}
		o.Roles, _ = rows.ParseRoles([]string{"guest=reader"})
		stagingtest.Text(t, header, func(s *staging.Stage, in *staging.Input) error { return rows.ReadCSV(s, in, &o) })
		if err := o.CheckUsed(); (err == nil) != used {
			t.Errorf("--role-map with %s: %v", header, err)
		}
	}
}

func TestEqualTimesKeepTheDirectionOfTheirTable(t *testing.T) {
	for name, table := range map[string]string{
		"newest first":          "f,7,T.3\ne,7,T.2\nd,7,T.2\nc,7,T.1\nb,7,T\na,7,T\n",
		"oldest first":          "a,7,T\nb,7,T\nc,7,T.1\nd,7,T.2\ne,7,T.2\nf,7,T.3\n",
		"both":                  "c,7,T.1\nd,8,T\nb,7,T\ne,8,T\na,7,T\nf,8,T.1\n",
		"a room of one second":  "c,7,T.1\nf,8,T\ne,8,T\nd,8,T\nb,7,T\na,7,T\n",
		"a row without a time":  "f,7,T.3\ne,7,\nd,7,T.2\nc,7,T.1\nb,7,T\na,7,T\n",
		"a row that comes late": "e,7,T.3\nf,7,T.4\nd,7,T.2\nc,7,T.1\nb,7,T\na,7,T\n",
	} {
		got, order := csv(t, timed.Replace("id,room,ts\n"+table), rows.Options{Map: mapOf(t, "body=")}), ""
		for line := range strings.Lines(got) {
			if id := strings.Fields(line)[1]; len(id) == 1 {
				order += id
			}
		}
		if order != "abcdef" || strings.Contains(got, "from new to old") == (name == "oldest first") {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}
