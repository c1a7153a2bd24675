package accepted

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// maxSize allows for a line for each of 50,000 tables.
const maxSize = 4 << 20

type argument string

const (
	kindArgument     argument = "KIND"
	nameArgument     argument = "NAME"
	timeArgument     argument = "TIME"
	intervalArgument argument = "INTERVAL"
)

var (
	// grammar is the format accepted/1. Later versions may only add verbs.
	grammar = map[Verb][]argument{
		Retired:    {nameArgument, timeArgument},
		Schedule:   {nameArgument, intervalArgument},
		Idle:       {nameArgument, timeArgument},
		Dropped:    {kindArgument, nameArgument, timeArgument},
		Purged:     {nameArgument, timeArgument},
		Shrunk:     {nameArgument, timeArgument},
		MayEmpty:   {nameArgument},
		LeftOut:    {nameArgument},
		Charset:    {nameArgument},
		Unusable:   {nameArgument, timeArgument},
		MissingLog: {nameArgument, timeArgument},
	}
	kinds = []string{"database", "table", "view", "sequence", "trigger", "routine", "event"}

	// fileName allows for editors that add or hide the suffix.
	fileName = regexp.MustCompile(`^(?i)lastwrite-accepted(\.txt){0,2}$`)
	word     = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[^\s\p{Z}]+`)
	lineEnd  = regexp.MustCompile(`\r\n?|\n`)
)

// IsFileName reports whether a base name is that of the file.
func IsFileName(name string) bool { return fileName.MatchString(name) }

// Read returns the facts of all lines that it understands, and an error about the first of the others. Those accept nothing.
func Read(file io.Reader) (all Facts, err error) {
	text, err := io.ReadAll(io.LimitReader(transform.NewReader(file, unicode.BOMOverride(unicode.UTF8.NewDecoder())), maxSize+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxSize {
		return nil, fmt.Errorf("it has more than %d MiB", maxSize>>20)
	}

	for i, line := range lineEnd.Split(string(text), -1) {
		words := word.FindAllString(line, -1)
		if at := slices.IndexFunc(words, isComment); at >= 0 {
			words = words[:at]
		}
		if len(words) == 0 {
			continue
		}

		if fact, flaw := parseFact(words); flaw == nil {
			all = append(all, fact)
		} else if err == nil {
			err = fmt.Errorf("line %d %w", i+1, flaw)
		}
	}
	return all, err
}

func isComment(word string) bool { return strings.HasPrefix(word, "#") }

// parseFact returns errors without the text of the line, which may be anything.
func parseFact(words []string) (Fact, error) {
	f := Fact{Verb: Verb(strings.ToLower(words[0]))}
	arguments, isKnown := grammar[f.Verb]
	if !isKnown {
		return f, errors.New("starts with none of the words " + join(slices.Sorted(maps.Keys(grammar)), ", "))
	}
	if len(words) != 1+len(arguments) {
		return f, fmt.Errorf("must have the form %s %s", f.Verb, join(arguments, " "))
	}

	for i, a := range arguments {
		if err := f.set(a, words[1+i]); err != nil {
			return f, err
		}
	}
	return f, nil
}

func join[T ~string](words []T, separator string) string {
	return strings.Join(lists.Map(words, func(word T) string { return string(word) }), separator)
}

func (f *Fact) set(a argument, text string) (err error) {
	switch a {
	case kindArgument:
		if f.Kind = strings.ToLower(text); !slices.Contains(kinds, f.Kind) {
			return errors.New("needs one of these as its second word: " + join(kinds, ", "))
		}
	case nameArgument:
		if strings.ContainsAny(text[:1], "'`") || strings.HasPrefix(text, "“") || strings.Contains(text, "\x00") {
			return errors.New(`needs a name without quotes, or between two plain "`)
		}
		if f.Name, f.isPattern = text, text[0] != '"'; f.isPattern {
			return nil
		}
		if f.Name, err = strconv.Unquote(text); err != nil {
			return errors.New("has a name whose quotes or escapes are incomplete")
		}
	case timeArgument:
		if f.Time, err = time.Parse(TimeLayout, text); err != nil {
			return errors.New("needs a time such as 2026-03-14T02:00, as verify prints it")
		}
	case intervalArgument:
		if f.Interval = ParseInterval(text); f.Interval == 0 {
			return errors.New("needs an interval such as 12h or 7d")
		}
	}
	return nil
}

// ParseInterval reads a duration such as 90m, 26h or 8d. It returns 0 for any other text.
func ParseInterval(text string) time.Duration {
	if number, isDays := strings.CutSuffix(text, "d"); isDays {
		days, err := strconv.ParseUint(number, 10, 16)
		if err != nil {
			return 0
		}
		return time.Duration(days) * 24 * time.Hour
	}

	interval, _ := time.ParseDuration(text) // 0 after an error
	return max(interval, 0)
}
