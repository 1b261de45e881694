package hooked

import (
	"bytes"
	"encoding/json"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

// maxRequestBytes is more than a hook sends.
const maxRequestBytes = 4 << 20

// Receiver is a backend that fails at random. It writes what it takes to a journal before it answers, so it may be
// killed at any moment.
type Receiver struct {
	verifier *standardwebhooks.Webhook

	mu      sync.Mutex
	journal io.Writer
	rand    *rand.Rand
}

// NewReceiver returns a receiver that verifies requests by the secret. Each write to the journal must append.
func NewReceiver(secret string, journal io.Writer, seed uint64) (*Receiver, error) {
	verifier, err := standardwebhooks.NewWebhook(secret)
	return &Receiver{verifier: verifier, journal: journal, rand: rand.New(rand.NewPCG(seed, 0))}, err
}

// conduct is what the receiver does with a request.
type conduct struct {
	// A hanging receiver first waits until the hook gives up.
	hangs, takes bool
	// status is 0 to break the connection.
	status int
}

// failures each happen to one request in failureOdds.
var failures = []conduct{
	{status: http.StatusServiceUnavailable},
	{status: http.StatusTooManyRequests},
	{status: http.StatusUnauthorized},
	{},
	{hangs: true},
	{takes: true},
	{takes: true, status: http.StatusInternalServerError},
	{takes: true, hangs: true},
}

const failureOdds = 40

func (r *Receiver) choose() conduct {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := r.rand.IntN(failureOdds); i < len(failures) {
		return failures[i]
	}
	return conduct{takes: true, status: http.StatusNoContent}
}

func (r *Receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	body, err := io.ReadAll(io.LimitReader(request.Body, maxRequestBytes))
	if err != nil { // the hook was killed while it wrote
		panic(http.ErrAbortHandler)
	}
	var arrival Arrival
	c := r.choose()
	// A pause may outlast the tolerance of the timestamp.
	if err = r.verifier.VerifyIgnoringTimestamp(body, request.Header); err == nil {
		err = json.Unmarshal(body, &arrival)
	}
	if err != nil {
		arrival = Arrival{Invalid: err.Error()}
		c = conduct{takes: true, status: http.StatusBadRequest}
	}
	isPoison := func(e Event) bool { return e.Type == TypeMessage && e.Message.Type == TypePoison }
	if slices.ContainsFunc(arrival.Events, isPoison) {
		c = conduct{status: http.StatusUnprocessableEntity}
	}
	if c.hangs {
		<-request.Context().Done()
	}
	if c.takes && r.take(arrival) != nil || c.status == 0 {
		panic(http.ErrAbortHandler)
	}
	if c.status == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", "1")
	}
	w.WriteHeader(c.status)
}

func (r *Receiver) take(a Arrival) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	a.At = time.Now()
	line, err := json.Marshal(a)
	if err == nil {
		// The line break comes first: it ends a line that a kill has cut short.
		_, err = r.journal.Write(append([]byte("\n"), line...))
	}
	return err
}

// ReadJournal returns the arrivals in a journal. It skips lines that were cut short, which nobody has answered.
func ReadJournal(path string) (arrivals []Arrival, err error) {
	text, err := os.ReadFile(path)
	for line := range bytes.Lines(text) {
		var a Arrival
		if json.Unmarshal(line, &a) == nil {
			arrivals = append(arrivals, a)
		}
	}
	return arrivals, err
}
