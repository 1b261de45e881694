package staging_test

import (
	"testing"
	"time"

	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/staging/stagingtest"
	"tidemark/internal/exchange/timetext"
)

func FuzzRecords(f *testing.F) {
	const message = `{"timeline":"a","message_id":"m","seq_id":"1","server_time":"2024-03-05T10:15:30Z","body":"x"`
	f.Add([]byte(message + `,"attributes":{"k":1},"revision":{"number":1}}` + "\n" +
		`{"timeline":"a","conversation":{"fan_out":false}}` + "\n" +
		`{"timeline":"a","participant":{"user":"al","role":"reader","first_seq_id":"2"}}`))
	f.Add([]byte("\ufeff[" + message + `},{"timeline":"a","message_id":2,"payload":"/w==","client_time":1709633730},` +
		`{"timeline":"b","message_id":"n","type":null}]`))
	f.Add([]byte(message + `,"trimmed":true}` + "\r\n" + message + `,"source":{"timeline":"b","seq_id":1}}`))
	f.Fuzz(func(t *testing.T, export []byte) {
		stagingtest.Sound(t, "-", export, func(s *staging.Stage, in *staging.Input) error {
			return s.ReadRecords(in, timetext.Parser{Zone: time.UTC})
		})
	})
}
