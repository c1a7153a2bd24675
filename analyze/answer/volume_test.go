package answer_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// commandLines words actions for a host whose directory lies at dir.
func commandLines(product, dir string, actions ...recovery.Action) []string {
	h := recovery.NewHost("n", product, dir, "", "")
	var out []string
	for i := range actions {
		actions[i].Host = h
	}
	for _, c := range recovery.Commands(actions) {
		out = append(out, withoutRetentionGuard(c.Run))
	}
	return out
}

// gone is what deletes pods, without its first word.
func gone(pods string) string {
	return "delete pod --ignore-not-found --timeout=15m " + pods + " || { echo 'a pod still exists: if its machine is permanently off, add --force'; false; }"
}

// thenGone is the same after another command, whose failure must not print that advice.
func thenGone(kubectl, pods string) string { return "{ " + kubectl + " " + gone(pods) + "; }" }

func TestOperatorsAreToldWhichPodIsFirst(t *testing.T) {
	got := commandLines("mariadb", "storage-mariadb-galera-1/storage",
		recovery.Action{Op: recovery.Stop}, recovery.Action{Op: recovery.Bootstrap}, recovery.Action{Op: recovery.Start}, recovery.Action{Op: recovery.Settle})
	all := strings.Join(got, "\n")
	assert.Regexp(t, `(?s)"suspend":true.*wsrep_new_cluster.*"start":1},"replicas":1.*rm -f \S+1-bootstrap.cnf.*"start":0.*"suspend":false`, all)
	assert.NotRegexp(t, `"enabled"|InPod":"`, all)
}

func TestPodsOfAStatefulSet(t *testing.T) {
	const volume = "mysql-data-shop-mariadb-galera-1-pvc-876725bc-84e3-45f0-81ac-b8cd74c2175f/data"
	got := commandLines("manticore", volume, recovery.Action{Op: recovery.Stop}, recovery.Action{Op: recovery.Remove, Path: "/volume/data/tc.log"},
		recovery.Action{Op: recovery.Bootstrap}, recovery.Action{Op: recovery.Start})
	assert.Equal(t, []string{
		`kubectl -n mysql scale sts shop-mariadb-galera --replicas=0 && ` + thenGone("kubectl -n mysql", "shop-mariadb-galera-1"),
		`{ up=$(kubectl -n mysql get pod shop-mariadb-galera-1 --ignore-not-found -o name) && [ -z "$up" ] && ` +
			"kubectl -n mysql get pvc data-shop-mariadb-galera-1 -o name | grep -q . || " +
			"! echo 'STOP: the server is running, or its state is unknown: check that its stop was done'; } && " +
			"in_volume data-shop-mariadb-galera-1 sh -c 'rm -f /volume/data/tc.log'",
		`kubectl -n mysql patch sts shop-mariadb-galera --type=merge -p '{"spec":{"ordinals":{"start":1},"replicas":1}}'`,
		`kubectl -n mysql patch sts shop-mariadb-galera --type=merge -p '{"spec":{"ordinals":{"start":0},"replicas":2}}'`,
	}, slices.Delete(got, 1, 2)) // TestHelperPod runs the function
}

// TestPodsAreStoppedAndStartedTogether: one command for all pods of a set, in
// whatever order they are named.
func TestPodsAreStoppedAndStartedTogether(t *testing.T) {
	var hosts []*recovery.Host
	for _, n := range []string{"2", "0", "1"} {
		hosts = append(hosts, recovery.NewHost("n"+n, "manticore", "data-db-"+n+"/data", "", ""))
	}
	assert.Equal(t, []analyze.Command{
		{Node: "n2, n0, n1", Run: "kubectl scale sts db --replicas=0 && " + thenGone("kubectl", "db-0 db-1 db-2"), Remote: true},
		{Node: "n2", Run: `kubectl patch sts db --type=merge -p '{"spec":{"ordinals":{"start":2},"replicas":1}}'`, Remote: true},
		{Node: "n0, n1", Run: `kubectl patch sts db --type=merge -p '{"spec":{"ordinals":{"start":0},"replicas":3}}'`, Remote: true},
	}, typed(recovery.Commands(slices.Concat(
		recovery.Each(hosts, recovery.Action{Op: recovery.Stop}),
		recovery.Each(hosts[:1], recovery.Action{Op: recovery.Bootstrap}),
		recovery.Each(hosts[1:], recovery.Action{Op: recovery.Start})))))
}

