package chats_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"tidemark/internal/exchange/chats"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/staging/stagingtest"
	"tidemark/internal/exchange/timetext"
)

func FuzzSlack(f *testing.F) {
	const channels, users = `[{"id":"C1","name":"c","members":["U1","U2"]}]`, `[{"id":"U1","name":"ann"}]`
	f.Add(channels, users, `[{"ts":"1709633730.0002","user":"U1","text":"<@U2> <!here> <#C1|c> <a:b|c> &lt;"}]`)
	f.Add(channels, users, `[{"ts":1709633731,"thread_ts":"1709633730.0002","bot_id":"B1","blocks":[{}],`+
		`"attachments":[{"text":"t"}],"files":[{"name":"f","size":1,"url_private":"u?t"}],"reactions":[{"count":2}]}]`)
	f.Add(`[{"id":"c"},{"name":"x"}]`, `[null]`, `[{"subtype":"channel_join"},{"ts":"x"},7]`)
	f.Fuzz(func(t *testing.T, channels, users, day string) {
		name := zipOf(t, map[string]string{"channels.json": channels, "users.json": users, "c/2024-03-05.json": day})
		stagingtest.Sound(t, name, nil, chats.ReadSlack)
	})
}

// FuzzZip damages the archive itself, which Slack and Mattermost share.
func FuzzZip(f *testing.F) {
	f.Add(zipped(f, map[string]string{
		"dms.json": `[{"id":"D"}]`, "D/2024-03-05.json": `[{"ts":"1709633730"}]`,
		"a.jsonl": `{"type":"version","version":1}`,
	}))
	f.Add(zipped(f, map[string]string{"../dms.json": `[]`, `a\b/`: "", "a": "", "a/dms.json": `[{"id":".."}]`}))
	f.Fuzz(func(t *testing.T, archive []byte) {
		name := filepath.Join(t.TempDir(), "export.zip")
		if err := os.WriteFile(name, archive, 0o600); err != nil {
			t.Fatal(err)
		}
		stagingtest.Sound(t, name, nil, chats.ReadSlack)
		stagingtest.Sound(t, name, nil, chats.ReadMattermost)
	})
}

func FuzzTelegram(f *testing.F) {
	f.Add([]byte(`{"personal_information":{"user_id":1},"chats":{"list":[{"name":"B","type":"personal_chat","id":2,` +
		`"messages":[{"id":1,"date_unixtime":"1709633730","from_id":"user3","text":["a",{"type":"bold","text":"b"}]},` +
		`{"id":2,"date":"2024-03-05T11:15:30","from_id":4,"reply_to_message_id":1,"photo":"p","file":"(no)"}]}]}}`))
	f.Add([]byte(`{"type":"private_group","id":7,"messages":[{"id":1,"type":"service"},{"id":2,"date":1709633730,` +
		`"poll":{"question":"q"},"reactions":[{"count":1}],"location_information":{}}]}`))
	f.Add([]byte(`{"type":"saved_messages","id":1,"messages":[],"id":2}`))
	f.Fuzz(func(t *testing.T, export []byte) {
		stagingtest.Sound(t, "-", export, func(s *staging.Stage, in *staging.Input) error {
			return chats.ReadTelegram(s, in, timetext.Parser{Zone: time.UTC})
		})
	})
}

func FuzzMattermost(f *testing.F) {
	const version = `{"type":"version","version":1}` + "\n"
	f.Add([]byte(version + `{"type":"channel","channel":{"team":"t","name":"c","display_name":"C"}}` + "\n" +
		`{"type":"user","user":{"username":"a","teams":[{"name":"t","channels":[{"name":"c","roles":"channel_admin"}]}]}}`))
	f.Add([]byte(version + `{"type":"post","post":{"team":"t","channel":"c","user":"a","create_at":1709633730000,` +
		`"replies":[{"user":"a","create_at":1709633730000},{"user":"a-2","create_at":1709633730000}],` +
		`"attachments":[{"path":"d/f"}]}}`))
	f.Add([]byte(version + `{"type":"direct_channel","direct_channel":{"members":["a","b"]}}` + "\n" +
		`{"type":"direct_post","direct_post":{"channel_members":["a","b"],"user":"b","create_at":1709633730000}}`))
	f.Fuzz(func(t *testing.T, export []byte) { stagingtest.Sound(t, "-", export, chats.ReadMattermost) })
}
