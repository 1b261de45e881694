package importcmd

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/transfer"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/chats"
	"tidemark/internal/exchange/rows"
	"tidemark/internal/exchange/staging"
	"tidemark/internal/exchange/timetext"
)

// importFlags are those of tidemark import. check completes table and users.
type importFlags struct {
	run                        transfer.Import
	historyRun                 transfer.History
	history, keepTimes, dryRun bool
	from, prefix               string
	zone, order                string
	update, prune, anew        bool
	userMap, filePrefix        string
	users                      staging.Users
	pairs, roles               []string
	table                      rows.Options
	// These say that a flag decides, and not the files. --update and --anew give the times too.
	historyGiven, timesGiven, inFlightGiven bool
	// pipes has the inputs that were opened already.
	pipes map[string]io.Reader
}

func (f *importFlags) define(flags *pflag.FlagSet) {
	flags.StringVar(&f.from, "from", "jsonl",
		"`format` of the files: jsonl, csv (also TSV), slack, telegram or mattermost")
	flags.BoolVar(&f.keepTimes, "keep-times", false,
		"keep the dates, and sort each timeline; the default for messages with times, which =false appends")
	flags.BoolVar(&f.history, "history", false, "keep the SeqIds and server times; the default for an export")
	flags.BoolVar(&f.dryRun, "dry-run", false, "report every bad line, without contacting the cluster")
	flags.StringVar(&f.prefix, "prefix", "",
		"`text` to put before the id of each timeline; conv/ for slack, telegram and mattermost")
	flags.StringSliceVar(&f.pairs, "map", nil, "`FIELD=COLUMN` pairs for csv and jsonl; the fields are timeline, "+
		"message_id, sender, type, body, time, client_time, attributes.KEY, thread, deleted, title, "+
		"participant and role")
	flags.StringArrayVar(&f.roles, "role-map", nil,
		"`VALUE=ROLE` for a table of members, such as guest=reader; repeat it for more")
	flags.StringVar(&f.users.Prefix, "user-prefix", "",
		"`text` to put before each sender, participant and mentioned user, such as user:")
	flags.StringVar(&f.userMap, "user-map", "", "`file` with lines OLD,NEW that rename the users of the source")
	flags.StringVar(&f.filePrefix, "file-prefix", "",
		"`text` to put before the path of each attachment of telegram and mattermost")
	flags.BoolVar(&f.update, "update", false, "apply the source's edits and recorded deletions, and take late messages")
	flags.BoolVar(&f.prune, "prune", false,
		"with --update, also remove the imported messages and participants that the files lack")
	flags.BoolVar(&f.anew, "anew", false, "replace the imported history of timelines that have no live messages")
	flags.StringSliceVar(&f.table.Columns, "columns", nil, "`names` of the columns of a CSV file without a header")
	flags.StringVar(&f.table.Quoting, "quoting", "",
		"`style` of a CSV file that leaves it open: csv, text (backslashes), mysql (both) or none")
	flags.StringVar(&f.zone, "time-zone", "", "`zone` of times that name none, such as UTC, Europe/Berlin or +02:00")
	flags.StringVar(&f.order, "date-order", "", "`order` of dates such as 05/03/2024: dmy or mdy")
	flags.BoolVar(&f.run.SkipInvalid, "skip-invalid", false, "report lines that are invalid or rejected, and continue")
	flags.BoolVar(&f.run.Overrule, "overrule", false,
		"also import the timelines, messages and participants that were removed in the cluster")
	flags.IntVar(&f.run.InFlight, "in-flight", transfer.DefaultInFlight,
		"maximum number of messages that are sent but not acknowledged, 1 to 65536")
}

// staged reports whether the import reads all files before it sends anything.
func (f *importFlags) staged() bool {
	return f.from != "jsonl" || f.keepTimes || f.dryRun || len(f.pairs) > 0 || f.renames()
}

// renames reports whether timelines or users get other names, and thereby other digests.
func (f *importFlags) renames() bool {
	return f.prefix != "" || f.users.Prefix != "" || f.userMap != ""
}

func (f *importFlags) fromChat() bool { return f.from != "jsonl" && f.from != "csv" }

