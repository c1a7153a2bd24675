package rebuild

import (
	"context"
	"os"
	"path/filepath"

	cowsqlstate "github.com/lastwrite/lastwrite/analyze/cowsql/state"
)

// Paths are the files of rebuilt databases, by the names of the databases.
type Paths map[string]string

// Into creates the directory dir, and writes the databases as of index into it.
func Into(ctx context.Context, v cowsqlstate.View, index uint64, dir string) (Paths, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	state, err := At(ctx, v, index, dir, Options{})
	if err != nil {
		return nil, err
	}
	paths := Paths{}
	for _, d := range state.Databases {
		paths[d.Name] = filepath.Join(dir, d.File)
	}
	return paths, nil
}

// Empty creates an empty file in dir, which SQLite takes for a database without tables.
func Empty(dir string) (string, error) {
	name := filepath.Join(dir, "empty")
	return name, os.WriteFile(name, nil, 0o600)
}
