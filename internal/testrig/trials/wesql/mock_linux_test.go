//go:build trials

package wesql

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// The mock is this test binary under the names mysqld and mysql. Its servers hold their directories as InnoDB does, and share one
// member list. They change it as wesql/wesql raft/consensus/algorithm/paxos.cc changeMember does, and write no log entry.
// Their replies follow fill_wesql_cluster_local and fill_wesql_cluster_global in plugin/raft_replication/i_s_consensus.cc.

const (
	stateFile   = "/u01/cluster.json"
	snapshotDir = "/srv/snapshot" // stands for the object store
)

// A state is the cluster as its leader sees it.
type state struct {
	Leader  string
	Roles   map[string]string // Follower or Learner, by address
	Running map[string]bool
}

func TestMain(m *testing.M) {
	var err error
	switch filepath.Base(os.Args[0]) {
	case "mysqld":
		err = runServer(strings.Join(os.Args[1:], "\n"))
	case "mysql", "mariadb":
		err = runClient(os.Args[1:])
	default:
		m.Run()
		return
	}

	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// option returns the value after name= in lines of arguments or options.
func option(text, name string) string {
	if match := regexp.MustCompile(`(?m)^(?:--)?` + name + `=(.*)$`).FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

func withState(change func(*state) error) error {
	f, err := os.OpenFile(stateFile, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()

	var s state
	if err := errors.Join(syscall.Flock(int(f.Fd()), syscall.LOCK_EX), json.NewDecoder(f).Decode(&s)); err != nil {
		return err
	}
	if err := change(&s); err != nil {
		return err
	}
	text, _ := json.Marshal(s) // maps of strings always have a text
	_, err = f.WriteAt(text, 0)
	return errors.Join(err, f.Truncate(int64(len(text))))
}

func runServer(arguments string) error {
	text, err := os.ReadFile(option(arguments, "defaults-file"))
	if err != nil {
		return err
	}
	dir, socket, address := option(string(text), "datadir"), option(string(text), "socket"), option(arguments, "raft-replication-cluster-info")
	if strings.Contains(arguments, "--daemonize") {
		return daemonize(socket)
	}

	if _, err := os.Stat(filepath.Join(dir, "ibdata1")); err != nil {
		if err := restore(dir, address, string(text), arguments); err != nil {
			return err
		}
	}
	tablespace, err := os.OpenFile(filepath.Join(dir, "ibdata1"), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer tablespace.Close()
	if err := syscall.FcntlFlock(tablespace.Fd(), syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_WRLCK}); err != nil {
		return err
	}
	if err := withState(func(s *state) error { s.Running[address] = true; return nil }); err != nil {
		return err
	}
	return serve(socket, address)
}

func daemonize(socket string) error {
	server := exec.Command("mysqld", lists.Where(os.Args[1:], func(argument string) bool { return argument != "--daemonize" })...)
	server.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := server.Start(); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- server.Wait() }()
	for {
		select {
		case err := <-ended:
			return fmt.Errorf("the server has ended: %w", err)
		case <-time.After(50 * time.Millisecond):
		}
		if _, err := os.Stat(socket); err == nil {
			return nil
		}
	}
}

// restore fills the directory of a learner whose options name the object store of the cluster.
func restore(dir, address, options, arguments string) error {
	for name, want := range storeOptions {
		if got := option(options, name); got != want {
			return fmt.Errorf("%s is %q, not %q", name, got, want)
		}
	}
	return withState(func(s *state) error {
		if option(arguments, "raft-replication-force-change-meta") != "ON" || s.Roles[address] == "Follower" {
			return errors.New("a node without its log must not start as a voter")
		}
		return exec.Command("cp", "-a", snapshotDir+"/.", dir).Run()
	})
}

func serve(socket, address string) error {
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		statements, _ := io.ReadAll(conn) // a client that has gone gets no answer
		for statement := range strings.SplitSeq(string(statements), "; ") {
			if err := withState(func(s *state) error { return s.execute(conn, address, statement) }); err != nil {
				fmt.Fprintln(conn, "ERROR", err)
			}
		}
		conn.Close()
	}
}

var (
	call     = regexp.MustCompile(`^CALL dbms_consensus\.(\w+)\('(.*)'\);?$`)
	hasRole  = regexp.MustCompile(`_global WHERE (?:SERVER_ID = 0 OR )?IP_PORT = '(.*)' AND ROLE = '(.*)'$`)
	isAbsent = regexp.MustCompile(`_global (?:WHERE SERVER_ID > 0 )?HAVING SUM\(IP_PORT = '(.*)'\) = 0$`)
	ofLocal  = regexp.MustCompile(`(?i)^SELECT (.*) FROM information_schema.wesql_cluster_local;?$`)
)

// execute knows the statements of the guide and of lastwrite. Any other is an error.
func (s *state) execute(out io.Writer, own, statement string) error {
	leads := own == s.Leader
	row, fromEmptyRow := "", "" // a node that does not lead has one empty row instead of the members
	switch {
	case call.MatchString(statement) && leads:
		match := call.FindStringSubmatch(statement)
		return s.changeMember(match[1], match[2])
	case ofLocal.MatchString(statement):
		return s.selectLocal(out, own, ofLocal.FindStringSubmatch(statement)[1])
	case hasRole.MatchString(statement):
		if match := hasRole.FindStringSubmatch(statement); s.Roles[match[1]] == match[2] && match[1] != s.Leader {
			row = "1\n"
		}
		if strings.Contains(statement, "SERVER_ID = 0") {
			fromEmptyRow = "1\n"
		}
	case isAbsent.MatchString(statement):
		if s.Roles[isAbsent.FindStringSubmatch(statement)[1]] == "" {
			row = "1\n"
		}
		if !strings.Contains(statement, "WHERE") {
			fromEmptyRow = "1\n"
		}
	case strings.HasSuffix(statement, "_global GROUP BY kind"):
		fromEmptyRow = "voters\t\n"
		for kind, role := range map[string]string{"voters": "Follower", "learners": "Learner"} {
			if members := lists.Where(slices.Sorted(maps.Keys(s.Roles)), func(a string) bool { return s.Roles[a] == role }); len(members) > 0 {
				row += kind + "\t" + strings.Join(members, ",") + "\n"
			}
		}
	case strings.HasPrefix(statement, "SELECT 'behind', "): // the log is too short for a lag
		row, fromEmptyRow = "behind\t\n", "behind\t\n"
	default:
		return fmt.Errorf("%s does not execute %q", own, statement)
	}

	if !leads {
		row = fromEmptyRow
	}
	fmt.Fprint(out, row)
	return nil
}

func (s *state) selectLocal(out io.Writer, own, columns string) error {
	leader, role, isReady, hasLeader, index := "", "Learner", "No", "0", "0"
	if s.Roles[own] != "" {
		leader, role, hasLeader, index = s.Leader, s.Roles[own], "1", "2507"
	}
	if own == s.Leader {
		role = "Prepared" // a logger, under raft_replication_auto_leader_transfer
	}
	if own == s.Leader && own == dataAddress {
		role, isReady = "Leader", "Yes"
	}

	isReadOnlyLeader := "0"
	if role == "Prepared" {
		isReadOnlyLeader = "1"
	}

	value, isKnown := map[string]string{
		"'read_only_leader', ROLE IN ('Leader', 'Prepared') AND SERVER_READY_FOR_RW = 'No'": "read_only_leader\t" + isReadOnlyLeader,

		"*": leader + "\t" + role + "\t" + isReady, "CURRENT_LEADER": leader, "'leader', CURRENT_LEADER": "leader\t" + leader, "ROLE": role,
		"CURRENT_LEADER <> ''": hasLeader, "SERVER_READY_FOR_RW": isReady, "IF(CURRENT_LEADER = '', 0, LAST_LOG_INDEX)": index,
	}[columns]
	if !isKnown {
		return fmt.Errorf("unknown columns %s", columns)
	}
	_, err := fmt.Fprintln(out, value)
	return err
}

func (s *state) changeMember(procedure, address string) error {
	switch role := s.Roles[address]; {
	case procedure == "downgrade_follower" && role == "Follower", procedure == "add_learner" && role == "":
		s.Roles[address] = "Learner"
	case procedure == "drop_learner" && role == "Learner":
		delete(s.Roles, address)
	case procedure == "upgrade_learner" && role == "Learner": // with so short a log, also one that has never run
		s.Roles[address] = "Follower"
		if s.Running[address] {
			s.Leader = address // leaderTransferIfNecessary_
		}
	default:
		return fmt.Errorf("%s of %s, which is %q", procedure, address, role)
	}
	return nil
}

func runClient(arguments []string) error {
	all := strings.Join(arguments, "\n")
	socket, statement := option(all, "socket"), option(all, "execute")
	if i := slices.Index(arguments, "-S"); i >= 0 {
		socket, statement = arguments[i+1], arguments[len(arguments)-1]
	}
	conn, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: socket})
	if err != nil {
		return err
	}
	defer conn.Close()

	_, err = io.WriteString(conn, statement)
	if err := errors.Join(err, conn.CloseWrite()); err != nil {
		return err
	}
	answer, err := io.ReadAll(conn)
	if strings.Contains(string(answer), "ERROR") {
		return errors.New(string(answer))
	}
	fmt.Print(string(answer))
	return err
}
