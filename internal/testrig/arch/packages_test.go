package arch_test

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/tools/go/packages"
)

var loadPackages = sync.OnceValues(func() ([]*packages.Package, error) {
	return packages.Load(&packages.Config{Mode: packages.LoadSyntax | packages.NeedModule, Dir: root}, "./...")
})

// productPackages returns the type-checked packages of the module, without tests and their support.
func productPackages(t *testing.T) []*packages.Package {
	t.Helper()
	if testing.Short() {
		t.Skip("-short: the module is not type-checked")
	}
	files(t) // reads them all, so that a cached result ends with any change
	all, err := loadPackages()
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(slices.Clone(all), func(p *packages.Package) bool {
		return slices.ContainsFunc(testSupport, func(s string) bool { return below(packageDir(p), s) })
	})
}

// packagesIn returns the type-checked packages in these directories, which have to exist.
func packagesIn(t *testing.T, dirs ...string) []*packages.Package {
	t.Helper()
	found := slices.DeleteFunc(productPackages(t), func(p *packages.Package) bool { return !slices.Contains(dirs, packageDir(p)) })
	if len(found) != len(dirs) {
		t.Fatalf("%d packages in %v", len(found), dirs)
	}
	return found
}

func packageDir(p *packages.Package) string { return strings.TrimPrefix(p.PkgPath, module+"/") }
