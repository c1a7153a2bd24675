package arch_test

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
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

// TestOnlyTheHistoryOrdersLogs: code that takes the name of a binary log apart, or opens one, knows only one format.
func TestOnlyTheHistoryOrdersLogs(t *testing.T) {
	const ofGaleraNode = "internal/rows/handback/binlogs.go" // it fills the gaps of a cache, and reads the events again by their offsets
	for _, f := range files(t) {
		isUser := below(f.name, "internal/backups") || below(f.name, "internal/rows") || below(f.name, "cmd")
		if f.isTest() || !isUser || f.name == ofGaleraNode {
			continue
		}

		ast.Inspect(f.syntax, func(n ast.Node) bool {
			if call, ok := n.(*ast.CallExpr); ok && slices.Contains([]string{"binlog.SplitName", "binlog.NewReader", "binlog.Read"}, calledName(call)) {
				t.Errorf("%s: ask internal/logs in place of %s", f.set.Position(n.Pos()), calledName(call))
			}
			return true
		})
	}
}
