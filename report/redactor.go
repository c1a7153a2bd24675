package report

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/secret"
)

// A Redactor takes secrets, and with the strict redaction names, out of a
// report and of text that goes with it. The same name gives way to the same
// pseudonym everywhere.
type Redactor struct {
	secrets bool
	names   *pseudonyms // nil unless strict
}

// Redactor returns the Redactor for d.
func (d *Document) Redactor(r Redaction) *Redactor {
	out := &Redactor{secrets: r != RedactNone}
	if r == RedactStrict {
		out.names = newPseudonyms(d)
	}
	return out
}

// Text returns s as it may be passed on, in valid UTF-8.
func (r *Redactor) Text(s string) string {
	s = validText(s)
	if r.secrets {
		s = secret.Redact(s)
	}
	if r.names != nil {
		s = r.names.replace(s)
	}
	return s
}

// Redacted returns a copy of d as it may be passed on.
func (d *Document) Redacted(r Redaction) *Document { return d.Redactor(r).Document(d) }

// Document returns a copy of d as it may be passed on.
func (r *Redactor) Document(d *Document) *Document {
	if !r.secrets {
		return d
	}
	return mapper{text: r.Text, own: true}.value(reflect.ValueOf(d)).Interface().(*Document)
}

// Value returns a deep copy of what goes with a report, as it may be passed on.
func (r *Redactor) Value(v any) any {
	return mapper{text: r.Text, own: true, nils: true}.value(reflect.ValueOf(v)).Interface()
}

// Key returns what stands for which name, a line each, after everything was
// redacted. It gives the names back and stays with those whose names they are.
// It is "" if no name was replaced.
func (r *Redactor) Key() string {
	if r.names == nil {
		return ""
	}
	var lines []string
	for name, pseudonym := range r.names.words {
		lines = append(lines, fmt.Sprintf("%s\t%s\n", pseudonym, name))
	}
	for address, pseudonym := range r.names.addresses {
		lines = append(lines, fmt.Sprintf("%s\t%s\n", pseudonym, address))
	}
	slices.SortFunc(lines, natural)
	return strings.Join(lines, "")
}
