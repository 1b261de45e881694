package chats_test

import (
	"strings"
	"testing"

	"tidemark/internal/exchange/chats"
	"tidemark/internal/exchange/staging/stagingtest"
	"tidemark/internal/exchange/timetext"
)

const noContent = `"The export has no content for this message."`

func TestWhatSlackShowsArrives(t *testing.T) {
	const rich = `"blocks":[{"type":"rich_text","elements":[{"elements":` +
		`[{"text":"a < "},{"type":"user","user_id":"U1"}]}]}]`
	richText := func(elements string) string { return `{"type":"rich_text","elements":[` + elements + `]}` }
	block := func(elements string) string { return `"blocks":[` + richText(elements) + `]` }
	yes := richText(`{"elements":[{"text":"yes"}]}`)
	for _, c := range [][2]string{
		{`"text":"<@U1>さん *a*",` + block(`{"type":"user","user_id":"U1"},{"text":"さん a"}`), `"@annさん *a*"`},
		{`"blocks":[{"type":"table","rows":[[{"text":"a"},` + yes + `],[null,` + yes + `]]}]`, `"a | yes\n | yes"`},
		{block(`{"type":"rich_text_list","style":"ordered","offset":1,"elements":[` + yes + `]}`), `"2. yes"`},
		{block(`{"type":"rich_text_list","style":"bullet","elements":[` + yes + `]}`), `"• yes"`},
		{block(`{"type":"rich_text_quote","elements":[{"type":"color","value":"#fff"}]}`), `"> #fff"`},
		{block(`{"type":"rich_text_preformatted","elements":[{"text":":x:"}]}`), "```:x:```"},
		{block(`{"type":"usergroup","usergroup_id":"S1"},{"type":"emoji","name":"+1","skin_tone":3}`), `"@S1👍🏼"`},
		{block(`{"type":"date","timestamp":1709633730}`), `"2024-03-05 10:15 UTC"`},
		{`"text":"<!subteam^S1> <!subteam^S2|@ops> <!date^1709633730^{date}|Tuesday>"`, `"@S1 @ops Tuesday"`},
		{`"subtype":"sh_room_created"`, `"A call happened."`},
		{`"blocks":[{"type":"file","external_id":"F1"}]`, noContent},
		{`"subtype":"novel"`, `no text for this message (novel)`},
		{`"attachments":[{"fallback":"f","text":"b","title":"a","fields":[{"title":"k","value":"v"}]}]`, `"a\nb\nk: v"`},
		{`"text":"look","attachments":[{"author_name":"bob","text":"words"}]`, `"look\nbob\nwords"`},
		{`"text":"a","blocks":[{"text":{"text":"a"}},{"text":{"text":"b"},"value":"hidden"}]`, `"a\nb"`},
		{rich, `"a < @ann" mentions=U1 [@U1]`},
		{`"text":"*a* &lt; <@U1>",` + rich, `"*a* < @ann" mentions=U1 [@U1]`},
		{`"text":"<#C1|> <@U9>","edited":{"ts":"1"}`, `"#c @U9" edited=true`},
		{`"text":"a","comment":{"user":"U1","comment":"a"}`, `U1 "a"`},
		{`"files":[{"is_external":true,"url_private":"u?id=1&t=xoxe-1"}]`, `"url":"u?id=1"`},
		{`"novel":1,"empty":[],"blocks":[{"novel":"x"}]`, "field \"blocks.novel\"\n1 values of the field \"novel\""},
		{`"text":"hi:wave::+1::skin-tone-3: :ours: :v::skin-tone-6:"`, `"hi👋👍🏼 :ours: ✌🏿"`},
		{`"text":"1:100:5 std::thread::id <http://a/:x:/>"`, `"1:100:5 std::thread::id http://a/:x:/"`},
		{"\"text\":\"`:x:` :x:\"", "\"`:x:` ❌\""},
		{`"files":[{"mode":"hidden_by_limit"}]`, `[{"title":"Slack has hidden this file.","missing":"hidden"}]`},
		{`"files":[{"mode":"tombstone"}]`, `"missing":"deleted"`},
		{`"text":"see","attachments":[{"text":"<@U1> <!here>"}]`, `"see\n@ann @here"` + "\n"},
		{`"attachments":[{"is_share":true,"text":"<@U1>"}]`, `"@ann"` + "\n"},
		{`"attachments":[{"text":"<@U1>"}]`, `"@ann" mentions=U1 [@U1]`},
		{`"subtype":"channel_join","thread_ts":1709633730,"user":"U1","text":"<@U1> came"`, `U1 "@ann came"` + "\n"},
		{`"text":""`, "C1 has U1 reader\n1 memberships of deactivated users"},
	} {
		says(t, stagingtest.File(t, zipOf(t, map[string]string{
			"users.json":        `[{"id":"U1","name":"ann"},{"id":"U2","deleted":true}]`,
			"channels.json":     `[{"id":"C1","name":"c","is_archived":true,"members":["U1","U2"]}]`,
			"c/2024-03-05.json": `[{"ts":1709633730,` + c[0] + `}]`,
		}), chats.ReadSlack), c[1])
	}
}

