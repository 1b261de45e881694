package datacmd

import (
	"fmt"
	"unicode/utf8"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func messageRows(t *kit.Table, messages []client.Message) {
	t.Row("SEQ", "SERVER TIME", "SENDER", "TYPE", "MESSAGE ID", "PAYLOAD")
	for i := range messages {
		messageRow(t, &messages[i])
	}
}

func messageRow(t *kit.Table, m *client.Message) {
	t.Row(m.SeqID, m.ServerTime, m.Sender, m.Type, m.ID, ContentText(m))
}

// bodyText returns the payload or why there is none. For a revision entry it also says what the
// entry revises.
func bodyText(m *client.Message) string {
	switch r := m.Revises; {
	case m.Source != nil && m.Source.Gone:
		return "(gone)"
	case m.Withheld != nil, m.Revision != nil && m.Revision.Expired:
		return "(expired)"
	case m.Revision != nil && m.Revision.Redacted:
		return "(redacted)"
	case r == nil:
		return payloadText(m.Payload)
	case r.Lost:
		return "(lost)"
	case r.Compacted:
		return "(an edit that has a newer one)"
	case r.Gone:
		return fmt.Sprintf("(edited %d, which is gone)", r.SeqID)
	case r.Superseded:
		return fmt.Sprintf("(edited %d, which has a newer revision)", r.SeqID)
	case r.Expired:
		return fmt.Sprintf("(%d has expired)", r.SeqID)
	case r.Redacted:
		return fmt.Sprintf("(redacts %d)", r.SeqID)
	default:
		return fmt.Sprintf("(edits %d) %s", r.SeqID, payloadText(m.Payload))
	}
}

// payloadText returns the payload if it is text, and its size otherwise.
func payloadText(payload []byte) string {
	if !utf8.Valid(payload) {
		return fmt.Sprintf("(%d bytes)", len(payload))
	}
	return string(payload)
}

// messagePrinter prints any number of messages without keeping them in memory.
type messagePrinter struct {
	app   *kit.App
	table *kit.Table
	count int
}

// tableRows is how many rows of a long table are aligned with each other.
const tableRows = 1000

func newMessagePrinter(a *kit.App) *messagePrinter { return &messagePrinter{app: a} }

func (p *messagePrinter) print(m *client.Message) error {
	p.count++
	if p.app.Global.Output == kit.OutputTable {
		if p.table == nil {
			p.table = kit.NewTable(p.app.Out)
			messageRows(p.table, nil)
		}
		messageRow(p.table, m)
		if p.count%tableRows == 0 {
			return p.table.Flush()
		}
		return nil
	}
	record, err := messageDocumentOf(m)
	if err != nil {
		return err
	}
	if p.app.Global.Output == kit.OutputJSON {
		separator := ",\n"
		if p.count == 1 {
			separator = "[\n"
		}
		if _, err := fmt.Fprint(p.app.Out, separator); err != nil {
			return err
		}
	}
	return p.app.PrintJSON(record)
}

func (p *messagePrinter) close() error {
	if p.table != nil {
		return p.table.Flush()
	}
	if p.app.Global.Output != kit.OutputJSON {
		return nil
	}
	end := "]"
	if p.count == 0 {
		end = "[]"
	}
	_, err := fmt.Fprintln(p.app.Out, end)
	return err
}
