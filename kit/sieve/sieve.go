// Package sieve tells in one pass over a line which of many regular expressions
// match it.
//
// Texts of gigabytes hold a few lines that say something. To ask each expression
// about each line takes minutes. A Set asks all of them at once, with one step a
// byte, so that an expression is only run where it matches. It is made of the
// expressions themselves: a new one can't be forgotten in it. Package regexp has no
// such sets, and neither has a library in Go that is kept up.
package sieve

import (
	"bytes"
	"regexp"
	"sync"
)

// A Set holds rules that are asked together. Its zero value is empty.
type Set struct {
	rules    []*Rule
	compiled sync.Once
	program  *program  // nil if the expressions are too much for one
	words    *words    // without which no rule matches, nil if there are none
	main     uint64    // rules that count by themselves
	plain    bool      // the only rule is these words and nothing else
	idle     sync.Pool // of machines: what one learned serves the next text
}

// A Rule is a regular expression of a set.
type Rule struct {
	bit        uint64
	expression string
	compiled   func() *regexp.Regexp // on first use: most runs need few of the rules
	aside      bool
}

// most is how many bits a result has. The rules from the last one on share it, and
// are asked themselves where it is set.
const most = 64

// Rule adds an expression. All rules are there before the first line is looked at.
func (s *Set) Rule(expression string) *Rule {
	r := &Rule{bit: 1 << min(len(s.rules), most-1), expression: expression}
	r.compiled = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
	s.rules = append(s.rules, r)
	return r
}

// Aside adds an expression that is only looked for in texts that another rule matches.
func (s *Set) Aside(expression string) *Rule {
	r := s.Rule(expression)
	r.aside = true
	return r
}

// A Found tells which rules of a set match a text.
type Found struct {
	text  []byte
	rules uint64
	sure  bool // each of them matches; otherwise it may
}

// Look looks at a text with all rules. The text must not change while what was found
// is in use.
func (s *Set) Look(text []byte) Found {
	s.compiled.Do(s.compile)
	if s.words != nil && !s.words.in(text) {
		return Found{text: text}
	}
	if s.plain {
		return Found{text, s.main, true}
	}
	if s.program == nil {
		return Found{text: text, rules: 1<<most - 1}
	}
	m, ok := s.idle.Get().(*machine)
	if !ok {
		m = newMachine(s.program)
	}
	rules, sure := m.run(text)
	s.idle.Put(m)
	if rules&s.main == 0 {
		rules = 0
	}
	return Found{text, rules, sure}
}

// Skip returns the length of the leading lines of a text that no rule matches, or less.
// It is faster than a Look at each of them.
func (s *Set) Skip(text []byte) int {
	s.compiled.Do(s.compile)
	if s.words == nil {
		return 0
	}
	at := s.words.index(text)
	if at < 0 {
		return len(text)
	}
	return bytes.LastIndexByte(text[:at], '\n') + 1
}

func (s *Set) compile() {
	s.program, s.words = newProgram(s.rules), newWords(s.rules)
	for _, r := range s.rules {
		if !r.aside {
			s.main |= r.bit
		}
	}
	s.plain = s.words != nil && len(s.rules) == 1 && s.rules[0].isPlain()
}

// None reports whether no rule matches.
func (f Found) None() bool { return f.rules == 0 }

// In reports whether the rule matches.
func (r *Rule) In(f Found) bool {
	certain := f.sure && r.bit != 1<<(most-1)
	return f.rules&r.bit != 0 && (certain || r.compiled().Match(f.text))
}

// Regexp returns the rule's expression, compiled.
func (r *Rule) Regexp() *regexp.Regexp { return r.compiled() }

// Groups returns the text that the rule matches and those of its groups, nil if it
// does not match.
func (r *Rule) Groups(f Found) []string {
	if f.rules&r.bit == 0 {
		return nil
	}
	return r.compiled().FindStringSubmatch(string(f.text))
}
