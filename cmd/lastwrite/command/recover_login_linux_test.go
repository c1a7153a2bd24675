package command

import (
	"bytes"
	"context"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// guidePrograms stand in for ssh and WeSQL. A server is a process that keeps its option file open until its .stop file appears.
// logger2 leads: only there does wesql_cluster_global have rows.
var guidePrograms = map[string]string{
	"ssh":  `case " $* " in *" -G "* | *" -O "*) exit 0 ;; esac; for line; do :; done; exec sh -c "$line"`,
	"sync": "",
	"mysqld": `file=${1#*=}; echo "mysqld ${file%/*}" >>"$HOME/calls"; rm -f "${file%/*}.stop"
(while [ -f "$file" ] && [ ! -e "${file%/*}.stop" ]; do sleep 1; done) <"$file" >/dev/null 2>&1 3<&- 4<&- 9<&- &`,
	"mysqladmin": `echo "mysqladmin $4" >>"$HOME/calls"; : >"${3%_tmp/*}.stop"; sleep 3`,
	"mysql": `case $* in
*CALL*) echo "${3%_tmp/*} $5" >>"$HOME/calls" ;;
*logger2_tmp*wesql_cluster_global*) echo 1 ;;
*wesql_cluster_global*) ;;
*LAST_LOG_INDEX*) echo 18 ;;
*'CURRENT_LEADER <>'*) echo 1 ;;
*) echo Yes ;;
esac`,
}

// An agreeingOperator accepts every prompt that is written to it.
type agreeingOperator struct {
	keyboard io.Writer
	seen     string
}

func (o *agreeingOperator) Write(text []byte) (n int, err error) {
	o.seen += string(text)
	switch {
	case strings.HasSuffix(o.seen, "quit: "):
		_, err = io.WriteString(o.keyboard, "\n")
	case strings.HasSuffix(o.seen, "stop here: "):
		_, err = io.WriteString(o.keyboard, "yes\n")
	}
	return len(text), err
}

func TestScriptRebuildsWeSQLInTheLayoutOfItsGuide(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	home, err := os.MkdirTemp("", "guide") // t.TempDir is closed to other users
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(home)) })
	write := func(name, text string) {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(home, name)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(home, name), []byte(text), 0o755))
	}
	for name, code := range guidePrograms {
		write("bin/"+name, "#!/bin/sh\n"+code+"\n")
	}
	write(".profile", "PATH=$HOME/bin:$PATH\n")
	const lost = "10.0.2.1:13306"
	script := filepath.Join(home, "recover.sh")
	args := []string{"plan", "--lost", lost, "--ssh", lost + "=host", "--ssh", "logger1=host", "--ssh", "logger2=host", "-o", script}
	for _, n := range fixtures.Open(t, "wesql-synthetic", "data-node-lost").Nodes {
		dir := filepath.Join(home, n.Name)
		fixtures.CopyTo(t, dir, n.Path)
		if options, err := os.ReadFile(filepath.Join(dir, "my.cnf")); err == nil {
			write(n.Name+"/my.cnf", strings.Replace(string(options), "datadir=/var/lib/wesql", "datadir="+dir+"\nsocket="+dir+"_tmp/mysqld.sock", 1))
		}
		args = append(args, dir)
	}
	var out bytes.Buffer
	env := testEnv(t)
	env.Stdout = &out
	require.Equal(t, invocation.ExitOK, Main(args, env), out.String())

	run := func(user *syscall.Credential) (string, error) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute) // the script waits for a server for as long as its operator does
		defer cancel()
		sh := exec.CommandContext(ctx, "sh", script)
		sh.WaitDelay = 5 * time.Second
		sh.Env = []string{"HOME=" + home, "TMPDIR=" + home, "PATH=" + home + "/bin:/usr/bin:/bin"}
		sh.Dir = home
		keyboard, err := sh.StdinPipe()
		require.NoError(t, err)
		screen := &agreeingOperator{keyboard: keyboard}
		sh.Stdout = screen
		sh.Stderr = screen
		sh.SysProcAttr = &syscall.SysProcAttr{Credential: user}
		err = sh.Run()
		return screen.seen, err
	}
	var user *syscall.Credential
	if os.Geteuid() == 0 {
		const nobody = 65534
		user = &syscall.Credential{Uid: nobody, Gid: nobody}
		require.NoError(t, filepath.WalkDir(home, func(name string, _ fs.DirEntry, _ error) error { return os.Chown(name, nobody, nobody) }))
		output, err := run(nil)
		require.Error(t, err)
		assert.Contains(t, output, "root does not own")
		assert.NoFileExists(t, filepath.Join(home, "calls"))
		require.NoError(t, os.RemoveAll(filepath.Join(home, ".local"))) // a real root has another home
	}
	output, err := run(user)
	require.Error(t, err)
	require.Contains(t, output, "server_id=SERVER_ID")
	options, err := os.ReadFile(filepath.Join(home, "mysql_data_leader", "my.cnf"))
	require.NoError(t, err)
	write("mysql_data_leader/my.cnf", strings.Replace(string(options), "SERVER_ID", "7", 1))
	output, err = run(user)
	require.NoError(t, err, output)
	calls, err := os.ReadFile(filepath.Join(home, "calls"))
	require.NoError(t, err)

	// With an unchanged address, the guide neither drops nor adds the learner.
	assert.Equal(t, `mysqld logger1
mysqld logger2
logger2 CALL dbms_consensus.downgrade_follower('10.0.2.1:13306')
mysqld mysql_data_leader
logger2 CALL dbms_consensus.upgrade_learner('10.0.2.1:13306')
`, strings.ReplaceAll(string(calls), home+"/", ""))
}
