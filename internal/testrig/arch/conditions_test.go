package arch_test

import (
	"go/ast"
	"go/token"
	"testing"
)

// mostParts is how many parts of a condition a reader can hold at once. From the
// fifth on he looks for brackets, and asks which parts belong together: these
// have a name in common, and the name says why they are asked.
const mostParts = 4

// TestConditionsAreShort: what decides can be read without decoding.
func TestConditionsAreShort(t *testing.T) {
	for _, f := range files(t) {
		if f.isTest() {
			continue
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			count := 0
			switch n := n.(type) {
			case *ast.IfStmt:
				count = parts(n.Cond) + prepared(n.Init)
			case ast.Expr:
				count = parts(n)
			}
			if count <= mostParts {
				return true
			}
			t.Errorf("%s: a condition with %d parts; give some of them a name, or make them cases of a switch", f.set.Position(n.Pos()), count)
			return false
		})
	}
}

// prepared counts what && and || join in front of a condition, on the same line:
// "if both := a && b; both || c" is read in one go.
func prepared(init ast.Stmt) (count int) {
	if a, ok := init.(*ast.AssignStmt); ok {
		for _, x := range a.Rhs {
			if n := parts(x); n > 1 {
				count += n
			}
		}
	}
	return count
}

// parts counts what && and || join.
func parts(x ast.Expr) int {
	switch x := x.(type) {
	case *ast.ParenExpr:
		return parts(x.X)
	case *ast.UnaryExpr:
		return parts(x.X)
	case *ast.BinaryExpr:
		if x.Op == token.LAND || x.Op == token.LOR {
			return parts(x.X) + parts(x.Y)
		}
	}
	return 1
}
