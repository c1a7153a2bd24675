package galera

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// killedAt makes a node of a cluster of three that was killed at a seqno. Caches begin at 10.
func killedAt(t *testing.T, name string, seqno int) maker {
	return node(t, name, 10, writes("w", seqno-9)).crashed(int64(seqno))
}

// farBehind makes a node that needs an SST, although its directory is healthy.
func farBehind(t *testing.T, name string) maker { return node(t, name, 1, writes("x", 3)) }

// foreignHistory makes a node whose directory a plan empties.
func foreignHistory(t *testing.T, name string) maker {
	return farBehind(t, name).cache(historyB, 1, writes("x", 3)).state(historyB, 3, true).with(func(m *state.Model) { m.Engine.UUID = uuid(t, historyB) })
}

// planFrom returns the plan that bootstraps a node.
func planFrom(t *testing.T, base, host string, nodes ...maker) analyze.Plan {
	t.Helper()
	for _, n := range nodes {
		n.Node.Host, n.Node.Path = host, n.Name()
		if n.Name() == base { // its log shows that the others were members
			peers := lists.Map(nodes, func(o maker) ondisk.Peer { return ondisk.Peer{Name: o.Name(), Address: ondisk.UnknownAddress} })
			n.Sightings = []ondisk.Sighting{{ViewChange: ondisk.ViewChange{Primary: true, Members: peers}, UUID: n.Engine.UUID, Seqno: 1, Source: parse.Span{File: "error.log"}}}
			for _, o := range nodes {
				o.Layout.Server.NodeName.V = o.Name()
			}
		}
	}
	for _, c := range judged(t, analyze.Options{Choose: base}, nodes...) {
		if p := lists.First(c.Plans, func(p analyze.Plan) bool { return p.ID == "continue-from-"+base }); p.ID != "" {
			return p
		}
	}
	require.FailNow(t, "no plan")
	return analyze.Plan{}
}

// transcript has a line for each command: its nodes, a colon, and the command.
func transcript(commands []analyze.Command) string {
	return strings.Join(lists.Map(commands, func(c analyze.Command) string { return c.Node + ": " + c.Run }), "\n")
}

func options(text string) func(*state.Model) {
	return configured(map[string]*fstest.MapFile{"etc/mysql/my.cnf": {Data: []byte("[mysqld]\n" + text), Mode: 0o644}})
}

func asPercona(m *state.Model) { m.Node.Product, m.Sizes["mysql.ibd"] = ondisk.Percona, 1<<20 }

// TestFlagIsClearedOnOtherNodes holds in every environment, for IST and SST, in place and with copies.
func TestFlagIsClearedOnOtherNodes(t *testing.T) {
	for _, kind := range recovery.Kinds() {
		p := planFrom(t, "db-0", kind, killedAt(t, "db-0", 30), killedAt(t, "db-1", 20).state(historyA, -1, true), farBehind(t, "db-2").state(historyA, 3, true))
		assert.Regexp(t, `(?m)^db-1: .*safe_to_bootstrap: 0/`, transcript(p.Commands), kind)

		// The flag of db-2 goes aside with its directory, before another node starts.
		for _, commands := range [][]analyze.Command{p.Commands, p.Placement} {
			isSaved := func(c analyze.Command) bool { return c.On("db-2") && c.Spec.Effect.Has(step.Saves) }
			at := slices.IndexFunc(commands, isSaved)
			require.GreaterOrEqual(t, at, 0, kind)
			assert.False(t, commands[at].Later, kind)
		}
	}
}

// TestStateFileOfAnOverwrittenNodeIsCorrected: an entrypoint would pass a typed seqno on, and the node would join as one that is ahead.
func TestStateFileOfAnOverwrittenNodeIsCorrected(t *testing.T) {
	p := planFrom(t, "n1", "docker", killedAt(t, "n1", 30).with(asPercona), farBehind(t, "n2").crashed(3).state(historyA, 999999, true).with(asPercona),
		farBehind(t, "n3").with(asPercona), killedAt(t, "n4", 20).with(asPercona))
	assert.Regexp(t, `(?m)^n2: .*seqno:   -1/`, transcript(p.Commands))
	assert.Regexp(t, `(?m)^n2: .*safe_to_bootstrap: 0/`, transcript(p.Commands))
	assert.NotRegexp(t, `(?m)^n3: .*grastate.dat.before-recovery`, transcript(p.Commands))
}

