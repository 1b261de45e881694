package timetext

import (
	"errors"
	"slices"
	"strings"
	"time"
)

var errOrder = errors.New("the date is ambiguous; give --date-order dmy or mdy")

// date returns the midnight in UTC that begins a date such as 2024-03-05, 05/03/2024 or "Tue, 5 Mar 2024".
func (p Parser) date(text string) (time.Time, error) {
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("-/., ", r) })
	if len(words) == 4 && named(words[0], 7, func(i int) string { return time.Weekday(i - 1).String() }) > 0 {
		words = words[1:]
	}
	if len(words) != 3 {
		return time.Time{}, errForm
	}
	var numbers []string
	month := 0
	for _, word := range words {
		if len(word) <= 4 && len(word) != 3 && strings.Trim(word, "0123456789") == "" {
			numbers = append(numbers, word)
		} else {
			month = named(word, 12, func(i int) string { return time.Month(i).String() })
		}
	}
	switch {
	case len(numbers) == 3 && len(numbers[0]) == 4:
		return dateOf(numbers[0], atoi(numbers[1]), atoi(numbers[2]))
	case len(numbers) == 3:
		return p.yearLast(atoi(numbers[0]), atoi(numbers[1]), numbers[2])
	case len(numbers) != 2 || month == 0:
		return time.Time{}, errForm
	case len(numbers[0]) == 4:
		slices.Reverse(numbers)
	}
	return dateOf(numbers[1], month, atoi(numbers[0]))
}

// named returns which of the names 1 to n the word is or abbreviates, or 0.
func named(word string, n int, name func(int) string) int {
	for i := 1; i <= n && len(word) >= 3; i++ {
		if strings.HasPrefix(strings.ToLower(name(i)), strings.ToLower(word)) {
			return i
		}
	}
	return 0
}

func (p Parser) yearLast(first, second int, year string) (time.Time, error) {
	switch {
	case p.Order == DayFirst:
		return dateOf(year, second, first)
	case p.Order == MonthFirst:
		return dateOf(year, first, second)
	case len(year) < 4 || first != second && max(first, second) <= 12:
		return time.Time{}, errOrder
	}
	return dateOf(year, min(first, second), max(first, second))
}

func dateOf(digits string, month, day int) (time.Time, error) {
	year := atoi(digits)
	switch {
	case len(digits) == 1:
		return time.Time{}, errForm
	case len(digits) == 2 && year < 69: // as POSIX has it
		year += 2000
	case len(digits) == 2:
		year += 1900
	}
	date := time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	if int(date.Month()) != month || date.Day() != day {
		return time.Time{}, errors.New("there is no such day")
	}
	return date, nil
}
