package rowlog_test

import (
	"bytes"
	"compress/zlib"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

const rowsHead = "\x01\x00\x00\x00\x00\x00\x01\x00\x01\x01"

func compressedRows(claimed byte, images string) []byte {
	b := bytes.NewBuffer(append(make([]byte, 19), rowsHead+"\x81"...))
	b.WriteByte(claimed)
	z := zlib.NewWriter(b)
	z.Write([]byte(images))
	z.Close()
	b.Bytes()[4] = 166
	return b.Bytes()
}

func TestCompressedRows(t *testing.T) {
	e, err := rowlog.Parse(compressedRows(2, "\x00\x07"), false)
	require.NoError(t, err)
	assert.True(t, e.IsRows())
	assert.Equal(t, rowsHead+"\x00\x07", string(e.Body))
	_, err = rowlog.Parse(compressedRows(1, "\x00\x07"), false)
	assert.ErrorIs(t, err, rowlog.ErrMalformed)
}

// FuzzEvent: the description that we write is one that we read.
func FuzzEvent(f *testing.F) {
	f.Add(compressedRows(2, "\x00\x07"), false)
	for _, mysql := range []bool{false, true} {
		f.Add(append(append(make([]byte, 19), rowlog.DefaultFormat(mysql).Event().Body...), 0, 0, 0, 0), false)
	}
	f.Fuzz(func(t *testing.T, b []byte, checksum bool) {
		e, err := rowlog.Parse(b, checksum)
		if err != nil {
			return
		}
		rowlog.ParseTableMap(&e)
		rowlog.ParseRows(&e)
		if format, _, err := rowlog.ParseFormat(&e); err == nil {
			again := format.Event()
			again.Body = append(again.Body, 0, 0, 0, 0)
			_, checksums, err := rowlog.ParseFormat(&again)
			require.NoError(t, err)
			require.True(t, checksums)
		}
	})
}

// TestPerconaStatusVariables: 128 is one byte after a variable of MySQL, and microseconds in MariaDB.
func TestPerconaStatusVariables(t *testing.T) {
	for status, timestamp := range map[string]string{"\x12\xff\x00\x15\x00\x80\x01": "7", "\x80\x01\x00\x00": "7.000001"} {
		body := append(make([]byte, 11), byte(len(status)), 0)
		s, err := rowlog.ParseStatement(&binlog.Event{Time: 7, Body: append(body, status+"\x00DROP TABLE t"...)})
		require.NoError(t, err)
		session, err := s.Session(false)
		require.NoError(t, err)
		assert.Contains(t, session.Settings, rowlog.Setting{Name: "timestamp", Value: timestamp})
	}
}
