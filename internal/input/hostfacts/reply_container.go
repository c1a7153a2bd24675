package hostfacts

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// AskThrough asks a server whose socket this machine cannot reach. client runs the SQL client next to it, with its own login and
// time limit. The result is nil unless the answer shows the state of a cluster member.
func AskThrough(ctx context.Context, product string, client func(options []string) ([]byte, error)) *nodestate.Reply {
	r := &reader{product: products[product]}
	r.Run = func(_ context.Context, argv ...string) ([]byte, error) {
		// Only the option files name the socket.
		return client(slices.DeleteFunc(argv[1:], func(option string) bool { return option == "--no-defaults" }))
	}

	switch r.protocol {
	case manticoreSQL:
		r.query(ctx, manticoreReply, manticoreStatus)
	case wesqlSQL:
		r.query(ctx, wesqlReply, wesqlStatus)
	default:
		r.askGalera(ctx, replyWait, nil)
	}

	reply := r.facts.Reply
	if reply == nil || reply.State == "" {
		return nil
	}
	if strings.HasPrefix(reply.Values["wsrep_cluster_state_uuid"], "00000000-0000-") { // the method decides whether a node can join
		out, err := r.runStatement(ctx, "SELECT @@wsrep_sst_method", nil)
		if method := strings.TrimSpace(string(out)); err == nil && plainValue.MatchString(method) {
			reply.Values["wsrep_sst_method"] = method
		}
	}
	if reply.Values["wsrep_cluster_status"] != "" {
		r.askFlushSettings(ctx, reply)
		r.askUptime(ctx, reply, nil)
	}
	if reply.Values["wsrep_cluster_status"] == "Primary" {
		r.askAccess(ctx, reply, nil)
	}
	return reply
}

// flushSettings decide whether a crash can lose acknowledged commits.
var flushSettings = []string{"innodb_flush_log_at_trx_commit", "sync_binlog"}

// askFlushSettings adds those of a Galera server to its reply. Its option files may be inside its image, or be written by its entrypoint.
func (r *reader) askFlushSettings(ctx context.Context, reply *nodestate.Reply) {
	out, err := r.runStatement(ctx, "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('"+strings.Join(flushSettings, "', '")+"')", nil)
	if err != nil { // the analysis then says that it has assumed them
		return
	}

	values := parsePairs(string(out), "\t")
	for _, name := range flushSettings {
		if _, err := strconv.ParseUint(values[name], 10, 32); err == nil {
			reply.Values[name] = values[name]
		}
	}
}