// TestPodsOfKubeBlocks: its controller is off from the first pod that must not
// run until the last one may.
func TestPodsOfKubeBlocks(t *testing.T) {
	var hosts []*recovery.Host
	for _, n := range []string{"0", "1", "2"} {
		hosts = append(hosts, recovery.NewHost("n"+n, "wesql", "data-db-mysql-"+n+"/data", "", ""))
	}
	run := func(actions ...[]recovery.Action) (out []string) {
		for _, c := range recovery.Commands(slices.Concat(actions...)) {
			out = append(out, c.Run)
		}
		return out
	}
	start := recovery.Action{Op: recovery.Start}
	later := recovery.Action{Op: recovery.Start, Later: true}
	halt := "kubectl -n kb-system scale deploy kubeblocks --replicas=0 && { for p in db-mysql-0 db-mysql-1 db-mysql-2; do kubectl get pod $p -o yaml > $p.new && mv $p.new $p.yaml; done; " +
		"kubectl " + gone("db-mysql-0 db-mysql-1 db-mysql-2") + "; }"
	on := "kubectl -n kb-system scale deploy kubeblocks --replicas=1"

	assert.Equal(t, []string{"kubectl " + gone("db-mysql-0 db-mysql-1 db-mysql-2")}, run(recovery.Each(hosts, start)))
	assert.Equal(t, []string{halt, "kubectl replace --force -f db-mysql-0.yaml -f db-mysql-1.yaml", on}, run(recovery.Each(hosts[:2], start), recovery.Each(hosts[2:], later)))
	assert.Equal(t, []string{halt, on}, run(recovery.Each(hosts, recovery.Action{Op: recovery.Stop}), recovery.Each(hosts, start)))
}

// TestPodsOfAPlainSet: names of one word are not those of KubeBlocks.
func TestPodsOfAPlainSet(t *testing.T) {
	h := recovery.NewHost("n1", "wesql", "data-wesql-1/data", "", "")
	assert.Equal(t, "kubectl scale sts wesql --replicas=0 && "+thenGone("kubectl", "wesql-1"), withoutRetentionGuard(recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: h}})[0].Run))
	stop := commandLines("mysql-wsrep", "data-shop-mysql-1", recovery.Action{Op: recovery.Stop})
	assert.Equal(t, []string{"kubectl scale sts shop-mysql --replicas=0 && " + thenGone("kubectl", "shop-mysql-1")}, stop, "KubeBlocks runs WeSQL, not Codership's MySQL")
}

// TestVolumeOfOnePod: the other pods go on.
func TestVolumeOfOnePod(t *testing.T) {
	h := recovery.NewHost("n", "mariadb", "shop_data-db-1/data", "kubernetes", "")
	h.Object = "shop_data-db-1"
	assert.Contains(t, recovery.Commands([]recovery.Action{h.NewVolume()})[0].Run, `; } && kubectl -n shop patch pv $(kubectl -n shop get pvc data-db-1 -o jsonpath='{.spec.volumeName}') -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}' && `+
		"kubectl -n shop delete pvc data-db-1 --wait=false && kubectl -n shop delete pod db-1")
}

// TestVolumesReadInHelperPods: the page about hosts has them at /volume, under
// the names of their claims.
func TestVolumesReadInHelperPods(t *testing.T) {
	h := recovery.NewHost("data-db-1", "mariadb", "/volume/data", "", "")
	assert.Equal(t, recovery.Kubernetes, h.Kind)
	assert.Equal(t, "/volume/data", h.Data)
	assert.Contains(t, recovery.Commands([]recovery.Action{{Op: recovery.Query, Host: h, Text: "x"}})[0].Run, "kubectl exec db-1 -i -- ")
	assert.Equal(t, recovery.Systemd, recovery.NewHost("data-db-1", "mariadb", "/srv/data", "", "").Kind)
}

