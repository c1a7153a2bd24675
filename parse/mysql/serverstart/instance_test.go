package serverstart

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestInstances(t *testing.T) {
	const (
		wants    = "etc/systemd/system/multi-user.target.wants/"
		link     = "->/usr/lib/systemd/system/mariadb@.service"
		template = "usr/lib/systemd/system/mariadb@.service"
		bySuffix = "[Service]\nExecStart=mariadbd $MYSQLD_MULTI_INSTANCE\nEnvironment='MYSQLD_MULTI_INSTANCE=--defaults-group-suffix=.%I'\n"
	)
	enabledB := files{wants + "mariadb@b.service": link}

	for name, c := range map[string]struct {
		host                files
		data, instance, dir string
		possible            []string
	}{
		"the template alone":             {host: files{template: bySuffix, "etc/my.cnf": "[mysqld]\ndatadir=/old\n"}, data: "copy", dir: "/old"},
		"Percona's bootstrap":            {host: files{wants + "mysql@bootstrap.service": link}, data: "old", dir: "/old"},
		"beside an instance":             {host: enabledB, data: "old", dir: "/old"},
		"a suffix of the package's unit": {host: files{dropIn: starting("mariadbd --defaults-group-suffix=.b")}, data: "new", dir: "/new"},
		"both have one directory": {
			host: files{wants + "mariadb@c.service": link, wants + "mariadb.service": "->/" + vendorUnit}, data: "old", dir: "/old",
		},

		"enabled":                 {host: files{template: bySuffix, wants + "mariadb@b.service": link}, data: "new", instance: "mariadb@b", dir: "/new"},
		"only a group":            {data: "new", instance: "mariadb@b", dir: "/new"},
		"renamed":                 {host: enabledB, data: "new.before-recovery", instance: "mariadb@b", dir: "/new"},
		"copied without its path": {host: enabledB, data: "copy/new", instance: "mariadb@b", dir: "/new"},
		"the package's directory": {host: files{wants + "mariadb@c.service": link}, data: "old", instance: "mariadb@c", dir: "/old"},
		"a file for each": {
			host: files{template: starting("mariadbd --defaults-file=/etc/my%I.cnf"), wants + "mariadb@c.service": link, "etc/myc.cnf": "[mysqld]\ndatadir=/c\n"},
			data: "c", instance: "mariadb@c", dir: "/c",
		},
		"a drop-in": {host: files{"etc/systemd/system/mariadb@c.service.d/x.conf": "[Service]\nEnvironment=MYSQLD_OPTS=--datadir=/srv/%i\n"},
			data: "srv/c", instance: "mariadb@c", dir: "/srv/c"},
		"a group of MySQL": {host: files{"etc/my.cnf": "[mysqld@c]\ndatadir=/c\n"}, data: "c", instance: "mysqld@c", dir: "/c"},

		"an unknown path": {host: enabledB, data: "copy", dir: "/old", possible: []string{"mariadb@b"}},
	} {
		start := Resolve(c.host.host(), Search{Data: c.data})
		dir, _ := start.DataDir()
		assert.Equal(t, c.dir, dir, name)
		assert.Equal(t, c.instance, start.Instance, name)
		assert.ElementsMatch(t, c.possible, start.PossibleInstances, name)
	}

	// On a live host, the tree is the data directory itself, with the option files added to it.
	for origin, want := range map[string]string{"/new": "mariadb@b", "/old": ""} {
		assert.Equal(t, want, Resolve(enabledB.host(), Search{Data: ".", Origin: origin}).Instance, origin)
	}

	assert.Contains(t, Resolve(enabledB.host(), Search{Data: "new"}).Command.Sources, wants+"mariadb@b.service", "collect has to take the link along")
}
