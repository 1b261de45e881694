package gateway

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"

	"github.com/gobwas/ws"

	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

// goodbye says why a session ends, and whether and when to come again. It must not be changed.
type goodbye struct {
	code    ws.StatusCode
	problem *pb.Problem
}

// The close codes that RFC 6455 does not have. The first three are in IANA's registry.
const (
	closeRestart         ws.StatusCode = 1012
	closeTryLater        ws.StatusCode = 1013
	closeBadGateway      ws.StatusCode = 1014
	closeReplaced        ws.StatusCode = 4000
	closeTooManyDevices  ws.StatusCode = 4001
	closeUnauthenticated ws.StatusCode = 4002
	closeSilent          ws.StatusCode = 4003
	closeByOperator      ws.StatusCode = 4004
)

var (
	replaced       = ownGoodbye(closeReplaced, "REPLACED", "the device has connected again")
	tooManyDevices = ownGoodbye(closeTooManyDevices, "TOO_MANY_DEVICES", "the user has connected with newer devices")
)

// closedByOperator lets the device come again: only its credentials decide whether it may connect.
func closedByOperator() *goodbye {
	bye := ownGoodbye(closeByOperator, "CLOSED", "an operator has closed the session")
	bye.problem.RetryAfterMillis = new(uint32(5000))
	return bye
}

// ownGoodbye returns a goodbye for a reason that only gateways have.
func ownGoodbye(code ws.StatusCode, reason, detail string) *goodbye {
	return &goodbye{code, &pb.Problem{
		Type: "/docs/errors.md#" + strings.ToLower(reason), Title: reason, Status: http.StatusConflict, Detail: detail,
	}}
}

// goodbyeOf returns the goodbye for an error of the API.
func (g *Gateway) goodbyeOf(err error) *goodbye {
	p := g.door.Problem(err)
	switch {
	case p.GetTitle() == "STOPPING":
		if others := g.options.Elsewhere; len(others) > 0 {
			p.Metadata = map[string]string{elsewhereKey: others[rand.N(len(others))]}
		}
		return &goodbye{closeRestart, p}
	case p.RetryAfterMillis != nil:
		return &goodbye{closeTryLater, p}
	case p.GetStatus() == http.StatusUnauthorized:
		return &goodbye{closeUnauthenticated, p}
	case p.GetStatus() >= http.StatusInternalServerError:
		return &goodbye{ws.StatusInternalServerError, p}
	}
	return &goodbye{ws.StatusPolicyViolation, p}
}

// elsewhereKey is that of the metadata that says where to come again.
const elsewhereKey = "elsewhere"

// silent returns the goodbye for a device that was not heard of in time.
func (g *Gateway) silent() *goodbye {
	bye := ownGoodbye(closeSilent, "SILENT", "the device has sent no whole frame in time")
	bye.problem.RetryAfterMillis = g.door.Problem(relay.ErrUnreachable).RetryAfterMillis
	return bye
}

// closeFrame repeats the reason, the time and the place for clients that show only the close frame.
func (b *goodbye) closeFrame() *frame {
	text := b.problem.GetTitle()
	if b.problem.GetRetryAfterMillis() > 0 {
		text += fmt.Sprint(" retry_after_millis=", b.problem.GetRetryAfterMillis())
	}
	if other := b.problem.GetMetadata()[elsewhereKey]; other != "" {
		text += " " + elsewhereKey + "=" + other
	}
	return controlFrame(ws.OpClose, ws.NewCloseFrameBody(b.code, text))
}
