package ondisk

import (
	"crypto/sha256"
	"encoding/binary"
	"io"
	"iter"
	"maps"
	"path"
	"slices"
	"strings"
)

// perNode are the endings of data files of engines that Galera does not replicate:
// MyISAM, Aria, CSV and Archive. Each node has what was written there, until a full
// state transfer replaces it (documentation of Galera, "Differences from a
// Standalone MySQL Server").
var perNode = []string{".MYD", ".MAD", ".CSV", ".ARZ"}

// MaxDigested is how many bytes of a node are compared, which takes a second. A table
// that is left over counts as different, and so does one whose content nobody knows.
const MaxDigested = 256 << 20

// DigestOf returns the digest of a file. A bundle has it in place of the file, unless it
// is of a release that did not keep any.
func (m *Directory) DigestOf(name string) (digest uint64, known bool) {
	if digest, known = m.Contents[name]; known || m.Late == nil {
		return digest, known
	}
	return m.Late.Digest(name)
}

// readDigest computes the digest of a file, and keeps it in the evidence.
func (m *Reader) readDigest(name string) (digest uint64, known bool) {
	f, err := m.FS.Open(m.Layout.DataFile(name))
	if err != nil {
		return 0, false
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return 0, false
	}
	digest = binary.LittleEndian.Uint64(sum.Sum(nil))
	if m.Contents == nil {
		m.Contents = map[string]uint64{}
	}
	m.Contents[name] = digest
	return digest, true
}

// digest looks at all tables that the node alone has written, for a bundle.
func (m *Directory) digest() {
	left := int64(MaxDigested)
	sizes := m.DataSizes()
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		if size := sizes[name]; IsUnreplicatedFile(name, size) && size <= left {
			left -= size
			m.DigestOf(name)
		}
	}
}

// IsUnreplicatedFile reports whether a file holds rows that Galera did not replicate.
func IsUnreplicatedFile(name string, size int64) bool {
	ending := path.Ext(name)
	inDatabase := size > 0 && strings.Contains(name, "/")
	return inDatabase && slices.Contains(perNode, ending) && HoldsRows(strings.TrimSuffix(name, ending))
}

// DataFiles yields the files in the data directory in no order, by their paths there, with their sizes.
func (m *Directory) DataFiles() iter.Seq2[string, int64] {
	return func(yield func(string, int64) bool) {
		prefix := m.Data + "/"
		for name, size := range m.Sizes {
			if m.InData(name) && !yield(strings.TrimPrefix(name, prefix), size) {
				return
			}
		}
	}
}

// DataSizes returns DataFiles as a new map.
func (m *Directory) DataSizes() map[string]int64 {
	sizes := make(map[string]int64, len(m.Sizes))
	maps.Insert(sizes, m.DataFiles())
	return sizes
}
