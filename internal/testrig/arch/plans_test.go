package arch_test

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestOnlyTheBuilderMakesPlans: a family returns drafts. It neither constructs a plan nor changes one.
func TestOnlyTheBuilderMakesPlans(t *testing.T) {
	derived := []string{"Proof", "Loses", "Unproven", "Provided", "Fates", "Basis"}
	for _, f := range files(t) {
		if f.isTest() || family(f.dir()) == "" || !below(f.dir(), "analyze") {
			continue
		}
		report := func(n ast.Node, what string) {
			t.Errorf("%s: %s; change the draft, and let plan.Build derive the plan", f.set.Position(n.Pos()), what)
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				if n.Sel.Name == "Proof" {
					report(n, "a family uses a proof")
				}
			case *ast.IndexExpr:
				if isField(n.X, []string{"Plans"}) {
					report(n, "a family takes a finished plan")
				}
			case *ast.StarExpr:
				if isField(n.X, []string{"Plan"}) {
					report(n, "a pointer to a plan")
				}
			case *ast.CompositeLit:
				list, isList := n.Type.(*ast.ArrayType)
				if isField(n.Type, []string{"Plan"}) || isList && isField(list.Elt, []string{"Plan"}) {
					report(n, "a plan literal")
				}
			case *ast.AssignStmt:
				if slices.ContainsFunc(n.Lhs, func(e ast.Expr) bool { return isField(e, derived) }) {
					report(n, "an assignment to a derived field")
				}
			}
			return true
		})
	}
}

// TestOnlyTheBuilderWritesProofs: in the whole module, only the builder and its last stage, the gate, make a loss statement,
// and only the methods of Claim make a premise.
func TestOnlyTheBuilderWritesProofs(t *testing.T) {
	derived := []string{"Proof", "Kept", "Discarded", "Handled", "Disclosed", "Loses", "Unproven", "Provided", "Fates", "Basis"}
	isBuilder := regexp.MustCompile(`^analyze/(internal/plan/|pipeline/gate\w*\.go$|(premise|proof|vetoes)\.go$)`)
	for _, f := range files(t) {
		if f.isTest() || isBuilder.MatchString(f.name) || below(f.name, "report/internal/example") {
			continue
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CompositeLit:
				isOwn := func(name string) bool {
					id, isIdent := n.Type.(*ast.Ident)
					return f.dir() == "analyze" && isIdent && id.Name == name || types.ExprString(n.Type) == "analyze."+name
				}
				if n.Type != nil && len(n.Elts) > 0 && (isOwn("Plan") || isOwn("Premise") || isOwn("Proof")) {
					t.Errorf("%s: a literal of a plan or a premise", f.set.Position(n.Pos()))
				}
			case *ast.AssignStmt:
				isOfPlan := func(e ast.Expr) bool { return isField(e, derived) && planValue.MatchString(types.ExprString(e)) }
				if f.name != "report/build.go" && slices.ContainsFunc(n.Lhs, isOfPlan) { // that one words Unproven as a loss, in a copy
					t.Errorf("%s: an assignment to the loss statement of a plan", f.set.Position(n.Pos()))
				}
			}
			return true
		})
	}
}

// planValue matches the fields that only a plan has, and the others on the usual names of plans.
var planValue = regexp.MustCompile(`\.(Proof(\.\w+)?|Provided|Fates)$|^(p|plan|ask|.*Plans?(\[.*\])?)\.(Loses|Unproven|Basis)$`)

// TestNoFindingIDDecides: ranking and planning read the effects of a problem.
func TestNoFindingIDDecides(t *testing.T) {
	comparison := regexp.MustCompile(`([!=]=|case) "LW[A-Z][0-9]{3}"`)
	for _, f := range files(t) {
		if f.isTest() || !below(f.dir(), "analyze") || strings.HasSuffix(f.dir(), "/checks") {
			continue
		}
		if found := comparison.FindString(read(t, f.name)); found != "" {
			t.Errorf("%s has %s: declare an effect in the check", f.name, found)
		}
	}
}
