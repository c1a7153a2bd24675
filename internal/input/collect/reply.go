package collect

import (
	"archive/tar"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/klauspost/compress/zstd"
)

// receive reads the agent's answer to one request.
func (t *Target) receive(in *tar.Reader, dir string, withData bool) (nodes []Node, err error) {
	h, err := in.Next()
	for err == nil && h.Name == nodeEntry {
		var n Node
		if json.NewDecoder(io.LimitReader(in, maxText)).Decode(&n) != nil {
			return nil, errConnection
		}
		n.Data, n.Host = withData, t.request.Host
		nodes = append(nodes, n)
		if err := checkNames(nodes); err != nil {
			return nil, err
		}
		if h, err = receiveNode(in, dir, n); err != nil {
			return nil, err
		}
	}
	if err != nil || h.Name != endEntry {
		return nil, errConnection
	}
	text, err := io.ReadAll(io.LimitReader(in, maxText))
	switch {
	case err != nil:
		return nil, errConnection
	case len(text) > 0:
		return nil, errors.New(string(text))
	case len(nodes) == 0:
		return nil, errors.New("no data directory was found; name it with --path DIR")
	}
	return nodes, nil
}

// receiveNode writes the bundle and the files of a node, and returns the header of the next entry.
func receiveNode(in *tar.Reader, dir string, n Node) (next *tar.Header, err error) {
	if h, err := in.Next(); err != nil || h.Name != bundleEntry || h.Size > maxBundle {
		return nil, errConnection
	}
	err = createFile(filepath.Join(dir, n.BundleFile()), func(f *os.File) error { _, err := io.Copy(f, in); return err })
	if err != nil {
		return nil, err
	}
	if next, err = in.Next(); err != nil {
		return nil, errConnection
	}
	if !n.Data {
		return next, nil
	}
	err = createFile(filepath.Join(dir, n.DataFile()), func(f *os.File) error {
		z, err := zstd.NewWriter(f, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
		if err != nil {
			return err
		}
		out := tar.NewWriter(z)
		next, err = copyFiles(out, in, next)
		return errors.Join(err, out.Close(), z.Close())
	})
	return next, err
}

// copyFiles copies the entries of a node's files, from h on, and returns the header after them.
func copyFiles(out *tar.Writer, in *tar.Reader, h *tar.Header) (*tar.Header, error) {
	for {
		name, isFile := strings.CutPrefix(h.Name, filePrefix)
		if !isFile {
			return h, nil
		}
		if !fs.ValidPath(name) || h.Typeflag != tar.TypeReg && h.Typeflag != tar.TypeDir {
			return nil, fmt.Errorf("the target sent the invalid file %q", name)
		}
		if err := out.WriteHeader(&tar.Header{Typeflag: h.Typeflag, Name: name, Size: h.Size, Mode: h.Mode, ModTime: h.ModTime}); err != nil {
			return nil, err
		}
		if _, err := io.Copy(out, in); err != nil {
			return nil, fmt.Errorf("copying %s: %w", name, err)
		}
		var err error
		if h, err = in.Next(); err != nil {
			return nil, errConnection
		}
	}
}
