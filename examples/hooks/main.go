// Command hooks is an endpoint for "tidemark hooks serve". It verifies each request, and prints its events.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

// maxBodyBytes has room for the largest message, even if JSON escapes each of its bytes.
const maxBodyBytes = 2 << 20

type event struct {
	ID       string `json:"id"`
	Type     string `json:"type"`
	Timeline string `json:"timeline"`
	User     string `json:"user"`
	Reason   string `json:"reason"`
	Badge    int    `json:"badge"`
	Mention  bool   `json:"mention"`
	Expired  bool   `json:"expired"`
	Reaction string `json:"reaction"`
	Message  struct {
		Sender string `json:"sender"`
		Body   string `json:"body"`
	} `json:"message"`
}

func main() {
	listen := flag.String("listen", "127.0.0.1:8090", "address of the endpoint")
	secretFile := flag.String("secret-file", "tidemark-dev/hooks.secret", "file with one secret")
	flag.Parse()
	secret, err := os.ReadFile(*secretFile)
	if err != nil {
		log.Fatal(err)
	}
	webhook, err := standardwebhooks.NewWebhook(strings.TrimSpace(string(secret)))
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe(*listen, endpoint(webhook)))
}

func endpoint(webhook *standardwebhooks.Webhook) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBodyBytes))
		if err != nil || webhook.Verify(body, r.Header) != nil {
			http.Error(w, "the signature is wrong", http.StatusUnauthorized)
			return
		}
		var request struct{ Events []event }
		if err := json.Unmarshal(body, &request); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		for _, e := range request.Events {
			handle(e) // an event may come again: skip an e.ID that you have stored
		}
	}
}

func handle(e event) {
	switch e.Type {
	case "message":
		fmt.Printf("message in %s: %q\n", e.Timeline, e.Message.Body)
	case "undelivered":
		what := fmt.Sprintf("%q", e.Message.Body)
		if e.Mention {
			what = "the mention " + what
		}
		fmt.Printf("notify %s of %s, badge %d\n", e.User, what, e.Badge)
	case "corrected":
		fmt.Printf("correct the text for %s to %q\n", e.User, e.Message.Body)
	case "reacted":
		fmt.Printf("tell %s that %s reacted with %s\n", e.User, e.Message.Sender, e.Reaction)
	case "withdrawn":
		if e.Expired {
			e.Reason = "expired"
		}
		fmt.Printf("withdraw from %s (%s), badge %d\n", e.User, e.Reason, e.Badge)
	case "badge":
		fmt.Printf("set the badge of %s to %d\n", e.User, e.Badge)
	case "gap":
		fmt.Println("events are missing:", e.Reason)
	}
}
