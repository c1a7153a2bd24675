// Package appobjects lists what a database holds in the terms of its application: the instances and volumes of Incus
// and LXD, the objects of Kubernetes, and otherwise rows by table.
package appobjects

import (
	"cmp"
	"errors"
	"fmt"
	"hash/fnv"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// RowKind is the kind of the rows that belong to no known object.
const RowKind = "row"

// An Object is something that a user created.
type Object struct {
	Kind  string
	Table string // only for RowKind
	Name  string // for RowKind a key that means nothing to users
}

// An Inventory is the objects in one state of an application's databases.
type Inventory struct {
	// Objects has a value for each that changes with its content.
	Objects map[Object]uint64
	// Origin is the same in all states of one database, and differs after a fresh start. It is 0 if unknown.
	Origin uint64
	// LastIDs are the AUTOINCREMENT counters of the tables with objects.
	LastIDs map[string]int64
	// Bare are the instances without any setting. The daemon gives each one some of its own.
	Bare []Object
	// HasEphemeral means that a start of the daemon may delete instances.
	HasEphemeral bool
}

// New returns an empty inventory.
func New() *Inventory {
	return &Inventory{Objects: map[Object]uint64{}, LastIDs: map[string]int64{}}
}

// Add reads the objects of a Kubernetes datastore, or the rows of any other database. The names of its tables get a prefix.
// After an error the inventory has the part that was readable.
func (v *Inventory) Add(image *sqlite.Image, prefix string) error {
	kineErr := v.AddKubernetes(image)
	read := []string{kineTable}
	if errors.Is(kineErr, sqlite.ErrNoTable) {
		kineErr, read = nil, nil
	}

	err := sqlite.Scan(image, func(table string, row sqlite.Row) {
		id, hasID := row[sqlite.RowID]
		switch {
		case strings.HasPrefix(table, "sqlite_"):
		case hasID:
			v.Objects[Object{RowKind, prefix + table, fmt.Sprint(id)}] = rowDigest(row)
		default:
			v.addByContent(prefix+table, row)
		}
	}, read...)
	return errors.Join(kineErr, err)
}

func (v *Inventory) addByContent(table string, row sqlite.Row) {
	v.Objects[Object{RowKind, table, fmt.Sprint(digest(row))}] = 0
}

// Counts returns the number of objects of each kind.
func (v *Inventory) Counts() map[string]int {
	counts := map[string]int{}
	for o := range v.Objects {
		counts[o.Kind]++
	}
	return counts
}

// Has reports whether a state has an object, with any content.
func (v *Inventory) Has(o Object) bool {
	_, has := v.Objects[o]
	return has
}

// NotIn returns the objects that another state lacks, in no order.
func (v *Inventory) NotIn(other *Inventory) (missing []Object) {
	for o := range v.Objects {
		if !other.Has(o) {
			missing = append(missing, o)
		}
	}
	return missing
}

// ChangedIn returns the objects that have other content in another state, in no order.
func (v *Inventory) ChangedIn(other *Inventory) (changed []Object) {
	for o, content := range v.Objects {
		if theirs, ok := other.Objects[o]; ok && theirs != content {
			changed = append(changed, o)
		}
	}
	return changed
}

// CompareKinds orders the kinds that matter most to users first.
func CompareKinds(a, b string) int {
	order := []string{Instance, Volume, Profile, "namespace", "deployment", "statefulset", "persistentvolumeclaim", "secret"}
	rank := func(kind string) int {
		if at := slices.Index(order, kind); at >= 0 {
			return at
		}
		if kind == RowKind {
			return len(order) + 1
		}
		return len(order)
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a, b))
}

func digest(values ...any) uint64 {
	h := fnv.New64a()
	_, _ = fmt.Fprintf(h, "%x", values) // a hash takes every write; maps are printed in the order of their keys
	return h.Sum64()
}

// rowSeed makes the digests of rows comparable within one run of the program.
var rowSeed = maphash.MakeSeed()

// rowDigest is fast for large values.
func rowDigest(row sqlite.Row) (sum uint64) {
	for column, value := range row {
		if blob, ok := value.([]byte); ok {
			value = maphash.Bytes(rowSeed, blob)
		}
		sum += maphash.Comparable(rowSeed, [2]any{column, value})
	}
	return sum
}

func text(value any) string {
	if b, ok := value.([]byte); ok {
		return string(b)
	}
	return fmt.Sprint(value)
}

func number(value any) int64 {
	n, _ := value.(int64)
	return n
}
