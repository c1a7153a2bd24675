package checks

import (
	"cmp"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An installation is what collect has seen of the programs and the options of a host.
type installation struct {
	programs []nodestate.Program
	options  map[string]string
}

// installationOf is empty unless the node is a MariaDB from packages, under systemd: elsewhere, its programs may be in other directories.
func installationOf(m *state.Model) installation {
	if m.Node.Product != ondisk.MariaDB || !m.Host().UsesSystemd() || m.Host().Standalone {
		return installation{}
	}
	seen := m.Node.Observed
	i := installation{cmp.Or(seen.Facts, &nodestate.Facts{}).Programs, cmp.Or(seen.Settings, &nodestate.Settings{}).Options}
	if !slices.Contains(i.programs, nodestate.Program{Name: "mariadbd"}) || path.Clean(cmp.Or(i.options["basedir"], "/usr")) != "/usr" {
		return installation{}
	}
	return i
}

func (i installation) isMissing(name string) bool {
	return slices.Contains(i.programs, nodestate.Program{Name: name, Missing: true})
}

func (i installation) sstScript() string {
	return "wsrep_sst_" + cmp.Or(i.options["wsrep_sst_method"], "rsync")
}

// checkGaleraPackage reports the missing scripts of the package mariadb-server-galera (MariaDB/server debian/mariadb-server-galera.install).
func checkGaleraPackage(_ *state.Comparison, m *state.Model) check.Problems {
	i := installationOf(m)
	missing := lists.Where([]string{"galera_new_cluster", "galera_recovery", i.sstScript()}, i.isMissing)
	if len(missing) == 0 {
		return nil
	}
	p := check.New("LWG211", m.Name(), m.Whole("/usr/bin/"+missing[0], "no such file"),
		"%s %s not installed. Since MariaDB 12.3, the scripts that bootstrap a cluster and transfer its state are in the package mariadb-server-galera.",
		prose.Join(missing), prose.Verb(len(missing), "is", "are")).With(check.OutsideData)
	p.Remedy = "Install the package mariadb-server-galera (RPM: MariaDB-server-galera)."
	p.OnlyBlocksStart, p.BlocksJoiners = true, true
	return check.Problems{p.EndangersRestart(p.Remedy)}
}

// checkTransferPrograms reports what the SST script runs and does not find. The joiner starts that script also for an IST
// (MariaDB/server scripts/wsrep_sst_rsync.sh and wsrep_sst_mariabackup.sh).
func checkTransferPrograms(g *state.Comparison, m *state.Model) check.Problems {
	i := installationOf(m)
	var missing []string
	switch i.sstScript() {
	case "wsrep_sst_rsync":
		missing = lists.Where([]string{"rsync"}, i.isMissing)
	case "wsrep_sst_mariabackup":
		if i.isMissing("mariadb-backup") && i.isMissing("mariabackup") {
			missing = append(missing, "mariadb-backup")
		}
		if _, hasOtherFormat := i.options["sst.transferfmt"]; !hasOtherFormat && i.isMissing("socat") {
			missing = append(missing, "socat")
		}
	}

	// After a failed transfer, the log names the program.
	hasFailed := slices.ContainsFunc(m.Node.Observed.History.FailedStarts(), func(a *startlog.Attempt) bool { return a.Reached >= startlog.Joined })
	if len(missing) == 0 || len(g.Nodes) == 1 || hasFailed {
		return nil
	}

	p := check.New("LWG211", m.Name(), m.Whole("/usr/bin/"+missing[0], "no such file"),
		"%s %s not installed, so every state transfer to or from this node fails.", prose.Join(missing), prose.Verb(len(missing), "is", "are")).
		With(check.OutsideData)
	p.Remedy = "Install " + prose.Join(missing) + "."
	p.OnlyBlocksStart, p.BlocksJoiners = true, true
	return check.Problems{p.EndangersRestart(p.Remedy)}
}

// checkStunnel reports a certificate for which the rsync script wants stunnel (MariaDB/server scripts/wsrep_sst_rsync.sh, SSLMODE).
// It only warns: the evidence has no options of the group [sst], which can switch that off.
func checkStunnel(_ *state.Comparison, m *state.Model) check.Problems {
	i := installationOf(m)
	_, hasCertificate := i.options["ssl_cert"]
	_, hasKey := i.options["ssl_key"]
	_, hasAuthority := i.options["ssl_ca"]
	usesTLS := hasCertificate && hasKey || hasAuthority
	if !usesTLS || i.sstScript() != "wsrep_sst_rsync" || !i.isMissing("stunnel") {
		return nil
	}
	return check.Problems{check.New("LWG211", m.Name(), m.Whole("/usr/bin/stunnel", "no such file"),
		"The server has TLS options, and stunnel is not installed. Recent releases then abort every state transfer by rsync, also an IST.").
		With(check.OutsideData).
		Warns("Install stunnel (Debian: stunnel4) on %s, unless [sst] has ssl-mode=DISABLED. Otherwise a state transfer can abort.", m.Name())}
}

// checkArchivedLog reports a redo log that no SST copies (MariaDB 13.0 scripts/wsrep_sst_rsync.sh sends only ib_logfile0).
func checkArchivedLog(_ *state.Comparison, m *state.Model) check.Problems {
	if !m.HasArchivedLog() || m.State == nil { // a server without Galera has no grastate.dat
		return nil
	}
	return check.Problems{check.New("LWG212", m.Name(), m.Whole(m.RedoFile(), "replaced by ib_*.log"),
		"The redo log is archived (innodb_log_archive). An IST works, but an SST from this node does not.").
		Warns("An SST does not copy an archived redo log. Before a node needs one, run SET GLOBAL innodb_log_archive=OFF on the donor, " +
			"and remove that option from the option files of all nodes.")}
}
