package appobjects

import (
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// kineTable has one row for each revision of a key (canonical/k8s-dqlite pkg/backend/sqlite).
const kineTable = "kine"

// A keyHistory sums up the rows of one key.
type keyHistory struct {
	lastID    int64
	content   uint64 // of the last revision
	bytes     int64
	lastBytes int32
	rows      uint32
	isDeleted bool
}

// kineKeys has the history of each key.
type kineKeys map[string]keyHistory

// readKine returns sqlite.ErrNoTable for any other database. After another error it has the rows that were readable.
func readKine(pages sqlite.Pages) (keys kineKeys, size int64, err error) {
	keys = kineKeys{}
	checksums := crc32.MakeTable(crc32.Castagnoli)
	unnamed := 0
	size, err = sqlite.StreamTable(pages, kineTable, func(row sqlite.Cell) {
		name, hasName := row.Value("name").([]byte)
		if !hasName {
			unnamed++
			return
		}

		history := keys[string(name)]
		history.rows++
		history.bytes += row.Size
		if row.RowID > history.lastID {
			history.lastID = row.RowID
			history.lastBytes = int32(row.Size)
			history.isDeleted = number(row.Value("deleted")) != 0
			history.content = uint64(row.RowID)<<32 | uint64(crc32.Checksum(row.Local, checksums)) // every change of an object is a new row
		}
		keys[string(name)] = history
	})
	if err == nil && unnamed > 0 {
		err = fmt.Errorf("%d rows have no readable key", unnamed)
	}
	return keys, size, err
}

// AddKubernetes reads the objects of a Kubernetes datastore of any size. It returns sqlite.ErrNoTable for any other database.
func (v *Inventory) AddKubernetes(pages sqlite.Pages) error {
	keys, _, err := readKine(pages)
	for key, history := range keys {
		v.LastIDs[kineTable] = max(v.LastIDs[kineTable], history.lastID)
		if object, ok := objectOf(key); ok && !history.isDeleted && !expires(object.Kind) {
			v.Objects[object] = history.content
		}
	}
	return err
}

// otherObject is the kind of all other keys. A kind is shown in redacted reports, so it is never taken from a row.
const otherObject = "other object"

// objectOf decodes a key of the form /registry/[GROUP/]RESOURCE/[NAMESPACE/]NAME.
func objectOf(key string) (object Object, ok bool) {
	rest, isObject := strings.CutPrefix(key, "/registry/")
	resource, name, _ := strings.Cut(rest, "/")
	switch {
	case !isObject || name == "":
		return Object{Kind: otherObject, Name: key}, false
	case resource == "masterleases":
		return Object{Kind: "lease", Name: name}, true
	}
	switch resource {
	case "events", "leases", "namespaces", "deployments", "statefulsets", "daemonsets", "pods", "secrets", "configmaps",
		"persistentvolumes", "persistentvolumeclaims":
		return Object{Kind: strings.TrimSuffix(resource, "s"), Name: name}, true
	}
	return Object{Kind: otherObject, Name: rest}, true
}

// expires reports whether objects of a kind disappear by themselves, so that their loss does not matter.
func expires(kind string) bool { return kind == "event" || kind == "lease" }
