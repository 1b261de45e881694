package cli

import (
	"fmt"
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
)

// repeatedImports returns a command line for each way to import the conversation conv/t/c. It has the members, of
// whom ann is a moderator, and a message "text N" of each.
func repeatedImports(s *shell, members ...string) map[string]string {
	var own, mattermost strings.Builder
	mattermost.WriteString(`{"type":"version","version":1}` + "\n")
	for i, user := range members {
		fmt.Fprintf(&own, `{"timeline":"conv/t/c","seq_id":%d,"message_id":"m%[1]d","sender":%q,"body":"text %[1]d",`+
			`"server_time":"2024-03-05T10:15:0%[1]dZ"}`+"\n", i+1, user)
		fmt.Fprintf(&mattermost, `{"type":"post","post":{"team":"t","channel":"c","user":%q,"message":"text %d",`+
			`"create_at":170963370%[2]d000}}`+"\n", user, i+1)
	}
	own.WriteString(`{"timeline":"conv/t/c","conversation":{"private_read_marks":false}}` + "\n")
	for _, user := range members {
		role, roles := "writer", "channel_user"
		if user == "ann" {
			role, roles = "moderator", "channel_admin"
		}
		fmt.Fprintf(&own, `{"timeline":"conv/t/c","participant":{"user":%q,"role":%q,"first_seq_id":1}}`+"\n", user, role)
		fmt.Fprintf(&mattermost, `{"type":"user","user":{"username":%q,"teams":[{"name":"t","channels":`+
			`[{"name":"c","roles":%q}]}]}}`+"\n", user, roles)
	}
	export, bulk := s.file(own.String()), s.file(mattermost.String())
	return map[string]string{
		"plain":                 "import --keep-times=false " + export,
		"history":               "import --history " + export,
		"times":                 "import --keep-times " + export,
		"mattermost":            "import --from mattermost --keep-times=false " + bulk,
		"mattermost with times": "import --from mattermost --keep-times " + bulk,
	}
}

// afterEachImport imports ann, bob and cyd in each way. again returns the command for a later file.
func afterEachImport(t *testing.T, test func(s *shell, again func(more ...string) string)) {
	t.Parallel()
	for way := range repeatedImports(&shell{t: t}) {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			s := shellOfNode(t)
			again := func(more ...string) string {
				return repeatedImports(s, append([]string{"ann", "bob", "cyd"}, more...)...)[way]
			}
			s.want(exit.OK, again(), "3 messages, 0 of them", "3 participants added")
			s.lacks(again(), "participants added", "left out")
			test(s, again)
		})
	}
}

// lacks runs a command that must succeed, and print none of the texts.
func (s *shell) lacks(line string, texts ...string) {
	s.t.Helper()
	got := s.want(exit.OK, line)
	printed := got.out + got.err
	for _, text := range texts {
		if strings.Contains(printed, text) {
			s.t.Errorf("tidemark %s prints %q:\n%s", line, text, printed)
		}
	}
}

func TestRepeatedImportKeepsChangesOfParticipants(t *testing.T) {
	afterEachImport(t, func(s *shell, again func(...string) string) {
		s.want(exit.OK, again("dan"), "1 participants added")
		s.quiet("participants conv/t/c --remove bob --add ann --role reader --private-read-marks")
		s.want(exit.OK, again("dan", "eve"), "1 participants added", "bob is not added to conv/t/c", "ann stays a reader",
			"left out: participants who have left or were removed in the cluster: 1")
		s.quiet("participants conv/t/c", "eve")
		s.lacks("participants conv/t/c", "bob", "moderator")

		// Without the event in the inbox, nothing shows that bob has not left.
		s.quiet("trim inbox/bob --keep 0 --yes")
		s.want(exit.OK, again("dan", "eve"), "bob is not added", "may have left")
		s.want(exit.OK, again("dan", "eve")+" --overrule", "1 participants added")
		s.quiet("participants conv/t/c", "bob", "moderator")
	})
}

func TestRepeatedImportKeepsRecallsAndErasures(t *testing.T) {
	afterEachImport(t, func(s *shell, again func(...string) string) {
		s.quiet("redact conv/t/c 1")
		s.want(exit.OK, "erase-user bob --yes")
		s.want(exit.OK, again(), "bob is not added", "participants who were erased: 1")
		s.lacks("read conv/t/c", "text 1", "text 2")
		s.lacks("participants conv/t/c", "bob")
		if later := again("bob"); !strings.Contains(later, "--history") {
			s.want(exit.OK, later, "messages of erased users")
			s.lacks("read conv/t/c", "text 4")
		}
	})
}

