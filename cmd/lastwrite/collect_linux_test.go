package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// mockClients stand for every program with which collect reaches a target. A target is a
// directory below $SITE, in which the mock runs the real bootstrap script and agent.
var mockClients = map[string]string{
	"sudo": `shift; exec "$@"`,
	"ssh": `while [ "$1" != -- ]; do shift; done
cd "$SITE/${2#*@}" 2>/dev/null || { echo "ssh: connect to host $2 port 22: No route to host" >&2; exit 255; }
echo "Welcome to $2"
exec sh -c "$3"`,
	"kubectl": `shift
case $1 in
get) exec cat "$SITE/$2.json" ;;
create) exec cat >>"$SITE/created" ;;
delete) echo "$3" >>"$SITE/deleted" ;;
exec) while [ "$1" != -- ]; do shift; done; shift; cd "$SITE" && exec "$@" ;;
esac`,
	"docker": `case $1 in
ps) echo a b c d ;;
container) exec cat "$SITE/containers.json" ;;
run) echo "$@" >>"$SITE/runs"; while [ "$1" != -- ]; do shift; done; shift 2; cd "$SITE" && exec sh "$@" ;;
esac`,
	"mariadb":   `exit 1`,
	"podman":    `exit 125`,
	"systemctl": `case $* in *docker.s*) echo ActiveState=active ;; *) exit 1 ;; esac`,
}

// A mockSite holds the mock clients, the targets and their temporary directory.
type mockSite struct {
	*testing.T
	dir, out string
	nodes    []string
}

// newMockSite puts each node of a case at the path that place returns for its number and name.
func newMockSite(t *testing.T, family, name string, place func(i int, node string) string) *mockSite {
	t.Helper()
	s := &mockSite{T: t, dir: t.TempDir(), out: filepath.Join(t.TempDir(), "incident")}
	for client, text := range mockClients {
		s.write("bin/"+client, "#!/bin/sh\n"+text+"\n")
	}
	require.NoError(t, os.Mkdir(filepath.Join(s.dir, "tmp"), 0o700))
	for i, n := range fixtures.Open(t, family, name).Nodes {
		fixtures.CopyTo(t, filepath.Join(s.dir, place(i, n.Name)), n.Path)
		s.nodes = append(s.nodes, n.Name)
	}
	t.Setenv("SITE", s.dir)
	t.Setenv("TMPDIR", filepath.Join(s.dir, "tmp"))
	t.Setenv("PATH", filepath.Join(s.dir, "bin")+":"+os.Getenv("PATH"))
	return s
}

func (s *mockSite) write(name, text string) {
	require.NoError(s, os.MkdirAll(filepath.Dir(filepath.Join(s.dir, name)), 0o700))
	require.NoError(s, os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o700))
}

func (s *mockSite) read(name string) string {
	text, err := os.ReadFile(filepath.Join(s.dir, name))
	require.NoError(s, err)
	return string(text)
}

// collect runs the command, and checks that it left nothing on the targets.
func (s *mockSite) collect(args ...string) (status int, output string) {
	status, stdout, stderr := cli.Run(s.T, append([]string{"collect", "--out", s.out}, args...)...)
	left, err := filepath.Glob(filepath.Join(s.dir, "tmp/lastwrite.*"))
	require.NoError(s, err)
	assert.Empty(s, left)
	return status, stderr + string(stdout)
}

// steps returns the commands for the collection.
func (s *mockSite) steps() string {
	_, stdout, _ := cli.Run(s.T, "analyze", s.out, "--steps")
	return string(stdout)
}

func onOwnHost(_ int, node string) string { return node + "/data" }

func TestCollectAddsAHostThatWasUnreachable(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "cowsql", "lagging-node-stale", onOwnHost)
	last := s.nodes[2]
	require.NoError(t, os.Rename(filepath.Join(s.dir, last), filepath.Join(s.dir, "off")))
	status, out := s.collect("--path", "data", "--ssh", s.nodes[0]+","+s.nodes[1]+",ops@"+last)
	assert.Equal(t, 4, status, out)
	assert.Contains(t, out, last+": FAILED: ssh: connect to host ops@"+last)
	assert.Contains(t, strings.Join(strings.Fields(out), " "), "A majority of the voters is intact")
	assert.NotContains(t, out, "Nothing is lost.")
	retry := strings.Fields(out[strings.LastIndex(out, "lastwrite collect --out "):])
	assert.Equal(t, []string{"--ssh=ops@" + last, "--path", "data"}, retry[4:])

	require.NoError(t, os.Rename(filepath.Join(s.dir, "off"), filepath.Join(s.dir, last)))
	_, out = s.collect(retry[4:]...)
	assert.Contains(t, out, "Nothing is lost.")
	_, report, _ := cli.Run(t, "analyze", s.out)
	body, _, _ := strings.Cut(string(report), "Add -v")
	assert.Contains(t, out, body, "collect prints what analyze does")
	assert.Contains(t, strings.Join(strings.Fields(out), " "), "lastwrite analyze "+s.out+" with -v", "details need no second collection")
	assert.NotContains(t, string(report), "not collected")

	status, out = s.collect(retry[4:]...)
	assert.Equal(t, 3, status)
	assert.Contains(t, out, "already", "evidence is never replaced")
}

