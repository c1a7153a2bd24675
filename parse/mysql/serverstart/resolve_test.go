package serverstart

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

const (
	vendorUnit = "usr/lib/systemd/system/mariadb.service"
	dropIn     = "etc/systemd/system/mariadb.service.d/site.conf"
	movingUnit = "[Service]\nEnvironment=MYSQLD_OPTS=--datadir=/new\n"
	shellUnit  = "[Service]\nExecStart=/bin/sh -c \"VAR=`/usr/bin/galera_recovery`; \\\n# a comment\n exec /usr/sbin/mariadbd $MYSQLD_OPTS $VAR\"\n"
)

// files are those of a host. A content that begins with "->" is a link.
type files map[string]string

func (f files) host() fs.FS {
	host := fstest.MapFS{"etc/my.cnf": {Data: []byte("[mysqld]\ndatadir=/old\n[mysqld.b]\ndatadir=/new\n")}}
	for name, text := range f {
		host[name] = &fstest.MapFile{Data: []byte(text)}
		if target, isLink := strings.CutPrefix(text, "->"); isLink {
			host[name] = &fstest.MapFile{Data: []byte(target), Mode: fs.ModeSymlink}
		}
	}
	return host
}

func starting(command string) string { return "[Service]\nExecStart=\nExecStart=" + command + "\n" }

func resource(parent, name, value string) string {
	return fmt.Sprintf(`<cib><clone id="ip"><primitive type="IPaddr2"/></clone><%s id="db"><primitive type="galera" id="g">`+
		`<instance_attributes><nvpair value=%q name=%q/></instance_attributes></primitive></%[1]s></cib>`, parent, value, name)
}

func TestPrecedence(t *testing.T) {
	const options = "[server]\ndatadir=/new\n"
	for want, cases := range map[string]map[string]files{
		"/new": {
			"second option file":   {"etc/mysql/my.cnf": options},
			"drop-in alone":        {dropIn: movingUnit},
			"unit with a shell":    {vendorUnit: shellUnit, dropIn: movingUnit},
			"masked unit":          {"etc/systemd/system/mariadb.service": "->/dev/null", vendorUnit: starting("mariadbd -h /new")},
			"wrapper, split value": {dropIn: starting("-/usr/bin/numactl --interleave=all /usr/sbin/mysqld --datadir /new/")},
			"relative path":        {dropIn: starting("mariadbd --basedir=/ --datadir=new")},
			"braces":               {dropIn: starting("mariadbd --datadir=${D}") + "Environment=A=b 'D=/new'"},
			"group suffix":         {dropIn: starting("mariadbd --defaults-group-suffix=.b")},
			"suffix as a variable": {dropIn: "[Service]\r\nEnvironment=MYSQL_GROUP_SUFFIX=.b\r\n"},
			"extra file":           {dropIn: starting("mariadbd --defaults-extra-file=/opt/x"), "opt/x": options},
			"file over Environment": {
				dropIn: "[Service]\nEnvironmentFile=-/etc/db\nEnvironment=MYSQLD_OPTS=--datadir=/x", "etc/db": "MYSQLD_OPTS=\"-u x \\\n--datadir=/new\"",
			},
			"drop-in of an alias": {
				vendorUnit: shellUnit, "etc/systemd/system/mysql.service": "->/" + vendorUnit, "etc/systemd/system/mysql.service.d/a.conf": movingUnit,
			},
			"resource over unit":    {CIB: resource("clone", "datadir", "/new"), dropIn: starting("mariadbd -h /x")},
			"additional parameters": {CIB: resource("master", "additional_parameters", "--a --datadir=&quot;/new&quot;")},
		},
		"/old": {
			"reset":             {dropIn: movingUnit + "Environment=\n"},
			"unused variable":   {vendorUnit: starting("mariadbd"), dropIn: movingUnit},
			"wrong section":     {dropIn: strings.Replace(movingUnit, "Service", "Unit", 1)},
			"disabled drop-in":  {dropIn + ".bak": movingUnit},
			"hidden drop-in":    {dropIn: "", vendorUnit + ".d/site.conf": movingUnit},
			"unreferenced file": {"etc/default/mariadb": "MYSQLD_OPTS=--datadir=/new"},
			"another package":   {vendorUnit: shellUnit, "etc/systemd/system/mysql.service.d/a.conf": movingUnit},
			"container's path":  {CIB: resource("bundle", "datadir", "/new")},
		},
		DefaultDataDir: {
			"no defaults":       {dropIn: starting("mariadbd --no-defaults")},
			"only another file": {dropIn: starting("mariadbd --defaults-file=/opt/x"), "opt/x": "[mysqld]\n"},
			"agent's default":   {CIB: resource("clone", "user", "mysql"), "var/lib/mysql/ibdata1": "", "old/ibdata1": ""},
		},
	} {
		for name, f := range cases {
			start := Resolve(f.host(), Search{})
			dir, _ := start.DataDir()
			assert.Equal(t, want, dir, name)
			assert.True(t, start.IsComplete, name)

			// A directory that is read on its host gets only these files.
			parts := files{}
			for _, file := range append(lists.Map(start.Files, func(f optionfile.File) string { return f.Name }), start.Command.Sources...) {
				if text, ok := f[file]; ok {
					parts[file] = text
				}
			}
			assert.Equal(t, start.Command.PublicArguments(), Resolve(parts.host(), Search{}).Command.PublicArguments(), name)
		}
	}
}

