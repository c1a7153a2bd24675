package tablediff

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/twmb/murmur3"

	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

const hashSize = 8

// sumHashes adds up each of the count hashes that encode appends for a row.
func sumHashes(ctx context.Context, t *tables.Table, count int, encode func([]byte, *tables.Row) ([]byte, error)) (sums []uint64, rows int64, isExact bool) {
	sums = make([]uint64, count)
	scan := tables.Scan{
		Encode:   encode,
		Progress: func(int64) {},
		Write: func(chunk []byte) error {
			for row := range slices.Chunk(chunk, count*hashSize) {
				for i := range sums {
					sums[i] += binary.LittleEndian.Uint64(row[i*hashSize:])
				}
			}
			return nil
		},
	}

	result, err := scan.Run(ctx, t)
	if err != nil {
		return nil, 0, false
	}
	return sums, result.Rows, len(result.Losses)+len(result.Doubts) == 0
}

// appendColumnHashes appends a hash of each value together with the identity of its row.
func appendColumnHashes(out []byte, identity uint64, columns []tables.Column, row *tables.Row) ([]byte, error) {
	for i := range columns {
		text, err := row.AppendSQL(binary.LittleEndian.AppendUint64(out, identity), columns[i:i+1])
		if err != nil {
			return out, err
		}
		out = binary.LittleEndian.AppendUint64(text[:len(out)], murmur3.Sum64(text[len(out):]))
	}
	return out, nil
}

func byName(columns []tables.Column, sums []uint64) map[string]uint64 {
	named := map[string]uint64{}
	for i, c := range columns {
		named[c.Name] = sums[i]
	}
	return named
}

// columnDigests implements analyze.RowReader.ColumnDigests.
func columnDigests(ctx context.Context, c *tables.Catalog, tablespace string) map[string]uint64 {
	e := c.Find(frm.TableOfFile(tablespace))
	if e == nil {
		return nil
	}
	t, err := c.Open(ctx, e)
	if err != nil {
		return nil
	}
	defer t.Close()

	codec := newCodec(t)
	if len(codec.key) == 0 || len(codec.columns) == 0 {
		return nil
	}
	sums, _, isExact := sumHashes(ctx, t, len(codec.columns), func(out []byte, row *tables.Row) ([]byte, error) {
		key, out, err := hashTuple(out, codec.key, row.Value)
		if err != nil {
			return out, err
		}
		return appendColumnHashes(out, key, codec.columns, row)
	})
	if !isExact {
		return nil
	}
	return byName(codec.columns, sums)
}
