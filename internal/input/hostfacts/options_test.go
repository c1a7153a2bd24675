package hostfacts

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

func TestOnlyTheNamesOfRefusedOptionsAreKept(t *testing.T) {
	const output = `2026-03-01  8:00:00 0 [Warning] Could not open mysql.plugin table: "Table 'mysql.plugin' doesn't exist"
2026-03-01  8:00:00 0 [ERROR] mariadbd: Error while setting value 'PLANTED' to 'innodb-flush-method'
2026-03-01  8:00:00 0 [ERROR] /usr/sbin/mariadbd: unknown variable 'wait-timeuot=PLANTED'
2026-03-01  8:00:00 0 [ERROR] /usr/sbin/mariadbd: unknown option '--planted'
2026-03-01  8:00:00 0 [ERROR] /usr/sbin/mariadbd: unknown variable 'of_another_group=1'
`
	settings := optionfile.Settings{{Name: "innodb_flush_method", HasValue: true}, {Name: "wait_timeuot", HasValue: true}, {Name: "planted"}}
	want := &nodestate.OptionCheck{Unknown: []string{"wait_timeuot"}, Invalid: []string{"innodb_flush_method"}}
	assert.Equal(t, want, refusedOptions(output, settings))
}

func TestInstalledPluginsAreLoadedForTheCheck(t *testing.T) {
	root := fstest.MapFS{
		"data/mysql/plugin.MAD":                {Data: []byte("\x0c\x0fSERVER_AUDITserver_audit.so\x00")},
		"usr/lib/mysql/plugin/server_audit.so": {},
		"usr/lib/mysql/plugin/unused.so":       {},
		"proc/7/maps":                          {Data: []byte("7f00-7f10 r--p 0 fe:00 9 /usr/lib/mysql/plugin/ha_spider.so\n")},
	}
	r := &reader{Machine: Machine{Root: root}, Server: Server{Dir: "/data", PIDs: []int{7}}}

	libraries, areAllFound := r.installedPlugins()
	assert.Equal(t, []string{"ha_spider.so", "server_audit.so"}, libraries)
	assert.True(t, areAllFound)

	delete(root, "usr/lib/mysql/plugin/server_audit.so")
	_, areAllFound = r.installedPlugins()
	assert.False(t, areAllFound)
}
