package appobjects

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// Usage is what fills a Kubernetes datastore.
type Usage struct {
	Size           int64 // of the database, in bytes
	Rows, LiveKeys int
	OldBytes       int64   // in the rows that are not the last revision of a live key
	Kinds, Keys    []Share // the largest first
}

// A Share is the rows of one key, or of all keys of one kind.
type Share struct {
	Object // without a name for a whole kind
	Rows   int
	Bytes  int64
}

// maxShares is the number of kinds, and of keys, that a Usage lists.
const maxShares = 3

// KubernetesUsage measures a datastore. It returns sqlite.ErrNoTable for any other database.
func KubernetesUsage(pages sqlite.Pages) (*Usage, error) {
	keys, size, err := readKine(pages)
	if err != nil {
		return nil, err
	}

	usage := &Usage{Size: size}
	kinds := map[string]Share{}
	for key, history := range keys {
		usage.Rows += int(history.rows)
		usage.OldBytes += history.bytes
		if !history.isDeleted {
			usage.LiveKeys++
			usage.OldBytes -= int64(history.lastBytes)
		}

		object, _ := objectOf(key)
		kind := kinds[object.Kind]
		kinds[object.Kind] = Share{Object{Kind: object.Kind}, kind.Rows + int(history.rows), kind.Bytes + history.bytes}
		usage.Keys = largest(append(usage.Keys, Share{object, int(history.rows), history.bytes}))
	}
	usage.Kinds = largest(slices.Collect(maps.Values(kinds)))
	return usage, nil
}

func largest(shares []Share) []Share {
	slices.SortFunc(shares, func(a, b Share) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Rows, b.Rows))
	})
	return shares[:min(len(shares), maxShares)]
}
