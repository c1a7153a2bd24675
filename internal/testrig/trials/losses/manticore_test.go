//go:build trials

package losses

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"

	"github.com/stretchr/testify/require"
)

var (
	manticoreBinlogs = regexp.MustCompile(`(^|/)binlog\.\d+$`)
	binlogRecord     = regexp.MustCompile(`TXN!`)
)

func newManticore(t *trial) family {
	f := &replicated{
		trial: t, members: t.membersWith(regexp.MustCompile(`/manticore\.json$`)),
		deletable: []*regexp.Regexp{manticoreBinlogs, regexp.MustCompile(`\.ram$`), regexp.MustCompile(`\.spa$`)},
		dropTail:  t.dropBinlogTail, readRows: t.countedRows, needsRepair: true,
	}
	return f.orNil()
}

// countedRows stands in for the documents, which no command prints. It has a row for each transaction
// of a table, and one for its number of documents, as the analysis of the directory alone counts them.
func (t *trial) countedRows(dir string) (rowSet, error) {
	clusters := t.analyze(input{args: []string{dir}})
	if len(clusters) == 0 || len(clusters[0].Nodes) == 0 {
		return nil, errors.New("it is no node")
	}

	var facts struct {
		Tables []struct {
			Name      string
			TID       int
			Served    bool
			Documents *int `json:"documents_after_start"`
		}
	}
	require.NoError(t, json.Unmarshal(clusters[0].Nodes[0].Facts, &facts))

	rows := rowSet{}
	for _, table := range facts.Tables {
		if !table.Served {
			continue
		}
		for i := range table.TID {
			rows[fmt.Sprintf("%s transaction %6d", table.Name, i+1)] = true
		}
		if table.Documents != nil {
			rows[fmt.Sprintf("%s has %d documents", table.Name, *table.Documents)] = true
		}
	}
	return rows, nil
}

// dropBinlogTail truncates the last binlog that has records before one of them.
func (t *trial) dropBinlogTail(dir string, random *rand.Rand) string {
	count := 1 + random.IntN(8)
	names := t.find(dir, manticoreBinlogs)
	for i := len(names) - 1; i >= 0; i-- {
		data := t.read(dir, names[i])
		if records := binlogRecord.FindAllIndex(data, -1); len(records) > count {
			t.replace(filepath.Join(dir, names[i]), data[:records[len(records)-count][0]], 0)
			return fmt.Sprintf("truncated %s by %d records", names[i], count)
		}
	}
	return ""
}
