package hostfacts

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// replicaQueries list all sources of a replica: on MariaDB, on MySQL since 8.0.22, and on earlier releases of MySQL.
var replicaQueries = []string{"SHOW ALL SLAVES STATUS", "SHOW REPLICA STATUS", "SHOW SLAVE STATUS"}

// askReplica completes the reply of a server without Galera, which may be an asynchronous replica of the cluster.
func (r *reader) askReplica(ctx context.Context, limit time.Duration, connection []string) {
	reply := r.facts.Reply
	if reply == nil || reply.State != "" {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for _, query := range replicaQueries {
		out, err := r.runStatement(ctx, query, slices.Concat(connection, []string{"--column-names"}))
		if err != nil && strings.Contains(err.Error(), "ERROR 1064") { // this server has another syntax
			continue
		}
		if !r.failed("replication status of the server", err) {
			reply.Sources = parseSources(string(out))
		}
		return
	}
}

// parseSources keeps only the states and the error numbers. The text of an error can quote a row.
func parseSources(table string) (sources []nodestate.Source) {
	header, rows, _ := strings.Cut(table, "\n")
	names := strings.Split(strings.ReplaceAll(header, "Slave_", "Replica_"), "\t")
	for row := range strings.Lines(rows) {
		fields := strings.Split(strings.TrimSuffix(row, "\n"), "\t")
		if len(fields) != len(names) || !slices.Contains(names, "Replica_IO_Running") {
			continue
		}

		field := func(name string) string {
			if at := slices.Index(names, name); at >= 0 {
				return fields[at]
			}
			return ""
		}
		receiveError, _ := strconv.Atoi(field("Last_IO_Errno")) // 0 is none
		applyError, _ := strconv.Atoi(field("Last_SQL_Errno"))

		// A receiver is "Connecting" for a moment after each start, and for ever with an error.
		receiver := field("Replica_IO_Running")
		sources = append(sources, nodestate.Source{
			IsReceiving: receiver == "Yes" || receiver != "No" && receiveError == 0,
			IsApplying:  field("Replica_SQL_Running") == "Yes",
			Error:       cmp.Or(applyError, receiveError),
		})
	}
	return sources
}
