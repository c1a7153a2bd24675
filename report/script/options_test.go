//go:build unix

package script

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/fixtures"
)

// The unit of this test starts a wrapper, which gives the real server another option file.
func TestARealServerJudgesItsOptions(t *testing.T) {
	server := fixtures.Program(t, "mariadbd")
	dir := t.TempDir()
	data, file, wrapper := filepath.Join(dir, "data"), filepath.Join(dir, "my.cnf"), filepath.Join(dir, "mariadbd")
	require.NoError(t, os.Mkdir(data, 0o700))
	require.NoError(t, os.WriteFile(wrapper, []byte(recovery.Line("#!/bin/sh\nexec %s %s \"$@\"\n", server, "--defaults-file="+file)), 0o700))
	before, err := os.Stat(data)
	require.NoError(t, err)

	for _, test := range []struct{ option, environment, says string }{
		{"max_connections = 9", "", ""},
		{"loose-max_conections = 9", "", ""},
		{"wsrep_provider_gcache_size = 4M", "", ""},
		{"server_audit_logging = ON", "", ""},
		{"max_conections = 9", "MYSQLD_OPTS=--defaults-group-suffix=.a", ""},
		{"max_conections = 9", "", "max_conections is unknown\n    in " + file + ", line 5\n"},
		{"wsrep-sst-auht = root:secret", "", "wsrep-sst-auht is unknown"},
		{"skip-name-reslove", "", "skip-name-reslove is unknown"},
		{"binlog-format = secret", "", "binlog_format has an invalid value"},
		{"tmpdir", "", "tmpdir requires an argument"},
	} {
		text := fmt.Sprintf("[mysqld]\ndatadir = %[1]s\nlog_bin = %[1]s/bin\nlog_error = %[1]s/errors\n%s\n", data, test.option)
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		status, out := runEngine(t, onSystemd("galera"), recovery.Line(`program=%s environment=%s stage='' seen=down units=mariadb self=db1
services() { say mariadb.service; }
systemctl() { case $3 in ExecStart) say "$3={ path=$program ; argv[]=$program }" ;; Environment) say "$3=$environment" ;; esac; }
require_valid_options`, wrapper, test.environment))

		assert.Equal(t, test.says == "", status == 0, "%s: %s", test.option, out)
		assert.Contains(t, out, test.says)
		assert.NotContains(t, out, "secret")
	}

	after, err := os.Stat(data)
	require.NoError(t, err)
	assert.Equal(t, before.ModTime(), after.ModTime(), "no file was made there, not even for a moment")
}

func TestOptionsAreJudgedAfterTheStepThatMayFixThem(t *testing.T) {
	start := analyze.Command{Spec: step.Step{Kind: step.Start}, Work: &analyze.Work{}}
	edit := func(file string) analyze.Command {
		return analyze.Command{Spec: step.Step{Object: step.Object{Files: []string{file}}}}
	}
	advice := step.Step{Traits: step.Manual | step.IsAdvice}
	r, site := Recovery{Cluster: &analyze.Cluster{System: "galera"}}, analyze.Site{Data: "/var/lib/mysql"}

	for want, commands := range map[string][]analyze.Command{
		"first":    {edit("/var/lib/mysql/grastate.dat"), {Spec: advice}},
		"at-start": {edit("/etc/my.cnf"), {Spec: advice, Later: true}, {Spec: step.Step{Traits: step.Manual}}},
	} {
		for _, c := range commands {
			assert.Equal(t, want, r.optionCheck(site, []analyze.Command{c, start}))
			assert.Empty(t, r.optionCheck(site, []analyze.Command{c}), "it is not started")
		}
	}
}
