package sieve

import (
	"cmp"
	"encoding/binary"
	"math"
	"regexp/syntax"
	"slices"
	"strconv"
	"unicode"
	"unicode/utf8"
)

// A program is what the compiled expressions of a set come to together.
type program struct {
	steps    []step
	starts   []uint32 // of all rules
	floating []uint32 // of those that can begin after the beginning of a text

	// Characters that no rule tells apart are of one class. The last class is the end of
	// a text.
	ascii   [utf8.RuneSelf]uint8
	beyond  []span
	example []rune // a character of each class
}

// A step is an instruction of an expression.
type step struct {
	op    syntax.InstOp
	out   uint32 // the next step
	arg   uint32 // the other one, or what has to be true of the place
	takes []bool // by class, for an instruction that takes a character
	rule  uint64 // for one that ends an expression: whose
}

// A span is of characters from one up to that of the next span.
type span struct {
	from  rune
	class uint8
}

// end is no character: a text ends.
const end = -1

// newProgram returns nil if the rules tell too many characters apart.
func newProgram(rules []*Rule) *program {
	p := &program{}
	t := takers{number: map[string]int{}}
	var by []int // of each step that takes a character: which taker
	for _, r := range rules {
		compiled, err := compile(r.expression)
		if err != nil {
			return nil
		}
		base := uint32(len(p.steps))
		p.starts = append(p.starts, base+uint32(compiled.Start))
		if compiled.StartCond()&syntax.EmptyBeginText == 0 {
			p.floating = append(p.floating, base+uint32(compiled.Start))
		}
		for i := range compiled.Inst {
			in := &compiled.Inst[i]
			s, taker := step{op: in.Op, out: base + in.Out, arg: in.Arg}, 0
			switch in.Op {
			case syntax.InstAlt, syntax.InstAltMatch:
				s.arg += base
			case syntax.InstMatch:
				s.rule = r.bit
			case syntax.InstRune, syntax.InstRune1, syntax.InstRuneAny, syntax.InstRuneAnyNotNL:
				s.op, taker = syntax.InstRune, t.add(in)
			}
			p.steps, by = append(p.steps, s), append(by, taker)
		}
	}
	if !p.classify(t.list) {
		return nil
	}
	takes := make([][]bool, len(t.list))
	for i, in := range t.list {
		for _, c := range p.example {
			takes[i] = append(takes[i], c != end && in.MatchRune(c))
		}
	}
	for i, taker := range by {
		if p.steps[i].op == syntax.InstRune {
			p.steps[i].takes = takes[taker]
		}
	}
	return p
}

// takers are the instructions that take different characters.
type takers struct {
	list   []*syntax.Inst
	number map[string]int // by what an instruction says
}

func (t *takers) add(in *syntax.Inst) int {
	says := string(append([]rune{rune(in.Op), rune(in.Arg)}, in.Rune...))
	if i, ok := t.number[says]; ok {
		return i
	}
	t.number[says] = len(t.list)
	t.list = append(t.list, in)
	return t.number[says]
}

func compile(expression string) (*syntax.Prog, error) {
	parsed, err := syntax.Parse(expression, syntax.Perl)
	if err != nil {
		return nil, err
	}
	return syntax.Compile(parsed.Simplify())
}

// classify finds the characters that no instruction tells apart. It returns false if
// that makes more classes than there are numbers for.
func (p *program) classify(takers []*syntax.Inst) bool {
	known := map[string]uint8{}
	classOf := func(c rune) uint8 {
		signature := binary.AppendVarint(nil, int64(kind(c)))
		for _, in := range takers {
			signature = strconv.AppendBool(signature, in.MatchRune(c))
		}
		class, ok := known[string(signature)]
		if !ok {
			class = uint8(len(known))
			known[string(signature)] = class
			p.example = append(p.example, c)
		}
		return class
	}
	for c := range p.ascii {
		p.ascii[c] = classOf(rune(c))
	}
	starts := []rune{utf8.RuneSelf}
	for _, in := range takers {
		starts = append(starts, borders(in)...)
	}
	slices.Sort(starts)
	for _, c := range slices.Compact(starts) {
		p.beyond = append(p.beyond, span{c, classOf(c)})
	}
	p.example = append(p.example, end)
	return len(p.example) <= math.MaxUint8
}

// classBeyond returns the class of a character that is not ASCII.
func (p *program) classBeyond(c rune) uint8 {
	i, found := slices.BinarySearchFunc(p.beyond, c, func(s span, c rune) int { return cmp.Compare(s.from, c) })
	if !found {
		i--
	}
	return p.beyond[i].class
}

// borders returns where the answers of an instruction can change, beyond ASCII.
func borders(in *syntax.Inst) (out []rune) {
	if len(in.Rune) == 1 {
		c := in.Rune[0]
		out = append(out, c, c+1)
		for other := unicode.SimpleFold(c); other != c; other = unicode.SimpleFold(other) {
			out = append(out, other, other+1)
		}
	} else {
		for i, c := range in.Rune {
			out = append(out, c+rune(i%2)) // the second of a pair is the last of its range
		}
	}
	return slices.DeleteFunc(out, func(c rune) bool { return c < utf8.RuneSelf })
}