func (f *importFlags) check(flags *pflag.FlagSet, names []string) error {
	if f.run.InFlight < 1 || f.run.InFlight > maxInFlight {
		return exit.Usagef("--in-flight must be 1 to %d; it is %d", maxInFlight, f.run.InFlight)
	}
	if f.from = strings.ToLower(f.from); f.from == "tsv" {
		f.from = "csv"
	}
	if !slices.Contains([]string{"jsonl", "csv", "slack", "telegram", "mattermost"}, f.from) {
		return exit.Usagef("--from must be jsonl, csv, slack, telegram or mattermost; it is %q", f.from)
	}
	if i := slices.Index(names, exchange.Stdin); i >= 0 && slices.Contains(names[i+1:], exchange.Stdin) {
		return exit.Usagef(`"-" is standard input, which can be read only once`)
	}
	f.historyGiven, f.inFlightGiven = flags.Changed("history"), flags.Changed("in-flight")
	f.timesGiven = flags.Changed("keep-times")
	if (f.update || f.anew) && !f.timesGiven {
		f.keepTimes, f.timesGiven = true, true
	}
	for _, rule := range []struct {
		holds   bool
		what    string
		without []string
	}{
		{f.history, "--history", []string{
			"in-flight", "keep-times", "prefix", "map", "user-prefix", "user-map", "update", "anew",
		}},
		{f.anew, "--anew", []string{"update"}},
		{f.prune, "--prune", []string{"skip-invalid"}},
		{f.from != "telegram" && f.from != "mattermost", "--from " + f.from, []string{"file-prefix"}},
		{f.from != "csv" && len(f.pairs) == 0, "a file that is no table", []string{"role-map"}},
		{f.from != "jsonl", "--from " + f.from, []string{"in-flight", "history"}},
		{f.from != "csv", "--from " + f.from, []string{"columns", "quoting"}},
		{f.fromChat(), "--from " + f.from, []string{"map", "date-order"}},
		{f.fromChat() && f.from != "telegram", "--from " + f.from, []string{"time-zone"}},
		{f.staged() && !f.dryRun, "an import that sorts its lines", []string{"in-flight"}},
	} {
		if i := slices.IndexFunc(rule.without, flags.Changed); rule.holds && i >= 0 {
			return exit.Usagef("%s goes without --%s", rule.what, rule.without[i])
		}
	}
	if f.fromChat() && !flags.Changed("prefix") {
		f.prefix = "conv/"
	}
	if f.prune && !f.update {
		return exit.Usagef("--prune needs --update")
	}
	if (f.update || f.anew) && !f.keepTimes {
		return exit.Usagef("--update and --anew go without --keep-times=false")
	}
	if err := f.completeTable(); err != nil {
		return err
	}
	return f.completeUsers()
}

func (f *importFlags) completeUsers() error {
	if err := tidemark.Principal(f.users.Prefix + "ann").ValidateUser("a user"); err != nil {
		return exit.Usagef("--user-prefix is %q: %v", f.users.Prefix, err)
	}
	if f.userMap == "" {
		return nil
	}
	file, err := os.Open(f.userMap)
	if err != nil {
		return fmt.Errorf("--user-map: %w", err)
	}
	defer file.Close()
	return staging.InFile("--user-map "+f.userMap, rows.ReadUsers(&f.users, file))
}

// move returns the settings of a staged import.
func (f *importFlags) move() transfer.Move {
	move := transfer.Move{
		KeepTimes: f.keepTimes, Overrule: f.run.Overrule, Update: f.update, Prune: f.prune, Anew: f.anew,
	}
	if f.from == "mattermost" {
		move.DirectPrefix = f.prefix + chats.DirectMark
	}
	return move
}

func (f *importFlags) completeTable() (err error) {
	if f.table.Map, err = rows.ParseMap(f.pairs); err != nil {
		return exit.Usagef("--map: %v", err)
	}
	if f.table.Roles, err = rows.ParseRoles(f.roles); err != nil {
		return exit.Usagef("--role-map: %v", err)
	}
	if _, ok := rows.Quotings[f.table.Quoting]; !ok && f.table.Quoting != "" {
		return exit.Usagef("--quoting must be csv, text, mysql or none; it is %q", f.table.Quoting)
	}
	if f.zone != "" {
		if f.table.Times.Zone, err = timetext.ParseZone(f.zone); err != nil {
			return exit.Usagef("--time-zone is %q: %v", f.zone, err)
		}
	}
	f.table.Times.Order = timetext.Order(strings.ToLower(f.order))
	if !slices.Contains([]timetext.Order{"", timetext.DayFirst, timetext.MonthFirst}, f.table.Times.Order) {
		return exit.Usagef("--date-order must be dmy or mdy; it is %q", f.order)
	}
	f.table.NeedsTime = f.keepTimes
	f.table.OneTimeline = f.prefix != "" && !strings.HasSuffix(f.prefix, "/")
	return nil
}

// read adds one file to the stage.
func (f *importFlags) read(stage *staging.Stage, in *staging.Input) error {
	switch {
	case f.from == "csv":
		return rows.ReadCSV(stage, in, &f.table)
	case f.from == "slack":
		return chats.ReadSlack(stage, in)
	case f.from == "telegram":
		return chats.ReadTelegram(stage, in, f.table.Times)
	case f.from == "mattermost":
		return chats.ReadMattermost(stage, in)
	case len(f.pairs) > 0:
		return rows.ReadObjects(stage, in, &f.table)
	}
	return stage.ReadRecords(in, f.table.Times)
}

// sizeOf returns the size of the files together, or 0 if it is unknown. It fails if one does not exist.
func sizeOf(names []string) (size int64, err error) {
	known := true
	for _, name := range names {
		if name == exchange.Stdin {
			known = false
			continue
		}
		info, err := os.Stat(name)
		if err != nil {
			return 0, err
		}
		known = known && info.Mode().IsRegular()
		size += info.Size()
	}
	if !known {
		return 0, nil
	}
	return size, nil
}
