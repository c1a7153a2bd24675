package hostfacts

import (
	"context"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
)

func TestUnitMustRecoverAndPassThePosition(t *testing.T) {
	const recovers = "ExecStartPre={ argv[]=/bin/sh -c VAR=`/usr/bin/galera_recovery` ; }\n"
	const passes = "ExecStart={ argv[]=/usr/sbin/mariadbd $_WSREP_START_POSITION ; }\n"
	r := &reader{Machine: Machine{Root: fstest.MapFS{"usr/bin/galera_recovery": {}}}}
	assert.True(t, r.recoversPosition(recovers+passes))
	assert.True(t, r.recoversPosition("ExecStart={ argv[]=/bin/sh -c VAR=`/usr/bin/galera_recovery`; exec mariadbd $VAR ; }"))
	assert.False(t, r.recoversPosition(passes))
	assert.False(t, r.recoversPosition(recovers+"ExecStart={ argv[]=numactl mariadbd ; }"))
	r.Root = fstest.MapFS{}
	assert.False(t, r.recoversPosition(recovers+passes))
}

func TestUnitThatRecoversOtherFilesDoesNotCount(t *testing.T) {
	for _, tt := range []struct {
		unit, inherited, serverPath string
		recovers                    bool
	}{
		{unit: "MYSQLD_OPTS=--skip-name-resolve", recovers: true},
		{unit: "MYSQLD_OPTS=--datadir=/srv/mysql"},
		{unit: "MYSQLD_OPTS=--defaults-file=/opt/my.cnf"},
		{inherited: "MYSQLD_OPTS=$'--console --datadir=/srv/mysql'\n", serverPath: "/srv/mysql"},
	} {
		r := &reader{product: galera, Machine: Machine{
			Root: fstest.MapFS{"etc/systemd/system/mariadb.service.d/a.conf": {Data: []byte("[Service]\nEnvironment=" + tt.unit)}},
			Run:  func(context.Context, ...string) ([]byte, error) { return []byte(tt.inherited), nil },
		}}
		r.facts = nodestate.Facts{Manager: &nodestate.Manager{RecoversPosition: true}, Storage: &nodestate.Storage{Path: "/var/lib/mysql"}}
		r.readCommand(t.Context())
		assert.Equal(t, tt.recovers, r.facts.Manager.RecoversPosition, tt)
		assert.Equal(t, tt.serverPath, r.facts.Storage.ServerPath, tt)
	}
}
