package source

import "io"

// Decompress returns the content of a file, and the programs that compressed it, the outer one first.
// Closing the content leaves r open.
func Decompress(r io.Reader) (content io.ReadCloser, compressions []string, err error) {
	d, err := decompress(r)
	if err != nil {
		d.close()
		return nil, nil, err
	}
	return decompressedFile{d}, d.compressions, nil
}

type decompressedFile struct{ *decompressed }

func (f decompressedFile) Close() error {
	f.close()
	return nil
}

// IsCompression reports whether a name is one of those in Form.Compressions.
func IsCompression(name string) bool { return decompressors[name] != nil }
