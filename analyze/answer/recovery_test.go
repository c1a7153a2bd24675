package answer_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// hostile are names that an archive can hold.
var hostile = []string{"it's !!", "it's (x)", "$(touch pwned)", "a b", "it's", "`id`", "x;reboot", "-rf", "*", "a\nb", `"`, `\`, "~root", "=", "&", ""}

func TestQuotedTextIsOneWord(t *testing.T) {
	for _, name := range hostile {
		out, err := exec.Command("sh", "-c", "cd /; "+recovery.Line(`printf '%%s|' x %s y`, name)).Output()
		require.NoError(t, err, name)
		assert.Equal(t, "x|"+name+"|y|", string(out))
	}
	assert.Equal(t, "mv /var/lib/mysql 3", recovery.Line("mv %s %d", "/var/lib/mysql", 3))
}

func TestStatementsQuoteTheirValues(t *testing.T) {
	assert.Equal(t, "CALL x('n1:13306')", recovery.SQL("CALL x(%s)", "n1:13306"))
	assert.Equal(t, "CALL x('a''b')", recovery.SQL("CALL x(%s)", "a'b"))
	assert.Equal(t, "CALL x(x'5c27')", recovery.SQL("CALL x(%s)", `\'`))
}

// TestCommandsOfHostileNames words every operation in every environment with
// names that a shell would take for commands.
func TestCommandsOfHostileNames(t *testing.T) {
	fixtures.Linux(t)
	var script strings.Builder
	for _, kind := range recovery.Kinds() {
		for _, product := range []string{"mariadb", "percona-xtradb-cluster", "manticore", "wesql", "juju", "incus", "lxd", "microk8s"} {
			for _, name := range hostile {
				h := recovery.NewHost(name, product, "/backup/"+name, kind, "")
				h.Data, h.Object = "/srv/"+name, name
				var actions []recovery.Action
				for op := recovery.Stop; op <= recovery.Check; op++ {
					actions = append(actions, recovery.Action{
						Op: op, Host: h, Source: h, Path: h.Data, To: "/srv/" + name + "2", From: name, Lines: []string{"safe_to_bootstrap: 1"}, Text: recovery.SQL("SELECT %s", name),
					})
				}
				for _, c := range recovery.Commands(actions) {
					script.WriteString(c.Run + "\n")
					for _, bad := range []string{"$(touch", "`id`", ";reboot"} {
						assert.False(t, strings.Contains(analyzetest.Unquoted(c.Run), bad), "%s: %s", kind, c.Run)
					}
				}
			}
		}
	}
	sh := exec.Command("sh", "-n")
	sh.Stdin = strings.NewReader(script.String())
	out, err := sh.CombinedOutput()
	require.NoError(t, err, string(out))
}

func TestNeighboursShareACommand(t *testing.T) {
	a, b := recovery.NewHost("n1", "mariadb", "n1", "", ""), recovery.NewHost("n2", "mariadb", "n2", "", "")
	got := recovery.Commands(append(
		recovery.Each([]*recovery.Host{a, b}, recovery.Action{Op: recovery.Stop, Why: "everywhere"}),
		recovery.Action{Op: recovery.Edit, Host: b, Path: "/var/lib/mysql/grastate.dat", Lines: []string{"safe_to_bootstrap: 1"}},
		recovery.Action{Op: recovery.Bootstrap, Host: b},
	))
	assert.Equal(t, []analyze.Command{
		{Node: "n1, n2", Run: "systemctl stop mariadb 'mariadb.socket*' 'mariadb-extra.socket*'", Why: "everywhere"},
		{Node: "n2", Run: "cp -p /var/lib/mysql/grastate.dat /var/lib/mysql/grastate.dat.before-recovery-$(date +%s)" +
			" && sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat" +
			" && grep -qxFe 'safe_to_bootstrap: 1' /var/lib/mysql/grastate.dat || { echo 'STOP: analyze again'; false; }", Changes: true},
		{Node: "n2", Run: "galera_new_cluster"},
	}, typed(got))
}

// typed leaves of commands what a person reads.
func typed(list []analyze.Command) []analyze.Command {
	for i := range list {
		list[i].Spec = step.Step{}
		list[i].Block = nil
		list[i].Does, list[i].Work, list[i].Run = "", nil, withoutRetentionGuard(list[i].Run)
	}
	return list
}

