package galera

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// A provocation is a made-up cluster that shows a finding.
type provocation struct {
	id, node string
	nodes    []maker
}

// provocations are for the findings that no case of the corpus shows, and for
// others that a clean clone should test too.
func provocations(t *testing.T) []provocation {
	three := members("n1", "n2", "n3")
	common := slices.Concat(three, writes("w", 20))
	n := func(name string) maker { return node(t, name, 1, common) }
	options := func(change func(*optionfile.Server)) func(*state.Model) {
		return func(m *state.Model) { change(&m.Layout.Server) }
	}
	at := parse.Span{File: "etc/mysql/my.cnf", Offset: 10, Length: 20}
	return append(powerFailureProvocations(n), []provocation{
		{"LWG001", "n1", []maker{n("n1").crashed(21).in(3, 0, 3)}},
		{"LWG186", "n2", overwrittenBySST(t)},
		{"LWG200", "", erasedBySST(t)},
		{"LWG201", "n3", renewedWithSameData(t)},
		{"LWG210", "n1", rolledBackByVote(t)},
		{"LWG202", "", backfilledApart(t)},
		{"LWG203", "", []maker{n("n1").with(rowsOf(7)).with(skipping("t/big.ibd")), n("n2").with(rowsOf(7)).with(skipping("t/big.ibd"))}},
		{"LWG205", "", underOperator([]maker{n("n1")}, func(o *nodestate.Operator, _ int) { o.Forced = nodestate.ThisPod })},
		{"LWG206", "", underOperator([]maker{n("n1")}, func(o *nodestate.Operator, _ int) { o.IsSuspended = true })},
		{"LWG207", "", underOperator([]maker{n("n1")}, func(o *nodestate.Operator, _ int) { o.IsDisabled = true })},
		{"LWG204", "n1", []maker{n("n1").with(resolvingNoName)}},
		{"LWG187", "n1", []maker{n("n1").with(nodeNamed("n2")), n("n2").with(nodeNamed("n1"))}},
		{"LWG181", "r", []maker{n("n1"), n("r").with(neverJoined).with(withSource)}},
		{"LWG182", "n2", []maker{n("n1"), n("n2").with(withSource)}},
		{"LWG209", "r", []maker{n("n1"), replicaWith(t, nodestate.Source{Error: 1236})}},
		{"LWG184", "n1", []maker{askedInVain(t, n("n1"))}},
		{"LWG185", "n2", restartedWithTableOn(t, "n1")},
		{"LWG183", "n1", []maker{n("n1").with(running(analyze.StateServing)).with(freeSpace(0)).with(replying(false, nil))}},
		{"LWG002", "n1", []maker{n("n1")}},
		{"LWG003", "n1", []maker{n("n1")}},
		{"LWG005", "n2", []maker{n("n1"), n("n2").with(func(m *state.Model) { m.SST = "sst_in_progress" })}},
		{"LWG006", "n2", []maker{n("n1"), n("n2").with(empty)}},
		{"LWG007", "n2", []maker{n("n1"), n("n2").state(zero, -1, false)}},
		{"LWG008", "n1", []maker{node(t, "n1", 1, common, schema("alter")).crashed(21).in(3, 0, 3).state(zero, -1, false)}},
		{"LWG009", "n1", []maker{n("n1").crashed(21).in(3, 0, 3).state(zero, -1, false)}},
		{"LWG010", "n1", []maker{n("n1").with(func(m *state.Model) { m.State = nil })}},
		{"LWG011", "n1", []maker{n("n1").state(historyA, 999999, true)}},
		{"LWG013", "n1", []maker{n("n1").with(func(m *state.Model) {
			text := "# GALERA saved state\nversion: 2.1\nuuid:    " + historyA + "\nseqno:   21x\nsafe_to_bootstrap: 0\n"
			m.State = galera.ParseState("grastate.dat", []byte(text), int64(len(text)))
		})}},
		{"LWG015", "", []maker{node(t, "n1", 1, common, writes("l", 2)), node(t, "n2", 1, common, writes("r", 2))}},
		{"LWG016", "", []maker{node(t, "n1", 1, common).state(historyA, 21, true), node(t, "n2", 100, writes("w", 9)).state(historyA, 108, true)}},
		{"LWG020", "n2", []maker{
			node(t, "n1", 1, common, members("n1", "n2"), writes("w", 3)),
			node(t, "n2", 1, common).with(func(m *state.Model) { m.Log.Name, m.Log.UUID = "n2", uuid(t, "11111111-e604-11f1-8792-000000000001") }),
		}},
		{"LWG090", "", []maker{n("n1"), node(t, "n2", 1, common, writes("x", 9)).state(zero, -1, false).with(votedOut)}},
		{"LWG091", "n3", []maker{n("n1").with(clusterNamed("a")), n("n2").with(clusterNamed("a")), n("n3").with(clusterNamed("b"))}},
		{"LWG092", "n2", []maker{
			n("n1").with(options(func(s *optionfile.Server) { s.WsrepOn.Set, s.WsrepOn.V = true, true })),
			n("n2").with(options(func(s *optionfile.Server) { s.ClusterAddress.Set, s.ClusterAddress.At = true, at })),
		}},
		{"LWG208", "n1", []maker{n("n1").with(func(m *state.Model) { m.Layout.HidesWsrepOn, m.Layout.Server.WsrepOn.At = true, at })}},
		{"LWG211", "n1", []maker{n("n1").with(withPrograms(nil, "galera_recovery"))}},
		{"LWG211", "n1", []maker{n("n1").with(withPrograms(map[string]string{"ssl_cert": "", "ssl_key": ""}, "stunnel"))}},
		{"LWG212", "n1", []maker{n("n1").with(func(m *state.Model) { m.Sizes = map[string]int64{"ib_0000000000003000.log": 1} })}},
		{"LWG213", "n1", []maker{servingOnHosts(t)[0].with(setting(map[string]string{"wsrep_node_address": "10.0.0.9"}))}},
		{"LWG093", "n1", []maker{n("n1").with(withCertificate(t, -1))}},
		{"LWG021", "", []maker{n("n1").crashed(21).in(3, 0, 3), n("n1-copy").crashed(20).in(3, 0, 3)}},
		{"LWG026", "n1", []maker{n("n1").crashed(10).in(3, 0, 3).with(beyond), n("n2").crashed(21).in(3, 1, 3)}},
		{"LWG037", "n1", []maker{n("n1").with(func(m *state.Model) { m.Cache = nil })}},
		{"LWG037", "n1", []maker{n("n1").cache(historyB, 1, common)}},
		{"LWG037", "n1", []maker{n("n1").cache(historyA, 1, common[:9])}},
		{"LWG039", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Engine.Exact, m.Unread = false, galera.ParseTransferInfo("donor_galera_info", nil).Damage
		})}},
		{"LWG040", "n1", []maker{n("n1").with(func(m *state.Model) { m.Failed = []ondisk.FailedWriteSet{{File: "GRA_1_7.log", Seqno: 7}} })}},
		{"LWG041", "n1", []maker{n("n1").with(alter)}},
		{"LWG042", "n1", []maker{node(t, "n1", 1, common, members("n1"), members("n1"), members("n1")), node(t, "n2", 1, common, writes("x", 2))}},
		{"LWG044", "n1", []maker{n("n1").with(options(func(s *optionfile.Server) {
			s.ClusterAddress = optionfile.Value[optionfile.ClusterAddress]{At: at, Set: true, V: optionfile.ParseClusterAddress("gcomm://")}
		}))}},
		{"LWG044", "n1", []maker{n("n1").with(options(func(s *optionfile.Server) { s.WsrepNewCluster = optionfile.Value[bool]{At: at, Set: true, V: true} }))}},
		{"LWG045", "n1", []maker{n("n1").with(options(func(s *optionfile.Server) { s.ForceRecovery = optionfile.Value[int64]{At: at, Set: true, V: 3} }))}},
		{"LWG045", "n1", []maker{n("n1").with(options(func(s *optionfile.Server) { s.Provider.PCRecovery = optionfile.Value[bool]{At: at, Set: true} }))}},
		{"LWG046", "n2", []maker{n("n1"), n("n2").with(empty).state(historyA, 21, false).with(func(m *state.Model) { m.Engine.Missing = true })}},
		{"LWG047", "", []maker{n("shop/n1"), node(t, "blog/n1", 1, writes("x", 9)).with(func(m *state.Model) { m.Engine.UUID = uuid(t, historyB) }).cache(historyB, 1, writes("x", 9)).state(historyB, 9, true)}},
		{"LWG048", "n1", []maker{n("n1").crashed(21).in(3, 0, 3).with(func(m *state.Model) {
			m.Engine.Broken, m.Engine.Exact, m.Engine.Doubts = true, false, []ondisk.Doubt{{Text: string(innodb.PageUnreadable)}}
			m.Engine.Damage = []parse.Damage{{Span: parse.Span{File: "ibdata1", Offset: 16384}, Kind: parse.BadChecksum}}
		})}},
		{"LWG049", "n1", []maker{n("n1").with(pages(func(r *innodb.Result) { badPage(r, innodb.BadSum) }))}},
		{"LWG180", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Pages = []ondisk.Tablespace{{Other: &ondisk.DamagedFile{Damage: parse.Damage{Span: parse.Span{File: "t/a.frm"}}, Summary: "zeros"}}}
		})}},
		{"LWG050", "n1", []maker{n("n1").with(func(m *state.Model) {
			pages(func(r *innodb.Result) { badPage(r, innodb.Torn) })(m)
			m.Pages[0].Check.Mended = 1
		})}},
		{"LWG051", "n1", []maker{n("n1").with(pages(func(r *innodb.Result) { badPage(r, innodb.Misplaced); r.Displaced = 1 }))}},
		{"LWG053", "n1", []maker{n("n1").crashed(21).in(3, 0, 3).with(lacking(19, 20))}},
		{"LWG054", "n1", []maker{n("n1").with(func(m *state.Model) {
			files := fstest.MapFS{"tc.log": {}}
			m.Sizes["tc.log"] = 0
			ondisk.NewReader(m.Directory, files).FindObstacles()
		})}},
		{"LWG068", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Layout.Places = []ondisk.Place{{Holds: ondisk.OneDatabase, Path: "/disk2/shop", Link: "shop", At: parse.Span{File: "shop"}}}
		})}},
		{"LWG055", "n1", []maker{n("n1").crashed(21).in(3, 0, 3).with(func(m *state.Model) { m.Engine.Version, m.Log.Version = "MariaDB 10.5.23", "11.8.9-MariaDB" })}},
		{"LWG188", "n2", []maker{
			n("n1").with(inProject("shop", joinerOptions[0], argument("wsrep_cluster_address", "gcomm://n1,n2"))),
			n("n2").with(inProject("shop", joinerOptions[0], argument("wsrep_cluster_address", "gcomm://n1"))),
		}},
		{"LWG069", "n1", []maker{n("n1").crashed(21).in(3, 0, 3).with(func(m *state.Model) { m.Log.Unreplicated = &ondisk.Unreplicated{Used: 9} }), n("n2").crashed(21).in(3, 1, 3)}},
		{"LWG070", "n1", []maker{n("n1").with(func(m *state.Model) { m.Node.Path = "n1/var/lib/mysql.old" })}},
		{"LWG071", "n1", []maker{n("n1").crashed(21).in(3, 0, 3).with(func(m *state.Model) { m.Sizes["mysql.ibd"], m.Sizes["undo_002"] = 1<<20, 1<<20 })}},
		{"LWG056", "", []maker{n("n1").with(func(m *state.Model) {
			m.Log.Failures = []ondisk.FailedTransfer{{LogLine: ondisk.LogLine{Span: parse.Span{File: "error.log"}}, Donor: "n1", Joiner: "n3"}}
		})}},
		{"LWG057", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.State, m.Cache = nil, nil
			files := fstest.MapFS{"xtrabackup_checkpoints": {Data: []byte("backup_type = full-backuped\n")}}
			m.Sizes["xtrabackup_checkpoints"] = 28
			ondisk.NewReader(m.Directory, files).FindBackup()
		})}},
		{"LWG170", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Backup = &ondisk.Backup{Defects: []mariabackup.Defect{{Kind: mariabackup.Unfinished, File: "xtrabackup_info", Text: "the backup did not finish"}}}
		})}},
		{"LWG171", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Backup = &ondisk.Backup{Defects: []mariabackup.Defect{{Kind: mariabackup.Inconsistent, File: "ib_logfile0", Text: "the redo log ends early"}}}
		})}},
		{"LWG172", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Backup = &ondisk.Backup{File: "xtrabackup_checkpoints", Partial: true}
			m.Engine.Gone = []string{"t/a.ibd"}
		})}},
		{"LWG061", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Obstacles = []ondisk.Obstacle{{Error: ondisk.DeniedMessage("grastate.dat"), At: parse.Span{File: "grastate.dat"}, Like: "ibdata1"}}
		})}},
		{"LWG045", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Sizes["t/log.ARZ"] = 1
			m.Layout.Server.Archive = optionfile.Value[string]{At: at, Set: true, V: "OFF"}
		})}},
		{"LWG144", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Tables.SameID, m.Tables.Unused = [][2]string{{"t/a.ibd", "t/b.ibd"}}, []string{"t/b.ibd"}
		})}},
		{"LWG140", "n1", []maker{n("n1").with(func(m *state.Model) { m.AddConflicts([]innodb.Conflict{{File: "./t/a.ibd", Error: "exists"}}) })}},
		{"LWG151", "n1", []maker{n("n1").with(servingAlone)}},
		{"LWG150", "n1", []maker{n("n1").state(zero, -1, false).with(func(m *state.Model) {
			m.Node.Observed.Last = &analyze.LastRun{Served: &analyze.ServedRun{Ending: analyze.OutageShutdown}}
		}), n("n2")}},
		{"LWG141", "n1", []maker{n("n1").with(func(m *state.Model) { m.Tables.Crashed = []string{"t/m.MYI"} })}},
		{"LWG142", "n1", []maker{n("n1").with(func(m *state.Model) { m.Tables.Discarded = []string{"t/b.ibd"} })}},
		{"LWG143", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Obstacles = []ondisk.Obstacle{{At: parse.Span{File: "t/a.ibd"}, ReadOnly: true}}
		})}},
		{"LWG064", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Obstacles = []ondisk.Obstacle{{Error: "not found", At: parse.Span{File: "ibdata1"}, From: "ibdata1.old"}}
		})}},
		{"LWG063", "n2", []maker{n("n1").with(func(m *state.Model) { m.Sizes["t/b.ibd"] = 1 << 20 }), n("n2").with(func(m *state.Model) { m.Sizes["t/b.frm"] = 900 })}},
		{"LWG072", "n1", []maker{n("n1").with(func(m *state.Model) { m.Engine.Older = []string{"t/a.ibd"} })}},
		{"LWG073", "n1", []maker{n("n1").with(func(m *state.Model) { m.Engine.Swapped = []string{"t/a.ibd"} })}},
		{"LWG074", "n1", []maker{n("n1").with(func(m *state.Model) { m.Engine.Cut = []string{"t/a.ibd"} })}},
		{"LWG075", "n1", []maker{n("n1").with(func(m *state.Model) { m.Engine.UndoErased, m.Engine.Seqno = true, 20 })}},
		{"LWG195", "n1", []maker{n("n1").with(func(m *state.Model) { m.Sizes["lastwrite-restore-unfinished"] = 0 })}},
		{"LWG131", "n1", []maker{n("n1").with(func(m *state.Model) { m.Sizes["mysql/lastwrite_replay_unfinished.frm"] = 1 })}},
		{"LWG130", "", []maker{n("n1"), node(t, "n2", 1, common, writes("x", 3)).with(withoutTable)}},
		{"LWG076", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Tables.FullText, m.Tables.Indexed = []string{"t/FTS_1.ibd"}, []string{"t/a.frm"}
		})}},
		{"LWG077", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Log.Upgraded = &ondisk.Unreplicated{LogLine: ondisk.LogLine{Span: parse.Span{File: "error.log"}}, Used: 5, UpgradeTo: "11.8.9"}
		})}},
		{"LWG095", "n2", []maker{
			n("n1").with(encryptedWith("shop/o.frm")), node(t, "n2", 1, common, schema("DROP TABLE shop.o")).with(encryptedWith()),
		}},
		{"LWG094", "n1", []maker{n("n1").with(func(m *state.Model) { m.Tables.AriaLog = "aria_log.00000001" })}},
		{"LWG078", "n1", []maker{n("n1").with(func(m *state.Model) { m.Tables.WsrepSchema = []string{"mysql/wsrep_cluster.ibd"} })}},
		{"LWG065", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Obstacles = []ondisk.Obstacle{ondisk.AbsentBinlog(m.Directory, "binlog.000002", "./binlog.000002", "binlog.index")}
		})}},
		{"LWG066", "n1", []maker{n("n1").with(func(m *state.Model) {
			m.Obstacles = []ondisk.Obstacle{{Error: "not found", At: parse.Span{File: "mysql/db.MAD"}, Absent: true}}
		})}},
		{"LWG067", "n1", []maker{n("n1").crashed(21).in(3, 0, 3).with(func(m *state.Model) {
			m.Engine.Exact, m.Engine.Doubts = false, []ondisk.Doubt{{Text: string(innodb.PageAhead), At: parse.Span{File: "ibdata1"}}}
		})}},
		{"LWG062", "n1", []maker{n("n1").with(func(m *state.Model) { m.Log.FullDisk = &ondisk.LogLine{Span: parse.Span{File: "error.log"}} })}},
		{"LWG052", "n1", []maker{n("n1").with(pages(func(r *innodb.Result) { r.Newest = []innodb.PageLSN{{Number: 3, LSN: 2000}} }))}},
	}...)
}

