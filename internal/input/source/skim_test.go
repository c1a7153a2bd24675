package source

import (
	"archive/tar"
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"
	"io/fs"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	chunk "github.com/lastwrite/lastwrite/fixtures/backupstream"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

const (
	testPage  = 16 << 10
	innerPage = 33 // the only one above the leaves
)

// testTablespace returns a file of the format full_crc32 whose 192 pages are all in use.
func testTablespace(id uint32) []byte {
	const pages = 192
	be := binary.BigEndian
	file := make([]byte, pages*testPage)
	_, _ = rand.NewChaCha8([32]byte{byte(id)}).Read(file[testPage:]) // it never fails
	for offset, value := range map[int]uint32{38: id, 46: pages, 50: pages, 54: 0x15, 170: 3, 210: 3, 250: 3} {
		be.PutUint32(file[offset:], value)
	}
	for number := range uint32(pages) {
		page := file[number*testPage:][:testPage]
		clear(page[:38])
		be.PutUint32(page[4:], number)
		be.PutUint64(page[16:], uint64(1000+number))
		be.PutUint16(page[24:], uint16(innodb.TypeIndex))
		if number > 0 {
			be.PutUint16(page[64:], map[uint32]uint16{innerPage: 1}[number])
		} else {
			be.PutUint16(page[24:], uint16(innodb.TypeFSPHeader))
		}
		be.PutUint32(page[34:], id)
		be.PutUint32(page[testPage-8:], 1000+number)
		be.PutUint32(page[testPage-4:], crc32.Checksum(page[:testPage-4], crc32.MakeTable(crc32.Castagnoli)))
	}
	return file
}

// passes counts how often an archive is read.
type passes struct{ count int }

func (p *passes) Start(int64) { p.count++ }
func (p *passes) Add(int64)   {}
func (p *passes) Done()       {}

func skipping(p *passes) Options {
	return Options{SkipPages: func(string) bool { return true }, Progress: p}
}

// skimmedArchives returns three tables in each form whose members are unpacked. The first has a damaged page and one of zeros.
func skimmedArchives(t *testing.T) (archives map[string][]byte, tables map[string][]byte) {
	tables = map[string][]byte{"db/a.ibd": testTablespace(1), "db/b.ibd": testTablespace(2), "db/c.new": testTablespace(3)}
	tables["db/a.ibd"][70*testPage+500] ^= 1
	clear(tables["db/a.ibd"][90*testPage:][:testPage])
	const piece = 700_001 // chunks end inside pages
	var alternating, ends, compressed []byte
	var members []thing
	for offset := 0; offset < len(tables["db/a.ibd"]); offset += piece {
		for name, data := range tables {
			alternating = append(alternating, chunk.Payload(name, offset, data[offset:min(offset+piece, len(data))])...)
		}
	}
	for name, data := range tables {
		ends = append(ends, chunk.End(name)...)
		compressed = append(compressed, chunk.File(name+".qp", chunk.Qpress(data))...)
		members = append(members, thing{tar.Header{Typeflag: tar.TypeReg, Name: name, Size: int64(len(data))}, string(data)})
	}
	return map[string][]byte{
		"stream":     zstdOf(t, slices.Concat(alternating, ends)),
		"tar":        zstdOf(t, tarOf(t, members...)),
		"compressed": slices.Concat(compressed, chunk.File("backup-my.cnf.qp", chunk.Qpress(nil))),
	}, tables
}

func openAt(t *testing.T, tree *Tree, name string) io.ReaderAt {
	f, err := tree.FS().Open(name)
	require.NoError(t, err)
	return f.(io.ReaderAt)
}

func TestSkippedPagesAreCheckedAndNotStored(t *testing.T) {
	archives, tables := skimmedArchives(t)
	for form, data := range archives {
		p := new(passes)
		tree := open(t, archiveFile(t, "x", data), skipping(p))
		first := p.count
		for name, content := range tables {
			size := int64(len(content))
			want, err := innodb.Verify(bytes.NewReader(content), bytes.NewReader(content), size, name)
			require.NoError(t, err)
			at := openAt(t, tree, name)
			got, err := innodb.Verify(io.NewSectionReader(at, 0, size), at, size, name)
			require.NoError(t, err)
			assert.Equal(t, want, got, form)
			if name == "db/a.ibd" {
				assert.Equal(t, uint64(1), got.Damaged)
				assert.Equal(t, []innodb.PageRun{{First: 90, Count: 1}}, got.Blank)
			}

			file := innodb.File{Name: name, At: at, Size: size}
			blank, err := innodb.BlankEnd(file)
			require.NoError(t, err)
			assert.Nil(t, blank)
			_, isOlder, err := innodb.Lacks(file, want.Space.ID, []innodb.PageLSN{{Number: 3, LSN: 1003}, {Number: 150, LSN: 1151}})
			require.NoError(t, err)
			assert.True(t, isOlder)
		}
		assert.Equal(t, first, p.count, "%s was read again", form)
		assert.Less(t, tree.store.(*archive).spool.end, int64(3*5*testPage), form) // first, inner and last page, and the headers
	}
}

func TestSkippedPagesCanStillBeRead(t *testing.T) {
	archives, tables := skimmedArchives(t)
	for form, data := range archives {
		p := new(passes)
		tree := open(t, archiveFile(t, "x", data), skipping(p))
		first := p.count
		for name, want := range tables {
			got, err := fs.ReadFile(tree.FS(), name)
			require.NoError(t, err)
			assert.True(t, bytes.Equal(want, got), "%s: %s", form, name)
		}
		assert.Equal(t, 2, p.count-first, form)
	}
}

func TestAnnouncedPagesAreFetchedInOnePass(t *testing.T) {
	archives, tables := skimmedArchives(t)
	offsets := []int64{0, 5 * testPage, 42 * testPage, 150 * testPage} // a chunk ends in page 42
	for form, data := range archives {
		p := new(passes)
		tree := open(t, archiveFile(t, "x", data), skipping(p))
		first := p.count
		for name := range tables {
			openAt(t, tree, name).(innodb.Prefetcher).Prefetch(offsets)
		}
		page := make([]byte, testPage)
		for name, content := range tables {
			for _, offset := range offsets {
				_, err := openAt(t, tree, name).ReadAt(page, offset)
				require.NoError(t, err)
				assert.True(t, bytes.Equal(content[offset:][:testPage], page), "%s: %s at %d", form, name, offset)
			}
		}
		assert.Equal(t, 1, p.count-first, form)
		assert.Less(t, tree.store.(*archive).spool.end, int64(3*10*testPage), form)
	}
}

func TestRewrittenTablespaceIsNotTakenForChecked(t *testing.T) {
	want := testTablespace(1)
	stream := slices.Concat(chunk.Payload("d/t.ibd", 0, want), chunk.Seek("d/t.ibd", 5*testPage), chunk.Payload("d/t.ibd", 5*testPage, []byte("new")), chunk.End("d/t.ibd"))
	copy(want[5*testPage:], "new")
	tree := open(t, archiveFile(t, "x", zstdOf(t, stream)), skipping(new(passes)))
	assert.Nil(t, openAt(t, tree, "d/t.ibd").(innodb.Checked).CheckResult())
	got, err := fs.ReadFile(tree.FS(), "d/t.ibd")
	require.NoError(t, err)
	assert.True(t, bytes.Equal(want, got))
}

func TestOpenPipe(t *testing.T) {
	archives, _ := skimmedArchives(t)
	options := skipping(new(passes))
	options.TempDir = t.TempDir()
	tree, other, err := OpenPipe(t.Context(), bytes.NewReader(archives["stream"]), "stdin", options)
	require.NoError(t, err)
	require.Nil(t, other)
	defer tree.Close()
	assert.NotNil(t, openAt(t, tree, "db/b.ibd").(innodb.Checked).CheckResult())
	_, err = fs.ReadFile(tree.FS(), "db/b.ibd")
	assert.ErrorContains(t, err, "save the stream to a file")

	for _, data := range [][]byte{archives["tar"], []byte("a text"), nil} {
		_, other, err := OpenPipe(t.Context(), bytes.NewReader(data), "stdin", options)
		require.NoError(t, err)
		got, err := io.ReadAll(other)
		require.NoError(t, err)
		assert.True(t, bytes.Equal(data, got))
	}
}

func TestOnlyLeavesNeedMoreSpace(t *testing.T) {
	archives, _ := skimmedArchives(t)
	free := uint64(4 << 20)
	o := skipping(&passes{})
	o.free = func(string) (uint64, error) { return free, nil }
	tree, err := tryOpen(t, archiveFile(t, "x", archives["tar"]), o)
	require.NoError(t, err)
	free = 0
	table := openAt(t, tree, "db/b.ibd")
	_, err = table.ReadAt(make([]byte, testPage), innerPage*testPage)
	require.NoError(t, err)
	_, err = table.ReadAt(make([]byte, testPage), (innerPage+1)*testPage)
	require.Error(t, err)
	require.Len(t, tree.Strangers(), 1, "the report says why")
}
