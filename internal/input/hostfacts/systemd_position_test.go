package hostfacts

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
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
