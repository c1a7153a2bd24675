package analyze

import (
	"context"
	"fmt"
	"io"
	"io/fs"
)

// A Folder is one directory as a Source, for programs that call Run themselves.
// Dir should be that of an os.Root, which nothing leads out of. Nobody looks
// whether a server still runs on it, and links are not followed.
type Folder struct {
	Node string // what the node is to be called
	Dir  fs.FS  // its regular files have to implement io.ReaderAt, as those of an os.Root do
}

// Name implements Source.
func (s Folder) Name() string { return s.Node }

// Path implements Source.
func (s Folder) Path() string { return s.Node }

// FS implements Source.
func (s Folder) FS() fs.FS { return s.Dir }

// Found implements Source.
func (Folder) Found([]string) error { return nil }

// Unread implements Source: a file that can't be read ends Sweep.
func (Folder) Unread() []string { return nil }

// Sweep implements Source: it hands over one file after the other.
func (s Folder) Sweep(ctx context.Context, take func(string) Take) error {
	return fs.WalkDir(s.Dir, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		consume := take(name)
		if consume == nil {
			return nil
		}
		f, err := s.Dir.Open(name)
		if err != nil {
			return err
		}
		defer f.Close()
		info, err := f.Stat()
		if err != nil {
			return err
		}
		at, ok := f.(io.ReaderAt)
		if !ok {
			return fmt.Errorf("%s: files of %T do not support random access", name, s.Dir)
		}
		return consume(f, at, info.Size())
	})
}
