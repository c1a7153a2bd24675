package hostlayout

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"path"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// archive packs files as a recovery does, with one entry in each segment.
func archive(t testing.TB, names ...string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	w := tar.NewWriter(z)
	for i, name := range names {
		data := []byte("ID: 1\n")
		if kind := cowsql.ParseName(path.Base(name)).Kind; kind == cowsql.KindClosed || kind == cowsql.KindOpen {
			data = cowsql.EncodeSegment(uint64(i+1), cowsql.Change, cowsql.Configuration{}.Encode())
		}
		require.NoError(t, w.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(data)), Typeflag: tar.TypeReg}))
		_, err := w.Write(data)
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	require.NoError(t, z.Close())
	return b.Bytes()
}

func TestHowFarAnArchiveGoes(t *testing.T) {
	packed := archive(t, "./0000000000000041-0000000000000041", "./0000000000000042-0000000000000042", "./metadata1", "./open-1", "./recovery.yaml")
	term, index, damage := lastEntry("recovery_db.tar.gz", bytes.NewReader(packed))
	assert.Empty(t, damage)
	assert.Equal(t, [2]uint64{4, 43}, [2]uint64{term, index})

	app := read(t, fstest.MapFS{
		"state/daemon.yaml": {}, "state/truststore/a.yaml": {}, "state/database/metadata1": {},
		"state/recovery_db.tar.gz": {Data: packed[:len(packed)/2]},
	})
	require.Len(t, app.Tarballs, 1)
	assert.Equal(t, Tarball{File: "recovery_db.tar.gz", Kind: MicroclusterRecovery}, app.Tarballs[0])
}

func FuzzLastEntry(f *testing.F) {
	f.Add(archive(f, "0000000000000001-0000000000000001", "open-1"))
	f.Add(archive(f, "snapshot-1-10-5.meta"))
	f.Add([]byte{})
	f.Fuzz(func(_ *testing.T, data []byte) { lastEntry("x", bytes.NewReader(data)) })
}