func TestCollectedDataGivesAScriptWithRepairedFiles(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "cowsql", "closed-segment-checksum-middle", onOwnHost)
	s.write(s.nodes[0]+"/data/server.key", "secret")
	s.write("bin/rm", "#!/bin/sh\n") // as if the script was killed before its cleanup
	_, out := s.collect("--path", "data", "--data", "--ssh", "ops@"+strings.Join(s.nodes, ",ops@"))
	require.NotContains(t, out, "FAILED")
	script := filepath.Join(s.dir, "recover.sh")
	status, _, stderr := cli.Run(t, "plan", s.out, "-o", script)
	require.Equal(t, 0, status, stderr)
	assert.Contains(t, s.read("recover.sh"), "H4sI", "a compressed archive")
	assert.Contains(t, s.read("recover.sh"), s.nodes[0]+"=ops@"+s.nodes[0], "the script reaches the host as collect did")

	plan, repaired := filepath.Join(s.dir, "PLAN.json"), filepath.Join(s.dir, "NEW")
	status, stdout, stderr := cli.Run(t, "plan", s.out, "-o", plan)
	require.Equal(t, 0, status, stderr)
	line := strings.Fields(string(stdout[strings.Index(string(stdout), "lastwrite repair "):]))
	assert.Equal(t, s.out, line[3])
	line[len(line)-1] = repaired
	status, _, stderr = cli.Run(t, line[1:]...)
	require.Equal(t, 0, status, "the printed line works as it is: %s", stderr)
	_, listing, _ := cli.Run(t, "inspect", filepath.Join(s.out, "data", s.nodes[0]+".tar.zst"))
	assert.Contains(t, string(listing), "metadata1")
	assert.NotContains(t, string(listing), "server.key")
}

func TestReportOfARepairLeadsToItsScript(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "cowsql", "closed-segment-checksum-middle", onOwnHost)
	_, out := s.collect("--path", "data", "--ssh", strings.Join(s.nodes, ","))
	_, line, isOffered := strings.Cut(out, "\nlastwrite collect --out ")
	require.True(t, isOffered, out)

	line, _, _ = strings.Cut(line, "\n")
	again := strings.Fields(line)
	s.out = again[0]
	_, out = s.collect(again[1:]...)
	assert.Contains(t, out, " -o recover.sh")
}

func TestExtractFromACollection(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "galera", "split-brain-isolated-pc-bootstrap", onOwnHost)
	targets := []string{"--path", "data", "--ssh", strings.Join(s.nodes, ",")}
	extract := func(out string, inputs ...string) (int, string) {
		status, _, stderr := cli.Run(t, append([]string{"extract", "--node", s.nodes[2], "--not-in", s.nodes[0], "--out", filepath.Join(s.dir, out)}, inputs...)...)
		return status, stderr
	}
	s.collect(targets...)
	status, stderr := extract("none", s.out)
	require.Equal(t, 3, status)
	again := strings.Fields(stderr[strings.Index(stderr, "lastwrite collect "):])
	assert.Equal(t, []string{"--path", "data", "--data"}, again[len(again)-3:])

	s.out = again[3]
	s.collect(again[4:]...)
	_, listing, _ := cli.Run(t, "inspect", filepath.Join(s.out, "data", s.nodes[0]+".tar.zst"))
	assert.Contains(t, string(listing), "galera.cache")
	assert.NotContains(t, string(listing), "ibdata1")
	_, steps, _ := cli.Run(t, "analyze", s.out, "--plan", "continue-from-"+s.nodes[0], "--steps")
	assert.Contains(t, string(steps), "lastwrite extract "+s.out+" --node")
	extract("collected", s.out)
	extract("copied", lists.Map(s.nodes, func(n string) string { return n + "=" + filepath.Join(s.dir, n, "data") })...)
	for _, file := range []string{"replay.sql", "withheld.sql", "summary.txt"} {
		assert.Equal(t, s.read("copied/"+file), s.read("collected/"+file), file)
	}

	plan, repaired := filepath.Join(s.dir, "PLAN.json"), filepath.Join(s.dir, "NEW")
	cli.Run(t, "plan", s.out, "--choose", s.nodes[0], "-o", plan)
	_, _, stderr = cli.Run(t, "repair", plan, s.out, "--out", repaired)
	require.Contains(t, stderr, "--all-data", "repair writes entire directories")
	s.out += "-all"
	s.collect(append(targets, "--all-data")...)
	status, _, stderr = cli.Run(t, "repair", plan, s.out, "--out", repaired)
	assert.Equal(t, 0, status, stderr)
}

