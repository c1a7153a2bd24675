package answer_test

import (
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

const pv = "pvc-876725bc-84e3-45f0-81ac-b8cd74c2175f"

// TestClaimNames reads namespace, claim and pod from the names that copies of volumes have.
func TestClaimNames(t *testing.T) {
	for _, test := range []struct{ node, dir, host, exec, file string }{
		{"n", "data-db-1", "", "kubectl exec db-1 -i --", "data-db-1 rm -f /volume/x"},
		{"n", "mysql-data-db-1", "", "kubectl exec db-1 -i --", "mysql-data-db-1 rm -f /volume/x"},
		{"n", "shop-data-db-1-" + pv, "", "kubectl -n shop exec db-1 -i --", "data-db-1 rm -f /volume/x"},
		{"n", pv + "_shop_mysql-data-db-1", "", "kubectl -n shop exec db-1 -i --", "mysql-data-db-1 rm -f /volume/x"},
		{"n", "mysql-data-mariadb-server-1", "", "kubectl exec mariadb-server-1 -c mariadb", "mysql-data-mariadb-server-1 rm -f /volume/x"},
		{"n", "os-mysql-data-mariadb-server-1-" + pv, "", "kubectl -n os exec mariadb-server-1 -c mariadb", "mysql-data-mariadb-server-1 rm -f /volume/x"},
		{"n", "mysql-db-cell1-galera-1/mysql", "", "kubectl exec cell1-galera-1 -c galera", "mysql-db-cell1-galera-1 rm -f /volume/mysql/x"},
		{"n", pv + "_os_mysql-db-cell1-galera-1", "", "kubectl -n os exec cell1-galera-1 -c galera", "mysql-db-cell1-galera-1 rm -f /volume/mysql/x"},
		{"shop_data-db-1", "/volume", "", "kubectl -n shop exec db-1 -i --", "data-db-1 rm -f /volume/x"},
		{"data-db-1", "/volume", "kubernetes/shop", "kubectl -n shop exec db-1 -i --", "data-db-1 rm -f /volume/x"},
		{"db-1", "copy", "kubernetes/shop", "kubectl -n shop exec db-1 -i --", "data-db-1 rm -f /volume/x"},
		{"storage-db-1", "copy", "kubernetes", "kubectl exec db-1 -c mariadb", "storage-db-1 rm -f /volume/x"},
	} {
		h := recovery.NewHost(test.node, "mariadb", test.dir, test.host, "")
		got := recovery.Commands([]recovery.Action{{Op: recovery.Remove, Host: h, Path: h.Data + "/x"}, {Op: recovery.Query, Host: h, Text: "x"}})
		require.Len(t, got, 3, test.dir)
		assert.Equal(t, "in_volume "+strings.Replace(test.file, " rm ", " sh -c 'rm ", 1)+"'", got[1].Run, test.dir)
		assert.Contains(t, got[2].Run, test.exec, test.dir)
	}
}

// TestOpenStackStartsAllPods: under both deployments a pod alone never starts.
func TestOpenStackStartsAllPods(t *testing.T) {
	helm := commandLines("mariadb", "mysql-data-mariadb-server-1", recovery.Action{Op: recovery.Bootstrap}, recovery.Action{Op: recovery.Start})
	require.Len(t, helm, 1)
	assert.Regexp(t, `cluster\.state=reboot \S+reboot\.node=mariadb-server-1 && kubectl scale sts mariadb-server --replicas=.*MARIADB_REPLICAS`, helm[0])
	operator := commandLines("mariadb", "mysql-db-openstack-galera-1", recovery.Action{Op: recovery.Stop}, recovery.Action{Op: recovery.Bootstrap})
	assert.Contains(t, operator[0], `{"templates":{"openstack":{"replicas":0}}}`)
	assert.Contains(t, operator[1], `{"templates":{"openstack":{"replicas":3}}}`)
}

// TestStopsSpareHealthChecks: no start of the server would start them again.
func TestStopsSpareHealthChecks(t *testing.T) {
	for kind, units := range map[string]map[string]bool{
		"systemd": {"mariadb.socket": true, "mariadb-extra.socket": true, "mariadbcheck.socket": false, "mariadb-clustercheck.socket": false},
		"kolla":   {"kolla-mariadb-container.service": true, "kolla-mariadb_clustercheck-container.service": false},
	} {
		stop := recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: recovery.NewHost("n", "mariadb", "n", kind, "")}})[0].Run
		for unit, want := range units {
			stopped := false
			for word := range strings.FieldsSeq(stop) {
				matched, _ := path.Match(strings.Trim(word, "'"), unit)
				stopped = stopped || matched
			}
			assert.Equal(t, want, stopped, unit)
		}
	}
}

// TestWeSQLContainers: the image has its data below /data/mysql, and a member of which only the
// address is known has no container of that name.
func TestWeSQLContainers(t *testing.T) {
	source, h := recovery.NewHost("a", "wesql", "a", "docker", ""), recovery.NewHost("127.0.0.1:23102", "wesql", "", "docker", "")
	got := recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: h}, {Op: recovery.Clone, Host: h, Source: source, Path: source.Data}})
	require.Len(t, got, 4)
	assert.Equal(t, "replace CONTAINER-127.0.0.1-23102 below with the name of the container of 127.0.0.1:23102", got[0].Task())
	assert.Equal(t, "docker stop CONTAINER-127.0.0.1-23102", got[1].Run)
	assert.Regexp(t, `in_volume a sh -c .*tar -C /data/mysql/data .* \| in_volume CONTAINER-127\S+ sh -c .*tar -C /data/mysql/data`, got[3].Run)
}

// TestDerivedStepsSaySo follows the table of environments in docs/limits.md.
func TestDerivedStepsSaySo(t *testing.T) {
	for _, test := range []struct{ product, dir, kind, from string }{
		{"mariadb", "n1", "", ""},
		{"mariadb", "n1", "pacemaker", ""},
		{"mariadb", "n1", "podman", ""},
		{"mariadb", pv + "_shop_data-db-1", "", ""},
		{"incus", "n1", "", ""},
		{"lxd", "var/lib/lxd", "", ""},
		{"lxd", "n1", "", "the snap"},
		{"mariadb", "n1", "kolla", "kolla-ansible"},
		{"mariadb", pv + "_shop_storage-db-1", "", ""},
		{"percona-xtradb-cluster", "n1", "", "Percona XtraDB Cluster"},
		{"percona-xtradb-cluster", pv + "_shop_datadir-db-pxc-1", "", "Percona's operator"},
		{"wesql", pv + "_shop_data-db-mysql-1", "", "KubeBlocks"},
	} {
		h := recovery.NewHost("n", test.product, test.dir, test.kind, "")
		c := cluster(analyze.Plan{Title: "Start n", Commands: recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: h}, {Op: recovery.Start, Host: h}})})
		answer.Answer(c, nil, "", false)
		var want []string
		if test.from != "" {
			want = []string{"These steps were derived from the source of " + test.from + ", not run on the real system."}
		}
		if test.from == "KubeBlocks" {
			want = append(want, "To start a server under KubeBlocks, the commands delete and recreate pods. The volumes are kept.")
		}

		warnings := c.Plans[0].Warnings
		if h.Managed() && h.Kind.HasPods() {
			assert.Contains(t, warnings[len(warnings)-1], "by itself")
			want = append(want, warnings[len(warnings)-1])
		}
		assert.Equal(t, want, warnings, "%v", test)
	}
}
