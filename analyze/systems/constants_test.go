package systems_test

import (
	"encoding"
	"fmt"
	"go/constant"
	"go/types"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/tools/go/packages"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
)

const constantsFile = "testdata/constants.txt"

// TestStoredConstants: bundles hold some constants as numbers. A new constant gets
// the next number; one that is there keeps its own, or stored evidence would mean
// something else.
func TestStoredConstants(t *testing.T) {
	if testing.Short() {
		t.Skip("-short: packages are not type-checked")
	}
	numbered := map[string][]string{} // types by package
	seen := map[reflect.Type]bool{}
	for family, name := range map[string]string{
		"cowsql": "clean-stop", "galera": "all-killed-under-load", "manticore": "torn-log-tail", "wesql": "three-node-leader-crash",
	} {
		r := opened(t, family, name)
		collectNumbered(reflect.TypeOf(r.Evidence(func(s string) string { return s })), seen, numbered)
	}
	var paths []string
	for path := range numbered {
		paths = append(paths, path)
	}
	loaded, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes | packages.NeedSyntax | packages.NeedTypesInfo}, paths...)
	require.NoError(t, err)
	var now []string
	for _, p := range loaded {
		for _, name := range p.Types.Scope().Names() {
			c, ok := p.Types.Scope().Lookup(name).(*types.Const)
			if !ok {
				continue
			}
			typ, ok := c.Type().(*types.Named)
			if ok && c.Val().Kind() == constant.Int && slices.Contains(numbered[p.PkgPath], typ.Obj().Name()) {
				now = append(now, fmt.Sprintf("%s.%s %s = %s", strings.TrimPrefix(p.PkgPath, "github.com/lastwrite/lastwrite/"), name, typ.Obj().Name(), c.Val()))
			}
		}
	}
	slices.Sort(now)
	require.NotEmpty(t, now)
	if *update {
		require.NoError(t, os.WriteFile(constantsFile, []byte(strings.Join(now, "\n")+"\n"), 0o644))
	}
	data, err := os.ReadFile(constantsFile)
	require.NoError(t, err)
	for _, line := range strings.Split(strings.TrimSpace(string(data)), "\n") {
		assert.Contains(t, now, line, "bundles have this number")
	}
	assert.Len(t, now, strings.Count(string(data), "\n"), "a constant is new: go test ./analyze/systems -update")
}

// opened returns the reading of one node of a case.
func opened(t *testing.T, family, name string) analyze.Reading {
	fixtures := family
	if family == "wesql" {
		fixtures = "wesql-synthetic"
	}
	nodes, _ := analyzetest.Case(t, fixtures, name)
	all := systems.All()
	system := all[slices.IndexFunc(all, func(s analyze.System) bool { return s.Name() == family })]
	for node, dir := range nodes {
		candidates, err := system.Find(dir)
		require.NoError(t, err)
		r, err := system.Open(node, dir, candidates[0], analyze.Options{})
		require.NoError(t, err)
		require.NoError(t, analyzetest.Source{Node: node, Dir: dir}.Sweep(t.Context(), r.Take))
		_, err = r.Finish(t.Context())
		require.NoError(t, err)
		return r
	}
	t.Fatal("no node")
	return nil
}

// collectNumbered finds the named integer types that a value of typ holds when it
// is encoded, by the paths of their packages.
func collectNumbered(typ reflect.Type, seen map[reflect.Type]bool, found map[string][]string) {
	if seen[typ] {
		return
	}
	seen[typ] = true
	text := reflect.TypeFor[encoding.TextMarshaler]()
	if typ.Implements(text) || reflect.PointerTo(typ).Implements(text) {
		return
	}
	switch typ.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array:
		collectNumbered(typ.Elem(), seen, found)
	case reflect.Map:
		collectNumbered(typ.Key(), seen, found)
		collectNumbered(typ.Elem(), seen, found)
	case reflect.Struct:
		for i := range typ.NumField() {
			if f := typ.Field(i); (f.IsExported() || f.Anonymous) && f.Tag.Get("json") != "-" {
				collectNumbered(f.Type, seen, found)
			}
		}
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64, reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		if typ.PkgPath() != "" && strings.HasPrefix(typ.PkgPath(), "github.com/lastwrite/") {
			found[typ.PkgPath()] = append(found[typ.PkgPath()], typ.Name())
		}
	}
}
