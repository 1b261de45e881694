package chats_test

import (
	"fmt"
	"testing"

	"tidemark/internal/exchange/chats"
	"tidemark/internal/exchange/staging/stagingtest"
	"tidemark/internal/exchange/timetext"
)

func TestTagsOfSlack(t *testing.T) {
	var mentions, reactions string
	for i := range 34 {
		mentions += fmt.Sprintf("<@U%d>", i)
		reactions += fmt.Sprintf(`{"name":"e%d","users":["U1"]},`, i)
	}
	for _, c := range [][2]string{
		{`"text":"<!channel|@channel>"`, " [@all]\n"},
		{`"blocks":[{"type":"rich_text","elements":[{"type":"broadcast","range":"here"}]}]`, `"@here" [@all]`},
		{`"text":"@here"`, "\"@here\"\n"},
		{`"text":"<@all>"`, "mentions=all\n1 tags for mentions of users whose names cannot"},
		{`"text":"<!subteam^S1|@ops>"`, "1 tags for mentions of unknown users and of groups"},
		{`"thread_ts":"1","text":"` + mentions + `"`, "19 tags for mentions beyond the 16"},
		{`"reactions":[{"name":"+1::skin-tone-3","users":["U1"],"count":3}]`, " U1:👍\n2 reactions whose user"},
		{`"reactions":[` + reactions + `{}]`, "U1::e31:\n2 reactions beyond the 32"},
		{`"reactions":[{"name":"a\n@all","users":["U1"]},{"name":{},"users":7}]`, "1 reactions without a usable"},
	} {
		says(t, stagingtest.File(t, zipOf(t, map[string]string{
			"channels.json": `[{"id":"C1"}]`, "C1/2024-03-05.json": `[{"ts":"1709633730",` + c[0] + `}]`,
		}), chats.ReadSlack), c[1])
	}
}

// A reply only quotes, and @all is a name like any other.
func TestTagsOfTelegram(t *testing.T) {
	says(t, stagingtest.Text(t, `{"id":2,"messages":[{"id":5,"date_unixtime":"1709633730","text":"@all",
		"reply_to_message_id":4,"reactions":[{"emoji":"\u2764","count":4,"recent":[{"from_id":"user1"}]}]}]}`,
		telegram(timetext.Parser{})), "reply_to=4 user1:❤️\n3 reactions whose user the files do not name\n1 tags for")
}

// The root gets a suffix, and code mentions nobody.
func TestTagsOfMattermost(t *testing.T) {
	const post = "\n" + `{"type":"post","post":{"team":"t","channel":"c","user":"a","create_at":1709633730000`
	file := `{"type":"version","version":1}` + post + "}}" + post + `,"replies":[{"user":"b","create_at":1709633731000,` +
		`"replies":[{"create_at":1709633732000,"message":"` + "`@all`" + `",` +
		`"reactions":[{"user":"b","emoji_name":"wave_medium_dark_skin_tone"}]}]}]}}`
	says(t, stagingtest.Text(t, file, chats.ReadMattermost), "reply_to=1709633731000-b in 1709633730000-a-2 b:👋\n")
}
