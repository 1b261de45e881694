package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"

	"tidemark/testbed/must"
)

func wantParts(t *testing.T, page string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(page, part) {
			t.Errorf("the page lacks %q", part)
		}
	}
}

// The descriptors that are linked into the test have everything but the comments.
func TestCallsRoutesAndTypes(t *testing.T) {
	wantParts(t, reference(protoregistry.GlobalFiles, allRoutes()),
		"|---|---|\n| [Append](#append) | |\n| [Read](#read) | |\n| [Sync](#sync) | |\n| [Tail](#tail) | |\n| [Ack](#ack) | |\n\n",
		"|---|---|\n| [TimelineService](#timelineservice) | [Append](#append), ",
		"### Append\n\n```text\nPOST /tidemark.v1.TimelineService/Append\nPOST /v1/timelines/{id}/messages\n",
		"### Tail\n\n**Request:** a stream of `TailRequest`\n",
		"| POST `/v1/acks` | [AckRequest](#ack), [AckResponse](#ack) |",
		"| `attributes` | map of string to string |",
		"| `messages` | list of [Message](#message) |",
		"| `expected_last_seq_id` | optional uint64 |",
		"| `server_time` | Timestamp |",
		"At most one of `linearizable`, `session`, `local` is set",
		"### Consistency.Linearizable\n\nIt has no fields.\n",
		"| `DIRECTION_UNSPECIFIED` | 0 |",
	)
}

// A call and a type with the same name would share an anchor.
func TestEachLinkHasOneHeading(t *testing.T) {
	page := reference(protoregistry.GlobalFiles, allRoutes())
	headings := map[string]int{}
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.+)`).FindAllStringSubmatch(page, -1) {
		headings[strings.NewReplacer(".", "", " ", "-").Replace(strings.ToLower(heading[1]))]++
	}
	for _, link := range regexp.MustCompile(`\]\(#(.+?)\)`).FindAllStringSubmatch(page, -1) {
		if headings[link[1]] != 1 {
			t.Errorf("%d headings have the anchor %s", headings[link[1]], link[1])
		}
	}
}

// notes returns a set of descriptors with one message, whose only field has the comment.
func notes(t *testing.T, comment string) io.Reader {
	t.Helper()
	set := &descriptorpb.FileDescriptorSet{}
	text := fmt.Appendf(nil, `file {
		name: "note.proto" package: "tidemark.v1" syntax: "proto3"
		message_type { name: "Note" field { name: "text" number: 1 type: TYPE_STRING label: LABEL_OPTIONAL } }
		source_code_info {
			location { path: [4, 0] span: [0, 0, 0] leading_comments: " Note is a\n note.\n\n See docs/build/push.md.\n" }
			location { path: [4, 0, 2, 0] span: [0, 0, 0] leading_comments: %q }
		}
	}`, comment)
	if err := prototext.Unmarshal(text, set); err != nil {
		t.Fatal(err)
	}
	return bytes.NewReader(must.Get(proto.Marshal(set)))
}

func TestCommentsBecomeMarkdown(t *testing.T) {
	file := filepath.Join(t.TempDir(), "api.md")
	if err := run(notes(t, " text is a|b.\n\n Or <none>, by max_bytes.\n"), file); err != nil {
		t.Fatal(err)
	}
	// If buf fails, the pipe is empty. The page must survive that.
	if run(bytes.NewReader(nil), file) == nil {
		t.Error("an empty input is accepted")
	}
	wantParts(t, string(must.Get(os.ReadFile(file))),
		"### Note\n\nNote is a note.\n\nSee [build/push](../build/push.md).\n",
		"| `text` | string | `text` is a\\|b. Or \\<none>, by `max_bytes`. |\n",
	)
}

func TestAFieldWithoutAWholeSentenceIsRefused(t *testing.T) {
	for _, comment := range []string{"", " With this message.\n", " text is cut off\n", " texts are plain.\n"} {
		err := run(notes(t, comment), filepath.Join(t.TempDir(), "api.md"))
		if err == nil || !strings.Contains(err.Error(), "tidemark.v1.Note.text") {
			t.Errorf("the comment %q gives %v, want an error that names the field", comment, err)
		}
	}
}
