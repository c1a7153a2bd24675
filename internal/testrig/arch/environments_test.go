package arch_test

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const recoveryPackage = "analyze/recovery"

// environments are the declarations of the kinds of host.
type environments struct {
	files map[string]bool // that declare a constant of type Kind, or an environment
	names map[string]bool // of these constants, and of the types of these environments, which are those with traits
	texts map[string]bool // the quoted values of the constants
}

func findEnvironments(all []*file) environments {
	e := environments{map[string]bool{}, map[string]bool{}, map[string]bool{}}
	for _, f := range all {
		if f.dir() != recoveryPackage || f.isTest() {
			continue
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Name.Name == "Traits" && n.Recv != nil {
					if name := strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*"); name != "Host" {
						e.files[f.name] = true
						e.names[name] = true
					}
				}
				return false
			case *ast.ValueSpec:
				if kind, ok := n.Type.(*ast.Ident); ok && kind.Name == "Kind" {
					e.files[f.name] = true
					e.names[n.Names[0].Name] = true
					e.texts[n.Values[0].(*ast.BasicLit).Value] = true
				}
			}
			return true
		})
	}
	return e
}

// isKind reports whether x names one kind of host, also in a conversion.
func (e environments) isKind(f *file, x ast.Expr) bool {
	switch x := x.(type) {
	case *ast.Ident:
		return f.dir() == recoveryPackage && e.names[x.Name]
	case *ast.SelectorExpr:
		return e.names[x.Sel.Name] && selected(x, "recovery", x.Sel.Name)
	case *ast.StarExpr:
		return e.isKind(f, x.X)
	case *ast.CallExpr:
		return len(x.Args) == 1 && e.isKind(f, x.Args[0])
	}
	return false
}

// comparesKind reports whether a node tells kinds apart: by a comparison, a case, a list or a type assertion.
func (e environments) comparesKind(f *file, n ast.Node) bool {
	isKind := func(x ast.Expr) bool { return e.isKind(f, x) }
	switch n := n.(type) {
	case *ast.BinaryExpr:
		field, isField := n.X.(*ast.SelectorExpr)
		text, isText := n.Y.(*ast.BasicLit)
		isSpelledOut := isField && isText && field.Sel.Name == "Kind" && e.texts[text.Value]
		return (n.Op == token.EQL || n.Op == token.NEQ) && (isKind(n.X) || isKind(n.Y) || isSpelledOut)
	case *ast.CaseClause:
		return slices.ContainsFunc(n.List, isKind)
	case *ast.CompositeLit:
		return slices.ContainsFunc(n.Elts, isKind)
	case *ast.TypeAssertExpr:
		return isKind(n.Type)
	}
	return false
}

// TestOnlyEnvironmentsCompareKinds: all other code asks for a trait, so a new environment gets every step that its traits allow.
func TestOnlyEnvironmentsCompareKinds(t *testing.T) {
	all := files(t)
	e := findEnvironments(all)
	inEnvironments := 0
	for _, f := range all {
		if f.isTest() {
			continue
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			switch {
			case !e.comparesKind(f, n):
			case e.files[f.name]:
				inEnvironments++
			default:
				t.Errorf("%s: a kind of host is compared; ask for a trait (%s/host.go)", f.set.Position(n.Pos()), recoveryPackage)
			}
			return true
		})
	}
	if inEnvironments == 0 {
		t.Error("not even the comparisons in the environments were found")
	}
}

// TestEveryHostGetsTheOptions: a literal or a bare kind in their place would drop --host and --namespace for that host.
func TestEveryHostGetsTheOptions(t *testing.T) {
	calls := 0
	for _, f := range files(t) {
		if f.isTest() || !below(f.dir(), "analyze") {
			continue
		}

		ast.Inspect(f.syntax, func(n ast.Node) bool {
			call, isCall := n.(*ast.CallExpr)
			if !isCall || strings.TrimPrefix(types.ExprString(call.Fun), "recovery.") != "NewHost" {
				return true
			}
			calls++

			onlyReadsDefaults := types.ExprString(call.Args[0]) == `""`
			if options := types.ExprString(call.Args[3]); !onlyReadsDefaults && !carriesHostOptions.MatchString(options) {
				t.Errorf("%s: pass Node.Host or Options.Host, through WithKind for another kind, instead of %s", f.set.Position(n.Pos()), options)
			}
			return true
		})
	}
	if calls == 0 {
		t.Error("no call of NewHost was found")
	}
}

var carriesHostOptions = regexp.MustCompile(`^(recovery\.)?WithKind\(|\.Host$|^p\.Options$|\boptions$`)
