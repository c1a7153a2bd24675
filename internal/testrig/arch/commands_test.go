package arch_test

import (
	"go/ast"
	"slices"
	"testing"
)

// TestCommandsAreMadeInOnePlace: a command line for an operator comes from
// the packages that make steps, which quote every value, and what is not a value is in
// the source.
func TestCommandsAreMadeInOnePlace(t *testing.T) {
	makers := []string{"analyze/recovery", "analyze/restore", "analyze/answer", "report/internal/example"}
	for _, f := range files(t) {
		if f.isTest() || slices.Contains(makers, f.dir()) {
			continue
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CompositeLit:
				if selected(n.Type, "analyze", "Command") && len(n.Elts) > 0 && f.dir() != "analyze/pipeline" { // which only states a prohibition
					t.Errorf("%s: a command that analyze/recovery did not make", f.set.Position(n.Pos()))
				}
			case *ast.CallExpr:
				if (selected(n.Fun, "recovery", "Line") || selected(n.Fun, "recovery", "SQL")) && !literal(n.Args[0]) {
					t.Errorf("%s: the format of a command is not a literal", f.set.Position(n.Pos()))
				}
			}
			return true
		})
	}
}

// selected reports whether x is pkg.name.
func selected(x ast.Expr, pkg, name string) bool {
	s, ok := x.(*ast.SelectorExpr)
	if !ok || s.Sel.Name != name {
		return false
	}
	id, ok := s.X.(*ast.Ident)
	return ok && id.Name == pkg
}

// literal reports whether x is text that is in the source.
func literal(x ast.Expr) bool {
	switch x := x.(type) {
	case *ast.BasicLit:
		return true
	case *ast.BinaryExpr:
		return literal(x.X) && literal(x.Y)
	case *ast.SelectorExpr: // a constant of the package
		return selected(x, "recovery", "Aside")
	}
	return false
}
