package runcmd

import (
	"strings"

	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
)

// registerArchive adds the flags that say where old messages go.
func registerArchive(flags *pflag.FlagSet, o *server.Archive) {
	flags.StringVar(&o.Location, "archive", "",
		"`location` for old messages: s3://BUCKET/PREFIX, or file:///PATH if all nodes see the same directory there")
	flags.DurationVar(&o.Grace, "archive-grace", o.Grace,
		"how long the archive keeps an object that only backups need, at least 1s; "+
			"unless it is given, it grows to the longest --keep-for of the backups")
	o.GraceGiven = &flags.Lookup("archive-grace").Changed
	flags.Var((*kit.ByteSize)(&o.Cache), "archive-cache", "memory for archived messages that were read; 0 for no cache")
	// The help is the same on every machine.
	flags.Lookup("archive-cache").DefValue = "64MiB, at most 1/64 of the memory"
	kit.S3Flags(flags, &o.S3)
}

// checkS3Flags refuses those that would have no effect. The environment and the file may have them for backups, so
// there they only get a warning.
func checkS3Flags(a *kit.App, flags *pflag.FlagSet, location string) (err error) {
	if strings.HasPrefix(location, "s3://") {
		return nil
	}
	flags.Visit(func(flag *pflag.Flag) {
		switch {
		case !strings.HasPrefix(flag.Name, "s3-") || err != nil:
		case a.OnCommandLine(flag.Name):
			err = exit.Usagef("--%s needs --archive s3://BUCKET/PREFIX", flag.Name)
		default:
			a.Warnf("%s has no effect on this node without --archive s3://BUCKET/PREFIX", a.SourceOf(flag.Name))
		}
	})
	return err
}
