package serverstart

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

func TestDefaultDataDirectory(t *testing.T) {
	const older, newer, script = "var/lib/mysql/", "var/lib/mariadb/", "usr/bin/mariadbd-safe"
	for name, test := range map[string]struct {
		files
		want string
	}{
		"neither":                   {files{}, DefaultDataDir},
		"a new installation":        {files{newer + "ibdata1": ""}, MariaDBDataDir},
		"beside a leftover":         {files{newer + "grastate.dat": "", older + "grastate.dat": ""}, MariaDBDataDir},
		"beside an unused database": {files{newer + "ibdata1": "", older + "grastate.dat": ""}, DefaultDataDir},
		"renamed by a recovery":     {files{"var/lib/mariadb.before-recovery/ibdata1": "", older + "ibdata1": ""}, MariaDBDataDir},
		"behind a link":             {files{newer + "ibdata1": "", "var/lib/mysql": "->mariadb"}, DefaultDataDir},
		"a new package, emptied":    {files{script: "  DATADIR=/var/lib/mariadb\n", older + "grastate.dat": ""}, MariaDBDataDir},
		"an old package and a copy": {files{script: "  DATADIR=/var/lib/mysql\n", older + "ca.pem": "", newer + "grastate.dat": ""}, DefaultDataDir},
	} {
		test.files["etc/my.cnf"] = "[mysqld]\n"
		dir, isNamed := Resolve(test.host(), Search{}).DataDir()
		assert.Equal(t, test.want, dir, name)
		assert.False(t, isNamed, name)
	}
}

const (
	flush     = "innodb_flush_log_at_trx_commit"
	persisted = `{"Version": 2, "mysql_dynamic_variables": {"` + flush + `": {"Value": "2"}, "init_connect": {"Value": "secret"}}}`
)

func TestEffectiveFlushSetting(t *testing.T) {
	const file, durable = "data/" + PersistedFile, "[mysqld]\n" + flush + "=1\n"
	mysql := Search{Flavor: optionfile.MySQL, Data: "data"}
	for name, test := range map[string]struct {
		files
		search Search
		want   string
	}{
		"persisted":          {files{file: persisted, "etc/my.cnf": durable}, mysql, "2"},
		"the first format":   {files{file: strings.Replace(persisted, "mysql_dynamic_variables", "mysql_server", 1)}, mysql, "2"},
		"over the unit":      {files{file: persisted, dropIn: starting("mysqld --" + flush + "=1")}, mysql, "2"},
		"not loaded":         {files{file: persisted, "etc/my.cnf": durable + "persisted-globals-load=OFF\n"}, mysql, "1"},
		"left under MariaDB": {files{file: persisted, "etc/my.cnf": durable}, Search{Data: "data"}, "1"},
		"its own release":    {files{"etc/my.cnf": durable + "[mariadb-10.11]\n" + flush + "=0\n"}, Search{Release: "10.11"}, "0"},
		"another release":    {files{"etc/my.cnf": durable + "[mariadb-10.3]\n" + flush + "=0\n"}, Search{Release: "10.11"}, "1"},
	} {
		got, _ := Resolve(test.host(), test.search).ServerSettings().Last(flush)
		assert.Equal(t, test.want, got.Value, name)
	}

	assert.Len(t, Resolve(files{file: persisted[:40]}.host(), mysql).Damage, 1)
}

func FuzzPersisted(f *testing.F) {
	f.Add(persisted)
	f.Add(`{"mysql_server": {"sync_binlog": 7}, "x": []}`)
	f.Fuzz(func(t *testing.T, text string) {
		settings, _ := parsePersisted(PersistedFile, text)
		for _, s := range settings {
			assert.Contains(t, persistedOptions, s.Name)
		}
	})
}
