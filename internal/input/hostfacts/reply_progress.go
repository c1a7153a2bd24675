package hostfacts

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// frozenSamples is how often a server has to repeat its position before it counts as frozen.
const frozenSamples = 5

// askGalera asks for the status. If anything waits for a commit, it watches the server until that commits.
// A server for which nothing waits is idle or keeps up, and costs no second look.
func (r *reader) askGalera(ctx context.Context, limit time.Duration, connection []string) {
	ask := func() *nodestate.Reply {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		return r.query(ctx, galeraReply, "SHOW GLOBAL STATUS LIKE 'wsrep_%'", connection...)
	}
	first := ask()
	if first == nil || first.State != nodestate.Serving || limit == busyWait { // a backlog is normal under overload
		return
	}

	threads := r.askThreads(ctx, connection)
	first.Activity = threads.activity()
	if !awaitsCommit(first, threads) {
		return
	}

	for range frozenSamples {
		time.Sleep(sampleInterval)
		next := ask()
		if next == nil {
			return
		}
		next.Activity = first.Activity
		if next.Values["wsrep_last_committed"] != first.Values["wsrep_last_committed"] {
			return
		}
	}

	// A write can also end without a commit, so the reason for the watch has to be there still.
	last := r.facts.Reply
	if threads != nil {
		threads = r.askThreads(ctx, connection)
		last.Activity = threads.activity()
	}
	last.Frozen = awaitsCommit(last, threads)
}

// awaitsCommit reports whether a server that works would soon commit.
func awaitsCommit(reply *nodestate.Reply, threads threadList) bool {
	// Each backup desyncs its node for a moment, and write sets queue up meanwhile.
	isLeftBehind := reply.IsDesynced() && reply.Queue() > 0 && !threads.hasJustApplied()
	return reply.HasBacklog() || reply.Waits().HasLongWait() || isLeftBehind
}

// The kinds of statement that are no schema change.
const (
	writeKind  = "write"
	commitKind = "commit"
	createKind = "CREATE" // with a SELECT or TEMPORARY, it is not isolated
)

// statementKinds are tried in order. A space stands for any white space.
var statementKinds = []struct{ kind, pattern string }{
	{writeKind, "(INSERT|UPDATE|DELETE|REPLACE|LOAD) "},
	{commitKind, "COMMIT"},
	{"ALTER TABLE", "ALTER ((ONLINE|IGNORE) )*TABLE"},
	{"CREATE INDEX", "CREATE ((OR|REPLACE|UNIQUE|FULLTEXT|SPATIAL|VECTOR) )*INDEX"},
	{"OPTIMIZE TABLE", "OPTIMIZE "},
	{"REPAIR TABLE", "REPAIR "},
	{"ANALYZE TABLE", "ANALYZE TABLE"},
	{"RENAME TABLE", "RENAME TABLE"},
	{"TRUNCATE TABLE", "TRUNCATE "},
	{"DROP", "DROP "},
	{createKind, "CREATE "},
}

// threadQuery lists the threads that have a statement, and the appliers. The server itself reduces each statement to
// its kind, so that no text leaves it. With wsrep_sync_wait, the query would wait for the very commit that hangs.
func threadQuery() string {
	const comments = "^([[:space:]]|/[*][^*]*[*]/)*"
	var kinds strings.Builder
	for _, k := range statementKinds {
		kinds.WriteString(" WHEN LEFT(INFO, 1000) REGEXP '" + comments + strings.ReplaceAll(k.pattern, " ", "[[:space:]]+") + "' THEN '" + k.kind + "'")
	}
	return "SET SESSION wsrep_sync_wait = 0; SELECT USER = 'system user', TIME, CASE" + kinds.String() + " ELSE '' END, IFNULL(STATE, '') " +
		"FROM information_schema.PROCESSLIST WHERE INFO IS NOT NULL OR USER = 'system user'"
}

