package ddl

import (
	"iter"
	"slices"
	"strings"
)

// A Phrase is a run of tokens without comments and SET STATEMENT prefixes, which a parser consumes from the front.
type Phrase struct {
	source string
	tokens []token
}

// NewPhrase splits SQL into tokens.
func NewPhrase(text string) *Phrase {
	return &Phrase{text, slices.DeleteFunc(slices.Collect(eachStatementToken(text)), token.isSkipped)}
}

// IsEmpty reports whether all tokens were consumed.
func (p *Phrase) IsEmpty() bool { return len(p.tokens) == 0 }

// Accept consumes keywords in upper case, or symbols, if the phrase starts with all of them.
func (p *Phrase) Accept(words ...string) bool {
	if len(words) > len(p.tokens) || !slices.EqualFunc(p.tokens[:len(words)], words, func(t token, word string) bool { return t.keyword() == word }) {
		return false
	}
	p.tokens = p.tokens[len(words):]
	return true
}

// Next consumes a token and returns it without its quotes, "" at the end.
func (p *Phrase) Next() (text string) {
	if !p.IsEmpty() {
		text, p.tokens = p.tokens[0].text, p.tokens[1:]
	}
	return text
}

// Group consumes parentheses and returns their content. It is empty if something else follows.
func (p *Phrase) Group() *Phrase {
	if !p.Accept("(") {
		return &Phrase{}
	}
	return p.until(")")
}

// Skip consumes a token, or parentheses with their content.
func (p *Phrase) Skip() {
	if p.Accept("(") {
		p.until(")")
	} else {
		p.Next()
	}
}

// Split consumes the phrase in the parts between the separators that are outside of parentheses.
func (p *Phrase) Split(separator string) iter.Seq[*Phrase] {
	return func(yield func(*Phrase) bool) {
		for !p.IsEmpty() {
			if !yield(p.until(separator)) {
				return
			}
		}
	}
}

func (p *Phrase) until(separator string) *Phrase {
	n := 0
	for depth := 0; n < len(p.tokens) && (depth > 0 || p.tokens[n].keyword() != separator); n++ {
		switch p.tokens[n].keyword() {
		case "(":
			depth++
		case ")":
			depth--
		}
	}
	part := &Phrase{p.source, p.tokens[:n]}
	p.tokens = p.tokens[min(n+1, len(p.tokens)):]
	return part
}

// Source returns the remaining text with the comments in it and directly after it.
func (p *Phrase) Source() string {
	if p.IsEmpty() {
		return ""
	}
	end := p.tokens[len(p.tokens)-1].end
	if strings.HasPrefix(p.source[end:], " /*") {
		_, _, length := firstToken(p.source[end+1:])
		end += 1 + length
	}
	return p.source[p.tokens[0].start:end]
}

// SQL returns the remaining text with a space for each comment.
func (p *Phrase) SQL() string {
	var out strings.Builder
	for i, t := range p.tokens {
		if i > 0 {
			gap := strings.ReplaceAll(p.source[p.tokens[i-1].end:t.start], "\r\n", "\n")
			if strings.Trim(gap, " \n") != "" {
				gap = " "
			}
			out.WriteString(gap)
		}
		out.WriteString(p.source[t.start:t.end])
	}
	return out.String()
}

// StartsWithAny reports whether the next token is one of some keywords.
func (p *Phrase) StartsWithAny(words ...string) bool {
	return !p.IsEmpty() && slices.Contains(words, p.tokens[0].keyword())
}

// WithBackticks replaces the double quotes that enclose names under ANSI_QUOTES.
func WithBackticks(text string) string {
	var out strings.Builder
	end := 0
	for _, t := range tokenize(text) {
		if t.kind == doubleQuoted {
			out.WriteString(text[end:t.start] + "`" + strings.ReplaceAll(t.text, "`", "``") + "`")
			end = t.end
		}
	}
	return out.String() + text[end:]
}
