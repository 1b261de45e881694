package cli

import (
	"math/big"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli/kit"
)

// This file lets every flag take the usual spellings of its type. It wraps the values of the finished command
// tree, so a command declares its flags with pflag's own types, and the environment and the file get the same rules.

// spelledValue translates a text into the spelling that pflag parses.
type spelledValue struct {
	pflag.Value
	// translate returns a text that it does not know unchanged. The wrapped value then judges it.
	translate func(string) string
	// given is the last text, as the user wrote it.
	given string
}

// Set implements pflag.Value.
func (v *spelledValue) Set(text string) error {
	v.given = strings.TrimSpace(text)
	return v.Value.Set(v.translate(v.given))
}

// Given returns the last text, as the user wrote it.
func (v *spelledValue) Given() string { return v.given }

// wrapValues covers the flags of cmd and of all its sub-commands.
func wrapValues(cmd *cobra.Command) {
	cmd.Flags().VisitAll(wrapValue)
	cmd.PersistentFlags().VisitAll(wrapValue)
	for _, child := range cmd.Commands() {
		wrapValues(child)
	}
}

func wrapValue(flag *pflag.Flag) {
	if _, wrapped := flag.Value.(*spelledValue); wrapped {
		return
	}
	value := &spelledValue{Value: flag.Value}
	switch kind := flag.Value.Type(); {
	case kind == "bool":
		value.translate = kit.PlainBool
	case kind == "duration":
		value.translate = plainDuration
		if flag.DefValue == "0s" {
			flag.DefValue = "0" // The help leaves out a zero default, but knows "0s" only for pflag's own type.
		}
	case kind == "size":
		value.translate = strings.TrimSpace
	case countsBytes(flag):
		value.translate = plainBytes
	case isInteger(flag):
		value.translate = plainInteger
	default:
		return
	}
	flag.Value = value
}

var integerType = regexp.MustCompile(`^u?int\d*$`)

func isInteger(flag *pflag.Flag) bool { return integerType.MatchString(flag.Value.Type()) }

// countsBytes reports whether an integer flag is a size.
func countsBytes(flag *pflag.Flag) bool {
	return isInteger(flag) && (strings.HasSuffix(flag.Name, "-bytes") || flag.Name == "payload")
}

var (
	longUnit    = regexp.MustCompile(`[0-9]*\.?[0-9]+[dwy]`)
	hoursOfUnit = map[byte]int64{'d': 24, 'w': 7 * 24, 'y': 365 * 24}
)

// plainDuration turns days, weeks and years into hours, also within a text such as 1d12h.
func plainDuration(text string) string {
	return longUnit.ReplaceAllStringFunc(text, func(part string) string {
		last := len(part) - 1
		number, ok := new(big.Rat).SetString(part[:last])
		if !ok {
			return part
		}
		return number.Mul(number, big.NewRat(hoursOfUnit[part[last]], 1)).FloatString(15) + "h"
	})
}

var leadingZeros = regexp.MustCompile(`^([+-]?)0+([0-9]+)$`)

// plainInteger removes leading zeros, with which pflag would read the number as octal.
func plainInteger(text string) string { return leadingZeros.ReplaceAllString(text, "$1$2") }

func plainBytes(text string) string {
	text = plainInteger(text)
	var size kit.ByteSize
	if _, err := strconv.ParseUint(text, 0, 64); err == nil || size.Set(text) != nil {
		return text
	}
	return strconv.FormatUint(uint64(size), 10)
}
