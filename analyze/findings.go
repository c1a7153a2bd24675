package analyze

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/parse"
)

// Findings collect what the rules of a family say.
type Findings struct{ Found []Finding }

// Add adds a finding about a node, "" for the cluster, with the severity that its
// page has.
func (f *Findings) Add(id, node string, evidence []Evidence, format string, args ...any) {
	page, _ := catalog.Get(id)
	f.Found = append(f.Found, Finding{ID: id, Node: node, Severity: Severity(page.Severity), Detail: fmt.Sprintf(format, args...), Evidence: evidence})
}

// Quote is what is at a place in a file of a node, as evidence.
func Quote(node string, at parse.Span, quote string) []Evidence {
	return []Evidence{{Span: at, Node: node, Quote: quote}}
}

// MaxQuoted is how many pieces of damage a finding quotes.
const MaxQuoted = 8

// QuoteDamage quotes the first pieces of a list of damage.
func QuoteDamage(node string, list []parse.Damage) []Evidence {
	return Gather(list[:min(len(list), MaxQuoted)], func(d parse.Damage) []Evidence { return Quote(node, d.Span, d.Quote()) })
}

// Gather returns what get returns for each element of a list, in one list.
func Gather[T, U any](list []T, get func(T) []U) (out []U) {
	for _, x := range list {
		out = append(out, get(x)...)
	}
	return out
}

// Names collect what a strict redaction has to hide, each name once.
type Names struct {
	List []Name
	seen map[Name]bool
}

// Add adds names of one kind.
func (n *Names) Add(kind NameKind, texts ...string) {
	if n.seen == nil {
		n.seen = map[Name]bool{}
	}
	for _, text := range texts {
		if name := (Name{kind, text}); text != "" && !n.seen[name] {
			n.seen[name], n.List = true, append(n.List, name)
		}
	}
}

// Level returns the severity of a finding, which is that of its page unless the check has set one.
func (f Finding) Level() Severity {
	page, _ := catalog.Get(f.ID)
	return cmp.Or(f.Severity, Severity(page.Severity))
}
