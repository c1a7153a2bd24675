package arch_test

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// measures are what tests of other packages look at, and nothing else does.
var measures = []string{
	"findings.Sections", "findings.Quote", // whether the pages are complete
	"analyze.Strategy",  // ties a plan to its case in the contract test
	"handback.Collides", // read by a template
	// What the forecast of a load comes to, beside what the real library loaded.
	"state.Loading", "state.WalkLoaded", "state.Outcome", "state.Error", "state.Changes", "state.Term", "state.VotedFor",
	"state.StartIndex", "state.LastIndex", "state.LastTerm",
}

// TestNothingIsUnused: a function that only tests reach is waste, and a parsed
// field that nothing reads is a missed finding or waste.
func TestNothingIsUnused(t *testing.T) {
	all := productPackages(t)
	// What packages errors and io look for by itself.
	u := uses{read: map[token.Position]bool{}, interfaces: map[string]bool{"Unwrap": true, "Is": true, "As": true, "WriteTo": true}}
	for _, p := range all {
		u.collect(p)
	}
	for _, p := range all {
		if strings.HasSuffix(p.PkgPath, "report/html") || strings.HasSuffix(p.PkgPath, "report/picture") {
			continue // the page's template reads the fields
		}
		for _, f := range p.Syntax {
			for _, d := range declared(f) {
				if d.id.Name == "_" || slices.Contains(measures, p.Name+"."+d.id.Name) { // no code can read a blank field
					continue
				}
				if o := p.TypesInfo.Defs[d.id]; o != nil && !u.read[p.Fset.Position(o.Pos())] && (!d.method || !u.interfaces[d.id.Name]) {
					t.Errorf("%s: nothing but tests uses %s", p.Fset.Position(d.id.Pos()), d.id.Name)
				}
			}
		}
	}
}

// uses are the functions, methods and fields that code other than tests reads.
type uses struct {
	read       map[token.Position]bool
	interfaces map[string]bool // names of the methods of all interfaces that are mentioned
}

func (u *uses) collect(p *packages.Package) {
	for _, f := range p.Syntax {
		var inside *ast.FuncDecl // the function that was met last
		written := map[*ast.Ident]bool{}
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				inside = n
			case *ast.AssignStmt:
				for _, x := range n.Lhs {
					if s, ok := x.(*ast.SelectorExpr); ok && n.Tok == token.ASSIGN {
						written[s.Sel] = true
					}
				}
			case *ast.KeyValueExpr:
				if id, ok := n.Key.(*ast.Ident); ok {
					if v, ok := p.TypesInfo.Uses[id].(*types.Var); ok && v.IsField() {
						written[id] = true
					}
				}
			case *ast.BinaryExpr:
				if n.Op == token.EQL || n.Op == token.NEQ {
					u.whole(p, p.TypesInfo.TypeOf(n.X))
				}
			case *ast.CallExpr: // a conversion
				if p.TypesInfo.Types[n.Fun].IsType() && len(n.Args) == 1 {
					u.whole(p, p.TypesInfo.TypeOf(n.Args[0]))
					u.whole(p, p.TypesInfo.TypeOf(n.Fun))
				}
			case *ast.Ident:
				o := p.TypesInfo.Uses[n]
				itself := inside != nil && n.Pos() < inside.End() && p.TypesInfo.Defs[inside.Name] == o
				if o == nil || written[n] || itself {
					return true // a function that calls itself is not used by that
				}
				u.read[p.Fset.Position(o.Pos())] = true
			}
			return true
		})
	}
	mention := func(typ types.Type) {
		if i, ok := typ.Underlying().(*types.Interface); ok {
			for m := range i.Methods() {
				u.interfaces[m.Name()] = true
			}
		}
	}
	for _, tv := range p.TypesInfo.Types {
		mention(tv.Type)
		if m, ok := tv.Type.Underlying().(*types.Map); ok {
			u.whole(p, m.Key())
		}
		if s, ok := tv.Type.Underlying().(*types.Signature); ok {
			for v := range s.Params().Variables() {
				mention(v.Type())
			}
		}
	}
}

// whole marks all fields of a struct: whoever compares or converts it needs
// them.
func (u *uses) whole(p *packages.Package, t types.Type) {
	if t == nil {
		return
	}
	if s, ok := t.Underlying().(*types.Struct); ok {
		for f := range s.Fields() {
			u.read[p.Fset.Position(f.Pos())] = true
		}
	}
}

// A declaration is a function, a method or a field.
type declaration struct {
	id     *ast.Ident
	method bool
}

// declared lists what a file declares. Fields with tags are for encoders.
func declared(f *ast.File) (out []declaration) {
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Name.Name != "main" && n.Name.Name != "_" {
				out = append(out, declaration{n.Name, n.Recv != nil})
			}
		case *ast.StructType:
			for _, field := range n.Fields.List {
				if field.Tag == nil {
					for _, id := range field.Names {
						out = append(out, declaration{id, false})
					}
				}
			}
		}
		return true
	})
	return out
}
