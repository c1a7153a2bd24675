package report_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/report"
)

func TestLabels(t *testing.T) {
	for _, test := range []struct{ names, want []string }{
		{[]string{"node1", "node2"}, []string{"node1", "node2"}},
		{
			[]string{"mysql-data-mysql-mariadb-galera-0-pvc-876725bc-84e3-45f0-81ac-b8cd74c2175f", "mysql-data-mysql-mariadb-galera-1-pvc-e1d44599-da66-4c8d-87b7-e8eecb1b0a65"},
			[]string{"galera-0", "galera-1"},
		},
		{[]string{"data-mysql-0-pvc-876725bc-84e3-45f0-81ac-b8cd74c2175f"}, []string{"data-mysql-0"}},
		{[]string{"storage-mariadb-galera-0", "storage-mariadb-galera-10"}, []string{"galera-0", "galera-10"}},
		{[]string{"alpha.db.example.net", "beta.db.example.net"}, []string{"alpha", "beta"}},
		{[]string{"alpha.db.example.net", "alpha.db.example.org"}, []string{"alpha.db.example.net", "alpha.db.example.org"}},
		{[]string{"production-cluster", "production-cluster-old"}, []string{"cluster", "cluster-old"}},
		{[]string{"server1", "server1/database/global.before-recovery"}, []string{"server1", "server1/database/global.before-recovery"}},
		{[]string{"192.168.100.10:4567", "192.168.100.11:4567"}, []string{"192.168.100.10:4567", "192.168.100.11:4567"}},
		{[]string{"the-same-long-name", "the-same-long-name"}, []string{"the-same-long-name", "the-same-long-name"}},
		{nil, nil},
	} {
		l := report.NewLabels(test.names)
		var got []string
		for _, n := range test.names {
			got = append(got, l.In(n))
		}
		assert.Equal(t, test.want, got)
	}
}

func TestLabelsInText(t *testing.T) {
	l := report.NewLabels([]string{"storage-mariadb-galera-0", "storage-mariadb-galera-1"})
	assert.Equal(t,
		"Start galera-0, not galera-1: see /v/storage-mariadb-galera-0/grastate.dat, storage-mariadb-galera-10.",
		l.In("Start storage-mariadb-galera-0, not storage-mariadb-galera-1: see /v/storage-mariadb-galera-0/grastate.dat, storage-mariadb-galera-10."))
}

func TestLabelsOfPseudonyms(t *testing.T) {
	const a, b = "anonbcdfghj", "anonkmnpqrs"
	for _, test := range []struct{ names, want []string }{
		{[]string{a + "3", a + "1"}, []string{"anon3", "anon1"}},
		{[]string{a + "1", a + "2", b}, []string{"anon1", "anon2", "anon3"}},
		{[]string{a + "1", b + "1"}, []string{"anon2", "anon3"}},
		{[]string{a + "-" + b + "3", "galera-0", "anon3"}, []string{"anon1", "galera-0", "anon3"}},
	} {
		c := analyze.Cluster{Caveats: []analyze.Caveat{{Kind: analyze.CaveatPseudonyms}}}
		for _, name := range test.names {
			c.Nodes = append(c.Nodes, &analyze.Node{Name: name})
		}
		l := report.LabelsOf(&report.Document{Clusters: []analyze.Cluster{c}})

		for i, name := range test.names {
			assert.Equal(t, test.want[i], l.In(name))
			if name != test.want[i] {
				assert.Contains(t, l.Legend(&c), test.want[i]+"="+name)
			}
			typed := "add --lost " + name + ", --plan continue-from-" + name + " or " + name + "=DIRECTORY"
			assert.Equal(t, typed, l.In(typed))
		}
	}
}
