package systems_test

import (
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func answerToFiles(t *testing.T, files fstest.MapFS) (c *analyze.Cluster, findings []string) {
	t.Helper()
	clusters := answersWithout(t, analyzetest.Nodes{"db": files}, &removal{})
	require.Len(t, clusters, 1)
	return &clusters[0], lists.Map(clusters[0].Findings, func(f analyze.Finding) string { return f.ID })
}

func TestProductOfText(t *testing.T) {
	const (
		mariaDB = "2026-03-02  8:00:01 0 [Note] Starting MariaDB 11.4.2-MariaDB source revision 1 as process 1\n" +
			"2026-03-02  8:00:01 0 [Note] Plugin 'wsrep-provider' is disabled.\n" +
			"2026-03-02  8:00:02 0 [Note] mariadbd: ready for connections.\n" +
			"Version: '11.4.2-MariaDB'  socket: '/run/mysqld/mysqld.sock'  port: 3306\n"
		mySQL = "2026-03-02T08:00:01.000000Z 0 [System] [MY-010116] [Server] /usr/sbin/mysqld (mysqld 8.0.36) " +
			"starting as process 1\n2026-03-02T08:00:02.000000Z 0 [ERROR] [MY-010119] [Server] Aborting\n"
		provider = "2026-03-02  8:00:03 0 [Note] WSREP: Loading provider /usr/lib/galera/libgalera_smm.so\n"
		state    = "# GALERA saved state\nversion: 2.1\nuuid: d39fb555-e609-11f1-8cfd-e2fe157f0c5e\nseqno: 7\n"
		listing  = "root@db:~# ls /var/lib/mysql\nauto.cnf\nbinlog.000001\nbinlog.index\nibdata1\nmysql\nmysql.ibd\n"
	)

	for text, title := range map[string]string{
		mariaDB:                   "MariaDB, from text only",
		mySQL:                     "MySQL, from text only",
		listing:                   "MySQL server",
		mariaDB + provider:        "MariaDB Galera, from text only",
		provider:                  "Galera, from text only",
		state:                     "Galera cluster, 1 node analyzed",
		listing + "smartengine\n": "WeSQL cluster, 1 node analyzed",
	} {
		c, findings := answerToFiles(t, fstest.MapFS{"ticket.txt": {Data: []byte(text)}})
		assert.Equal(t, title, phrase.Cluster(c, false), text)

		if !strings.Contains(title, "cluster") && !strings.Contains(title, "Galera") {
			assert.NotContains(t, findings, "LWG069")
			assert.NotRegexp(t, `(?i)bootstrap|cluster`, c.Answer.Headline)
			assert.Empty(t, c.Answer.Never)
		}
	}
}

func TestPlainServerWithoutSystemTablespace(t *testing.T) {
	tables := fstest.MapFS{"shop/orders.frm": {Data: []byte{1}}, "shop/orders.ibd": {Data: make([]byte, 64<<10)}}
	tests := []struct{ files, product, title, finding string }{
		{"aria_log_control mysql/db.frm", "mariadb", "Standalone MariaDB server", "LWG046"},
		{"auto.cnf mysql/user.frm", "mysql", "Standalone MySQL server", "LWG046"},
		{"auto.cnf mysql/general_log_213.sdi", "mysql", "Standalone MySQL server", "LWW060"},
	}
	for _, tt := range tests {
		t.Run(tt.files, func(t *testing.T) {
			files := maps.Clone(tables)
			for name := range strings.FieldsSeq(tt.files) {
				files[name] = &fstest.MapFile{Data: []byte("\n")}
			}

			c, findings := answerToFiles(t, files)
			assert.Equal(t, tt.title, phrase.Cluster(c, false))
			assert.Equal(t, tt.product, c.Product)
			assert.Contains(t, findings, tt.finding)
			assert.Equal(t, analyze.Restore, c.Answer.Kind)
			assert.NotRegexp(t, `start it|cluster`, c.Answer.Headline)
			require.Len(t, c.Answer.Inspect, 1)
			assert.Contains(t, c.Answer.Inspect[0].Run, "lastwrite dump")
		})
	}
}

func TestClonedDirectoryOfMySQL(t *testing.T) {
	for marker, outcome := range map[string]analyze.Outcome{"#status_fix": analyze.Unknown, "#status_in_progress": analyze.Refuses} {
		files := fstest.MapFS{"#clone/" + marker: {}, "#innodb_redo/#ib_redo0_tmp": {}}
		for _, name := range []string{"mysql.ibd", "ibdata1", "shop/orders.ibd"} {
			files[name] = &fstest.MapFile{Data: make([]byte, 64<<10)}
		}

		c, _ := answerToFiles(t, files)
		assert.Equal(t, "mysql", c.Product)
		assert.Equal(t, outcome, c.Nodes[0].Start.Outcome, marker)
	}
}
