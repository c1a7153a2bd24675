package handback

import (
	"bufio"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
)

// outputs creates files that only their owner can read, and closes them together.
type outputs struct {
	dir    string
	files  []*os.File
	finish []func() error // of each file
}

func (o *outputs) open(name string) (*os.File, error) {
	f, err := os.OpenFile(filepath.Join(o.dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err == nil {
		o.files = append(o.files, f)
	}
	return f, err
}

func (o *outputs) create(name string) (*bufio.Writer, error) {
	f, err := o.open(name)
	if err != nil {
		return nil, err
	}
	w := bufio.NewWriterSize(f, windowSize)
	o.finish = append(o.finish, w.Flush)
	return w, nil
}

// createSQL creates a file that no client loads until it is closed without an error.
func (o *outputs) createSQL(name string, d sqlout.Dialect) (*bufio.Writer, error) {
	f, err := o.open(name)
	if err != nil {
		return nil, err
	}
	w := sqlout.New(f, d)
	o.finish = append(o.finish, w.Finish)
	return w.Writer, nil
}

// close finishes the files, unless an error has ended their writing. It returns all errors.
func (o *outputs) close(err error) error {
	for i, f := range o.files {
		if err == nil {
			err = o.finish[i]()
		}
		err = errors.Join(err, f.Close())
	}
	return err
}

// prepend puts text before the content of a closed file.
func (o *outputs) prepend(name, text string) (err error) {
	file := filepath.Join(o.dir, name)
	rest := file + ".rest"
	if err := os.Rename(file, rest); err != nil {
		return err
	}
	content, err := os.Open(rest)
	if err != nil {
		return err
	}

	whole := outputs{dir: o.dir}
	w, err := whole.createSQL(name, sqlout.MySQL)
	if err == nil {
		_, err = io.Copy(w, io.MultiReader(strings.NewReader(text), content))
	}
	return errors.Join(whole.close(err), content.Close(), os.Remove(rest))
}

// WriteRetry writes the RetryFile of a staged undo into dir.
func (s *StagedUndo) WriteRetry(dir string) error {
	out := outputs{dir: dir}
	w, err := out.createSQL(RetryFile, sqlout.MySQL)
	if err == nil {
		w.WriteString(s.Retry)
	}
	return out.close(err)
}
