package measure

import (
	"errors"
	"fmt"
	"io"

	"tidemark"
	"tidemark/internal/exchange"
)

// ReadChat returns all messages of an export, for a load with real texts.
func ReadChat(file string) (drafts []tidemark.Draft, err error) {
	export, err := exchange.Open(file)
	if err != nil {
		return nil, err
	}
	defer export.Close()
	for {
		draft, _, err := export.Next()
		switch {
		case errors.Is(err, io.EOF):
			return drafts, nil
		case err != nil:
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		drafts = append(drafts, draft)
	}
}
