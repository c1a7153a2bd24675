package tables

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/objectdef"
)

// A Selection chooses tables by patterns such as "shop.*". Without patterns it has all tables
// outside of the server's own databases; only a pattern that names one of those selects from it.
type Selection struct {
	patterns []*pattern
}

type pattern struct {
	text       string
	expression *regexp.Regexp
	anyCase    *regexp.Regexp
	hasMatched bool
}

// NewSelection takes patterns for DATABASE.TABLE or TABLE, in which "*" stands for any text and "?" for one character.
// Names may be in backticks, and one pattern may list several, separated by commas.
func NewSelection(patterns []string) *Selection {
	s := &Selection{}
	wildcards := strings.NewReplacer(`\*`, `.*`, `\?`, `.`, `\\`, `\\`)
	for _, list := range patterns {
		for _, item := range listItem.FindAllString(list, -1) {
			text := quotedName.ReplaceAllStringFunc(strings.TrimSpace(item), func(name string) string { return strings.ReplaceAll(name[1:len(name)-1], "``", "`") })
			expression := "(?s)^" + wildcards.Replace(regexp.QuoteMeta(strings.ToValidUTF8(text, "?"))) + "$"
			s.patterns = append(s.patterns, &pattern{text: text, expression: regexp.MustCompile(expression), anyCase: regexp.MustCompile("(?i)" + expression)})
		}
	}
	return s
}

var (
	quotedName = regexp.MustCompile("`(?:[^`]|``)*`")
	listItem   = regexp.MustCompile("(?:" + quotedName.String() + "|[^,])+|^,*$")
)

// Pattern quotes a text, if NewSelection would otherwise split or change it.
func Pattern(text string) string {
	if !strings.ContainsAny(text, "`,") && text == strings.TrimSpace(text) {
		return text
	}
	return "`" + strings.ReplaceAll(text, "`", "``") + "`"
}

// Patterns returns each pattern by itself.
func (s *Selection) Patterns() (texts []string) {
	for _, p := range s.patterns {
		texts = append(texts, Pattern(p.text))
	}
	return texts
}

// IsSystemDatabase reports whether a database is the server's own.
func IsSystemDatabase(name string) bool {
	return slices.Contains([]string{"mysql", "sys", "performance_schema"}, name)
}

// hasObject selects a trigger with its table.
func (s *Selection) hasObject(o *objectdef.Object) bool {
	if o.Database == "" {
		return len(s.patterns) == 0 || slices.ContainsFunc(s.patterns, func(p *pattern) bool { return strings.HasSuffix(p.text, "*") })
	}
	return s.Has(o.Database, cmp.Or(o.Table, o.Name))
}

// IsAll reports whether the selection has no patterns.
func (s *Selection) IsAll() bool { return len(s.patterns) == 0 }

// Has reports whether a table is selected.
func (s *Selection) Has(database, table string) bool {
	isSystem := IsSystemDatabase(database)
	isSelected := len(s.patterns) == 0 && !isSystem
	for _, p := range s.patterns {
		if isSystem && !strings.HasPrefix(p.text, database+".") {
			continue
		}
		if p.expression.MatchString(database+"."+table) || p.expression.MatchString(table) {
			p.hasMatched, isSelected = true, true
		}
	}
	return isSelected
}

// HasDatabase reports whether a database is selected as a whole, as by "shop.*".
func (s *Selection) HasDatabase(name string) bool { return s.Has(name, "") }

// MayHave reports whether a pattern may select the table that a statement names, or a table of its database.
func (s *Selection) MayHave(name ddl.Name) (isSelected bool) {
	for _, p := range s.patterns {
		database, _, isQualified := strings.Cut(strings.ToLower(p.text), ".")
		if name.Object == "" {
			isSelected = isSelected || !isQualified || database == name.Database || strings.ContainsAny(database, "*?")
		} else if p.anyCase.MatchString(name.String()) || p.anyCase.MatchString(name.Object) {
			p.hasMatched = true
			isSelected = true
		}
	}
	return isSelected
}

// NamesDatabase reports whether a pattern has a database, and that matches one in lower case.
func (s *Selection) NamesDatabase(name string) bool {
	for _, p := range s.patterns {
		database, _, isQualified := strings.Cut(strings.ToLower(p.text), ".")
		if matches, _ := path.Match(database, name); isQualified && (matches || database == name) { // a malformed pattern is only a name
			return true
		}
	}
	return false
}

// HasFile reports whether a tablespace, by its path in any directory, is that of a selected table.
func (s *Selection) HasFile(name string) bool {
	return s.Has(frm.TableOfFile(path.Join(path.Base(path.Dir(name)), path.Base(name))))
}

// Filter returns the selected entries.
func (s *Selection) Filter(entries []*Entry) []*Entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e *Entry) bool { return !s.Has(e.Database, e.Table) })
}

// Reset forgets what the patterns have matched.
func (s *Selection) Reset() {
	for _, p := range s.patterns {
		p.hasMatched = false
	}
}

// Unmatched returns an error for the first pattern that has selected nothing so far.
func (s *Selection) Unmatched() error {
	for _, p := range s.patterns {
		if !p.hasMatched {
			return fmt.Errorf("--table %s matches no table", p.text)
		}
	}
	return nil
}
