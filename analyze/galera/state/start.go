package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// The words of the server.
const (
	// galera/src/replicator_smm.cpp ReplicatorSMM::connect
	NotSafe = "WSREP: It may not be safe to bootstrap the cluster from this node. It was not the last one to leave the cluster and may not contain all the updates. " +
		"To force cluster bootstrap with this node, edit the grastate.dat file manually and set safe_to_bootstrap to 1 ."
	// sql/sql_acl.cc acl_init
	NoPrivileges = "Fatal error: Can't open and lock privilege tables: Table 'mysql.db' doesn't exist"
)

// Start forecasts a bootstrap of the directory as it is, with the position
// that the systemd unit recovers passed on. The provider connects before
// InnoDB is opened, so it refuses first (sql/mysqld.cc init_server_components).
func (m *Model) Start() analyze.Start {
	if m.Arbitrator {
		return analyze.Start{Outcome: analyze.Unknown, Server: "garbd", Joins: true, Why: "an arbitrator can only join a cluster, not form one"}
	}
	s := analyze.Start{Outcome: analyze.Clean, Server: m.Server(), Why: m.serverWhy()}
	refusal, outcome := m.Refusal(), analyze.Refuses
	hasItsLog := !m.forgets() && !m.hasLostLog()
	s.Joins = refusal == "" && hasItsLog && !ondisk.HasMixedFiles(m.Engine) && !m.mayAbort()
	words := refusal
	if refusal == ondisk.SilentHang {
		outcome, words = analyze.Hangs, ""
	}
	switch {
	case m.Layout.Refused != nil:
		s.Outcome, s.Error, s.Joins = analyze.Refuses, recovery.BadDefaults, false
		return s
	case m.Torn() && refusal != "": // the position recovery of the unit ends with it before the provider is asked
		s.Outcome, s.Error = outcome, words
		return s
	case !m.Safe():
		s.Outcome, s.Error = analyze.Refuses, NotSafe
		if refusal != "" {
			s.Others = []analyze.OtherStart{{Server: "safe_to_bootstrap 1, and when it joins", Outcome: outcome, Error: words}}
		}
		return s
	case refusal != "":
		s.Outcome, s.Error = outcome, words
		return s
	case m.Backup != nil && len(m.Backup.Defects) > 0:
		s.Outcome = analyze.Unknown
		s.Joins = false
		s.Why = m.Backup.Defects[0].Text
		return s
	case m.mayAbort(), m.Awaits(), ondisk.HasMixedFiles(m.Engine):
		s.Outcome = analyze.Unknown
		return s
	case m.hasLostLog(): // before 10.8, MariaDB creates a new one, and goes on with the pages as they are
		s.Outcome = analyze.Discards
		s.Others = []analyze.OtherStart{{Server: "some states of its unrecovered pages", Outcome: analyze.Crashes}}
	case m.Condition == Backwards || m.WithGap != nil || m.forgets():
		s.Outcome = analyze.Discards // the damaged end of its log, or all of it
		s.Discards = &analyze.Range{}
		if m.Span.Known && !m.Span.Floor.Reaches(m.Span.Last()) {
			s.Discards = &analyze.Range{Entries: m.Span.Last() - m.Span.Floor.LastProven(), From: m.Span.Floor.FirstUnproven(), To: m.Span.Last()}
		}
	}
	s.Changes = m.changes()
	return s
}

// mayAbort reports whether the node has damage on which some starts fail and others do not.
func (m *Model) mayAbort() bool {
	return m.mayFailAriaRecovery() || m.hasTruncatedPrivileges() || m.mayFailOnShortTablespace()
}

// hasLostLog reports whether the redo log of a crashed node is gone, and not just moved or in a place that was not provided.
func (m *Model) hasLostLog() bool {
	return m.LacksLog() && !m.forgets() && !m.Awaits()
}

// changes are what a bootstrap does to files that tell about the past.
func (m *Model) changes() []analyze.Change {
	var out []analyze.Change
	if m.State == nil {
		out = append(out, analyze.Change{Op: "create", File: m.Layout.StateFile("grastate.dat")})
	}
	if m.Cache != nil && m.Cache.First > 0 && m.DropsCache() {
		out = append(out, analyze.Change{Op: "truncate", File: m.Cache.File})
	}
	if m.View == nil {
		out = append(out, analyze.Change{Op: "create", File: m.Layout.StateFile("gvwstate.dat")})
	}
	for _, name := range m.Below(m.Data) {
		if strings.Contains(name, "gcache.page.") {
			out = append(out, analyze.Change{Op: "remove", File: name})
		}
	}
	return out
}

// NewHistory reports whether a bootstrap gives the group a new UUID although
// the position is passed on (galera/src/replicator_smm.cpp: it is used only if
// grastate.dat names the same UUID and no seqno of its own).
func (m *Model) NewHistory() bool {
	return m.State == nil || m.State.UUID.IsZero() || m.State.Seqno < 0 && m.State.UUID != m.UUID
}

// startSeqno is the position that a bootstrap continues from.
func (m *Model) startSeqno() int64 {
	switch _, seqno, ok := m.SavedPosition(); {
	case m.NewHistory():
		return 0
	case ok:
		return seqno
	}
	return m.Engine.Seqno
}

// DropsCache reports whether a bootstrap throws the write-set cache away.
func (m *Model) DropsCache() bool {
	return m.NewHistory() || m.startSeqno() < 0 || m.Cache.UUID != m.State.UUID || m.Cache.Last < uint64(m.startSeqno())
}

// HasPrivileges reports whether the system tables are there that the server
// opens before it serves anybody.
func (m *Model) HasPrivileges() bool {
	dir := m.Layout.DataFile("mysql")
	if m.BehindLink("mysql") {
		return true
	}
	if !m.Dirs[dir] {
		return false
	}
	list := []string{"global_priv.frm", "user.frm", "db.frm", "db.MAD", "user.MYD", "db.MYD", "db.ibd", "user.ibd"}
	return slices.ContainsFunc(list, func(name string) bool { return m.Has(dir + "/" + name) }) || m.Has(m.Layout.DataFile("mysql.ibd"))
}

func (m *Model) Server() string {
	return strings.TrimSpace(productNames[m.Node.Product] + " " + m.version())
}

func (m *Model) version() string {
	backup := cmp.Or(m.Backup, &ondisk.Backup{}).Version
	v, _, _ := strings.Cut(cmp.Or(m.Log.Version, backup, strings.TrimPrefix(m.Engine.Version, "MariaDB ")), "-")
	return v
}

func (m *Model) serverWhy() string {
	switch {
	case m.Log.Version != "":
		return fmt.Sprintf("according to its error log (%s)", m.Log.File)
	case m.Engine.Version != "":
		return "the redo log was created by " + m.Engine.Version
	}
	return ""
}