// TestPerconaPodsAreHeld: no pod that starts before the base may bootstrap, or keep it from starting.
func TestPerconaPodsAreHeld(t *testing.T) {
	pod := func(n int) string { return fmt.Sprintf("datadir-shop-pxc-%d", n) }
	for name, test := range map[string]struct {
		base   int
		others []maker
		held   []int
	}{
		"not provided": {2, []maker{killedAt(t, pod(1), 20)}, []int{0}},
		"emptied":      {2, []maker{foreignHistory(t, pod(0)), foreignHistory(t, pod(1))}, []int{0, 1}},
		"kept":         {2, []maker{killedAt(t, pod(0), 20), farBehind(t, pod(1))}, nil},
		"after it":     {0, []maker{foreignHistory(t, pod(1))}, nil},
	} {
		nodes := append(test.others, killedAt(t, pod(test.base), 30))
		for _, n := range nodes {
			n.with(asPercona).with(options("wsrep_cluster_name = shop\n"))
		}
		p := planFrom(t, pod(test.base), "", nodes...)
		for _, text := range []string{transcript(p.Commands), transcript(p.Placement)} {
			paused, running, _ := strings.Cut(text, `"pause":false`)
			_, serving, _ := strings.Cut(running, "wsrep_last_committed")
			for n := range 3 {
				held := slices.Contains(test.held, n)
				assert.Equal(t, held, strings.Contains(paused, pod(n)+" sh -c 'true > /volume/sleep-forever"), "%s: %s", name, text)
				assert.Equal(t, held, strings.Contains(serving, fmt.Sprintf("exec shop-pxc-%d -c pxc -- rm -f /var/lib/mysql/sleep-forever", n)), name)
			}
			assert.Regexp(t, `delete pod .* shop-pxc-0\b`, paused, name)
			assert.Equal(t, test.base == 0, strings.Contains(running, "/proc/1/comm"), "%s: pod 0 may not wait for the signal", name)
		}
	}
}

// TestOpenStackOperatorGetsTheFlag: it has no setting that names a pod.
func TestOpenStackOperatorGetsTheFlag(t *testing.T) {
	const base = "mysql-db-openstack-galera-1"
	text := transcript(planFrom(t, base, "", killedAt(t, "mysql-db-openstack-galera-0", 20), killedAt(t, base, 30)).Commands)
	assert.Regexp(t, `(?m)^`+base+`: .*safe_to_bootstrap: 1/.* /volume/mysql/grastate.dat`, text)
	assert.NotContains(t, text, "gvwstate.dat")
}

// TestEmptiedDirectoryIsFurnished: keys, directories that options name, and corrected options.
func TestEmptiedDirectoryIsFurnished(t *testing.T) {
	const settings = "wsrep_cluster_name = shop\ntmpdir = '/tmp:/var/lib/mysql/#tmp'\nlog_error = logs/error.log\nsocket = /run/mysqld/mysqld.sock\n"
	emptied := foreignHistory(t, "n2").with(options(settings + "wsrep_cluster_address = gcomm://\n")).with(func(m *state.Model) {
		m.Sizes["ca.pem"], m.Sizes["tls/node.key"], m.Sizes["keyfile.enc"], m.Sizes["auto.cnf"] = 1, 1, 1, 1
	})
	p := planFrom(t, "n1", "", killedAt(t, "n1", 30).with(options(settings+"wsrep_cluster_address = gcomm://n1,n2\n")), emptied)
	for _, text := range []string{transcript(p.Commands), transcript(p.Placement)} {
		assert.Regexp(t, `(?s)n2: [^\n]*mv .*n2: d=[^\n]*'/var/lib/mysql/#tmp'\) && mkdir .*n2: d=[^\n]*/var/lib/mysql/logs\) && mkdir .*galera_new_cluster`, text)
		assert.Contains(t, text, `\( -name '*.key' -o -name '*.pem' -o -name keyfile.enc \)`)
		assert.Regexp(t, `(?m)^n2: .*wsrep_cluster_address = gcomm:\\/\\/n1,n2`, text)
		assert.NotContains(t, text, "--initialize")
	}
	assert.True(t, slices.ContainsFunc(p.Steps, func(s analyze.Step) bool { return s.Node == "n1" && s.File == "#tmp/.keep" }), "a repaired copy has it too")
}

