package innodict

import (
	"cmp"
	"context"
	"math"

	"github.com/lastwrite/lastwrite/internal/format/btree"
	"github.com/lastwrite/lastwrite/internal/format/sdi"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// ReadSDI returns the JSON of the tables that a tablespace of MySQL 8 defines. Its records have the kind
// and the ID of an object, two lengths, and a zlib stream (mysql/mysql-server utilities/ibd2sdi.cc).
func ReadSDI(ctx context.Context, s *innodb.Snapshot, space *innodb.Tablespace) (documents [][]byte, err error) {
	const usualRoot, kind, stream, tableObject = 3, 0, 4, 1
	layout := btree.Layout{
		Root: usualRoot, ID: math.MaxUint64, IsMySQL: true,
		Key: []btree.Field{{FixedSize: 4}, {FixedSize: 8}}, Rest: []btree.Field{{FixedSize: 4}, {FixedSize: 4}, {IsLong: true}},
	}
	if first := make([]byte, space.Format().Physical); space.Read(0, first) == nil {
		layout.Root = sdi.RootPage(first, space.Format().Logical)
	}
	readErr := eachRow(ctx, space, s, layout, func(v row) {
		if v[kind].Number() == tableObject && err == nil {
			var document []byte
			document, err = sdi.Inflate(v[stream].Bytes)
			documents = append(documents, document)
		}
	})
	return documents, cmp.Or(readErr, err)
}
