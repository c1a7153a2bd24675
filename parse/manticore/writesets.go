package manticore

import (
	"encoding/binary"
	"io"
	"strings"

	"github.com/lastwrite/lastwrite/parse/galera"
)

// Commands of write sets (src/accumulator.h ReplCmd_e).
const (
	commandTruncate   = 2
	commandDropTable  = 4
	commandUpdateAPI  = 6
	commandUpdateJSON = 8 // the next three name users
	commandBulkImport = 12
)

// maxCommandHeader holds a command, its version, and a table's name, which is also the name of a file.
const maxCommandHeader = 8 + 255

// maxUpdates bounds WriteSets.LastUpdates. Members of one view end a few write sets apart.
const maxUpdates = 256

// WriteSets summarizes the commands in a galera.cache, without their documents.
type WriteSets struct {
	Truncations []int64          `json:"truncations,omitempty"`  // their seqnos; TRUNCATE does not advance a TID
	LastWrite   map[string]int64 `json:"last_write,omitempty"`   // the highest seqno, by table
	LastAlter   map[string]int64 `json:"last_alter,omitempty"`   // that of ALTER CLUSTER ADD or DROP; older bundles lack it
	LastUpdates []int64          `json:"last_updates,omitempty"` // the seqnos of the latest UPDATEs; likewise
	LastDrop    int64            `json:"last_drop,omitempty"`    // the seqno of the last ALTER CLUSTER DROP; likewise
	Imports     []int64          `json:"imports,omitempty"`      // the seqnos of bulk imports, which do not advance a TID; likewise
}

// Updates counts the UPDATEs. isAll is false if there may be more.
func (w *WriteSets) Updates() (count int, isAll bool) {
	return len(w.LastUpdates), len(w.LastUpdates) < maxUpdates
}

// ReadWriteSets reads the first command of each write set of a cache.
func ReadWriteSets(r io.ReaderAt, c *galera.Cache) (*WriteSets, error) {
	w := &WriteSets{LastWrite: map[string]int64{}, LastAlter: map[string]int64{}}
	return w, c.EachHead(r, maxCommandHeader, func(e galera.Entry, head []byte) {
		table := WriteSetTable(head)
		if table == "" || ChangesUsers(head) {
			return
		}

		command := binary.LittleEndian.Uint16(head)
		if command == commandDropTable {
			w.LastDrop = e.Seqno
		}
		if e.TOI() && command != commandBulkImport { // one statement can name several tables (src/searchdreplication.cpp ClusterAlterAdd)
			for name := range strings.SplitSeq(table, ",") {
				w.LastAlter[strings.TrimSpace(name)] = e.Seqno
			}
			return
		}
		w.LastWrite[table] = e.Seqno
		switch {
		case command == commandBulkImport:
			w.Imports = append(w.Imports, e.Seqno)
		case command == commandTruncate:
			w.Truncations = append(w.Truncations, e.Seqno)
		case command >= commandUpdateAPI:
			w.LastUpdates = append(w.LastUpdates[max(0, len(w.LastUpdates)-maxUpdates+1):], e.Seqno)
		}
	})
}

// ChangesUsers reports whether the data of a write set changes users or permissions, or has an unknown command that may.
// It may hold password hashes then.
func ChangesUsers(data []byte) bool {
	if len(data) < 2 {
		return false
	}
	command := binary.LittleEndian.Uint16(data)
	return command > commandUpdateJSON && command != commandBulkImport
}