// TestPerconaIsInitializedBeforeItsCertificates: mysqld --initialize refuses a directory with files.
func TestPerconaIsInitializedBeforeItsCertificates(t *testing.T) {
	name := options("wsrep_cluster_name = shop\n")
	p := planFrom(t, "n1", "", killedAt(t, "n1", 30).with(asPercona).with(name), foreignHistory(t, "n2").with(asPercona).with(name))
	assert.Regexp(t, `n2: .*mv .*\nn2: .*mysqld --initialize .*\nn2: .*-name '\*\.pem'`, transcript(p.Commands))
}

// TestPercona5Bootstrap: its packages for Debian have no unit that bootstraps.
func TestPercona5Bootstrap(t *testing.T) {
	for file, want := range map[string]string{
		"etc/mysql/my.cnf": "/etc/init.d/mysql bootstrap-pxc",
		"etc/my.cnf":       "systemctl start mysql@bootstrap.service",
		"none":             "if [ -x /etc/init.d/mysql ]; then /etc/init.d/mysql bootstrap-pxc; else systemctl start mysql@bootstrap.service; fi",
	} {
		n := killedAt(t, "n1", 30).with(func(m *state.Model) { m.Node.Product, m.Sizes["mysql/user.frm"] = ondisk.Percona, 1 })
		n.with(configured(map[string]*fstest.MapFile{file: {Data: []byte("[mysqld]\n"), Mode: 0o644}}))
		assert.Contains(t, transcript(planFrom(t, "n1", "", n).Commands), " && "+want+" || die ")
	}
}

// TestPacemakerAdvice: starting the manager is advised only if its agent elects the right node.
func TestPacemakerAdvice(t *testing.T) {
	for want, other := range map[string]maker{
		"starting it is enough": killedAt(t, "n2", 20),
		"leave it off":          killedAt(t, "n2", 20).state(historyA, 20, true),
	} {
		assert.Contains(t, strings.Join(planFrom(t, "n1", "pacemaker", killedAt(t, "n1", 30), other).Warnings, "\n"), want)
	}
}

// TestPerconaImageAdvice: its manual has a first container that can never join.
func TestPerconaImageAdvice(t *testing.T) {
	p := planFrom(t, "n2", "docker", killedAt(t, "n1", 20).with(asPercona), killedAt(t, "n2", 30).with(asPercona))
	assert.Contains(t, strings.Join(p.Warnings, "\n"), "all members in CLUSTER_JOIN")
}

// TestFailedKollaRecovery: it leaves pc.bootstrap in the option file on the host.
func TestFailedKollaRecovery(t *testing.T) {
	for kind, volumes := range map[recovery.Kind]string{recovery.Kolla: "var/lib/docker/volumes", recovery.KollaPodman: "var/lib/containers/storage/volumes"} {
		data := volumes + ondisk.KollaVolume
		host := fstest.MapFS{
			recovery.KollaOptions: {Data: []byte("[mysqld]\nwsrep_provider_options=pc.bootstrap=yes;gcache.size=1G\n"), Mode: 0o644},
			"etc/mysql/my.cnf":    {Data: []byte("[client]\n"), Mode: 0o644},
			volumes + "/kolla_logs/_data/mariadb/mariadb.log": {Data: []byte("a line\n")},
			data + "/grastate.dat":                            {},
			data + "/ibdata1":                                 {},
		}
		found, err := System{}.Find(host)
		require.NoError(t, err)
		require.Len(t, found, 1)
		assert.Equal(t, data, found[0].Data)
		got, _ := recovery.Recognise(host, data)
		assert.Equal(t, kind, got)
		assert.Equal(t, []string{recovery.KollaOptions}, System{}.Parts(host, data))
		l := ondisk.ReadLayout(host, data, ondisk.MariaDB)
		places := ondisk.NewReading("n1", host, found[0], analyze.Options{}).LogPlaces()
		assert.Len(t, loghistory.Find(loghistory.Node{FS: host, Dir: "."}, places).Logs, 1)

		other := killedAt(t, "n2", 20).with(func(m *state.Model) { m.Layout.Server, m.Layout.Options, m.RunBy = l.Server, l.Options, string(kind) })
		p := planFrom(t, "n1", "kolla", killedAt(t, "n1", 30), other)
		assert.Regexp(t, `(?m)^n2: .*pc\\\.bootstrap.* /etc/kolla/mariadb/galera.cnf\b`, transcript(p.Commands))
		assert.Contains(t, transcript(p.Commands), "/"+data+"/grastate.dat")
		assert.Contains(t, strings.Join(p.Warnings, "\n"), "kolla-ansible mariadb-recovery -i INVENTORY")
	}
}