func TestRepeatedImportKeepsDeletions(t *testing.T) {
	afterEachImport(t, func(s *shell, again func(...string) string) {
		s.quiet("trim conv/t/c --first 3")
		s.want(exit.OK, again("dan"))
		s.quiet("read conv/t/c", "text 3", "text 4")
		s.lacks("read conv/t/c", "text 1", "text 2")

		s.quiet("delete conv/t/c --yes")
		s.want(exit.Failed, again("dan", "eve"), `timeline "conv/t/c": it was deleted`)
		s.want(exit.Failed, "read conv/t/c", "not")

		// Its id goes to another conversation.
		s.quiet("participants conv/t/c --add zoe --message hello")
		if same := again("dan"); strings.Contains(same, "mattermost ") || strings.Contains(same, "--keep-times ") {
			s.want(exit.OK, same, "ann is not added")
		} else {
			s.want(exit.OK, same, "conv/t/c gets no participant")
		}
		s.lacks("read conv/t/c", "text")
		if later := again("dan", "eve"); strings.Contains(later, "--keep-times ") {
			s.want(exit.OK, later, "eve is not added", "another conversation")
		}
		s.lacks("participants conv/t/c", "ann", "bob", "cyd", "dan", "eve")
	})
}

func TestRepeatedImportOfMembersAlone(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	members := func(role string) string {
		return "import --from csv " + s.file("timeline,participant,role\na,ann,"+role+"\na,bob,writer\n")
	}
	s.quiet(members("writer"), "2 participants added")
	s.lacks(members("moderator"), "participants added", "left out")
	s.quiet("participants a", "moderator")
	s.quiet("delete a --yes")
	s.want(exit.Failed, members("writer"), "it was deleted")
	s.want(exit.Failed, "read a", "not")
	s.quiet(members("writer")+" --overrule", "2 participants added")
}

// telegramChat returns a file with the personal chat 9, in which a user has written. owner 0 is the export of one chat.
func telegramChat(s *shell, owner, sender, id int) string {
	chat := fmt.Sprintf(`{"name":"Boss","type":"personal_chat","id":9,"messages":[{"id":%d,"type":"message",`+
		`"date_unixtime":"17096337%02[1]d","from_id":"user%d","text":"secret %[1]d"}]}`, id, sender)
	if owner == 0 {
		return s.file(chat)
	}
	return s.file(fmt.Sprintf(`{"personal_information":{"user_id":%d},"chats":{"list":[%s]}}`, owner, chat))
}

func TestPersonalChatsOfTwoAccountsStayApart(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	for name, files := range map[string][2]string{
		"accounts":   {telegramChat(s, 1, 1, 1), telegramChat(s, 2, 2, 2)},
		"chats":      {telegramChat(s, 0, 1, 1), telegramChat(s, 0, 2, 2)},
		"unanswered": {telegramChat(s, 0, 9, 1), telegramChat(s, 0, 9, 2)},
		"mixed":      {telegramChat(s, 0, 9, 1), telegramChat(s, 2, 9, 2)},
		"notes":      {s.file(`{"type":"saved_messages","id":9,"messages":[]}`), telegramChat(s, 2, 2, 2)},
	} {
		for way, flags := range map[string]string{"times": " --keep-times ", "plain": " --keep-times=false "} {
			timeline := name + "/" + way + "/9"
			line := "import --from telegram --prefix " + name + "/" + way + "/" + flags
			s.want(exit.Failed, line+files[0]+" "+files[1], "--prefix of its own", "nothing was imported")
			s.want(exit.Failed, line+files[0]+" "+files[1]+" --skip-invalid", "another conversation with the same id: 1")
			s.want(exit.OK, line+files[0])
			s.want(exit.Failed, line+files[1], "--prefix of its own")

			// A stored timeline may have no record of its source.
			s.quiet("update " + timeline + " --remove tidemark.import.source --remove tidemark.import.version")
			if name != "notes" {
				s.want(exit.Failed, line+files[1], "--prefix of its own")
				s.want(exit.OK, line+files[0], "1 messages, 1 of them there before")
			}
			s.lacks("read "+timeline, "secret 2")
			s.lacks("participants "+timeline, "user2")
		}
	}
	line := "import --from telegram --keep-times --prefix accounts/times/ "
	s.quiet(line+telegramChat(s, 0, 1, 3), "1 messages, 0 of them")
	s.want(exit.OK, "import --from csv "+s.file("timeline,participant\naccounts/times/9,user3\n"), "third")
	s.lacks("participants accounts/times/9", "user3")
}

func TestAPersonalChatHasTwoMembers(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("import --from telegram --keep-times "+telegramChat(s, 1, 4294967305, 1), "2 participants added")
	s.quiet("participants conv/9", "user1 ", "user4294967305")
}
