package rows_test

import (
	"testing"
	"time"

	"tidemark/internal/exchange/rows"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/staging/stagingtest"
	"tidemark/internal/exchange/timetext"
)

var fuzzTimes = timetext.Parser{Zone: time.UTC, Order: timetext.DayFirst}

func FuzzCSV(f *testing.F) {
	quotings := []string{"", "csv", "text", "mysql", "none"}
	for i, table := range []string{
		"id,room,sender,body,ts\n1,7,al,\"a,\"\"b\"\"\r\n\",1709633730\n2,7,,NULL,\n",
		"\ufeffsep=;\r\nTitle;;\r\nRoom ID;Text;Date;attributes.k\r\n7;a;05/03/2024 10:15;v\r\n7;a;05/03/2024 10:15;v\r\n",
		"id\troom\tbody\tts\n1\t7\ta\\tb\\\n\\N\t2024-03-05 10:15:30+00\n",
		"id,room,body,ts,reply_to\n1,7,\"a\\\"b\",1709633730000,\\N\n",
		"room|participant|role\n7|al|reader\n7|al|\n",
	} {
		f.Add([]byte(table), uint8(i))
	}
	f.Fuzz(func(t *testing.T, table []byte, quoting uint8) {
		o := rows.Options{Quoting: quotings[int(quoting)%len(quotings)], Times: fuzzTimes}
		stagingtest.Sound(t, "-", table,
			func(s *staging.Stage, in *staging.Input) error { return rows.ReadCSV(s, in, &o) })
	})
}

func FuzzObjects(f *testing.F) {
	f.Add([]byte(`{"e":"e1","room_id":9,"sender":"bob","ts":1709633730000,"content":{"body":"hi","n":[1]}}`),
		"message_id=e", "body=content.body")
	f.Add([]byte(`[{"room":"a","text":null,"d":"2024-03-05","c":"10:15"},{"room":"a","text":true},7]`),
		"time=d+c", "type=")
	f.Add([]byte(`{"room":1,"u":"al","role":"writer"}`), "participant=u", "timeline=room")
	f.Fuzz(func(t *testing.T, objects []byte, first, second string) {
		fields, err := rows.ParseMap([]string{first, second})
		if err != nil {
			return
		}
		o := rows.Options{Map: fields, Times: fuzzTimes}
		stagingtest.Sound(t, "-", objects,
			func(s *staging.Stage, in *staging.Input) error { return rows.ReadObjects(s, in, &o) })
	})
}
