package arch_test

import (
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// TestCommandsDoNotEditTheAnswer: what changes a cluster after pipeline.Run is a pass of package conclude.
func TestCommandsDoNotEditTheAnswer(t *testing.T) {
	parts := []string{"Cluster", "Answer", "Verdict", "Plan", "Node", "Finding", "Incident"}
	passes := []string{
		"answer.Answer", "answer.AnswerRequest", "answer.SaveAfterFetch", "incident.Describe", "incident.Confirm", "answer.Explain",
		"repaired.Recognize", "previous.Compare",
	}
	for _, p := range productPackages(t) {
		if !below(packageDir(p), "cmd") {
			continue
		}
		inspect(p, func(n ast.Node) {
			for _, field := range assignedFields(n) {
				owner := analyzeType(p.TypesInfo.TypeOf(field.X))
				isAnswer := slices.Contains(parts, owner) || owner == "Result" && field.Sel.Name == "Clusters"
				if isAnswer && !isLocalCopy(p, field.X) {
					t.Errorf("%s: this edits the analysis: add a pass to internal/analysis/conclude", p.Fset.Position(field.Pos()))
				}
			}
			if id, ok := n.(*ast.Ident); ok {
				if f, ok := p.TypesInfo.Uses[id].(*types.Func); ok && f.Pkg() != nil && slices.Contains(passes, f.Pkg().Name()+"."+f.Name()) {
					t.Errorf("%s: %s is a pass of internal/analysis/conclude", p.Fset.Position(id.Pos()), f.Name())
				}
			}
		})
	}
}

// TestOnlyTheGateStatesLosses: the gate sums up the premises of a plan, and the files named losses word the result.
// All other code may only pass a statement on.
func TestOnlyTheGateStatesLosses(t *testing.T) {
	writers := 0
	for _, p := range productPackages(t) {
		inspect(p, func(n ast.Node) {
			writes := slices.ContainsFunc(assignedFields(n), func(field *ast.SelectorExpr) bool {
				return analyzeType(p.TypesInfo.TypeOf(field.X)) == "Losses"
			})
			if literal, ok := n.(*ast.CompositeLit); ok {
				writes = len(literal.Elts) > 0 && analyzeType(p.TypesInfo.TypeOf(literal)) == "Losses"
			}
			if !writes {
				return
			}
			writers++
			position := p.Fset.Position(n.Pos())
			if !slices.Contains([]string{"analyze", "analyze/answer"}, packageDir(p)) || !strings.HasPrefix(filepath.Base(position.Filename), "losses") {
				t.Errorf("%s: this writes a loss statement: give the gate a premise, or word it in analyze/answer/losses*.go", position)
			}
		})
	}
	if writers == 0 {
		t.Error("no code that writes a loss statement was recognized")
	}
}

func inspect(p *packages.Package, visit func(ast.Node)) {
	for _, f := range p.Syntax {
		ast.Inspect(f, func(n ast.Node) bool {
			visit(n)
			return true
		})
	}
}

// assignedFields returns the fields to which a statement assigns, also those of which it replaces an element.
func assignedFields(n ast.Node) (fields []*ast.SelectorExpr) {
	assignment, ok := n.(*ast.AssignStmt)
	if !ok {
		return nil
	}
	for _, target := range assignment.Lhs {
		if element, ok := target.(*ast.IndexExpr); ok {
			target = element.X
		}
		if field, ok := target.(*ast.SelectorExpr); ok {
			fields = append(fields, field)
		}
	}
	return fields
}

// analyzeType returns the name of a type of package analyze, or of a pointer to one. It is "" for other types.
func analyzeType(t types.Type) string {
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
	named, ok := types.Unalias(t).(*types.Named)
	if !ok || named.Obj().Pkg() == nil || named.Obj().Pkg().Path() != module+"/analyze" {
		return ""
	}
	return named.Obj().Name()
}

// isLocalCopy reports whether an expression is a variable that holds a struct, not a pointer to one.
func isLocalCopy(p *packages.Package, e ast.Expr) bool {
	_, isVariable := e.(*ast.Ident)
	_, isPointer := p.TypesInfo.TypeOf(e).(*types.Pointer)
	return isVariable && !isPointer
}
