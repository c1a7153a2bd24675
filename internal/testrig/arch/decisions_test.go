package arch_test

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"golang.org/x/tools/go/packages"
)

var (
	// searching are the functions and methods of strings and regexp that look into a text.
	searching = []string{
		"Contains", "ContainsAny", "HasPrefix", "HasSuffix", "Index", "LastIndex", "Count", "EqualFold", "Fields",
		"MatchString", "FindString", "FindStringSubmatch",
	}
	// cutting are those that also serve to set a text: with a full stop, or line by line.
	cutting = []string{"Cut", "CutLast", "CutPrefix", "CutSuffix", "TrimPrefix", "TrimSuffix", "Split", "SplitSeq", "Replace", "ReplaceAll"}
	// quotingOthers are the packages whose errors have the words of other programs.
	quotingOthers = []string{"internal/input/collect", "internal/input/hostfacts"}
)

// knownReaders are the expressions that still look into a sentence. The list may only shrink.
var knownReaders = []string{
	// These only shorten a text, or avoid a repetition.
	`p.Detail == prose.Sentence(n.How) + "."`,
	`strings.Cut(r.warnedSeries()[0].Warning, ";")`,
	`strings.HasPrefix(text, p.Subject + " ")`,
	`strings.TrimPrefix(err.Error(), source.Printable(where) + ": ")`,
	`strings.TrimPrefix(lack.Text, b.Name)`,
	`strings.TrimPrefix(p.Text, p.Subject)`,

	// No field of a page in the catalogue says that only Galera prints its message.
	`galeraTerm.MatchString(page.Title + page.Meaning)`,
}

// TestNoSentenceDecides: sentences are output. Whoever has to know what a prose.Text or an error says asks for a field or
// a type, so that anybody can reword it. Only what earlier releases have stored has nothing but words.
func TestNoSentenceDecides(t *testing.T) {
	var met []string
	for _, p := range productPackages(t) {
		inspect(p, func(n ast.Node) {
			if packageDir(p) == "kit/prose" || !readsSentence(p, n) || readsStored(p, n) {
				return
			}
			if e, ok := n.(ast.Expr); ok && slices.Contains(knownReaders, types.ExprString(e)) {
				met = append(met, types.ExprString(e))
				return
			}
			t.Errorf("%s: this reads our own words: add a field or a type that says it", p.Fset.Position(n.Pos()))
		})
	}

	// This also shows that the type is still recognized.
	assert.ElementsMatch(t, knownReaders, met)
}

// TestNoCommandLineDecides: command lines are only searched where Command is declared, and by the audit.
func TestNoCommandLineDecides(t *testing.T) {
	isCommandLine := func(e ast.Expr) bool { return isField(e, []string{"Run"}) }
	for _, p := range productPackages(t) {
		if dir := packageDir(p); dir == "analyze" || dir == "analyze/planaudit" {
			continue
		}

		inspect(p, func(n ast.Node) {
			call, ok := n.(*ast.CallExpr)
			if ok && looksInto(p, call, isCommandLine) && !readsStored(p, n) {
				t.Errorf("%s: this looks into a command line: add a field that says it", p.Fset.Position(n.Pos()))
			}
		})
	}
}

func readsStored(p *packages.Package, n ast.Node) bool {
	return strings.HasSuffix(p.Fset.Position(n.Pos()).Filename, "_stored.go")
}

func readsSentence(p *packages.Package, n ast.Node) bool {
	switch n := n.(type) {
	case *ast.CallExpr:
		return looksInto(p, n, func(e ast.Expr) bool { return isSentence(p, e) })
	case *ast.BinaryExpr:
		return (n.Op == token.EQL || n.Op == token.NEQ) && (recognizes(p, n.X, n.Y) || recognizes(p, n.Y, n.X))
	case *ast.SwitchStmt:
		return n.Tag != nil && isSentence(p, n.Tag)
	}
	return false
}

// recognizes reports whether a sentence is compared with words that the code supplies: a constant, or a text that it builds again.
// Two sentences that exist anyway may be compared, so that one is said only once.
func recognizes(p *packages.Package, sentence, other ast.Expr) bool {
	if !isSentence(p, sentence) {
		return false
	}
	if text, ok := constantText(p, other); ok {
		return text != ""
	}

	switch ast.Unparen(other).(type) {
	case *ast.CallExpr, *ast.BinaryExpr:
		return !isErrorText(p, other)
	}
	return false
}

// looksInto reports whether a call searches one of some texts, or cuts it at more than a full stop or the end of a line.
func looksInto(p *packages.Package, call *ast.CallExpr, isText func(ast.Expr) bool) bool {
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !slices.ContainsFunc(call.Args, isText) {
		return false
	}
	if owner := p.TypesInfo.Uses[f.Sel].Pkg(); owner == nil || owner.Path() != "strings" && owner.Path() != "regexp" {
		return false
	}

	if slices.Contains(cutting, f.Sel.Name) && len(call.Args) > 1 {
		mark, isConstant := constantText(p, call.Args[1])
		return !isConstant || mark != ". " && strings.Trim(mark, ".\n") != ""
	}
	return slices.Contains(searching, f.Sel.Name)
}

func isSentence(p *packages.Package, e ast.Expr) bool {
	if alias, ok := p.TypesInfo.TypeOf(e).(*types.Alias); ok && alias.Obj().Pkg() != nil {
		_, isConstant := constantText(p, e)
		return !isConstant && alias.Obj().Pkg().Path() == module+"/kit/prose" && alias.Obj().Name() == "Text"
	}
	return isErrorText(p, e) && !slices.Contains(quotingOthers, packageDir(p))
}

func isErrorText(p *packages.Package, e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	return ok && len(call.Args) == 0 && isField(call.Fun, []string{"Error"}) && p.TypesInfo.TypeOf(e) == types.Typ[types.String]
}

func constantText(p *packages.Package, e ast.Expr) (string, bool) {
	value := p.TypesInfo.Types[e].Value
	if value == nil || value.Kind() != constant.String {
		return "", false
	}
	return constant.StringVal(value), true
}

func isField(e ast.Expr, names []string) bool {
	s, ok := e.(*ast.SelectorExpr)
	return ok && slices.Contains(names, s.Sel.Name)
}

func textOf(e ast.Expr) (string, bool) {
	l, ok := e.(*ast.BasicLit)
	if !ok || l.Kind != token.STRING {
		return "", false
	}
	text, err := strconv.Unquote(l.Value)
	return text, err == nil
}
