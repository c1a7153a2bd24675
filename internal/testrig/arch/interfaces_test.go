package arch_test

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// foreignProbes ask values of other modules for a method, so no type of ours can lose it.
var foreignProbes = []string{"cmd/lastwrite/command/invocation", "parse/logs/loghistory", "parse/cowsql/sqlite"}

// A claim is that a type implements an interface.
type claim struct{ optional, implementation *types.Named }

// TestOptionalInterfacesAreAsserted: a type assertion for a method that was renamed or moved still compiles, and is false.
func TestOptionalInterfacesAreAsserted(t *testing.T) {
	all := productPackages(t)
	optional, asserted := map[*types.Named]bool{}, map[claim]bool{}
	for _, p := range all {
		for _, f := range p.Syntax {
			ast.Inspect(f, func(n ast.Node) bool {
				for _, target := range assertedTypes(n) {
					noteOptional(t, p, target, optional)
				}
				if v, ok := n.(*ast.ValueSpec); ok && v.Names[0].Name == "_" && v.Type != nil {
					asserted[claim{namedType(p.TypesInfo.TypeOf(v.Type)), namedType(p.TypesInfo.TypeOf(v.Values[0]))}] = true
				}
				return true
			})
		}
	}

	for i := range optional {
		found := implementations(all, i)
		if len(found) == 0 && i.Underlying().(*types.Interface).NumExplicitMethods() > 0 {
			t.Errorf("nothing implements %s", i)
		}
		for _, typ := range found {
			if !asserted[claim{i, typ}] {
				t.Errorf("%s: add a compile-time assertion that %s implements %s", all[0].Fset.Position(typ.Obj().Pos()), typ.Obj().Name(), i)
			}
		}
	}
}

// assertedTypes returns the targets of a type assertion or of a case. Those of other switches are values.
func assertedTypes(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.TypeAssertExpr:
		return []ast.Expr{n.Type}
	case *ast.CaseClause:
		return n.List
	}
	return nil
}

func noteOptional(t *testing.T, p *packages.Package, target ast.Expr, optional map[*types.Named]bool) {
	value := p.TypesInfo.Types[target]
	if _, isParameter := value.Type.(*types.TypeParam); !value.IsType() || isParameter || !types.IsInterface(value.Type) {
		return
	}

	switch named := namedType(value.Type); {
	case named == nil && !slices.Contains(foreignProbes, packageDir(p)):
		t.Errorf("%s: name this interface, so that its implementations can assert it", p.Fset.Position(target.Pos()))
	case named != nil && named.Obj().Pkg() != nil && strings.HasPrefix(named.Obj().Pkg().Path(), module):
		optional[named] = true
	}
}

func namedType(t types.Type) *types.Named {
	if pointer, ok := types.Unalias(t).(*types.Pointer); ok {
		t = pointer.Elem()
	}
	named, _ := types.Unalias(t).(*types.Named)
	return named
}

// implementations returns the types that implement an interface and declare one of its own methods. Others embed such a type.
func implementations(all []*packages.Package, optional *types.Named) (found []*types.Named) {
	methods := optional.Underlying().(*types.Interface)
	isWanted := func(m *types.Func) bool {
		return slices.ContainsFunc(slices.Collect(methods.ExplicitMethods()), func(own *types.Func) bool { return own.Name() == m.Name() })
	}

	for _, p := range all {
		for _, name := range p.Types.Scope().Names() {
			declared, isType := p.Types.Scope().Lookup(name).(*types.TypeName)
			if !isType || declared.IsAlias() || p.Name == "analyze" { // the document's types only forward the questions
				continue
			}
			typ := namedType(declared.Type())
			if types.Implements(types.NewPointer(typ), methods) && slices.ContainsFunc(slices.Collect(typ.Methods()), isWanted) {
				found = append(found, typ)
			}
		}
	}
	return found
}