func TestPacemakerAdviceNamesTheAwaitedMember(t *testing.T) {
	collected := func(m *state.Model) {
		m.Node.Observed.Facts = &nodestate.Facts{}
		m.Node.Observed.Settings = &nodestate.Settings{Options: map[string]string{"wsrep_cluster_address": "gcomm://n1,n2,db9"}}
	}
	p := planFrom(t, "n1", "pacemaker", killedAt(t, "n1", 30).with(collected), killedAt(t, "n2", 20).with(collected))
	assert.Contains(t, strings.Join(p.Warnings, "\n"), "db9")
}

// TestPacemakerIsAPartOfTheHost: an analysis or a bundle of the data directory alone knows the manager.
func TestPacemakerIsAPartOfTheHost(t *testing.T) {
	const cib = "var/lib/pacemaker/cib/cib.xml"
	for agent, want := range map[string][]string{"galera": {cib}, "IPaddr2": nil} {
		host := fstest.MapFS{
			cib:                          {Data: []byte(`<clone id="db-clone"><primitive id="db" class="ocf" type="` + agent + `"/></clone>`)},
			"var/lib/mysql/grastate.dat": {}, "var/lib/mysql/ibdata1": {},
		}
		assert.Equal(t, want, System{}.Parts(host, "var/lib/mysql"))
	}
	assert.False(t, plans.Belongs(killedAt(t, "n1", 30).Model, cib), "it may hold passwords, and no copy has it")
}

// TestOptionFilesBehindAlternatives: Debian's my.cnf is a link that leads out of a copy of etc/mysql.
func TestOptionFilesBehindAlternatives(t *testing.T) {
	link := func(to string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(to), Mode: fs.ModeSymlink} }
	named := func(name string) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte("[mysqld]\nwsrep_cluster_name = " + name + "\n"), Mode: 0o644}
	}
	for name, host := range map[string]fstest.MapFS{
		"the link is broken":  {"etc/mysql/mysql.cnf": named("shop"), "etc/mysql/mariadb.cnf": named("removed")},
		"both links":          {"etc/alternatives/my.cnf": link("/etc/mysql/own.cnf"), "etc/mysql/own.cnf": named("shop"), "etc/mysql/mysql.cnf": named("unused")},
		"only included files": {"etc/mysql/percona-xtradb-cluster.conf.d/wsrep.cnf": named("shop")},
	} {
		host["etc/mysql/my.cnf"] = link("/etc/alternatives/my.cnf")
		assert.Equal(t, "shop", ondisk.ReadLayout(host, ".", ondisk.Percona).Server.ClusterName.V, name)
	}
}

func TestStepsUseTheCollectedPath(t *testing.T) {
	for collected, want := range map[string]string{"/srv/db": "/srv/db", "": "/var/lib/mysql", "/var/lib/mysql.before-recovery": "/var/lib/mysql"} {
		m := killedAt(t, "n1", 30)
		m.Node.Observed.HostPath = collected
		assert.Contains(t, transcript(judged(t, analyze.Options{}, m)[0].Plans[0].Commands), want+"/grastate.dat", collected)
	}
}
