package ondisk

import (
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A DatedDefinition is a .frm file with the time of the CREATE or ALTER that wrote it. A copy or an SST keeps that time.
type DatedDefinition struct {
	File    string
	Written time.Time
}

// definitionTime returns when MariaDB built a .frm file. Its version tag is a time-based UUID (sql/unireg.cc build_frm_image).
func definitionTime(head []byte) (time.Time, bool) {
	var version galera.UUID
	tag, hasTag := strings.CutPrefix(string(head[min(len(head), frmVersionTag):]), mariaDBVersionTag)
	if !hasTag || !strings.HasPrefix(string(head), FrmMagic) || copy(version[:], tag) < len(version) {
		return time.Time{}, false
	}
	return version.Time()
}

// oldestUnderGalera returns the oldest definition of a table that was created after the first start with Galera, nil if there is none.
// That start creates mysql.wsrep_cluster (MariaDB/server sql/wsrep_schema.cc Wsrep_schema::init), and InnoDB numbers its tables in the order
// of their creation. Without that table, as with Galera 3 or an unreadable dictionary, every definition counts.
func oldestUnderGalera(dated []DatedDefinition, listed []innodb.Table) *DatedDefinition {
	if first := lists.First(listed, func(t innodb.Table) bool { return t.Name == "mysql/wsrep_cluster" }).ID; first > 0 {
		ids := map[string]uint64{}
		for _, t := range listed {
			ids[DefinitionOf(t.Name)] = t.ID
		}

		// TRUNCATE gives a table a new number, and keeps its .frm file. One that was defined along with the older tables is one of them.
		const sameDeployment = time.Hour
		var standalone time.Time
		for _, d := range dated {
			if id := ids[d.File]; 0 < id && id < first && d.Written.Add(sameDeployment).After(standalone) {
				standalone = d.Written.Add(sameDeployment)
			}
		}
		dated = lists.Where(dated, func(d DatedDefinition) bool { return ids[d.File] > first && d.Written.After(standalone) })
	}

	if len(dated) == 0 {
		return nil
	}
	oldest := slices.MinFunc(dated, func(a, b DatedDefinition) int { return a.Written.Compare(b.Written) })
	return &oldest
}
