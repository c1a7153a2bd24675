package pathlist

import (
	"context"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"

	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/interrupt"
)

// Read passes the decompressed content of a file to use.
func (e *Entry) Read(ctx context.Context, use func(content io.Reader, compressions []string) error) error {
	files, err := e.In.Files(ctx)
	if err != nil {
		return err
	}
	f, err := files.Open(e.Member)
	if err != nil {
		return err
	}
	open := files.Open
	if e.IsArgument() {
		open = func(name string) (fs.File, error) { return os.Open(name) }
	}
	joined := &splitFile{current: f, later: e.LaterParts, open: open}
	defer joined.close()
	content, compressions, err := source.Decompress(interrupt.Reader(ctx, joined))
	if err != nil {
		return err
	}
	defer content.Close()
	return use(content, compressions)
}

// KeepTemporarily writes content into a temporary file, which the tree has as source.StreamName until it is closed.
func (in *Input) KeepTemporarily(content io.Reader, name string) (*source.Tree, error) {
	return source.OpenReader(content, name, source.Options{TempDir: in.options.Source.TempDir, KeepCompressed: true})
}

// A splitFile reads the parts of a file one after the other.
type splitFile struct {
	current fs.File
	later   []string
	open    func(name string) (fs.File, error)
}

func (s *splitFile) Read(p []byte) (int, error) {
	n, err := s.current.Read(p)
	if err != io.EOF || len(s.later) == 0 {
		return n, err
	}
	next, err := s.open(s.later[0])
	if err == nil {
		s.close()
		s.current = next
		s.later = s.later[1:]
	}
	return n, err
}

func (s *splitFile) close() { s.current.Close() }

var readableCompression = regexp.MustCompile(`\.(gz|zst|xz|bz2|lz4)$`)

// DecompressedName returns the base name of a file without the suffix of a compression that Read removes.
func DecompressedName(file string) string {
	return readableCompression.ReplaceAllString(path.Base(file), "")
}
