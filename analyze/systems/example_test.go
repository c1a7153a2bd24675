package systems_test

import (
	"context"
	"fmt"
	"testing/fstest"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
)

// Which node of a dead cluster wrote last? With directories of the disk, Dir is the
// FS of os.OpenRoot("/backup/db1").
func Example() {
	state := func(seqno int) fstest.MapFS {
		text := fmt.Sprintf("# GALERA saved state\nversion: 2.1\nuuid:    5ee99582-bb8d-11e2-b8e3-23de375c1d30\nseqno:   %d\nsafe_to_bootstrap: 0\n", seqno)
		return fstest.MapFS{"grastate.dat": &fstest.MapFile{Data: []byte(text)}}
	}
	result, err := pipeline.Run(context.Background(), []analyze.Source{
		analyze.Folder{Node: "db1", Dir: state(1711)},
		analyze.Folder{Node: "db2", Dir: state(1713)},
	}, systems.All(), analyze.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, cluster := range result.Clusters {
		fmt.Println("newest:", cluster.Verdict.MostRecent)
		for _, node := range cluster.Nodes {
			fmt.Println(node.Name, node.Position.Index)
		}
	}
	// Output:
	// newest: [db2]
	// db1 1711
	// db2 1713
}
