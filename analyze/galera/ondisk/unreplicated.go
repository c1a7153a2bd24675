package ondisk

import (
	"fmt"
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// An Unreplicated says that the server took connections without Galera, after the
// node had been a member. Its writes have no seqno: the node states the position
// that it had before, and joins incrementally with rows that nobody else has
// (measured with MariaDB 10.11).
type Unreplicated struct {
	LogLine
	Time     time.Time // as the log has it
	Used     int64     // transaction ids that InnoDB gave out meanwhile, 0 if not known
	Rejoined bool      // it was a member again after that
	// UpgradeTo is the version of the server, if this was the first use of a new release
	// and wrote no more than mariadb-upgrade does.
	UpgradeTo string `json:",omitempty"`
}

// idle is by how much the counter of transaction ids goes up in a run that writes
// nothing (measured with MariaDB 10.11).
const idle = 1

// maxUpgradeIDs bounds the transaction ids of a run of mariadb-upgrade. From 10.11 to
// 11.8 it used 5 to 8 (measured).
const maxUpgradeIDs = 12

// servedAlone looks for writes without replication that no full state transfer and
// no new history has levelled since. An ordinary crash, a start that failed and
// `--wsrep-recover` are no such run: they never took connections without Galera.
func (j *ErrorLog) servedAlone(log *serverlog.Log) {
	if first := log.All(); len(first) > 0 {
		for _, e := range first {
			if j.Since = e.Time; !e.Time.IsZero() {
				break
			}
		}
	}
	var version, memberVersion string // of the current run, and of the last one in a cluster
	var local serverlog.Position      // before the current state transfer
	isIncremental := false            // the current state transfer is an IST
	kinds := []serverlog.Kind{
		serverlog.Start, serverlog.Connected, serverlog.ServedAlone, serverlog.NewGroup,
		serverlog.TransferRequired, serverlog.SSTInstalled, serverlog.SSTReceived,
	}
	for _, e := range log.Of(kinds...) {
		switch e.Kind {
		case serverlog.Start:
			version, local = e.Text, serverlog.Position{}
			isIncremental = false
		case serverlog.Connected:
			memberVersion = version
			if j.Unreplicated != nil {
				j.Unreplicated.Rejoined = true
			}
		case serverlog.ServedAlone:
			j.addUnreplicated(e, prose.If(memberVersion != "" && ReleaseOf(version) != ReleaseOf(memberVersion), "%s", version))
		case serverlog.TransferRequired:
			local = e.Position
			isIncremental = false
		default:
			// The SST script also runs for an IST, and then reports the node's own position as received.
			// The later line "SST succeeded" can already have a position of that IST (measured with MariaDB 10.11).
			isIncremental = e.Kind != serverlog.NewGroup && (isIncremental || local.Set && local == e.Position)
			if !isIncremental {
				j.Unreplicated, j.Copied = nil, e.Time
				if e.Kind != serverlog.NewGroup && e.Position.Set {
					j.LastSST = newStatement(e, e.Position)
				}
			}
		}
	}
}

// addUnreplicated records a run without Galera. newVersion is its version if the node has
// not been a member with that release.
func (j *ErrorLog) addUnreplicated(e serverlog.Event, newVersion string) {
	counted := e.First > 0 && e.Last > 0
	used := int64(0)
	if counted {
		used = max(e.Last-e.First, 0)
	}
	if counted && used <= idle {
		return
	}
	u := j.Unreplicated
	if u != nil && u.Rejoined && u.UpgradeTo == "" { // the earlier writes are still there
		used, newVersion = used+u.Used, ""
	}
	if u == nil || u.Rejoined {
		u = &Unreplicated{LogLine: *newStatement(e, serverlog.Position{}), Time: e.Time, UpgradeTo: newVersion}
		u.Quote = "ready for connections, with no WSREP line since the start"
	}
	u.Used += used
	if !counted || u.Used > maxUpgradeIDs || newVersion == "" {
		u.UpgradeTo = ""
	}
	j.Unreplicated = u
}

// recognizeUpgrade withdraws the writes without replication if they are those of
// mariadb-upgrade: it has recorded the release of that run.
func (m *Directory) recognizeUpgrade() {
	u := m.Log.Unreplicated
	if u != nil && u.UpgradeTo != "" && ReleaseOf(u.UpgradeTo) == ReleaseOf(m.UpgradedTo) {
		m.Log.Upgraded, m.Log.Unreplicated = u, nil
	}
}

// Wrote says how sure it is that there were writes: a log that ends before the
// server did does not count them.
func (u *Unreplicated) Wrote() string {
	if u.Used == 0 {
		return "may have written"
	}
	return "wrote"
}

// Amount says how much was written, as far as the log tells.
func (u *Unreplicated) Amount() string {
	if u.Used == 0 {
		return "an unknown number of transactions"
	}
	return fmt.Sprintf("up to %s", prose.Count(uint64(max(u.Used/2, 1)), "transaction")) // each takes a second number when it commits
}
