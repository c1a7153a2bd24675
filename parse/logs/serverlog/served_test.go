package serverlog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Runs of servers, as they printed them.
const (
	began     = "2026-12-24  2:44:00 0 [Note] Starting MariaDB 10.11.19-MariaDB-0+deb12u1 source revision 5843d84 as process 618\n"
	counted   = "2026-12-24  2:44:00 0 [Note] InnoDB: log sequence number 124178; transaction id 437\n"
	listens   = "2026-12-24  2:44:00 0 [Note] /usr/sbin/mariadbd: ready for connections.\nVersion: '10.11.19-MariaDB-0+deb12u1'  socket: '/run/mysqld/mysqld.sock'  port: 3306  Debian 12\n"
	ends447   = "2026-12-24  2:44:02 0 [Note] Shutdown completed; log sequence number 126389; transaction id 447\n2026-12-24  2:44:02 0 [Note] /usr/sbin/mariadbd: Shutdown complete\n"
	loaded    = "2026-12-24  2:44:00 0 [Note] WSREP: wsrep_load(): loading provider library '/usr/lib/galera/libgalera_smm.so'\n2026-12-24  2:44:00 0 [Note] WSREP: wsrep_load(): Galera 26.4.23(r3ec7fd2) by Codership Oy <info@codership.com> loaded successfully.\n"
	recovered = "2026-12-24  2:44:09 0 [Note] WSREP: Recovered position: dd6fadc2-ff43-11f1-ba37-ae4329d72c9d:203\n"
)

// TestServedAlone: only a run that served, from its first line on without a
// provider, is one that wrote without replication.
func TestServedAlone(t *testing.T) {
	percona := strings.NewReplacer("2026-12-24  2:44:00 0 [Note] ", "2026-12-24T02:44:00.000000Z 0 [Note] [MY-000000] ")
	for name, x := range map[string]struct {
		text        string
		runs        int
		first, last int64
	}{
		"wsrep_on=OFF":            {began + counted + listens + ends447, 1, 437, 447},
		"killed":                  {began + counted + listens, 1, 437, 0},
		"killed, started again":   {began + counted + listens + began + strings.Replace(counted, "437", "950", 1) + recovered, 1, 437, 950},
		"twice":                   {began + counted + listens + ends447 + began + counted + listens + ends447, 2, 437, 447},
		"a member":                {began + loaded + counted + listens + ends447, 0, 0, 0},
		"--wsrep-recover":         {began + counted + recovered + ends447, 0, 0, 0},
		"the log begins later":    {counted + listens + ends447, 0, 0, 0},
		"a container sets it up":  {began + counted + strings.Replace(listens, "3306", "0", 1) + ends447, 0, 0, 0},
		"the provider is missing": {began + "2026-12-24  2:44:00 0 [Note] WSREP: wsrep_load(): loading provider library '/usr/lib/galera/libgalera_smm.so'\n2026-12-24  2:44:00 0 [ERROR] WSREP: wsrep_load(): dlopen(): /usr/lib/galera/libgalera_smm.so: cannot open shared object file: No such file or directory\n2026-12-24  2:44:00 0 [Note] WSREP: wsrep_load(): loading provider library 'none'\n" + listens, 1, 0, 0},
		"Percona": {percona.Replace("2026-12-24  2:44:00 0 [Note] [Server] /usr/sbin/mysqld (mysqld 8.0.35-27.1) starting as process 7\n"+
			"2026-12-24  2:44:00 0 [Note] [Galera] wsrep_load(): loading provider library 'none'\n") +
			"2026-12-24T02:44:01.000000Z 0 [System] [MY-010931] [Server] /usr/sbin/mysqld: ready for connections. Version: '8.0.35-27.1'  socket: '/var/lib/mysql/mysql.sock'  port: 3306  Percona XtraDB Cluster (GPL).\n", 1, 0, 0},
		"Percona sets it up": {percona.Replace("2026-12-24  2:44:00 0 [Note] [Server] /usr/sbin/mysqld (mysqld 8.0.35-27.1) starting as process 7\n") +
			"2026-12-24T02:44:01.000000Z 0 [System] [MY-010931] [Server] /usr/sbin/mysqld: ready for connections. Version: '8.0.35-27.1'  socket: '/var/lib/mysql/mysql.sock'  port: 0  Percona XtraDB Cluster (GPL).\n", 0, 0, 0},
	} {
		found := read(t, x.text).Of(ServedAlone)
		if assert.Len(t, found, x.runs, name) && x.runs > 0 {
			assert.Equal(t, [2]int64{x.first, x.last}, [2]int64{found[0].First, found[0].Last}, name)
			assert.False(t, found[0].Time.IsZero(), name)
		}
	}
}
