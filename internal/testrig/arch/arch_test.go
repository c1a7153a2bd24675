// Package arch holds the rules of the house as tests: who may import whom, and
// what every file owes its readers. It has no code of its own.
package arch_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
)

const (
	module = "github.com/lastwrite/lastwrite"
	root   = "../../.."
)

// A file is one Go file of the module.
type file struct {
	name   string // slash separated, from the root of the module
	syntax *ast.File
	set    *token.FileSet
	lines  int
}

// dir is the package's directory, "." for the root of the module.
func (f *file) dir() string { return path.Dir(f.name) }

func (f *file) isTest() bool { return strings.HasSuffix(f.name, "_test.go") }

// imports returns what the file imports.
func (f *file) imports() []string {
	var out []string
	for _, spec := range f.syntax.Imports {
		out = append(out, strings.Trim(spec.Path.Value, `"`))
	}
	return out
}

// names returns every regular file of the repository, slash separated.
func names(t *testing.T) []string {
	t.Helper()
	out, err := ownFiles(os.DirFS(root))
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// ownFiles lists a tree without the output of builds: the paths that its .gitignore anchors at the root.
// It needs no git, which a source archive lacks.
func ownFiles(tree fs.FS) (out []string, err error) {
	ignoreFile, err := fs.ReadFile(tree, ".gitignore")
	if err != nil {
		return nil, err
	}
	isIgnored := map[string]bool{".git": true}
	for pattern := range strings.FieldsSeq(string(ignoreFile)) {
		if strings.HasPrefix(pattern, "/") {
			isIgnored[strings.Trim(pattern, "/")] = true
		}
	}
	err = fs.WalkDir(tree, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case isIgnored[name] && e.IsDir():
			return fs.SkipDir
		case !isIgnored[name] && e.Type().IsRegular():
			out = append(out, name)
		}
		return nil
	})
	return out, err
}

func TestOutputOfBuildsIsNotExamined(t *testing.T) {
	tree := fstest.MapFS{".gitignore": {Data: []byte(read(t, ".gitignore"))}}
	own := []string{".gitignore", "cmd/lastwrite/main.go", "docs/dist/page.md"}
	for _, name := range slices.Concat(own[1:], []string{".git/HEAD", "lastwrite", "dist/linux/lastwrite", "dist-extra/lastwrite-linux-amd64"}) {
		tree[name] = &fstest.MapFile{}
	}
	if got, err := ownFiles(tree); err != nil || !slices.Equal(got, own) {
		t.Errorf("got %v (%v), want %v", got, err, own)
	}
}

// files returns every Go file outside testdata. They are parsed once for all tests, with their comments.
func files(t *testing.T) []*file {
	t.Helper()
	all, err := parseFiles()
	if err != nil || len(all) == 0 {
		t.Fatalf("%d Go files: %v", len(all), err)
	}
	return all
}

var parseFiles = sync.OnceValues(func() (out []*file, err error) {
	all, err := ownFiles(os.DirFS(root))
	if err != nil {
		return nil, err
	}

	for _, name := range all {
		if !strings.HasSuffix(name, ".go") || slices.Contains(strings.Split(name, "/"), "testdata") {
			continue
		}
		set := token.NewFileSet()
		syntax, err := parser.ParseFile(set, filepath.Join(root, filepath.FromSlash(name)), nil, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		out = append(out, &file{name: name, syntax: syntax, set: set, lines: set.File(syntax.FileStart).LineCount()})
	}
	return out, nil
})

// below reports whether a package path is p or below it.
func below(name, p string) bool { return name == p || strings.HasPrefix(name, p+"/") }

func read(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(name)))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
