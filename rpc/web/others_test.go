package web

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

func TestAClosedBodyIsNoLongerInFlight(t *testing.T) {
	var door *Door
	var held []int64
	door, err := New(Options{Others: map[string]func(http.ResponseWriter, *http.Request, []byte) error{
		"POST /v1/stream": func(_ http.ResponseWriter, r *http.Request, _ []byte) error {
			held = append(held, door.budget.Charged())
			r.Body.Close()
			held = append(held, door.budget.Charged())
			return nil
		},
	}})
	if err != nil {
		t.Fatal(err)
	}
	request := httptest.NewRequest(http.MethodPost, "/v1/stream", strings.NewReader("body"))
	door.ServeHTTP(httptest.NewRecorder(), request)
	if held = append(held, door.budget.Charged()); !slices.Equal(held, []int64{4 * copies, 0, 0}) {
		t.Errorf("the bytes in flight before Close, after it and after the request are %v", held)
	}
}
