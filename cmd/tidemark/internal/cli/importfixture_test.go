package cli

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/auth/signin"
)

// importedFixture has the attributes that importEachKind has given to each timeline at feature level 15.
const importedFixture = "testdata/imported-level-15.json"

var writeImported = flag.Bool("write-level-15", false, "write "+importedFixture+" if it is missing")

// importEachKind imports a chat for each form of source, and returns the attributes of the timelines.
func importEachKind(s *shell) map[string]map[string]string {
	var chats []string
	for i, kind := range []string{"personal_chat", "saved_messages", "replies", "private_group", "public_channel"} {
		chats = append(chats, fmt.Sprintf(`{"type":%q,"id":%d,"messages":[{"id":1,"type":"message",`+
			`"date_unixtime":"1709633701","from_id":"user1","text":"hello"}]}`, kind, 9+i))
	}
	account := s.file(`{"personal_information":{"user_id":1},"chats":{"list":[` + strings.Join(chats, ",") + `]}}`)
	s.want(exit.OK, "import --keep-times=false --from telegram "+account)
	s.want(exit.OK, "import --keep-times=false --from telegram --prefix unanswered/ "+telegramChat(s, 0, 9, 1))
	c, err := signin.Credentials{}.Client([]string{s.endpoint})
	if err != nil {
		s.t.Fatal(err)
	}
	defer c.Close()
	all := map[string]map[string]string{}
	for head, err := range c.Timelines(s.t.Context(), "") {
		if err != nil {
			s.t.Fatal(err)
		}
		if len(head.Attributes) > 0 {
			all[string(head.ID)] = head.Attributes
		}
	}
	return all
}

// An import compares the attributes that an earlier one has left with those that it would write itself.
func TestLevel15FixtureOfImports(t *testing.T) {
	t.Parallel()
	today := importEachKind(shellOfNode(t))
	data, err := os.ReadFile(importedFixture)
	if os.IsNotExist(err) && *writeImported {
		data, _ = json.MarshalIndent(today, "", " ")
		err = os.WriteFile(importedFixture, data, 0o644)
	}
	var stored map[string]map[string]string
	if err == nil {
		err = json.Unmarshal(data, &stored)
	}
	if err != nil {
		t.Fatal(err)
	}
	// These are for the screens of users, and no import compares them.
	maps.Copy(stored["conv/9"], map[string]string{"between": "user1 user9"})
	maps.Copy(stored["conv/10"], map[string]string{"title": "Saved messages", "history": "hidden"})
	maps.Copy(stored["unanswered/9"], map[string]string{"title": "Boss", "history": "hidden"})
	if len(stored) != 6 || !maps.EqualFunc(stored, today, maps.Equal) {
		t.Errorf("the attributes were\n%v\nand are now\n%v", stored, today)
	}
}
