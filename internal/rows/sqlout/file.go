package sqlout

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
)

// placeholder takes the place of the first bytes of a file until all others are written. It is a syntax error for every server,
// and so is each beginning of it. The commands end the clients that continue after an error.
const placeholder = "'lastwrite: this file was not written to its end';\nquit\n;\n.quit\n"

// A File is the part of os.File that writing out of order needs.
type File interface {
	io.WriteSeeker
	io.WriterAt
	Stat() (fs.FileInfo, error)
}

// asFile returns a regular file and its offset.
func asFile(w io.Writer) (_ File, start int64, ok bool) {
	f, ok := w.(File)
	if !ok {
		return nil, 0, false
	}
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() {
		return nil, 0, false
	}

	start, errSeek := f.Seek(0, io.SeekCurrent)
	_, errAppends := f.WriteAt(nil, start) // os.File refuses it after O_APPEND
	return f, start, errSeek == nil && errAppends == nil
}

// A file can end at any byte: a kill stops a write between two pages, and a full disk anywhere.
type file struct {
	w     File
	start int64
	head  []byte // the text that belongs in the place of the placeholder
}

func (f *file) hasPlaceholder() bool { return len(f.head) == len(placeholder) }

func (f *file) Write(p []byte) (int, error) {
	held := min(len(p), len(placeholder)-len(f.head))
	f.head = append(f.head, p[:held]...)
	if held > 0 && f.hasPlaceholder() {
		if err := f.writePlaceholder(); err != nil {
			return 0, err
		}
	}

	n, err := f.w.Write(p[held:])
	return held + n, err
}

// writePlaceholder writes it twice. A file that cannot be overwritten then fails at once, and not after hours.
func (f *file) writePlaceholder() error {
	if _, err := io.WriteString(f.w, placeholder); err != nil {
		return err
	}

	before, errBefore := f.w.Stat()
	_, errWrite := f.w.WriteAt([]byte(placeholder), f.start)
	after, errAfter := f.w.Stat()
	err := cmp.Or(errBefore, errWrite, errAfter)
	if err == nil && after.Size() != before.Size() {
		err = errors.New("it only appends")
	}
	if err != nil {
		return fmt.Errorf("the file cannot be overwritten (%w); write it through a pipe, as with | cat > FILE", err)
	}
	return nil
}

func (f *file) finish() (err error) {
	if f.hasPlaceholder() {
		_, err = f.w.WriteAt(f.head, f.start)
	} else {
		_, err = f.w.Write(f.head)
	}
	return err
}

func (f *file) abort(string) (err error) {
	if !f.hasPlaceholder() {
		_, err = io.WriteString(f.w, placeholder)
	}
	return err
}
