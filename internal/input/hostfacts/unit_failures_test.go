package hostfacts

import (
	"context"
	"encoding/json"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func execLine(setting, program, ignoresErrors, status string) string {
	return setting + "={ path=" + program + " ; argv[]=" + program + " -pPLANTED ; ignore_errors=" + ignoresErrors +
		" ; start_time=[n/a] ; stop_time=[n/a] ; pid=9 ; code=exited ; status=" + status + " }\n"
}

func TestFailuresOfTheUnit(t *testing.T) {
	m := mockMachine("failed")
	m.Root.(fstest.MapFS)["usr/bin/socat"] = &fstest.MapFile{Mode: 0o755}
	const dropIn = "etc/systemd/system/mariadb.service.d/override.conf"
	m.Root.(fstest.MapFS)[dropIn] = &fstest.MapFile{Data: []byte("Environment=A=PLANTED MYSQLD_OPTS=--wsrep-new-cluster\n")}
	m.Run = func(_ context.Context, argv ...string) ([]byte, error) {
		switch {
		case argv[0] != "systemctl" || argv[1] != "show":
			return nil, exec.ErrNotFound
		case strings.Contains(argv[2], "ExecStartPost"):
			commands := execLine("ExecStartPre", "/bin/ignored", "yes", "1") + execLine("ExecStartPre", "/bin/good", "no", "0") +
				execLine("ExecStartPre", "/opt/check", "no", "3")
			return []byte(commands + `Requires=system.slice "srv-my\\x2ddb.mount"` + "\n"), nil
		case slices.Contains(argv, `srv-my\x2ddb.mount`):
			return []byte("Id=system.slice\nActiveState=active\n\nId=" + argv[len(argv)-1] + "\nActiveState=failed\n"), nil
		}
		return []byte("Id=mariadb.service\nActiveState=failed\n"), nil
	}
	facts, _ := m.Read(t.Context(), mockServer)
	assert.Equal(t, &nodestate.Command{Setting: "ExecStartPre", Program: "/opt/check", Status: 3}, facts.Manager.FailedCommand)
	assert.Equal(t, []string{`srv-my\x2ddb.mount`}, facts.Manager.FailedUnits)
	assert.Subset(t, facts.Programs, []nodestate.Program{{Name: "socat"}, {Name: "rsync", Missing: true}})
	assert.Equal(t, []nodestate.BootstrapFlag{{File: dropIn, Offset: 34, Text: "--wsrep-new-cluster"}}, facts.BootstrapFlags)
	stored, err := json.Marshal(facts)
	require.NoError(t, err)
	assert.NotContains(t, string(stored), "PLANTED")
}

func TestFailedServerIsNoFailedCommand(t *testing.T) {
	assert.Nil(t, failedCommand(execLine("ExecStart", "/usr/sbin/mariadbd", "no", "1/FAILURE")))
	assert.NotNil(t, failedCommand(execLine("ExecStart", "/usr/sbin/mariadbd", "no", "203/EXEC")))
}

func TestChildrenOfAStartingServer(t *testing.T) {
	for state, want := range map[string][]string{"activating": {"rsync"}, "active": nil} {
		facts, _ := mockMachine(state).Read(t.Context(), mockServer)
		assert.Equal(t, want, facts.Children)
	}
}