func TestMissingDefaultsFileLeavesTheOptionsUnknown(t *testing.T) {
	start := Resolve(files{dropIn: starting("mariadbd --defaults-file=/opt/x")}.host(), Search{})
	assert.False(t, start.IsComplete)
	assert.Empty(t, start.Settings)
}

func TestPublicArguments(t *testing.T) {
	needed := []string{
		"--early-plugin-load=keyring_file=keyring_file.so", "--keyring-file-data=/etc/keys/ring", "--file-key-management-filekey=FILE:/etc/k",
		"--skip-name-resolve", "--character-set-server=utf8mb4", "--datadir=/a#b",
	}
	const dropped = " --wsrep-sst-auth u:PLANTED --file-key-management-filekey=PLANTED --report-password=/PLANTED/x --pasword=PLANTED " +
		"--wsrep-provider-options=socket.ssl_password=PLANTED --wsrep_new_cluster --wsrep-start-position=0:1 --daemonize --syslog"
	unit := starting("mariadbd --innodb-buffer-pool-size 1G "+strings.Join(needed, " ")+dropped) + "Environment=MYSQL_GROUP_SUFFIX=.b"

	start := Resolve(files{dropIn: unit}.host(), Search{})
	assert.Equal(t, append([]string{"--defaults-group-suffix=.b", "--innodb-buffer-pool-size=1G"}, needed...), start.Command.PublicArguments())
	assert.NotContains(t, fmt.Sprint(start.Settings), "PLANTED")
	dir, _ := start.DataDir()
	assert.Equal(t, "/a#b", dir)
}

func FuzzResolve(f *testing.F) {
	f.Add(shellUnit+movingUnit+"EnvironmentFile=/etc/db", "MYSQLD_OPTS='-h /a'", "")
	f.Add("", "", resource("clone", "config", "/etc/db"))
	f.Fuzz(func(t *testing.T, unit, variables, cib string) {
		host := fstest.MapFS{dropIn: {Data: []byte(unit)}, "etc/db": {Data: []byte(variables)}, CIB: {Data: []byte(cib)}}
		start := Resolve(host, Search{Environment: variables})
		dir, _ := start.DataDir()
		assert.True(t, path.IsAbs(dir))
		for _, word := range start.Command.PublicArguments() {
			assert.True(t, strings.HasPrefix(word, "--"))
		}
	})
}
