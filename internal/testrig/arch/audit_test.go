package arch_test

import (
	"go/ast"
	"go/types"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestAuditStandsAlone: the rules import only the standard library.
func TestAuditStandsAlone(t *testing.T) {
	examined := 0
	for _, f := range files(t) {
		if f.dir() != "analyze/audit" || f.isTest() {
			continue
		}
		examined++
		for _, spec := range f.syntax.Imports {
			assert.NotContains(t, spec.Path.Value, ".", f.name)
		}
	}

	assert.Positive(t, examined)
}

// TestAuditGetsNoConclusion: its inputs use no ranking, finding or sentence.
func TestAuditGetsNoConclusion(t *testing.T) {
	conclusions := []string{"Problems", "Findings", "Condition", "Twin", "Forks", "Overwritten", "Judged", "Recommended", "MostRecent", "Title", "Why", "Headline"}
	testifies := map[string]bool{}
	for _, f := range files(t) {
		if strings.HasPrefix(path.Base(f.name), "testimony") {
			testifies[f.dir()] = true
		} else if f.dir() != "analyze/planaudit" || f.isTest() {
			continue
		}

		ast.Inspect(f.syntax, func(n ast.Node) bool {
			if e, ok := n.(*ast.SelectorExpr); ok && (isField(e, conclusions) || types.ExprString(e) == "m.Span") {
				t.Errorf("%s: the audit must not depend on %s", f.set.Position(e.Pos()), e.Sel.Name)
			}
			return true
		})
	}
	assert.Len(t, testifies, 4, "each family has one")
}

// TestAuditRunsLast: it is the last pass of conclude.Run.
func TestAuditRunsLast(t *testing.T) {
	var statements []ast.Stmt
	inspect(packagesIn(t, "internal/analysis/conclude")[0], func(n ast.Node) {
		if f, ok := n.(*ast.FuncDecl); ok && f.Name.Name == "Run" {
			statements = f.Body.List
		}
	})
	require.Greater(t, len(statements), 2)

	pass, isCall := statements[len(statements)-2].(*ast.ExprStmt)
	require.True(t, isCall)
	assert.Equal(t, "k.eachCluster(k.audit)", types.ExprString(pass.X))
	assert.Equal(t, "nil", types.ExprString(statements[len(statements)-1].(*ast.ReturnStmt).Results[0]))
}

// TestNothingChangesAnAuditedPlan: only the analysis and the passes of conclude set the operations or the losses of a plan.
func TestNothingChangesAnAuditedPlan(t *testing.T) {
	audited := []string{"Base", "Commands", "Placement", "Steps", "Promise", "Fates", "Replay", "Loses", "Basis", "Unproven", "Provided"}
	before := []string{"analyze", "internal/analysis/conclude", "report/internal/example"}
	onCopies := []string{
		"report.applyGate",        // lists an unknown loss among the losses
		"report.withholdCommands", // removes the commands that have pseudonyms
		"repair.New",              // adds the checks and waits that recover.sh does by itself
		"repair.Only",             // selects the steps of one node
		"repair.AsCarriedOut",     // names the files that the large parts have become
		"command.repairedFiles",   // selects the steps whose files recover.sh installs
		"repair.dropClutter",      // precedes the audit of a stored plan
	}

	for _, p := range productPackages(t) {
		if slices.ContainsFunc(before, func(dir string) bool { return below(packageDir(p), dir) }) {
			continue
		}
		function := ""
		inspect(p, func(n ast.Node) {
			if f, ok := n.(*ast.FuncDecl); ok {
				function = p.Name + "." + f.Name.Name
			}
			for _, field := range assignedFields(n) {
				if analyzeType(p.TypesInfo.TypeOf(field.X)) == "Plan" && isField(field, audited) && !slices.Contains(onCopies, function) {
					t.Errorf("%s: %s changes a plan after its audit", p.Fset.Position(field.Pos()), function)
				}
			}
		})
	}
}
