package analyze

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"io/fs"
	"path"
)

// FingerprintBytes is how much of the start of a file a fingerprint covers.
const FingerprintBytes = 16384

// Fingerprint returns the first of some files that has content, and the SHA-256 of its start. Both are "" without one.
func Fingerprint(fsys fs.FS, dir string, files []string) (file, digest string) {
	for _, name := range files {
		f, err := fsys.Open(path.Join(dir, name))
		if err != nil {
			continue
		}
		sum := sha256.New()
		n, err := io.Copy(sum, io.LimitReader(f, FingerprintBytes))
		f.Close()
		if err == nil && n > 0 {
			return name, hex.EncodeToString(sum.Sum(nil))
		}
	}
	return "", ""
}
