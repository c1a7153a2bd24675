package hostfacts

import (
	"context"
	"strconv"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// accessSettings close a server to clients while its status stays Primary and Synced. A server that rejects
// queries still answers this statement (measured with MariaDB 11.8).
const accessSettings = "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('wsrep_reject_queries', 'read_only', 'super_read_only', 'pxc_maint_mode')"

// askServingGalera completes the reply of a server in a Primary Component.
func (r *reader) askServingGalera(ctx context.Context, limit time.Duration, connection []string) {
	reply := r.facts.Reply
	if reply == nil || reply.State != nodestate.Serving {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	r.askAccess(ctx, reply, connection)
	r.askUptime(ctx, reply, connection)
}

// askAccess adds to a reply whether the server refuses queries or writes.
func (r *reader) askAccess(ctx context.Context, reply *nodestate.Reply, connection []string) {
	out, err := r.runStatement(ctx, accessSettings, connection)
	if r.failed("read_only and wsrep_reject_queries of the server", err) {
		return
	}

	// Not every server has each variable, and more than one value turns one on.
	values := parsePairs(string(out), "\t")
	isSet := func(name, unset string) bool { return values[name] != "" && values[name] != unset }
	reply.RejectsQueries = isSet("wsrep_reject_queries", "NONE")
	reply.IsInMaintenance = values["pxc_maint_mode"] == "MAINTENANCE"
	reply.IsReadOnly = isSet("read_only", "OFF") || isSet("super_read_only", "OFF")
}

// askUptime adds the age of the server to its reply (MariaDB/server sql/mysqld.cc show_starttime). Its log may have
// an unknown time zone, or may have been rotated since the start.
func (r *reader) askUptime(ctx context.Context, reply *nodestate.Reply, connection []string) {
	out, err := r.runStatement(ctx, "SHOW GLOBAL STATUS LIKE 'Uptime'", connection)
	if err != nil { // the analysis then keeps its doubt about the last crash
		return
	}

	if seconds, err := strconv.ParseUint(parsePairs(string(out), "\t")["Uptime"], 10, 32); err == nil {
		reply.Uptime = uint32(seconds)
	}
}
