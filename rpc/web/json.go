package web

import (
	"net/http"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/requests"
	"tidemark/internal/api/wirejson"
)

const jsonType = "application/json"

// ToJSON returns a message on one line. Fields have the names of the .proto files, as on the command line, and are
// there even if they are zero. 64-bit numbers are strings.
func ToJSON(m proto.Message) ([]byte, error) { return wirejson.Marshal(m) }

// FromJSON decodes a request. It refuses unknown fields, as the API does. Its error wraps tidemark.ErrInvalid.
func FromJSON(body []byte, m proto.Message) error {
	if err := requests.CheckJSON(body); err != nil {
		return err
	}
	if err := (protojson.UnmarshalOptions{RecursionLimit: requests.MaxDepth}).Unmarshal(body, m); err != nil {
		return tidemark.Invalid("body", "is no %s in JSON: %s", m.ProtoReflect().Descriptor().Name(), causeOf(err))
	}
	return nil
}

// causeOf returns the text of an error of protojson. That quotes the request, so it is cut to a few lines.
func causeOf(err error) string {
	const maxCauseBytes = 200
	cause := strings.TrimSpace(strings.TrimPrefix(err.Error(), "proto:"))
	if len(cause) > maxCauseBytes {
		cause = cause[:maxCauseBytes] + "…"
	}
	if strings.Contains(cause, "invalid value for bytes") {
		cause += "; bytes must be a string in base64"
	}
	return strings.ToValidUTF8(cause, "?")
}

// writeJSON answers with a message, or writes nothing and returns why not.
func writeJSON(w http.ResponseWriter, status int, contentType string, m proto.Message) error {
	body, err := ToJSON(m)
	if err == nil {
		write(w, status, contentType, append(body, '\n'))
	}
	return err
}

func write(w http.ResponseWriter, status int, contentType string, body []byte) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	_, _ = w.Write(body) // fails only if the client is gone
}
