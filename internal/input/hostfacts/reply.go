package hostfacts

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const statusFact = "status of the server"

// askServer asks a server for its status, on a socket that its own process listens on.
func (r *reader) askServer(ctx context.Context, pid int, unixSockets []string, tcpSockets []tcpSocket) {
	if m := r.facts.Manager; m != nil && (m.State == nodestate.Activating || m.State == nodestate.Deactivating) {
		return // a request that it does not accept would make a socket unit start it again
	}

	ask := func(limit time.Duration) { r.askOnce(ctx, limit, unixSockets, tcpSockets) }
	if limit := r.replyLimit(ctx, pid, tcpSockets); limit < replyWait { // its silence has a known cause
		ask(limit)
		return
	}
	r.askPatiently(pid, ask)
}

func (r *reader) askOnce(ctx context.Context, limit time.Duration, unixSockets []string, tcpSockets []tcpSocket) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), limit)
	defer cancel()

	switch {
	case r.protocol == etcdGRPC:
		r.askDatastore(ctx, unixSockets, tcpSockets)
	case r.protocol == incusREST:
		if socket := lists.First(unixSockets, func(s string) bool { return path.Base(s) == "unix.socket" }); socket != "" {
			r.askDaemon(ctx, socket)
		}
	case r.protocol == manticoreSQL:
		r.askManticore(ctx, tcpSockets)
	case r.protocol != noProtocol:
		socket := lists.First(unixSockets, func(s string) bool { return !strings.Contains(s, "mysqlx") })
		switch connection := []string{"--protocol=socket", "--socket=" + socket}; {
		case socket == "":
		case r.protocol == galeraSQL:
			r.askGalera(context.WithoutCancel(ctx), limit, connection)
			r.askServingGalera(context.WithoutCancel(ctx), limit, connection)
			r.askReplica(context.WithoutCancel(ctx), limit, connection)
		default:
			r.query(ctx, wesqlReply, wesqlStatus, connection...)
		}
	}
}

// plainValue matches a value that is worth keeping, and too plain to hide anything in.
var plainValue = regexp.MustCompile(`^[\w ./:-]{0,64}$`)

// runStatement returns the rows of a statement. It sends a password only to a server that has refused a login without one.
func (r *reader) runStatement(ctx context.Context, statement string, connection []string) ([]byte, error) {
	args := slices.Concat([]string{"--batch", "--skip-column-names"}, connection, []string{"--execute=" + statement})
	out, err := r.runClient(ctx, append([]string{"--no-defaults"}, args...))
	if err == nil || !nodestate.RefusedLogin.MatchString(err.Error()) || r.Root == nil {
		return out, err
	}

	file := path.Join(os.Getenv("HOME"), ".my.cnf")
	if _, absent := fs.Stat(r.Root, strings.TrimPrefix(file, "/")); absent != nil {
		return out, err
	}

	// The file may name another host, or a statement for each connection. The command line overrides both.
	return r.runClient(ctx, append([]string{"--defaults-file=" + file, "--host=localhost", "--init-command=SET autocommit=1"}, args...))
}

func (r *reader) runClient(ctx context.Context, args []string) ([]byte, error) {
	out, err := r.Run(ctx, append([]string{"mariadb"}, args...)...)
	switch {
	case errors.Is(err, exec.ErrNotFound):
		out, err = r.Run(ctx, append([]string{"mysql"}, args...)...)
	case err != nil && strings.Contains(err.Error(), "ERROR 2026"): // the client of MariaDB 11.8 demands TLS even on a local socket
		out, err = r.Run(ctx, slices.Concat([]string{"mariadb"}, args, []string{"--skip-ssl"})...)
	}
	return out, err
}

// query runs a statement that returns names and values, and records the reply; nil after a failure.
func (r *reader) query(ctx context.Context, interpret func(map[string]string) *nodestate.Reply, statement string, connection ...string) *nodestate.Reply {
	out, err := r.runStatement(ctx, statement, connection)
	if r.failed(statusFact, err) {
		return nil
	}
	return r.record(interpret(parsePairs(string(out), "\t")))
}

// record stores a reply without the values that no analysis needs.
func (r *reader) record(reply *nodestate.Reply) *nodestate.Reply {
	maps.DeleteFunc(reply.Values, func(name, value string) bool {
		isAddresses := keptAddresses.MatchString(name) && len(value) <= maxAddressList && addressList.MatchString(value)
		return !isAddresses && (!keptStatus.MatchString(name) || !plainValue.MatchString(value))
	})
	r.facts.Reply = reply
	return reply
}

