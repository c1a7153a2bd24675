package manticore_test

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

func readRAM(t testing.TB, content []byte) *manticore.RAMChunk {
	chunk, err := manticore.ReadRAMChunk(bytes.NewReader(content), "t.ram", int64(len(content)))
	require.NoError(t, err)
	return chunk
}

func TestARealRAMChunkAgreesWithItsMetaUntilItIsCut(t *testing.T) {
	for _, n := range fixtures.Open(t, "manticore", "clean-stop-staggered").Nodes {
		dir := os.DirFS(n.Path)
		content, err := fs.ReadFile(dir, "var/lib/manticore/t1/t1.ram")
		require.NoError(t, err)
		text, err := fs.ReadFile(dir, "var/lib/manticore/t1/t1.meta")
		require.NoError(t, err)
		meta, err := manticore.ReadTableMeta(bytes.NewReader(text), "t1.meta", int64(len(text)))
		require.NoError(t, err)
		assert.Equal(t, &manticore.RAMChunk{Documents: meta.Documents}, readRAM(t, content))
		for size := range content {
			cut := readRAM(t, content[:size])
			require.True(t, cut.Damage != nil || cut.Columnar && !meta.Columnar, "%s cut at %d", n.Name, size)
		}
	}
}

func TestTheEndsOfARealDiskChunk(t *testing.T) {
	base := fixtures.Open(t, "manticore-tables", "equal-nodes-after-a-boot").Nodes[0].Path + "/var/lib/manticore/a/a.2"
	read := func(extension string) []byte {
		content, err := os.ReadFile(base + extension)
		require.NoError(t, err)
		return content
	}
	section := func(content []byte) *io.SectionReader {
		return io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content)))
	}

	chunk, err := manticore.ReadDiskChunk(bytes.NewReader(read(".sph")), "a.2.sph", 0)
	require.NoError(t, err)
	files := map[string]*io.SectionReader{}
	for extension := range chunk.MinSizes {
		files[extension] = section(read(extension))
	}

	for _, extension := range []string{".spt", ".spds", ".spi", ".spd", ".spp", ".spe"} {
		content := read(extension)
		for _, size := range []int{1, len(content) / 3, len(content) / 2, len(content) - 1, len(content)} {
			if extension == ".spi" && size == len(content)-1 { // a trailer follows the checkpoints
				continue
			}
			files[extension] = section(content[:size])
			found, err := chunk.FindTruncation(files)
			require.NoError(t, err)
			assert.Equal(t, size < len(content), found == extension, "%s at %d of %d", extension, size, len(content))
		}
	}
}

func TestWordFiles(t *testing.T) {
	const header = `{"tokenizer_settings":{"synonyms_file":"e.txt","syn_file_info":{"size":12}},"dictionary_settings":{` +
		`"stopwords_file_infos":[{"name":"s.txt","info":{"size":4}}],"stopwords_list":[7],"wordforms_file_infos":[{"name":"w.txt","info":{"size":9}}]}}`
	files, err := manticore.ReadWordFiles(strings.NewReader(header))
	require.NoError(t, err)
	assert.Equal(t, []manticore.WordFile{{Name: "e.txt", Size: 12}, {Name: "w.txt", Size: 9}}, files)
}

func TestTheFilesOfANewerDiskChunkAreUnknown(t *testing.T) {
	const header = `{"index_format_version":99,"docinfo":"many"}`
	chunk, err := manticore.ReadDiskChunk(strings.NewReader(header), "t.0.sph", int64(len(header)))
	require.NoError(t, err)
	assert.Equal(t, &manticore.DiskChunk{Newer: chunk.Newer}, chunk)
	assert.Equal(t, "99", chunk.Newer.Got)
}

func FuzzChunks(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x00\x01\x00\x00\x00\x02\x00\x00\x00\x02\x00\x00\x00" + strings.Repeat("\x00", 44)))
	f.Add([]byte(`{"index_format_version":67,"docinfo":2,"schema":{"fields":[{"flags":3}],"attributes":[{"name":"id"}]}}`))
	f.Fuzz(func(t *testing.T, content []byte) {
		assert.GreaterOrEqual(t, readRAM(t, content).Documents, int64(0))
		chunk, err := manticore.ReadDiskChunk(bytes.NewReader(content), "t.0.sph", int64(len(content)))
		require.NoError(t, err)
		assert.GreaterOrEqual(t, chunk.Rows, int64(0))
	})
}