// The states of threads: MariaDB/server sql/mysqld.cc, the stage_ definitions; sql/mdl.cc for the locks; sql/wsrep_mysqld.cc for isolation.
var (
	globalLockState = regexp.MustCompile(`(?i)^waiting for (?:backup|global read|commit) lock`)
	lockState       = regexp.MustCompile(`(?i)^waiting for (?:.* lock|table flush)`)
	queuedState     = regexp.MustCompile(`(?i)^waiting|isolation|initiating TOI`) // of a schema change before its turn
	commitState     = regexp.MustCompile(`(?i)commit|query end|certif|flow control|TOI|isolation|free space`)
	applierState    = regexp.MustCompile(`(?i)^wsrep.*(?:applier|commit)`)
)

// A thread is a row of threadQuery.
type thread struct {
	isSystem    bool
	seconds     uint32
	kind, state string
}

// A threadList is nil unless the server has shown all threads.
type threadList []thread

func (r *reader) askThreads(ctx context.Context, connection []string) threadList {
	ctx, cancel := context.WithTimeout(ctx, replyWait)
	defer cancel()
	out, err := r.runStatement(ctx, threadQuery(), connection)
	if r.failed("process list of the server", err) {
		return nil
	}

	var threads threadList
	for line := range strings.Lines(string(out)) {
		if fields := strings.Split(strings.TrimRight(line, "\r\n"), "\t"); len(fields) == 4 && plainValue.MatchString(fields[2]) {
			seconds, _ := strconv.ParseUint(fields[1], 10, 32) // an applier's can be negative, by the clock of another host
			threads = append(threads, thread{isSystem: fields[0] == "1", seconds: uint32(seconds), kind: fields[2], state: fields[3]})
		}
	}

	// Every member has an applier. An account without the PROCESS privilege sees only its own threads.
	if !slices.ContainsFunc(threads, func(t thread) bool { return t.isSystem }) {
		return nil
	}
	return threads
}

// activity returns what a bundle keeps of the threads.
func (threads threadList) activity() *nodestate.Activity {
	if threads == nil {
		return nil
	}

	a := &nodestate.Activity{}
	for _, t := range threads {
		switch {
		case t.isChangingSchema():
			if a.SchemaChange == nil || t.seconds > a.SchemaChange.Seconds {
				a.SchemaChange = &nodestate.SchemaChange{Kind: t.kind, Seconds: t.seconds, IsReplicated: t.isSystem, WaitsForLock: t.lock() != ""}
			}
			continue
		case t.isWaitingWrite():
			a.WaitingWrites++
			a.WaitSeconds = max(a.WaitSeconds, t.seconds)
		case !t.isSystem:
			continue
		}

		if t.lock() != "" && a.Lock != nodestate.GlobalLock {
			a.Lock = t.lock()
		}
	}
	return a
}

// hasJustApplied reports whether an applier was at work less than LongWait ago.
func (threads threadList) hasJustApplied() bool {
	return slices.ContainsFunc(threads, func(t thread) bool {
		return t.isSystem && applierState.MatchString(t.state) && t.seconds < nodestate.LongWait
	})
}

func (t thread) lock() nodestate.Lock {
	switch {
	case globalLockState.MatchString(t.state):
		return nodestate.GlobalLock
	case lockState.MatchString(t.state):
		return nodestate.TableLock
	}
	return ""
}

// isChangingSchema reports whether the thread has a schema change that works, or waits for the lock of its table.
// One that waits for anything else is a victim, not the cause.
func (t thread) isChangingSchema() bool {
	switch t.kind {
	case "", writeKind, commitKind:
		return false
	case createKind:
		if !t.isSystem {
			return false
		}
	}
	return t.lock() == nodestate.TableLock || !queuedState.MatchString(t.state)
}

// isWaitingWrite leaves out the writes that still work, and those that wait for a row or a table: others can commit meanwhile.
func (t thread) isWaitingWrite() bool {
	if t.isSystem || t.kind == "" || t.seconds < nodestate.LongWait {
		return false
	}
	return t.kind == commitKind || t.lock() == nodestate.GlobalLock || commitState.MatchString(t.state)
}
