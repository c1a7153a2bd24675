package hostfacts

import (
	"context"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestUnitMustRecoverAndPassThePosition(t *testing.T) {
	const recovers = "ExecStartPre={ argv[]=/bin/sh -c VAR=`/usr/bin/galera_recovery` ; }\n"
	const passes = "ExecStart={ argv[]=/usr/sbin/mariadbd $_WSREP_START_POSITION ; }\n"
	r := &reader{Machine: Machine{Root: fstest.MapFS{"usr/bin/galera_recovery": {}}}}
	assert.True(t, r.runsRecoveryScript(recovers+passes))
	assert.True(t, r.runsRecoveryScript("ExecStart={ argv[]=/bin/sh -c VAR=`/usr/bin/galera_recovery`; exec mariadbd $VAR ; }"))
	assert.False(t, r.runsRecoveryScript(passes))
	assert.False(t, r.runsRecoveryScript(recovers+"ExecStart={ argv[]=numactl mariadbd ; }"))
	r.Root = fstest.MapFS{}
	assert.False(t, r.runsRecoveryScript(recovers+passes))
}

func TestOnlyAnInheritedDataDirectoryIsReported(t *testing.T) {
	for _, tt := range []struct{ unit, inherited, serverPath string }{
		{unit: "MYSQLD_OPTS=--skip-name-resolve"},
		{unit: "MYSQLD_OPTS=--datadir=/srv/mysql"},
		{unit: "MYSQLD_OPTS=--defaults-file=/opt/my.cnf"},
		{inherited: "MYSQLD_OPTS=$'--console --datadir=/srv/mysql'\n", serverPath: "/srv/mysql"},
	} {
		r := &reader{product: galera, Machine: Machine{
			Root: fstest.MapFS{"etc/systemd/system/mariadb.service.d/a.conf": {Data: []byte("[Service]\nEnvironment=" + tt.unit)}},
			Run:  func(context.Context, ...string) ([]byte, error) { return []byte(tt.inherited), nil },
		}}
		r.facts = nodestate.Facts{Manager: &nodestate.Manager{}, Storage: &nodestate.Storage{Path: "/var/lib/mysql"}}
		r.readCommand(t.Context())
		assert.Equal(t, tt.serverPath, r.facts.Storage.ServerPath, tt)
	}
}
