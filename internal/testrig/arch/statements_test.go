package arch_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// otherSQL has the code that tests the verbs of statements which no MariaDB or MySQL has logged or dumped.
var otherSQL = []string{
	"internal/rows/database",      // the schema of SQLite
	"internal/rows/replay/sql.go", // the statement that it has just built
}

const verbs = `(ALTER|ANALYZE|BEGIN|CALL|COMMIT|CREATE|DELETE|DROP|GRANT|INSERT|LOAD|OPTIMIZE|RELEASE|RENAME|REPAIR|REPLACE|REVOKE|ROLLBACK|SAVEPOINT|TRUNCATE|UPDATE|XA)\b`

var (
	startsWithVerb = regexp.MustCompile(`^` + verbs)
	anchorsVerb    = regexp.MustCompile(`^(\(\?\w+\))?\^(\\[sW]\*|\((\?:)?)*` + verbs)

	textTests = []string{"HasPrefix", "CutPrefix", "TrimPrefix", "EqualFold", "Equal", "Contains", "Index", "Accept", "StartsWithAny"}
)

// TestOnlyParseReadsVerbs: ddl.Effects says what a statement does, and rowlog.Statement.Control what it does to its transaction.
// A test of the first word misses comments, prefixes and the clauses of ALTER TABLE.
func TestOnlyParseReadsVerbs(t *testing.T) {
	for _, p := range productPackages(t) {
		dir := packageDir(p)
		if below(dir, "parse") {
			continue
		}

		for id, used := range p.TypesInfo.Uses {
			if isVerb(used) {
				t.Errorf("%s: %s is only for parse: use the effects of the statement", p.Fset.Position(id.Pos()), id.Name)
			}
		}
		for _, f := range p.Syntax {
			name := p.Fset.Position(f.Pos()).Filename
			if slices.ContainsFunc(otherSQL, func(other string) bool { return dir == other || strings.HasSuffix(name, other) }) {
				continue
			}
			for _, test := range verbTests(f) {
				t.Errorf("%s: a text is compared with %s: use the effects of the statement", p.Fset.Position(test.Pos()), test.Value)
			}
		}
	}
}

// isVerb finds the field with the first word, and the constants with which a binlog.Class could be compared.
func isVerb(o types.Object) bool {
	if c, ok := o.(*types.Const); ok {
		return strings.HasSuffix(c.Type().String(), "parse/mysql/binlog.Class")
	}
	return o.Name() == "Verb" && o.Pkg() != nil && strings.HasSuffix(o.Pkg().Path(), "parse/mysql/ddl")
}

// verbTests returns the literals that start with a verb and take part in a comparison.
func verbTests(root ast.Node) (found []*ast.BasicLit) {
	ast.Inspect(root, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BinaryExpr:
			if n.Op == token.EQL || n.Op == token.NEQ {
				found = append(found, literalsLike(startsWithVerb, n.X, n.Y)...)
			}
		case *ast.CaseClause:
			found = append(found, literalsLike(startsWithVerb, n.List...)...)
		case *ast.CallExpr:
			called, _ := n.Fun.(*ast.SelectorExpr)
			if called != nil && slices.Contains(textTests, called.Sel.Name) {
				found = append(found, literalsLike(startsWithVerb, n.Args...)...)
			} else if calledName(n) == "regexp.MustCompile" {
				found = append(found, literalsLike(anchorsVerb, n.Args...)...)
			}
		}
		return true
	})
	return found
}

// literalsLike also looks into conversions, lists and the start of a concatenation.
func literalsLike(pattern *regexp.Regexp, operands ...ast.Expr) (found []*ast.BasicLit) {
	for _, operand := range operands {
		switch e := operand.(type) {
		case *ast.BasicLit:
			if text, _ := strconv.Unquote(e.Value); pattern.MatchString(text) {
				found = append(found, e)
			}
		case *ast.CompositeLit:
			found = append(found, literalsLike(pattern, e.Elts...)...)
		case *ast.BinaryExpr:
			if e.Op == token.ADD {
				found = append(found, literalsLike(pattern, e.X)...)
			}
		case *ast.CallExpr:
			if _, isConversion := e.Fun.(*ast.ArrayType); isConversion {
				found = append(found, literalsLike(pattern, e.Args...)...)
			}
		}
	}
	return found
}

func TestVerbTestsAreFound(t *testing.T) {
	for source, want := range map[string]int{
		`q.Class != "DROP DATABASE"`:                           1,
		`bytes.HasPrefix(text, []byte("XA "))`:                 1,
		`strings.EqualFold(text[:6], "DELETE")`:                1,
		`slices.Contains([]string{"UPDATE", "DELETE"}, verb)`:  2,
		`func() { switch word { case "TRUNCATE": } }`:          1,
		"regexp.MustCompile(`(?is)^\\W*(GRANT|REVOKE)` + end)": 1,
		`w.run("DROP TABLE " + name) != nil`:                   0,
	} {
		e, err := parser.ParseExpr(source)
		require.NoError(t, err)
		assert.Len(t, verbTests(e), want, source)
	}
}
