package chat

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"tidemark"
)

func TestARefusalHasNoAddress(t *testing.T) {
	for cause, want := range map[error]string{
		errors.New("connection refused"):       "503 the chat is not available right now, so try again later",
		tidemark.ErrPermissionDenied:           "503 the chat is not available right now, so try again later",
		tidemark.ErrMessageNotFound:            "404 this message does not exist",
		tidemark.Invalid("title", "is needed"): "400 title is needed",
	} {
		w := httptest.NewRecorder()
		fail := func(*http.Request, request) (any, error) { return nil, fmt.Errorf("127.0.0.1:7400: %w", cause) }
		call(fail)(w, httptest.NewRequest("POST", origin, strings.NewReader("{}")))
		if got := fmt.Sprint(w.Code, " ", strings.TrimSpace(w.Body.String())); got != want {
			t.Errorf("%v: got %q; want %q", cause, got, want)
		}
	}
}