func TestKindOfHost(t *testing.T) {
	for dir, want := range map[string]recovery.Kind{
		"backup/n1":                              recovery.Systemd,
		"/var/lib/docker/volumes/shop_db1/_data": recovery.Docker,
		"data-mysql-0-pvc-876725bc-84e3-45f0-81ac-b8cd74c2175f":                                  recovery.Kubernetes,
		"storage-mariadb-galera-1/storage":                                                       recovery.Kubernetes,
		"/var/lib/kubelet/pods/0f7cc6e4-9f43-4c6c-b4b0-1d2a36fbd4f6/volumes/kubernetes.io~csi/x": recovery.Kubernetes,
		"mysql-db-prod-1":                       recovery.Systemd,
		"docker/volumes/shop_data-db-1/_data":   recovery.Docker,
		"host/var/snap/lxd/common/lxd/database": recovery.Snap,
	} {
		assert.Equal(t, want, recovery.NewHost("n", "", dir, "", "").Kind, dir)
	}
}

// TestHostsOfPods: a copy with a name of its own is known by the address of its
// pod.
func TestHostsOfPods(t *testing.T) {
	for _, tc := range []struct{ product, dir, address, volume, data string }{
		{"mariadb", "a", "db-0.db-internal.shop.svc.cluster.local", "shop_storage-db-0", "/volume"},
		{"mariadb", "b/data", "db-1.db-headless.shop.svc.cluster.local:4567", "shop_data-db-1", "/volume/data"},
		{"percona-xtradb-cluster", "c", "c1-pxc-2.c1-pxc.shop.svc", "shop_datadir-c1-pxc-2", "/volume"},
		{"mariadb", "data-db-2", "db-2.db-headless.shop.svc", "data-db-2", "/volume"},
		{"mariadb", "d", "db-2.example.org", "", "/var/lib/mysql"},
	} {
		h := recovery.NewHost("n", tc.product, tc.dir, "", tc.address)
		assert.Equal(t, tc.volume, h.Object, tc.dir)
		assert.Equal(t, tc.data, h.Data, tc.dir)
		assert.Equal(t, tc.volume != "", h.Kind == recovery.Kubernetes, tc.dir)
	}
}

func TestWhatNoCopyHolds(t *testing.T) {
	for _, name := range []string{"data/server-key.pem", "keyring_file", "keys.enc", ".my.cnf", "my.cnf", "auth.json", "cluster.key", "encryption/mariadb-keys.txt", "component_keyring_file"} {
		assert.True(t, recovery.IsSecret(name), name)
	}
	for _, name := range []string{"auto.cnf", "ibdata1", "ca.pem", "server-cert.pem", "ib_logfile0", "grastate.dat"} {
		_, ok := recovery.LeftOut(name)
		assert.False(t, ok, name)
	}
}

func cluster(plans ...analyze.Plan) *analyze.Cluster {
	return &analyze.Cluster{
		Units: analyze.Units{Entry: "transaction"}, Plans: plans, Nodes: []*analyze.Node{{Name: "n1"}, {Name: "n2"}},
		Verdict: analyze.Verdict{Decided: true, MostRecent: []string{"n1"}, Recommended: "n1"},
	}
}

func TestAnswerIsTheFirstPlan(t *testing.T) {
	p := analyze.Plan{Title: "Bootstrap n1", Base: "n1", Kind: analyze.Edit, Commands: []analyze.Command{{Run: "a"}, {Run: "b", Later: true}}}
	a := answer.Answer(cluster(p), []string{"n1", "n2"}, "", false)
	assert.Equal(t, analyze.Edit, a.Kind)
	assert.Equal(t, "Bootstrap n1", a.Headline)
	assert.Equal(t, analyze.Losses{Known: true, Kind: analyze.LosesNothing, Text: "nothing is lost"}, a.Loses)
	assert.Len(t, a.Now, 1)
	assert.Len(t, a.Then, 1)
}

// TestRepairIsAskedForOnce: a directory that repair wrote may be called OUT.
func TestRepairIsAskedForOnce(t *testing.T) {
	p := analyze.Plan{Title: "Install n1", Commands: []analyze.Command{{Run: "less /srv/OUT/restore-notes.txt"}}}
	assert.Equal(t, recovery.Numbered(p.Commands), answer.Answer(cluster(p), []string{"OUT"}, "", false).Now)
	p.Steps, p.Commands = []analyze.Step{{Op: analyze.Copy, Node: "n1"}}, []analyze.Command{{Run: "cp -a OUT/n1 /srv/n1", Spec: step.Step{Object: step.Object{Takes: "n1"}}, Work: &analyze.Work{}}}
	assert.Len(t, answer.Answer(cluster(p), []string{"n1"}, "", false).Now, 3)

	p.ID = "continue-from-n1"
	undecided := cluster(p)
	undecided.Verdict.Decided = false
	assert.Equal(t, "lastwrite repair n1 --plan continue-from-n1 --out OUT", answer.Answer(undecided, []string{"n1"}, "", false).Now[0].Run)
}

