package report

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/secret"
	"github.com/lastwrite/lastwrite/report/pseudonym"
)

// A Redactor takes secrets out of evidence or of a report. With the strict redaction, it also gives a pseudonym to every token
// that is not a word of the servers or of this program. The same token gets the same pseudonym everywhere.
type Redactor struct {
	secrets    bool
	pseudonyms *pseudonym.Table // nil unless strict
	names      []analyze.Name   // likewise
}

// Redactor returns the Redactor for d, with its PrivateKey.
func (d *Document) Redactor(r Redaction) *Redactor {
	if r != RedactStrict {
		return d.KeyedRedactor(r, nil)
	}
	return d.KeyedRedactor(r, d.PrivateKey())
}

// PrivateKey returns a key for pseudonyms that depends on all of d, so that nobody can test a guess of one name.
func (d *Document) PrivateKey() []byte {
	key := sha256.New()
	_ = json.NewEncoder(key).Encode(d.Clusters) // they are JSON, and a hash takes it
	if len(d.Clusters) == 0 {
		_ = json.NewEncoder(key).Encode([]any{d.Backups, d.Inputs, d.Notes}) // likewise
	}
	return key.Sum(nil)
}

// KeyedRedactor returns a Redactor for d whose pseudonyms are those of all others with the same key.
func (d *Document) KeyedRedactor(r Redaction, key []byte) *Redactor {
	out := &Redactor{secrets: r != RedactNone}
	if r == RedactStrict {
		out.names = d.SiteNames()
		out.pseudonyms = newPseudonyms(out.names, key)
		for _, in := range d.Inputs {
			out.pseudonyms.AddPath(in.Path)
		}
		for i := 0; d.Backups != nil && i < len(d.Backups.Entries); i++ {
			out.pseudonyms.AddPath(d.Backups.Entries[i].Path)
		}
	}
	return out
}

// Text returns s as it may be passed on, in valid UTF-8.
func (r *Redactor) Text(s string) string {
	if r.secrets {
		s = secret.Redact(s)
	}
	if r.pseudonyms != nil {
		s = r.pseudonyms.Text(s)
	}
	return validText(s)
}

// withoutNames is Text for a command or a step. That quotes no evidence, and what looks like a secret in it is its syntax: "imagePullSecrets":[].
func (r *Redactor) withoutNames(s string) string {
	if r.pseudonyms != nil {
		s = r.pseudonyms.Prose(s)
	}
	return validText(s)
}

// Redacted returns a copy of d as it may be passed on.
func (d *Document) Redacted(r Redaction) *Document { return d.Redactor(r).Document(d) }

// Document returns a copy of d as it may be passed on.
func (r *Redactor) Document(d *Document) *Document {
	out := d
	if r.secrets {
		out = r.Output(d.withoutRowValues()).(*Document)
	}
	if r.pseudonyms != nil || d.HasPseudonyms {
		out = out.withoutCommands(d)
	}
	return out
}

// Output is Value for a result of this program, whose sentences may have names in them.
func (r *Redactor) Output(v any) any {
	if !r.secrets {
		return v
	}
	text := func(s string) string { return r.withoutNames(secret.Redact(s)) }
	return mapper{text: text, own: r.withoutNames, redacts: true}.value(reflect.ValueOf(v)).Interface()
}

// ReservedNames returns the words of the site's names that the analysis may look for, sorted. Their pseudonyms can change an answer.
func (r *Redactor) ReservedNames() []string {
	if r.pseudonyms == nil {
		return nil
	}
	return r.pseudonyms.ReservedNames()
}

// Keep exempts some of ReservedNames from a strict redaction, before its first use.
func (r *Redactor) Keep(words []string) {
	if r.pseudonyms != nil {
		r.pseudonyms.Keep(words)
	}
}

// withoutRowValues returns a shallow copy of d that counts lost objects, and does not name them.
func (d *Document) withoutRowValues() *Document {
	out := *d
	out.Clusters = slices.Clone(d.Clusters)
	for i := range out.Clusters {
		c := &out.Clusters[i]
		c.Usage = c.Usage.WithoutNames()
		c.ObjectLosses = slices.Clone(c.ObjectLosses)
		for k := range c.ObjectLosses {
			c.ObjectLosses[k].Names = nil
		}
	}
	return &out
}

// Trust keeps the words of d from now on. d must have been made from nothing but the results of r.
func (r *Redactor) Trust(d *Document) {
	if r.pseudonyms == nil {
		return
	}
	var texts []string
	collect := func(s string) string {
		texts = append(texts, s)
		return s
	}
	mapper{text: collect, redacts: true}.value(reflect.ValueOf(d))
	r.pseudonyms.AddOwnWords(texts)
}

// Value returns a deep copy of evidence as it may be passed on. Every string is redacted, unless its field has the tag redact:"keep".
// With pseudonyms, a field with the tag redact:"digest" is hashed again with their key.
func (r *Redactor) Value(v any) any {
	m := mapper{text: r.Text, redacts: true, nils: true}
	if r.pseudonyms != nil {
		m.table, m.digest = r.pseudonyms.TableOf, r.pseudonyms.Digest
	}
	return m.value(reflect.ValueOf(v)).Interface()
}

// KeyID is the same for Redactors whose pseudonyms agree. It is "" unless the redaction is strict.
func (r *Redactor) KeyID() string {
	if r.pseudonyms == nil {
		return ""
	}
	return r.pseudonyms.KeyID()
}

// Replaced returns the words and addresses that have got a pseudonym so far, sorted.
func (r *Redactor) Replaced() []string {
	if r.pseudonyms == nil {
		return nil
	}
	return slices.Sorted(maps.Values(r.pseudonyms.Names()))
}

// Key returns what stands for which name, a line each, after everything was
// redacted. It gives the names back and stays with those whose names they are.
// It is "" if no name was replaced.
func (r *Redactor) Key() string {
	if r.pseudonyms == nil {
		return ""
	}
	var lines []string
	for _, name := range r.names { // a name can have several tokens
		if hidden := r.Text(name.Text); hidden != name.Text {
			lines = append(lines, fmt.Sprintf("%s\t%s\n", hidden, validText(name.Text)))
		}
	}
	for hidden, name := range r.pseudonyms.Names() {
		lines = append(lines, fmt.Sprintf("%s\t%s\n", hidden, validText(name)))
	}
	slices.Sort(lines)
	return strings.Join(slices.Compact(lines), "")
}