func TestCollectRefusesBadTargets(t *testing.T) {
	s := newMockSite(t, "cowsql", "disk-full-single-node", onOwnHost)
	for _, flag := range []string{"--ssh=-oProxyCommand=x", "--ssh=db1;id", "--ssh=$(id)@db1", "--ssh=../x=db1", "--ssh=db1.a,db1.b", "--kubernetes=-A/db", "--docker=-x"} {
		status, out := s.collect(flag)
		assert.Equal(t, 3, status, "%s: %s", flag, out)
	}
	status, out := s.collect("--path", "elsewhere", "--ssh", s.nodes[0])
	assert.Equal(t, 4, status)
	assert.Contains(t, out, "no data directory was found")
	s.write("bin/uname", "#!/bin/sh\n[ $1 = -s ] && echo Linux || echo s390x\n")
	_, out = s.collect("--path", "data", "--ssh", s.nodes[0])
	assert.Contains(t, out, "add --program FILE with a lastwrite for linux/s390x")
	left, err := os.ReadDir(filepath.Dir(s.out))
	require.NoError(t, err)
	assert.Empty(t, left)
}

func TestCollectFromKubernetes(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "manticore", "clean-stop-staggered", func(i int, _ string) string { return fmt.Sprintf("claims/shop_data-db-%d", i) })
	s.write("statefulset.json", `{"spec": {"volumeClaimTemplates": [{"metadata": {"name": "data"}}], "template": {"spec": {
		"securityContext": {"runAsUser": 999, "fsGroup": 999},
		"containers": [{"image": "exporter"}, {"image": "server", "volumeMounts": [{"name": "data"}]}]}}}}`)
	items := `{"kind": "Pod", "metadata": {"name": "db-0"}, "spec": {"nodeName": "worker7"}}`
	for _, claim := range []string{"data-db-0", "data-db-1", "data-db-2", "data-db-other-0"} {
		items += `, {"kind": "PersistentVolumeClaim", "metadata": {"name": "` + claim + `"}}`
	}
	s.write("persistentvolumeclaims,pods.json", `{"items": [`+items+`]}`)
	_, out := s.collect("--kubernetes", "shop/db")
	assert.Contains(t, out, "has 3 nodes")
	assert.Contains(t, s.steps(), "kubectl -n shop scale")
	created := s.read("created")
	for text, count := range map[string]int{`"image":"server"`: 3, `"nodeName":"worker7"`: 1, `"readOnly":true`: 6, "fsGroup": 0} {
		assert.Equal(t, count, strings.Count(created, text), text)
	}
	deleted := strings.Fields(s.read("deleted"))
	assert.Len(t, deleted, 3)
	for _, pod := range deleted {
		assert.Contains(t, created, pod)
	}
}

func TestCollectFromDocker(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "manticore", "clean-stop-staggered", func(_ int, node string) string { return "var/lib/docker/volumes/shop_" + node + "/_data" })
	type object = map[string]any
	containers := []object{{"Id": "web", "Name": "/web", "Mounts": []object{{"Type": "volume", "Name": "pages", "Destination": "/srv"}}}}
	for _, node := range s.nodes {
		mounts := []object{{"Type": "volume", "Name": "shop_" + node, "Destination": "/var/lib/manticore"}}
		containers = append(containers, object{"Id": node, "Name": "/shop-" + node, "Image": "sha256:1", "Mounts": mounts})
	}
	text, err := json.Marshal(containers)
	require.NoError(t, err)
	s.write("containers.json", string(text))
	_, out := s.collect("--docker")
	assert.Contains(t, out, "has 3 nodes")
	assert.Contains(t, s.steps(), "docker ps -aq --filter volume=shop_"+s.nodes[0])
	assert.Equal(t, 3, strings.Count(s.read("runs"), "/_data:ro "))
}

