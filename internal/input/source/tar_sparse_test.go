package source

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// sparseArchives were written by GNU tar -S. Between two small files, each has one of 500 GiB with "part NN" at every 10 GiB, 40 times.
var sparseArchives = []string{"testdata/sparse-gnu.tar.gz", "testdata/sparse-posix.tar.gz"}

func TestSparseMembersAreServedInPlace(t *testing.T) {
	for _, name := range sparseArchives {
		noSpace := Options{faults: faults{free: func(string) (uint64, error) { return 0, nil }}}
		tree := open(t, archiveFile(t, "sparse.tar", fixtures.Gunzip(t, name)), noSpace)
		x, err := tree.openFile("sparse")
		require.NoError(t, err)
		assert.EqualValues(t, int64(500<<30), x.size)
		assert.EqualValues(t, 40*4096, tree.dataSize(item{name: "sparse", info: x.info}))

		for i := int64(1); i < 40; i++ {
			text := make([]byte, 9)
			_, err := x.ReadAt(text, i*10<<30-1)
			require.NoError(t, err)
			assert.Equal(t, fmt.Sprintf("\x00part %02d\x00", i), string(text))
		}
		after, err := fs.ReadFile(tree.FS(), "z")
		require.NoError(t, err)
		assert.Equal(t, "after\n", string(after))
	}
}

// manyHoles is more than the 1 MiB of archive/tar can describe, in each format.
const manyHoles = 90_000

// holeyFile returns a file with 16 bytes of text at the start of every 32.
func holeyFile() (content, stored []byte) {
	for i := range manyHoles {
		content = append(fmt.Appendf(content, "piece %9d\n", i), make([]byte, 16)...)
		stored = fmt.Appendf(stored, "piece %9d\n", i)
	}
	return content, stored
}

// rawHeader returns a header block that archive/tar does not write, after edit has changed it.
func rawHeader(t testing.TB, name string, kind byte, size int, edit func(block []byte)) []byte {
	var b bytes.Buffer
	require.NoError(t, tar.NewWriter(&b).WriteHeader(&tar.Header{Name: name, Size: int64(size), Mode: 0o600, Format: tar.FormatGNU}))
	block := b.Bytes()
	block[tarTypeField] = kind
	edit(block)

	copy(block[148:], "        ")
	sum := 0
	for _, c := range block {
		sum += int(c)
	}
	copy(block[148:], fmt.Sprintf("%06o\x00", sum))
	return block
}

func padded(b []byte) []byte { return append(b, make([]byte, tarPadding(int64(len(b))))...) }

func gnuSparseMember(t testing.TB, size int, stored []byte) []byte {
	var pieces []byte
	for i := range manyHoles {
		pieces = fmt.Appendf(pieces, "%011o\x00%011o\x00", 32*i, 16)
	}
	const inHeader = sparseExtended - sparseInHeader
	member := rawHeader(t, "table.ibd", tar.TypeGNUSparse, len(stored), func(block []byte) {
		copy(block[sparseInHeader:], fmt.Sprintf("%s\x01%011o", pieces[:inHeader], size))
	})
	for fields := range slices.Chunk(pieces[inHeader:], sparseInBlock) {
		member = padded(append(member, fields...))
		member[len(member)-tarBlock+sparseInBlock] = 1
	}
	member[len(member)-tarBlock+sparseInBlock] = 0
	return padded(append(member, stored...))
}

func paxSparseMember(t testing.TB, size int, stored []byte) []byte {
	var records []byte
	for _, record := range []string{"major=1", "minor=0", "name=table.ibd", fmt.Sprint("realsize=", size)} {
		records = fmt.Appendf(records, "%d GNU.sparse.%s\n", len(record)+15, record)
	}
	data := fmt.Appendf(nil, "%d\n", manyHoles)
	for i := range manyHoles {
		data = fmt.Appendf(data, "%010d\n%d\n", 32*i, 16)
	}
	data = append(padded(data), stored...)

	asItIs := func([]byte) {}
	return slices.Concat(rawHeader(t, "PaxHeaders/table.ibd", tar.TypeXHeader, len(records), asItIs), padded(records),
		rawHeader(t, "GNUSparseFile.1/table.ibd", tar.TypeReg, len(data), asItIs), padded(data))
}

func TestLargeSparseMaps(t *testing.T) {
	content, stored := holeyFile()
	after := slices.Concat(rawHeader(t, "z", tar.TypeReg, 5, func([]byte) {}), padded([]byte("after")), make([]byte, 2*tarBlock))

	for format, member := range map[string][]byte{"gnu": gnuSparseMember(t, len(content), stored), "pax": paxSparseMember(t, len(content), stored)} {
		plain := slices.Concat(member, after)
		var compressed bytes.Buffer
		z := gzip.NewWriter(&compressed)
		_, err := z.Write(plain)
		require.NoError(t, errors.Join(err, z.Close()))

		for name, archive := range map[string][]byte{"a.tar": plain, "a.tar.gz": compressed.Bytes()} {
			tree := open(t, archiveFile(t, name, archive), Options{})
			for file, want := range map[string][]byte{"table.ibd": content, "z": []byte("after")} {
				got, err := fs.ReadFile(tree.FS(), file)
				require.NoError(t, err)
				assert.True(t, bytes.Equal(want, got), "%s of %s in format %s", file, name, format)
			}
		}

		for _, length := range []int{4 * tarBlock, len(member) - 2*tarBlock} { // in the map, and in the data
			_, err := Open(t.Context(), archiveFile(t, "cut.tar", plain[:length]), Options{})
			assert.ErrorIs(t, err, io.ErrUnexpectedEOF, "%d bytes of format %s", length, format)
		}
	}
}

func FuzzSparseMap(f *testing.F) {
	for _, name := range sparseArchives {
		archive := fixtures.Gunzip(f, name)
		for first := 2; first <= 4; first++ {
			f.Add(archive[first*tarBlock : 12*tarBlock])
		}
	}
	f.Fuzz(func(t *testing.T, headers []byte) {
		m, err := readTarMember(bytes.NewReader(headers))
		if err != nil || !m.isSparse {
			return
		}

		var end int64
		for _, s := range m.sparseContent(new(extent), 0).segments {
			require.Equal(t, end, s.offset)
			require.True(t, s.from == noData{} || s.base+s.length <= m.stored)
			end = s.end()
		}
		require.Equal(t, m.Size, end)
	})
}
