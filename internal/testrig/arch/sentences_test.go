package arch_test

import (
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// TestSentencesAgreeWithTheirNumbers prints what findings say for 0, 1 and 2 of
// whatever they count, as the source words it, and looks for nouns and verbs that
// don't go together: "2 write set wases saved", "The log files … is missing".
// See the sentences with -v.
func TestSentencesAgreeWithTheirNumbers(t *testing.T) {
	for _, f := range files(t) {
		if f.isTest() || !strings.HasPrefix(f.name, "analyze/") && !strings.HasPrefix(f.name, "cmd/") && !strings.HasPrefix(f.name, "report/") {
			continue
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CallExpr:
				f.checkCall(t, n)
			case *ast.CompositeLit:
				checkNoun(t, f, countedNoun(n))
			}
			return true
		})
	}
}

// checkCall checks the noun of a count, or the sentence that a call puts together.
func (f *file) checkCall(t *testing.T, call *ast.CallExpr) {
	switch calledName(call) {
	case "prose.Count":
		checkNoun(t, f, call.Args[1])
	case "prose.Range", "prose.Plural":
		checkNoun(t, f, call.Args[0])
	}
	format := formatOf(call)
	if format < 0 {
		return
	}
	for things := range 3 {
		s := sentence{things: things}
		text := s.format(call.Args[format:])
		if !s.counts {
			return
		}
		t.Logf("%s: %s", f.set.Position(call.Pos()), text)
		if wrong := disagreement(text); wrong != "" {
			t.Errorf("%s: %q does not agree, with %d, in: %s", f.set.Position(call.Pos()), wrong, things, text)
		}
	}
}

// countedNoun returns the noun of an analyze.Count, nil for other values.
func countedNoun(value *ast.CompositeLit) ast.Expr {
	name, ok := value.Type.(*ast.SelectorExpr)
	if !ok || name.Sel.Name != "Count" {
		return nil
	}
	for _, field := range value.Elts {
		if pair, ok := field.(*ast.KeyValueExpr); ok && fmt.Sprint(pair.Key) == "Noun" {
			return pair.Value
		}
	}
	return nil
}

// notOfANoun are words that no counted noun has: the plural is made at its end.
var notOfANoun = regexp.MustCompile(`\b(is|are|was|were|has|have|that|which|who|of|in|on|at|with|for|from|to)\b`)

func checkNoun(t *testing.T, f *file, noun ast.Expr) {
	literal, ok := noun.(*ast.BasicLit)
	if !ok {
		return
	}
	if word := notOfANoun.FindString(literal.Value); word != "" {
		t.Errorf("%s: %s has the word %q: its plural would be made at the wrong end", f.set.Position(literal.Pos()), literal.Value, word)
	}
}

// formatOf returns the argument of a call that is a format, -1 if none is.
func formatOf(call *ast.CallExpr) int {
	for i, a := range call.Args {
		if strings.Contains(literalText(a), "%") && i+1 < len(call.Args) {
			return i
		}
	}
	return -1
}

// literalText returns the source of a string literal, also of one that is split over lines.
func literalText(e ast.Expr) string {
	if sum, ok := e.(*ast.BinaryExpr); ok && literalText(sum.X) != "" && literalText(sum.Y) != "" {
		return literalText(sum.X) + literalText(sum.Y)
	}
	if l, ok := e.(*ast.BasicLit); ok && l.Kind == token.STRING {
		return l.Value
	}
	return ""
}

func calledName(call *ast.CallExpr) string {
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return fmt.Sprint(call.Fun)
	}
	return fmt.Sprint(f.X) + "." + f.Sel.Name
}

// A sentence is worded from the source, for a number of things.
type sentence struct {
	things int
	counts bool // something in it depends on the number
}

// unknown takes the place of what only a run would tell.
const unknown = "…"

var verb = regexp.MustCompile(`%[-+# 0]*(\[\d+\])?[\d.*]*[a-zA-Z]`)

// format words a format with its arguments.
func (s *sentence) format(args []ast.Expr) string {
	next := 0
	return verb.ReplaceAllStringFunc(s.word(args[0]), func(v string) string {
		if _, at, ok := strings.Cut(v, "["); ok {
			next, _ = strconv.Atoi(at[:strings.Index(at, "]")])
		} else {
			next++
		}
		if next >= len(args) {
			return unknown
		}
		return s.word(args[next])
	})
}

// word words an expression.
func (s *sentence) word(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil {
			return strings.ReplaceAll(text, "%%", "%")
		}
	case *ast.BinaryExpr:
		return s.word(e.X) + s.word(e.Y)
	case *ast.ParenExpr:
		return s.word(e.X)
	case *ast.CallExpr:
		return s.call(e)
	}
	return unknown
}

func (s *sentence) call(e *ast.CallExpr) string {
	switch calledName(e) {
	case "prose.Count":
		s.counts = true
		return prose.Count(s.things, s.word(e.Args[1]))
	case "prose.Verb":
		s.counts = true
		return prose.Verb(s.things, s.word(e.Args[1]), s.word(e.Args[2]))
	case "prose.Range":
		return prose.Range(s.word(e.Args[0]), 7, 6+max(1, s.things))
	case "prose.Sentence":
		return prose.Sentence(s.word(e.Args[0]))
	case "prose.Either":
		return s.word(e.Args[1])
	case "fmt.Sprintf":
		return s.format(e.Args)
	case "prose.If":
		return s.format(e.Args[1:])
	}
	return unknown
}

var disagreements = []*regexp.Regexp{
	regexp.MustCompile(`(^|[^f…] )([02]|files|entries|nodes|transactions|pages|servers|members) (more |valid )?[\w-]*(s|ies)? ?(is|was|has|isn't|wasn't|hasn't|doesn't|does)\b`),
	regexp.MustCompile(`\b[02] ([\w-]+ )?\w+s (waits|holds|needs|lacks|starts|follows|stays|names|tells|lists|ends|reaches)\b`),
	regexp.MustCompile(`\b1 [\w -]*\b(are|were|have|aren't|weren't|haven't|don't|do)\b`),
	regexp.MustCompile(`\bThe [\w ]*(files|entries|pages|segments|nodes) with [\w ]+… (is|was|has)\b`),
}

// disagreement returns the first place where a noun and its verb don't agree.
func disagreement(text string) string {
	for _, d := range disagreements {
		if wrong := d.FindString(text); wrong != "" {
			return wrong
		}
	}
	return ""
}
