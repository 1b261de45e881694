package kit

import (
	"log/slog"

	"tidemark/cmd/tidemark/internal/exit"
)

// Logger returns a logger to standard error with the level and format of the flags.
func (a *App) Logger() (*slog.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(a.Global.LogLevel)); err != nil {
		return nil, exit.Usagef("--log-level must be debug, info, warn or error; it is %q", a.Global.LogLevel)
	}
	options := &slog.HandlerOptions{Level: level}
	switch a.Global.LogFormat {
	case "text":
		return slog.New(slog.NewTextHandler(a.Err, options)), nil
	case "json":
		return slog.New(slog.NewJSONHandler(a.Err, options)), nil
	}
	return nil, exit.Usagef("--log-format must be text or json; it is %q", a.Global.LogFormat)
}
