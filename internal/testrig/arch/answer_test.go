package arch_test

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

// TestRenderersDecideNothing: no format knows a family or a finding. recover.sh is a program, and has code for each family.
func TestRenderersDecideNothing(t *testing.T) {
	renderers := []string{"report/text", "report/html", "report/markdown", "report/json", "report/internal/layout"}
	for _, p := range packagesIn(t, renderers...) {
		inspect(p, func(n ast.Node) {
			literal, ok := n.(*ast.BasicLit)
			if !ok {
				return
			}

			text, _ := textOf(literal)
			isFinding := len(text) == len("LWX007") && strings.HasPrefix(text, "LW")
			if isFinding || slices.Contains([]string{"galera", "cowsql", "manticore", "wesql"}, text) {
				t.Errorf("%s: a renderer names %q: decide that in analyze/answer", p.Fset.Position(n.Pos()), text)
			}
		})
	}
}
