package manticore_test

import (
	"bytes"
	"encoding/binary"
	"path"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// oldBinlog returns a binlog of release 6.2 with transactions 1 to last of table t1.
func oldBinlog(last int) []byte {
	const addIndex, commit = 3, 1
	out := binary.LittleEndian.AppendUint32([]byte("SPBL"), 14)
	out = append(out, record(addIndex, varint(0), []byte("\x02\x00\x00\x00t1"), varint(5), varint(0), varint(1))...)
	for tid := 1; tid <= last; tid++ {
		out = append(out, record(commit, varint(0), varint(tid), varint(1+tid), bytes.Repeat([]byte("x"), tid))...)
	}
	return out
}

// TestRewrittenListKeepsTheBinlogFormat: searchd exits on a binlog.meta that is newer than itself, and replays only listed files.
func TestRewrittenListKeepsTheBinlogFormat(t *testing.T) {
	dir := path.Dir(logList)
	for name, tt := range map[string]struct {
		change func(fstest.MapFS)
		want   string
	}{
		"release 6.2 without a list": {func(m fstest.MapFS) {
			delete(m, logList)
			m[dir+"/binlog.001"] = &fstest.MapFile{Data: oldBinlog(9)}
		}, "SPLI\x0e\x00\x00\x00\x01\x01\x01"},
		"release 6.2 with a damaged list": {func(m fstest.MapFS) {
			m[logList] = &fstest.MapFile{Data: []byte("junk")}
			m[dir+"/binlog.001"] = &fstest.MapFile{Data: oldBinlog(9)}
		}, "SPLI\x0e\x00\x00\x00\x01\x01\x01"},
		"an outdated binlog of release 6.2 next to a current one": {func(m fstest.MapFS) {
			delete(m, logList)
			m[dir+"/binlog.0000"] = &fstest.MapFile{Data: logOf("t1", table{tid: 9})}
			m[dir+"/binlog.001"] = &fstest.MapFile{Data: oldBinlog(0)}
		}, "SPLI\x10\x00\x00\x00\x04\x01\x00"},
		"an empty file has no format": {func(m fstest.MapFS) {
			m[logList] = &fstest.MapFile{Data: []byte("SPLI\x10\x00\x00\x00\x04\x02\x00\x01")}
			m[dir+"/binlog.0001"] = &fstest.MapFile{}
		}, "SPLI\x10\x00\x00\x00\x04\x01\x01"},
		"format 15 with every listed file missing": {func(m fstest.MapFS) {
			m[logList] = &fstest.MapFile{Data: []byte("SPLI\x0f\x00\x00\x00\x04\x01\x00")}
		}, "SPLI\x0f\x00\x00\x00\x04\x00"},
	} {
		t.Run(name, func(t *testing.T) {
			in := three(posts(1, 9, noMemory), posts(2, 9, noMemory), posts(3, 9, noMemory))
			delete(in["n2"], dir+"/binlog.0000")
			for _, newKey := range []string{"cluster_epoch", "user"} { // they would prove a recent release
				in["n2"][config].Data = bytes.ReplaceAll(in["n2"][config].Data, []byte(`"`+newKey), []byte(`"unused_`+newKey))
			}
			tt.change(in["n2"])
			c := one(t, in)
			require.NotEmpty(t, c.Plans)
			_, files := kept(t, c.Plans[0], in)
			require.Contains(t, files["n2"], logList)
			assert.Equal(t, tt.want, string(files["n2"][logList].Data))
		})
	}
}