func TestAnswerNeverClaimsWhatIsNotProven(t *testing.T) {
	p := analyze.Plan{Title: "Bootstrap n1", Base: "n1", Kind: analyze.Edit, Commands: []analyze.Command{{Run: "a"}}}

	c := cluster(p)
	c.Verdict.Provisional, c.Verdict.Missing = true, []string{"n3"}
	a := answer.Answer(c, []string{"n1", "n2"}, "", false)
	assert.Equal(t, analyze.Wait, a.Kind)
	assert.Equal(t, "Do not start anything yet: member n3 was not provided and may be ahead. Node n1 is the most advanced so far.", a.Headline)
	assert.Equal(t, analyze.Losses{Kind: analyze.LossUnstated, Text: "data loss is unknown: n3 was not provided"}, a.Loses)
	assert.Equal(t, []analyze.Command{{Run: "lastwrite analyze n1 n2 n3=DIRECTORY", Why: "once you have the missing data directories or " +
		"bundles, run"}}, a.Now, "no command of the plan")

	p.Unproven = "part of the log is encrypted"
	assert.False(t, answer.Answer(cluster(p), []string{"n1", "n2"}, "", false).Loses.Known)

	p.Unproven, p.Loses = "", []analyze.Loss{{Node: "n2", Entries: 235}}
	assert.Equal(t, analyze.Losses{Known: true, Entries: 235, Text: "loses 235 transactions that only n2 has",
		Kind: analyze.LosesData, Amount: "235 transactions that only n2 has", Keys: []analyze.LossKey{{Cause: "data", Node: "n2"}}},
		answer.Answer(cluster(p), []string{"n1", "n2"}, "", false).Loses)

	p.Loses, p.Provided = nil, restore.NoOthers
	assert.Equal(t, analyze.Losses{Text: "nothing is lost if the cluster had no other members",
		Kind: analyze.LosesNothing, Caveat: " if the cluster had no other members"}, answer.Answer(cluster(p), []string{"n1", "n2"}, "", false).Loses)
}

func TestLossesSayWhoseTheyAre(t *testing.T) {
	loses := func(list ...analyze.Loss) string {
		recovery.CountOnce(list, func(a, b string) bool { return a != "other" && b != "other" })
		c := cluster(analyze.Plan{Title: "Bootstrap n1", Base: "n1", Kind: analyze.Edit, Loses: list})
		c.Nodes[0].Position.Index = 30
		return answer.Answer(c, nil, "", false).Loses.Text
	}
	assert.Equal(t, "loses 11 transactions that only n2 and n3 have", loses(analyze.Loss{Node: "n2", Entries: 11, From: 20, To: 30}, analyze.Loss{Node: "n3", Entries: 11, From: 20, To: 30}), "on one side, counted once")
	assert.Equal(t, "loses 22 transactions that only n2 and other have", loses(analyze.Loss{Node: "n2", Entries: 11, From: 20, To: 30}, analyze.Loss{Node: "other", Entries: 11, From: 20, To: 30}), "on two sides")
	assert.Equal(t, "loses 1 transaction that only n2 has; it was never committed", loses(analyze.Loss{Node: "n2", Entries: 1, From: 20, To: 20, Uncommitted: true}))
	assert.Equal(t, "loses the last 11 transactions", loses(analyze.Loss{Node: "n1", Entries: 11, From: 20, To: 30}))
	assert.Equal(t, "loses 11 transactions", loses(analyze.Loss{Node: "n1", Entries: 11, From: 10, To: 20}), "others stay")
	ofItsOwn := analyze.Loss{Node: "n2", Text: "a history of its own"}
	assert.Equal(t, "loses the data that only n2 has", loses(ofItsOwn))
	assert.Equal(t, "loses the data that only n2 has, and 1 transaction", loses(ofItsOwn, analyze.Loss{Node: "n1", Entries: 1, From: 31, To: 31}), "one number is not all")
}

func TestAnswerOfAnOpenQuestion(t *testing.T) {
	c := cluster(analyze.Plan{ID: "a", Base: "n1", Title: "x"}, analyze.Plan{ID: "b", Base: "n2", Title: "y"})
	c.Verdict.Decided = false
	a := answer.Answer(c, []string{"n1", "n2"}, " --lost n3", false)
	assert.Equal(t, analyze.Choose, a.Kind)
	assert.Contains(t, a.Headline, "n1 or from n2. First find out which side the application was writing to.")
	c.Parted = wallclock.East(time.Hour).At(time.Date(2026, 11, 22, 0, 40, 39, 0, time.UTC))
	assert.Contains(t, answer.Answer(c, []string{"n1", "n2"}, "", false).Headline, "has written to since 2026-11-21 23:40:39 UTC.")
	assert.True(t, slices.ContainsFunc(a.Now, func(c analyze.Command) bool { return c.Run == "lastwrite analyze n1 n2 --lost n3 --plan a" }), "without --lost the plan is another one")

	assert.Equal(t, analyze.Restore, answer.Answer(cluster(), []string{"n1", "n2"}, "", false).Kind)
}