func TestWhatTelegramShowsArrives(t *testing.T) {
	for _, c := range [][2]string{
		{`"self_destruct_period_seconds":5`, noContent},
		{`"poll":{"question":"q","answers":[{"text":"a","voters":2},{"text":"b","voters":0}]}`, `"q\na: 2\nb: 0"`},
		{`"contact_information":{"first_name":"A","last_name":"B","phone_number":"1"}`, `"A B\n1"`},
		{`"todo_list":{"title":"t","answers":[{"text":["a"]}]}`, `"t\na"`},
		{`"inline_bot_buttons":[[{"text":"A","data":"\x01"}]]`, `"A"`},
		{`"reply_to_message_id":1`, "topic=Plans"},
		{`"edited":"1970-01-01T03:00:00"`, noContent + "\n"},
		{`"text":[{"text":"Bob","user_id":2}],"edited":"2024-03-05T11:15:30"`, `"Bob" edited=true mentions=user2 [@user2]`},
		{`"text":"` + strings.Repeat(`\x01\\x\"`, 3000) + `"`, `"` + strings.Repeat(`\x01\\x\"`, 3000) + `"`},
		{"\"text\":[{\"text\":\"a\",\"document_id\": stickers/a (1).webp\r\n}]", `"a"`},
		{`"text":[{"document_id": "d","text":"a"},{"document_id":7,"text":"b"}]`, `"ab"`},
		{`"novel":{"inner":true}`, `1 values of the field "novel.inner"`},
	} {
		export := `{"id":5,"messages":[{"id":1,"type":"service","action":"topic_created","title":"Plans"},` +
			`{"id":2,"date":1709633730,` + c[0] + `}]}`
		says(t, stagingtest.Text(t, export, telegram(timetext.Parser{})), c[1])
	}
}

func TestWhatMattermostShowsArrives(t *testing.T) {
	const start = `{"type":"version","version":1}
		{"type":"user","user":{"username":"gone","delete_at":1}}` + "\n"
	post := func(more string) string {
		return `{"type":"direct_post","direct_post":{"channel_members":["ann","gone"],"user":"ann",` +
			`"create_at":1709633730000` + more + "}}\n"
	}
	for _, c := range [][2]string{
		{post(""), "@ann+gone has ann\n1 memberships of deactivated users"},
		{post(`,"props":{"attachments":[{"text":"hi @gone."}]},"edit_at":1`), `"hi @gone." edited=true mentions=gone [@gone]`},
		{post(",\"message\":\"a@gone `@gone`\""), "`\"\n"},
		{post("") + post(`,"replies":[{"create_at":1709633740000}]`), "reply_to=1709633730000-ann-2"},
		{post(`,"message":":wave_dark_skin_tone:"`), `"👋🏿"`},
		{post(`,"message":"~~~\n:x:\n~~~\n:x:"`), `"~~~\n:x:\n~~~\n❌"`},
		{post(`,"type":"system_join","message":"joined","replies":[{"create_at":1709633740000}]`), `ann "joined"`},
		{post(`,"replies":[{},{},{}]`), "2 further bad replies"},
		{`{"type":"direct_post","direct_post":{"channel_members":[]}}`, "channel_members is empty"},
	} {
		says(t, stagingtest.Text(t, start+c[0], chats.ReadMattermost), c[1])
	}
}
