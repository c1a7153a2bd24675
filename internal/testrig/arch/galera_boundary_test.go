package arch_test

import (
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// passesFiles are the files of analyze/galera that hand a file system to package ondisk, or to the commands that read rows.
var passesFiles = []string{"system.go", "system_storage.go", "difference_sources.go"}

// TestGaleraJudgesWithoutFiles: a bundle has only the evidence, so a file that is opened during the analysis would give it another answer.
func TestGaleraJudgesWithoutFiles(t *testing.T) {
	loaded := packagesIn(t, "analyze/galera", "analyze/galera/ondisk", "analyze/galera/state", "analyze/galera/checks", "analyze/galera/plans")
	for _, p := range loaded {
		for _, err := range p.Errors {
			t.Error(err)
		}
		for _, f := range p.Syntax {
			mayPass := slices.Contains(passesFiles, filepath.Base(p.Fset.File(f.Pos()).Name()))
			for _, d := range f.Decls {
				if p.Name == "ondisk" && !isMethodOf(d, "*Directory") {
					continue
				}
				ast.Inspect(d, func(n ast.Node) bool {
					x, ok := n.(ast.Expr)
					if !ok || !opensFile(p.TypesInfo, x) && (mayPass || !givesFiles(p.TypesInfo.TypeOf(x))) {
						return true
					}
					t.Errorf("%s: %s reaches the files; record the result in ondisk.Evidence, or use ondisk.LateReader", p.Fset.Position(x.Pos()), types.ExprString(x))
					return false
				})
			}
		}
	}
}

func isMethodOf(d ast.Decl, receiver string) bool {
	f, ok := d.(*ast.FuncDecl)
	return ok && f.Recv != nil && types.ExprString(f.Recv.List[0].Type) == receiver
}

// givesFiles reports whether a value of the type is a file system, or a reader of package ondisk.
func givesFiles(typ types.Type) bool {
	if typ == nil {
		return false
	}
	if method, _, _ := types.LookupFieldOrMethod(typ, true, nil, "Open"); method != nil && strings.HasSuffix(method.Type().String(), "(io/fs.File, error)") {
		return true
	}
	return strings.HasSuffix(typ.String(), "ondisk.Reader") || strings.HasSuffix(typ.String(), "ondisk.Reading")
}

// opensFile reports whether an expression names a function of io/fs, or the method that opens a file.
func opensFile(info *types.Info, x ast.Expr) bool {
	s, ok := x.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	f, ok := info.Uses[s.Sel].(*types.Func)
	isOfFS := ok && f.Pkg() != nil && f.Pkg().Path() == "io/fs"
	return isOfFS && (f.Signature().Recv() == nil || f.Name() == "Open")
}