// TestCloneBetweenVolumes: what a pod prints before kubectl is attached to it is
// lost, so the copy begins with a line that says so.
func TestCloneBetweenVolumes(t *testing.T) {
	a, b := recovery.NewHost("a", "wesql", "data-db-0/data", "", ""), recovery.NewHost("b", "wesql", "data-db-1/data", "", "")
	got := recovery.Commands([]recovery.Action{{Op: recovery.Clone, Host: b, Source: a, Path: a.Data}})
	assert.Contains(t, got[1].Run, "echo | in_volume data-db-0 sh -c 'read go && tar -C /volume/data ")
	assert.Contains(t, got[1].Run, " | in_volume data-db-1 sh -c 'mkdir -p /volume/data && tar ")
}

func TestContainersOfAVolume(t *testing.T) {
	const data = "/var/lib/docker/volumes/shop_db1/_data"
	got := commandLines("mariadb", data, recovery.Action{Op: recovery.Stop},
		recovery.Action{Op: recovery.SetAside, Path: data}, recovery.Action{Op: recovery.Empty, Path: data})
	require.Len(t, got, 3)
	assert.Equal(t, `c=$(docker ps -aq --filter volume=shop_db1) && echo "$c" | xargs -r docker stop`, got[0])
	assert.Regexp(t, `d=\$\(readlink -f `+data+`\) .* up=\$\(docker ps --filter volume=shop_db1 .* mv -T "\$d" "\$d".before-recovery `, got[1])
	assert.Equal(t, `d=$(readlink -f `+data+` || echo `+data+`) && mkdir -p -m 0700 "$d" && `+
		`owner=$(stat -Lc %u:%g "$d".before-recovery) && chown -R "$owner" "$d" && chmod "$(stat -Lc %a "$d".before-recovery)" "$d"`, got[2])
}

// TestFilesInAVolume: a file goes to its place, a directory into the root of
// the volume or beside it.
func TestFilesInAVolume(t *testing.T) {
	h := recovery.NewHost("db-1", "wesql", "", "kubernetes", "")
	run := func(op recovery.Op, from, to string) string {
		return recovery.Commands([]recovery.Action{{Op: op, Host: h, From: from, Path: to}})[1].Run // after in_volume() {…}
	}
	file := run(recovery.Place, "db-1/log/binlog.000001", "/volume/log/binlog.000001")
	assert.Contains(t, file, "tar -C OUT/db-1/log -cf - ./binlog.000001 | ")
	assert.Contains(t, file, "mkdir -p /volume/log && { tar -xOf - ./binlog.000001 > /volume/log/.incoming ")
	assert.Contains(t, run(recovery.Place, "db-1/a", "/volume/b"), "mv -T /volume/.incoming /volume/b ")
	assert.Contains(t, run(recovery.PlaceTree, "db-1", "/volume"), "tar -C OUT/db-1 -cf - . | ")
}

// TestSparedDirectory: what is set aside of a mount point goes where a state transfer
// does not reach it, and is found there again.
func TestSparedDirectory(t *testing.T) {
	h := recovery.NewHost("n1", "mariadb", "n1", "", "")
	h.Mount, h.Spared = h.Data, "lost+found"
	run := func(op recovery.Op, file, from string) string {
		return recovery.Commands([]recovery.Action{{Op: op, Host: h, Path: file, From: from}})[0].Run
	}
	assert.Equal(t, "mkdir -p /var/lib/mysql/lost+found && old=$(mktemp -d /var/lib/mysql/lost+found/.before-recovery-XXXXXX) && "+
		`owner=$(stat -Lc %u:%g /var/lib/mysql) && chown "$owner" "$old" && `+
		"find /var/lib/mysql -mindepth 1 -maxdepth 1 ! -name '.before-recovery*' ! -name lost+found ! -name 'before-recovery-*' -exec mv -t \"$old\" {} +"+
		` && { find /var/lib/mysql/lost+found -maxdepth 0 -type d -exec chown -f "$owner" {} + || true; }`, run(recovery.SetAside, h.Data, ""))
	assert.Contains(t, run(recovery.PlaceTree, h.Data, "n1"), "old=$(find /var/lib/mysql/lost+found -mindepth 2 ")
	assert.Contains(t, run(recovery.PutBack, h.Data+"/server-key.pem", ""), "find /var/lib/mysql/lost+found -mindepth 2 ")
}

// withoutRetentionGuard removes the guard that TestScalingReadsRetentionPolicy runs.
func withoutRetentionGuard(line string) string {
	return regexp.MustCompile(`^policy=\$\(.*?whenScaled.*? esac && `).ReplaceAllString(line, "")
}
