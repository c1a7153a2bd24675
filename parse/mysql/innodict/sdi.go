package innodict

import (
	"cmp"
	"context"
	"math"

	"github.com/lastwrite/lastwrite/parse/mysql/btree"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/sdi"
)

// A Document is the definition of a table.
type Document struct {
	ID   uint64 // in the dictionary
	JSON []byte
}

// ReadSDI returns the tables that a tablespace of MySQL 8 defines. Its records have the kind
// and the ID of an object, two lengths, and a zlib stream (mysql/mysql-server utilities/ibd2sdi.cc).
func ReadSDI(ctx context.Context, s *innodb.Snapshot, space *innodb.Tablespace) (documents []Document, err error) {
	const usualRoot, kind, id, stream, tableObject = 3, 0, 1, 4, 1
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
			documents = append(documents, Document{v[id].Number(), document})
		}
	})
	return documents, cmp.Or(readErr, err)
}