func TestOptionsOfOneStart(t *testing.T) {
	h, source := recovery.NewHost("n1", "wesql", "n1", "", ""), recovery.NewHost("n2", "wesql", "n2", "", "")
	source.Address = "10.0.0.2"
	var got []string
	for _, c := range recovery.Commands([]recovery.Action{
		{Op: recovery.Clone, Host: h, Source: source, Path: "/var/lib/wesql", Lines: []string{"auto.cnf"}},
		{Op: recovery.Start, Host: h, Text: recovery.Line("--a=%s", "b c")},
		{Op: recovery.Write, Host: h, Path: "/x/index", Lines: []string{"./a", "./b"}},
		{Op: recovery.Write, Host: h, Path: "/x/1.manifest"},
		{Op: recovery.Configure, Host: h, Path: "/etc/my.cnf", Lines: []string{"force_x"}},
		{Op: recovery.Configure, Host: h, Path: "/etc/my.cnf", Lines: []string{"new_x", "all_x = a://b&c"}},
		{Op: recovery.Own, Host: h, Path: "/x/a b", From: "/x/c"},
		{Op: recovery.CutLine, Host: h, Path: "/x/index", Text: "log.000002"},
	}) {
		edit, _, _ := strings.Cut(c.Run, " && grep") // see TestEveryEditChecksItsResult
		got = append(got, regexp.MustCompile(`^cp -p .*? && `).ReplaceAllString(edit, ""))
	}
	assert.Equal(t, []string{
		`d=$(readlink -f /var/lib/wesql) && rsync -as --exclude=/auto.cnf -- 10.0.0.2:/var/lib/wesql/ "$d"/`,
		`systemctl set-environment "MYSQLD_OPTS=--a='b c'" && systemctl start mysqld; systemctl unset-environment MYSQLD_OPTS`,
		`printf '%s\n' ./a ./b > /x/index && chown -R mysql:mysql /x/index`,
		"true > /x/1.manifest && chown -R mysql:mysql /x/1.manifest",
		"sed -i -E 's/^[[:space:]]*(loose[-_])?(force[-_]x)[[:space:]]*([=#].*)?$/#&/' /etc/my.cnf",
		`sed -i -E 's/^[[:space:]]*(loose[-_])?(all[-_]x)[[:space:]]*([=#].*)?$/all_x = a:\/\/b\&c/; ` +
			`s/^[[:space:]]*(loose[-_])?(new[-_]x)[[:space:]]*([=#].*)?$/#&/' /etc/my.cnf`,
		`owner=$(stat -Lc %u:%g /x/c) && chown "$owner" '/x/a b'`,
		"sed -i '/log\\.000002$/d' /x/index",
	}, got)
}

func TestEditedList(t *testing.T) {
	file := filepath.Join(t.TempDir(), "manticore.json")
	h := recovery.NewHost("n1", "manticore", "n1", "", "")
	for want, nodes := range map[string][]string{`{"nodes":[],`: nil, `{"nodes":["10.0.0.1:9312","a/b\u0026c"],`: {"10.0.0.1:9312", "a/b&c"}} {
		require.NoError(t, os.WriteFile(file, []byte("{\"nodes\": [\"a:1\",\"b:2\"],\n\"indexes\":[\"t1\"]}\n"), 0o600))
		for _, c := range recovery.Commands([]recovery.Action{{Op: recovery.EditList, Host: h, Path: file, Lists: []recovery.List{{Name: "nodes", Elements: nodes}}}}) {
			out, err := exec.Command("sh", "-c", c.Run).CombinedOutput()
			require.NoError(t, err, string(out))
		}
		b, err := os.ReadFile(file)
		require.NoError(t, err)
		assert.Equal(t, want+"\n\"indexes\":[\"t1\"]}\n", string(b))
	}
}

