package arch_test

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

// TestNoJudgeAsksWhetherALogExists: a log that was rotated or emptied exists too. Judges ask what it covers.
func TestNoJudgeAsksWhetherALogExists(t *testing.T) {
	for _, f := range files(t) {
		if f.isTest() || family(f.dir()) != "galera" || f.dir() == "analyze/galera/ondisk" {
			continue
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			comparison, ok := n.(*ast.BinaryExpr)
			if !ok || comparison.Op != token.EQL && comparison.Op != token.NEQ {
				return true
			}
			for _, side := range []ast.Expr{comparison.X, comparison.Y} {
				if name := types.ExprString(side); strings.HasSuffix(name, ".Log.File") || strings.HasSuffix(name, ".Log.Coverage") {
					t.Errorf("%s: ask ErrorLog.Covers in place of %s", f.set.Position(n.Pos()), name)
				}
			}
			return true
		})
	}
}