var (
	keptAddresses = regexp.MustCompile(`^(?:leader|voters|learners|behind)$`)
	addressList   = regexp.MustCompile(`^[\w.:,\[\]-]*$`)
)

const maxAddressList = 1000

var keptStatus = regexp.MustCompile(`^(?:wsrep_(?:cluster_(?:status|size|state_uuid)|local_state_comment|ready|last_committed|` +
	`local_(?:recv_queue|cached_downto)|flow_control_(?:active|requested))|` +
	`cluster_\w+_(?:status|node_state|size)|read_only_leader)$`)

func galeraReply(values map[string]string) *nodestate.Reply {
	reply := &nodestate.Reply{Values: values}
	if strings.HasPrefix(values["wsrep_local_state_comment"], "Joining") { // until its IST is complete, MariaDB 11.8 also says non-Primary
		reply.State = nodestate.Receiving
		return reply
	}
	switch strings.ToLower(values["wsrep_cluster_status"]) {
	case "primary":
		reply.State = nodestate.Serving
	case "non-primary":
		reply.State = nodestate.NoQuorum
	case "disconnected":
		if provider := values["wsrep_provider_name"]; provider != "" && provider != "none" { // without one it serves clients alone
			reply.State = nodestate.Disconnected
		}
		reply.Alone = reply.State == ""
	}
	return reply
}

// wesqlStatus asks for the leader, and for the members. Only the leader lists these: another node returns one empty address
// (wesql/wesql plugin/raft_replication/i_s_consensus.cc fill_wesql_cluster_global).
//
// The leader also knows how many entries each follower has yet to receive and to apply, as of one moment
// (raft/consensus/algorithm/paxos.cc getClusterHealthInfo). Up to 1,000 count as a moment's delay, as in Galera's queue.
// A leader takes no writes if it is a logger, or still applies its log (fill_wesql_cluster_local).
const wesqlStatus = "SELECT 'leader', CURRENT_LEADER FROM information_schema.wesql_cluster_local; " +
	"SELECT IF(ROLE = 'Learner', 'learners', 'voters') AS kind, GROUP_CONCAT(IP_PORT) FROM information_schema.wesql_cluster_global GROUP BY kind; " +
	"SELECT 'behind', IFNULL(GROUP_CONCAT(IP_PORT), '') FROM information_schema.wesql_cluster_health " +
	"WHERE ROLE = 'Follower' AND GREATEST(LOG_DELAY_NUM, APPLY_DELAY_NUM) > 1000; " +
	"SELECT 'read_only_leader', ROLE IN ('Leader', 'Prepared') AND SERVER_READY_FOR_RW = 'No' FROM information_schema.wesql_cluster_local"

func wesqlReply(values map[string]string) *nodestate.Reply {
	leader, ok := values["leader"]
	switch {
	case !ok:
		return &nodestate.Reply{}
	case strings.Contains(leader, ":"):
		return &nodestate.Reply{State: nodestate.Serving, Values: values}
	}
	return &nodestate.Reply{State: nodestate.NoQuorum}
}

// askDaemon lists the projects of Incus or LXD, which needs the global database. It reads only the status line.
func (r *reader) askDaemon(ctx context.Context, socket string) {
	status, err := httpStatus(ctx, socket, "/1.0/projects")
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		r.facts.Reply = &nodestate.Reply{Stalled: true}
	case r.failed(statusFact, err):
	case status == "200":
		r.facts.Reply = &nodestate.Reply{State: nodestate.Serving}
	case strings.HasPrefix(status, "5"):
		r.facts.Reply = &nodestate.Reply{Stalled: true}
	default:
		r.failed(statusFact, fmt.Errorf("HTTP status %.3q", status))
	}
}

// dialSocket returns a connection that ends at the deadline of the context.
func dialSocket(ctx context.Context, socket string) (net.Conn, error) {
	conn, err := (&net.Dialer{}).DialContext(ctx, "unix", socket)
	if err != nil {
		return nil, err
	}

	deadline, _ := ctx.Deadline()
	if err := conn.SetDeadline(deadline); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

func httpStatus(ctx context.Context, socket, resource string) (string, error) {
	conn, err := dialSocket(ctx, socket)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, "GET "+resource+" HTTP/1.0\r\n\r\n"); err != nil {
		return "", err
	}
	line, err := bufio.NewReader(conn).ReadSlice('\n')
	_, rest, _ := strings.Cut(string(line), " ")
	status, _, _ := strings.Cut(rest, " ")
	return status, err
}
