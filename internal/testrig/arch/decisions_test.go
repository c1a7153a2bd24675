package arch_test

import (
	"go/ast"
	"go/token"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var (
	// spoken are the fields of a report that have sentences for people.
	spoken = []string{"Title", "Headline", "Why", "Reason", "Because", "Detail", "Does", "Edits"}
	// looking are the functions by which code looks into a text.
	looking = []string{"Contains", "ContainsAny", "HasPrefix", "HasSuffix", "Cut", "CutPrefix", "CutSuffix", "Index", "EqualFold", "Fields", "MatchString", "FindString", "FindStringSubmatch"}
	// trimming are those that also serve to set a text: with ".", or line by line.
	trimming = []string{"TrimPrefix", "TrimSuffix", "Split", "Replace", "ReplaceAll"}
)

// TestNoSentenceDecides: sentences are output. Whoever has to know what a sentence
// says asks for a field or a type, so that anybody can write it better. Command lines
// are only looked into where Command is declared, in package analyze.
func TestNoSentenceDecides(t *testing.T) {
	for _, f := range files(t) {
		works := slices.ContainsFunc([]string{"analyze", "internal/repair", "report", "cmd"}, func(dir string) bool { return below(f.name, dir) })
		if f.isTest() || !works || below(f.name, "analyze/analyzetest") || below(f.name, "analyze/internal/plan/plantest") {
			continue
		}
		fields := spoken
		if f.dir() != "analyze" && f.dir() != "analyze/planaudit" { // the audit reads the commands themselves
			fields = append(slices.Clone(spoken), "Run")
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CallExpr:
				if looksInto(n, fields) {
					t.Errorf("%s: this looks into a sentence or a command line: add a field that says it", f.set.Position(n.Pos()))
				}
			case *ast.BinaryExpr:
				equal := n.Op == token.EQL || n.Op == token.NEQ
				if equal && (isField(n.X, spoken) && isSentence(n.Y) || isField(n.Y, spoken) && isSentence(n.X)) {
					t.Errorf("%s: this recognises a sentence: add a field that says it", f.set.Position(n.Pos()))
				}
			}
			return true
		})
	}
}

// looksInto reports whether a call searches one of the fields, or cuts off more of
// it than a full stop or the ends of lines.
func looksInto(call *ast.CallExpr, fields []string) bool {
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !slices.ContainsFunc(call.Args, func(a ast.Expr) bool { return isField(a, fields) }) {
		return false
	}
	if slices.Contains(trimming, f.Sel.Name) {
		mark, isText := textOf(call.Args[1])
		return !isText || strings.Trim(mark, ".\n") != ""
	}
	return slices.Contains(looking, f.Sel.Name)
}

func isField(e ast.Expr, names []string) bool {
	s, ok := e.(*ast.SelectorExpr)
	return ok && slices.Contains(names, s.Sel.Name)
}

// isSentence reports whether an expression is a text of several words, or a variable
// with a text. One word is a code: the ID of a finding, or why a side lacks entries.
func isSentence(e ast.Expr) bool {
	if _, ok := e.(*ast.Ident); ok {
		return true
	}
	text, ok := textOf(e)
	return ok && strings.Contains(text, " ")
}

func textOf(e ast.Expr) (string, bool) {
	l, ok := e.(*ast.BasicLit)
	if !ok || l.Kind != token.STRING {
		return "", false
	}
	text, err := strconv.Unquote(l.Value)
	return text, err == nil
}