// TestJoinedList changes a list that is one text.
func TestJoinedList(t *testing.T) {
	file := filepath.Join(t.TempDir(), "manticore.json")
	require.NoError(t, os.WriteFile(file, []byte(`{"nodes": "a:1,b:2", "path": "c"}`), 0o600))
	list := recovery.List{Name: "nodes", Elements: []string{"b:2", "c:3"}, Joined: true}
	h := recovery.NewHost("n1", "manticore", "n1", "", "")
	c := recovery.Commands([]recovery.Action{{Op: recovery.EditList, Host: h, Path: file, Lists: []recovery.List{list}}})[0]
	out, err := exec.Command("sh", "-c", c.Run).CombinedOutput()
	require.NoError(t, err, string(out))
	b, err := os.ReadFile(file)
	require.NoError(t, err)
	assert.Equal(t, `{"nodes":"b:2,c:3", "path": "c"}`, string(b))
}

// TestEditedListOfAnObject changes one of two lists of the same name, and cuts
// the file.
func TestEditedListOfAnObject(t *testing.T) {
	file := filepath.Join(t.TempDir(), "manticore.json")
	h := recovery.NewHost("n1", "manticore", "n1", "", "")
	const text = "{\n\"clusters\":{\"a\":{\n\"nodes\":[\"x:1\"],\n\"path\":\"a\"\n},\"b\":{\n\"nodes\":[%s]\n}}\n}\n"
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, text, `"x:1"`), 0o600))
	want := fmt.Sprintf(text, "")
	for _, a := range []recovery.Action{{Op: recovery.EditList, Lists: []recovery.List{{Name: "nodes", Object: "b"}}}, {Op: recovery.Cut, Size: 10}} {
		a.Host, a.Path = h, file
		for _, c := range recovery.Commands([]recovery.Action{a}) {
			out, err := exec.Command("sh", "-c", c.Run).CombinedOutput()
			require.NoError(t, err, string(out))
		}
		b, err := os.ReadFile(file)
		require.NoError(t, err)
		assert.Equal(t, want, string(b))
		want = want[:10]
	}
}

func TestAnswerOfAHealthyCluster(t *testing.T) {
	c := cluster(analyze.Plan{Title: "Start n1 normally", Base: "n1", Kind: analyze.Begin, Commands: []analyze.Command{{Run: "a"}}})
	for _, n := range c.Nodes {
		n.Start.Outcome = analyze.Clean
	}
	a := answer.Answer(c, nil, "", false)
	assert.Equal(t, analyze.Fine, a.Kind)
	assert.Equal(t, "The database is fine. Start n1 normally", a.Headline)
	assert.Len(t, a.Now, 1)

	c.Findings = []analyze.Finding{{ID: "LWC012"}} // an error by the catalog
	assert.Equal(t, analyze.Begin, answer.Answer(c, nil, "", false).Kind)
	c.Findings, c.Nodes[1].Start.Outcome = nil, analyze.Discards
	assert.Equal(t, analyze.Begin, answer.Answer(c, nil, "", false).Kind)
}

// TestServicesThatHaveTheDatabase stops and starts no more of a host than the
// program that has the database, and waits for no other member.
func TestServicesThatHaveTheDatabase(t *testing.T) {
	for product, want := range map[string][]string{
		"incus":     {"systemctl stop incus.service && systemctl stop incus.socket", "systemctl start --no-block incus.service"},
		"microceph": {"snap stop microceph.daemon", "snap start microceph.daemon"},
		"microovn":  {"snap stop microovn.daemon", "snap start microovn.daemon"},
	} {
		h := recovery.NewHost("n1", product, "n1", "", "")
		commands := recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: h}, {Op: recovery.Start, Host: h}})
		var got []string
		for _, c := range commands {
			if strings.Contains(c.Run, recovery.SavedDumpPrefix) { // see TestEveryStopSavesTheDump
				_, c.Run, _ = strings.Cut(c.Run, "; } && ")
			}
			got = append(got, c.Run)
		}
		assert.Equal(t, want, got, product)
	}
}

// TestMadeFileIsTakenBack: a script removes again what a command line made.
func TestMadeFileIsTakenBack(t *testing.T) {
	h := recovery.NewHost("n1", "incus", "n1", "", "")
	const to = "/var/lib/incus/database/global/0000000000000001-0000000000000197"
	line := recovery.Action{Op: recovery.Run, Host: h, Path: "/var/lib/incus/database/global/moved-away", To: to, Text: "head -c 100 moved-away > " + to}
	p := &analyze.Plan{Commands: recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: h}, line, {Op: recovery.Start, Host: h}})}
	assert.Equal(t, []string{to}, p.Commands[1].Spec.Object.Files)
	assert.Empty(t, answer.NoScript(p))
	line.To = ""
	p.Commands = recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: h}, line, {Op: recovery.Start, Host: h}})
	assert.Contains(t, answer.NoScript(p), "could not undo this step")
}