// TestALaterCollectionShowsWhichSideWasKept: after the recovery, every host has the data of one side.
func TestALaterCollectionShowsWhichSideWasKept(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "galera", "split-brain-isolated-pc-bootstrap", onOwnHost)
	outage, kept := s.out, s.nodes[2]
	s.collect("--path", "data", "--ssh", strings.Join(s.nodes, ","))
	s.out += "-after"
	s.collect("--path", "data", "--ssh", strings.Join(lists.Map(s.nodes, func(n string) string { return n + "=" + kept }), ","))
	running := lists.Map(s.nodes, func(n string) string { return "--running=" + n })
	for _, format := range []string{"text", "json", "markdown", "html"} {
		status, out, stderr := cli.Run(t, append([]string{"analyze", s.out, "--previous", outage, "--fail-on=never", "-o", format}, running...)...)
		require.Equal(t, 0, status, stderr)
		text := strings.Join(strings.Fields(string(out)), " ")
		for _, part := range []string{"recorded no shutdown", "The data is back", "were not queried", "history of " + kept, "291 transactions"} {
			assert.Contains(t, text, part, format)
		}
	}
	status, out, _ := cli.Run(t, "analyze", s.out, "--previous", outage)
	assert.Equal(t, 1, status)
	assert.Contains(t, string(out), "NOT confirmed", "no server is known to run")
}

func TestCollectedDataGivesAScriptThatRollsForward(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "galera", "tassta-a-lion-disappears", onOwnHost)
	require.NoError(t, os.Truncate(filepath.Join(s.dir, "node2/data/ibdata1"), 1<<20))
	s.collect("--path", "data", "--data", "--ssh", "node1,node2")
	status, _, stderr := cli.Run(t, "plan", s.out, "-o", filepath.Join(s.dir, "recover.sh"))
	require.Equal(t, 0, status, stderr)
	assert.Contains(t, s.read("recover.sh"), "replay.sh")
	assert.Contains(t, s.read("recover.sh"), "\n#repaired ")
}

func TestAChoiceBetweenUUIDsLeadsToTheRows(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "galera", "regenerated-uuid", onOwnHost)
	s.collect("--path", "data", "--ssh", strings.Join(s.nodes, ","))

	_, out, _ := cli.Run(t, "analyze", s.out, "-o", "json")
	var report struct {
		Clusters []struct{ Answer analyze.Answer }
	}
	require.NoError(t, json.Unmarshal(out, &report))
	commands := report.Clusters[0].Answer.Now
	fetch, compare := strings.Fields(commands[0].Run), strings.Fields(commands[1].Run)
	require.Contains(t, fetch, "--all-data")
	require.Contains(t, compare, "--tables")

	_, _, refusal := cli.Run(t, append([]string{"diff", s.out}, compare[3:]...)...)
	assert.Contains(t, refusal, commands[0].Run)

	s.out = fetch[3]
	s.collect(fetch[4:]...)
	status, _, stderr := cli.Run(t, compare[1:]...)
	assert.Equal(t, 1, status, stderr)
}

func TestCollectReadsOutdatedNodesAgain(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "cowsql", "lagging-node-stale", onOwnHost)
	self, err := os.Executable()
	require.NoError(t, err)
	targets := lists.Map(s.nodes, func(name string) collect.Target {
		target, err := collect.SSHTarget(name, []string{"data"})
		require.NoError(t, err)
		return target
	})

	// The node keeps changing, and its host is off in the second round.
	var bundles []string
	var reread []collect.Record
	changing := s.nodes[0]
	outdated := func() []string {
		bundle, err := os.ReadFile(filepath.Join(s.out, changing+".tar.zst"))
		require.NoError(t, err)
		if bundles = append(bundles, string(bundle)); len(bundles) == 1 {
			s.write(changing+"/data/later", "")
		} else {
			require.NoError(t, os.Rename(filepath.Join(s.dir, changing), filepath.Join(s.dir, "off")))
		}
		return []string{changing}
	}

	m, err := collect.Run(t.Context(), s.out, targets, collect.Options{
		Programs: []string{self}, Done: func(collect.Record) {}, Waiting: func([]string) {},
		Outdated: outdated, Rereading: func([]string) {}, Reread: func(r collect.Record) { reread = append(reread, r) },
	})
	require.NoError(t, err)
	require.Len(t, reread, 2)
	assert.NotEqual(t, bundles[0], bundles[1])
	assert.NotEmpty(t, reread[1].Error)
	assert.Empty(t, m.Failed(), "the earlier reading stays")
	assert.Len(t, m.Nodes(), len(s.nodes))
}
