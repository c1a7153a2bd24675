package handback

import (
	"encoding/binary"
	"hash/fnv"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// Binary logs alone do not show the key of a table. But each change has the entire row, so the next change of a row
// starts from the image that the last one left. The server rejects a reversal that would break a key.

// rowImages has the transaction of each image in the changes that stay.
type rowImages map[uint64]int64

func (r rowImages) add(table ddl.Name, image []rowlog.Value, seqno int64) {
	if hash := hashImage(table, image); len(image) > 0 && r[hash] == 0 {
		r[hash] = seqno
	}
}

// find returns 0 unless a change that stays has the image.
func (r rowImages) find(table ddl.Name, image []rowlog.Value) int64 {
	return r[hashImage(table, image)]
}

func hashImage(table ddl.Name, image []rowlog.Value) uint64 {
	hash := fnv.New64a()
	hash.Write([]byte(table.String()))
	for _, v := range image {
		length := int64(len(v.Bytes))
		if v.Null {
			length = -1
		}
		hash.Write(binary.AppendVarint(nil, length))
		hash.Write(v.Bytes)
	}
	return hash.Sum64()
}
