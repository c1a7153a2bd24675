package arch_test

import (
	"go/ast"
	"go/constant"
	"go/token"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// sentenceFields are the fields of the document that have our own words, by their types.
var sentenceFields = map[string]string{
	"Answer":         "Headline Happened Reason",
	"AnswerParts":    "Do Decision Account MayServe NoScript Assumption",
	"AnswerBlock":    "Headline",
	"BlockLine":      "Text",
	"CausePart":      "Text",
	"Finding":        "Title Detail Lead Remedy Advice",
	"Incident":       "Summary Cause Decision Loss",
	"Loss":           "Text Brief",
	"Losses":         "Text Discards Earlier",
	"Outage":         "Text",
	"Plan":           "Title Unproven Provided",
	"Premise":        "Text Remedy",
	"RecoveryCheck":  "Text",
	"RestoreSummary": "Point",
	"BackupSet":      "Shortfall Reaches",
}

// TestTheAnswerIsBuiltFromValues: no package searches a sentence of the document, or compares it with a constant. Two
// sentences may be compared with each other, so that one is said only once. Only what earlier releases stored has nothing but words.
func TestTheAnswerIsBuiltFromValues(t *testing.T) {
	for _, p := range productPackages(t) {
		inspect(p, func(n ast.Node) {
			if searchesSentence(p, n) && !strings.HasSuffix(p.Fset.Position(n.Pos()).Filename, "_stored.go") {
				t.Errorf("%s: this reads our own words: add a field that says it", p.Fset.Position(n.Pos()))
			}
		})
	}
}

func searchesSentence(p *packages.Package, n ast.Node) bool {
	isSpoken := func(e ast.Expr) bool {
		field, ok := e.(*ast.SelectorExpr)
		return ok && slices.Contains(strings.Fields(sentenceFields[analyzeType(p.TypesInfo.TypeOf(field.X))]), field.Sel.Name)
	}

	switch n := n.(type) {
	case *ast.CallExpr:
		f, ok := n.Fun.(*ast.SelectorExpr)
		isSearch := ok && !selected(f, "slices", f.Sel.Name) && slices.Contains(looking, f.Sel.Name)
		return isSearch && slices.ContainsFunc(n.Args, isSpoken)
	case *ast.BinaryExpr:
		isComparison := n.Op == token.EQL || n.Op == token.NEQ
		return isComparison && (isSpoken(n.X) && isWords(p, n.Y) || isSpoken(n.Y) && isWords(p, n.X))
	}
	return false
}

func isWords(p *packages.Package, e ast.Expr) bool {
	value := p.TypesInfo.Types[e].Value
	return value != nil && value.Kind() == constant.String && constant.StringVal(value) != ""
}

// TestRenderersDecideNothing: no format knows a family or a finding. recover.sh is a program, and has code for each family.
func TestRenderersDecideNothing(t *testing.T) {
	renderers := []string{"report/text", "report/html", "report/markdown", "report/json", "report/internal/layout"}
	for _, p := range packagesIn(t, renderers...) {
		inspect(p, func(n ast.Node) {
			literal, ok := n.(*ast.BasicLit)
			if !ok {
				return
			}

			text, _ := textOf(literal)
			isFinding := len(text) == len("LWX007") && strings.HasPrefix(text, "LW")
			if isFinding || slices.Contains([]string{"galera", "cowsql", "manticore", "wesql"}, text) {
				t.Errorf("%s: a renderer names %q: decide that in analyze/answer", p.Fset.Position(n.Pos()), text)
			}
		})
	}
}
