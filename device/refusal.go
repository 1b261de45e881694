package device

import (
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
)

// Explanation words a failure for the user.
type Explanation struct {
	// Cause is one of the words of docs/reference/device.md, for apps that have their own texts.
	Cause string
	// Text is an English sentence without codes or addresses. For REFUSED it is the backend's.
	Text string
	// Retry says that trying again may help.
	Retry bool
}

var (
	refusalGone = Explanation{"gone", "The message or the conversation no longer exists.", false}
	refusals    = map[string]Explanation{
		"PERMISSION_DENIED": {"not-allowed", "You are not allowed to do this here.", false},
		"REFUSED":           {"refused", "This was not accepted.", true},
		"INVALID_ARGUMENT":  {"invalid", "This is too large, or not allowed in this form.", false},
		"GAVE_UP":           {"unreachable", "The server could not be reached.", true},
		"REDACTED":          refusalGone, "MESSAGE_NOT_FOUND": refusalGone, "TIMELINE_NOT_FOUND": refusalGone,
		outbox.Conflict: {"conflict", "The message was changed meanwhile.", true},
		outbox.Diverged: {"lost", "The server has lost the message that this refers to.", false},
		outbox.Inherited: {
			"inherited", "This device was restored from a backup, in which this was not yet sent.", true,
		},
		record.Outdated: {"outdated", "A newer change has overtaken this.", true},
		outbox.ParticipantsChanged: {
			"participants-changed", "The server was restored, and the members may have changed.", true,
		},
	}
)

// RefusalOf explains the Reason and the Detail of a failed operation, or the Reason of the event Refused. The timeline
// tells why a permission is missing, and may be zero. No text reveals that another user has blocked this one.
func RefusalOf(reason, detail string, t Timeline) Explanation {
	r, known := refusals[reason]
	switch denied := reason == "PERMISSION_DENIED"; {
	case !known:
		return Explanation{"other", "Something went wrong.", true}
	case denied && t.Left:
		return Explanation{"left", "You are no longer in this conversation.", false}
	case denied && t.Role == "reader":
		return Explanation{"read-only", "You can only read this conversation.", false}
	case denied && t.Direct:
		r.Text = "This cannot be delivered."
	case reason == "REFUSED" && detail != "":
		r.Text = detail
	}
	return r
}
