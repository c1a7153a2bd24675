//go:build trials

package deaths

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// hostsFolder is where the programs keep their clusters.
func hostsFolder() string {
	return cmp.Or(os.Getenv("REALHOSTS"), filepath.Join(os.TempDir(), "realhosts"))
}

// addSSH puts a server of ssh into the files that all hosts share. No host may run.
func (h hosts) addSSH(packages ...string) {
	h.Helper()
	kind, suite := strings.TrimPrefix(filepath.Base(h.program[0]), "dead-"), "trixie"
	if len(h.program) > 1 && h.program[1] == "--lxd" {
		kind = "lxd"
	} else if len(h.program) > 1 {
		suite = h.program[1]
	}
	root := filepath.Join(hostsFolder(), "roots", suite+"-"+kind)
	out, err := h.try(filepath.Join(filepath.Dir(h.program[0]), "server-root"), append([]string{suite, root, "openssh-server"}, packages...)...)
	if err != nil {
		h.Skipf("no server of ssh: %v\n%s", err, out)
	}
}

// overSSH brings the hosts back from the first one, which reaches all with ssh.
func (h hosts) overSSH(copies []string) comeback {
	title := h.writeScript(copies)
	up := h.putBack("script")
	names := h.names()
	key := strings.TrimSpace(h.run("on", names[0], `mkdir -p -m 700 ~/.ssh && ssh-keygen -q -t ed25519 -N "" -f ~/.ssh/id_ed25519 &&
		echo StrictHostKeyChecking accept-new > ~/.ssh/config && cat ~/.ssh/id_ed25519.pub`))
	targets := ""
	for i, name := range names {
		h.run("on", name, "mkdir -p -m 700 ~/.ssh && echo '"+key+"' >> ~/.ssh/authorized_keys && systemctl start ssh")
		targets += fmt.Sprintf(" --ssh %s=root@10.0.0.%d", name, i+1)
	}
	run := func(args string) (int, string) {
		status, out := h.on(names[0], onHost+targets+" "+args)
		h.Logf("%s%s %s (status %d)\n%s", onHost, targets, args, status, out)
		return status, out
	}
	before := h.digest(names[1])
	_, out := run("--dry-run")
	for _, name := range names {
		assert.Contains(h, out, "This host is "+name)
	}
	assert.Equal(h, before, h.digest(names[1]), "--dry-run changes nothing")
	failed := 0
	if status, _ := run("--yes"); status != 0 {
		failed++
	}
	c := h.came(up.look(), title, "recover.sh --ssh", failed)
	require.NotEqual(h, before, h.digest(names[1]))
	return c
}
