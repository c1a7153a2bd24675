package arch_test

import (
	"go/ast"
	"go/types"
	"strings"
	"testing"
)

// TestPlansStateTheirOperations: a recovery.Action accepts the fields of all kinds, so no family makes one or changes its kind.
func TestPlansStateTheirOperations(t *testing.T) {
	for _, p := range productPackages(t) {
		if family(packageDir(p)) == "" && packageDir(p) != "analyze/internal/plan" {
			continue
		}
		isAction := func(e ast.Expr) bool {
			named, ok := p.TypesInfo.TypeOf(e).(*types.Named)
			return ok && strings.HasSuffix(named.String(), "/analyze/recovery.Action")
		}
		inspect := func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CompositeLit:
				if len(n.Elts) > 0 && isAction(n) {
					t.Errorf("%s: a literal of an action; use a type of analyze/internal/do", p.Fset.Position(n.Pos()))
				}
			case *ast.AssignStmt:
				for _, target := range n.Lhs {
					if field, ok := target.(*ast.SelectorExpr); ok && field.Sel.Name == "Op" && isAction(field.X) {
						t.Errorf("%s: an action changes its kind; state the other operation", p.Fset.Position(n.Pos()))
					}
				}
			}
			return true
		}
		for _, f := range p.Syntax {
			ast.Inspect(f, inspect)
		}
	}
}

// TestEveryRunStatesItsEffect: the compiler demands that of the families. In package recovery, only runWith makes a Run.
func TestEveryRunStatesItsEffect(t *testing.T) {
	for _, p := range packagesIn(t, recoveryPackage) {
		inspect(p, func(n ast.Node) {
			if field, ok := n.(*ast.KeyValueExpr); ok && types.ExprString(field.Key) == "Op" && types.ExprString(field.Value) == "Run" {
				t.Errorf("%s: a Run without an effect; use runWith", p.Fset.Position(n.Pos()))
			}
		})
	}
}