// pages gives a node a checked tablespace, and a redo log that ends at LSN 1000.
func pages(change func(*innodb.Result)) func(*state.Model) {
	return func(m *state.Model) {
		r := innodb.Result{File: "t/a.ibd", Pages: 9, Space: innodb.Space{ID: 5, Physical: 16384}}
		change(&r)
		m.Pages = []ondisk.Tablespace{ondisk.NewTablespace(r)}
		m.Engine.End = 1000
	}
}

func badPage(r *innodb.Result, p innodb.Problem) {
	r.Damaged = 1
	r.BadPages = []innodb.BadPage{{Number: 3, Offset: 49152, Verdict: innodb.Verdict{Problem: p}}}
	r.Damage = []parse.Damage{{Span: parse.Span{File: r.File, Offset: 49152, Length: 16384}, Kind: parse.BadChecksum}}
}

func TestProvocations(t *testing.T) {
	for _, p := range provocations(t) {
		t.Run(p.id, func(t *testing.T) {
			found := slices.ContainsFunc(judged(t, comparing, p.nodes...), func(c analyze.Cluster) bool {
				return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool {
					return f.ID == p.id && f.Node == p.node && f.Detail != "" && len(f.Evidence) > 0
				})
			})
			assert.True(t, found, "%s does not show on %q", p.id, p.node)
		})
	}
}
