//go:build trials

package deaths

import (
	"fmt"
	"strings"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A misuse is a way to use the script wrongly, or on a host that is not as it has
// to be. What is printed has to be there, with the status.
type misuse struct {
	name   string
	before string // what is done on the host first
	args   string
	status int
	says   string
	after  string // takes before back
}

// unit is the service of the hosts.
func (h hosts) unit() string {
	if strings.HasSuffix(h.program[0], "dead-incus") {
		return h.daemon().name + ".service"
	}
	return "mariadb.service"
}

// misuses are tried on a host one after another. After each of them, and undo, its
// directories are as they were.
func (h hosts) misuses() []misuse {
	const failed, locked = "Fix the cause, then run this script again", "[ -s /var/lib/lastwrite/*/*/busy/process ]"
	data, unit, status, says := "/var/lib/mysql", h.unit(), 5, "This host must wait"
	write := fmt.Sprintf("systemctl unmask --runtime %[1]s && systemctl start --no-block %[1]s; sleep 10; systemctl kill -s KILL %[1]s; systemctl stop %[1]s", unit)
	if strings.HasSuffix(h.program[0], "dead-incus") { // nobody has to do anything before its start
		data, status, says = "/var/lib/"+h.daemon().name+"/database", 1, failed
		// The daemon fails on the cut segment before it writes anything.
		write = "printf x | dd of=" + data + "/global/metadata1 bs=1 seek=31 conv=notrunc"
	}
	return []misuse{
		{name: "until a server would start", args: "--yes", status: status, says: says},
		{ // the first run waits for an answer
			name: "two at once", before: "(until [ -e /run/quit ]; do sleep 0.2; done | " + onHost + " --step) >/dev/null 2>&1 & until " + locked + "; do sleep 0.2; done",
			args: "--yes", status: 1, says: "already running on this host", after: "touch /run/quit; while " + locked + "; do sleep 0.2; done",
		},
		{
			name: "a host without the data directory", before: "mv " + data + " " + data + ".away", args: "--yes", status: 4, says: "none of the analyzed data directories",
			after: "mv " + data + ".away " + data,
		},
		{
			name: "a server has written since", before: fmt.Sprintf("cp -a %[1]s %[1]s.saved && %[2]s", data, write),
			args: "--yes", status: 4, says: "Analyze again", after: fmt.Sprintf("rm -r %[1]s && mv %[1]s.saved %[1]s && systemctl mask --runtime %[2]s", data, unit),
		},
		{
			name: "another process uses the directory", before: "f=$(find " + data + " -type f | head -n 1); (exec 9<\"$f\"; echo $BASHPID > /run/user-of-data; exec sleep 600) >/dev/null 2>&1 & sleep 1",
			args: "--yes", status: 1, says: "still use", after: "kill $(cat /run/user-of-data)",
		},
		{
			name: "no room for copies", before: "mkdir -p /mnt/small && mount -t tmpfs -o size=8k tmpfs /mnt/small && head -c 8000 /dev/zero > /mnt/small/full",
			args: "--yes --keep /mnt/small", status: 1, says: "cannot write to", after: "umount /mnt/small",
		},
		{name: "the server does not start", args: "--yes --after 9 --no-peer-check", status: 1, says: failed},
	}
}

// wrongly uses the script wrongly on the first host, and looks that nothing is lost.
// At last it is killed over and over while it works.
func (h hosts) wrongly() {
	copies := strings.Fields(h.run("copy", "copies"))
	h.writeScript(copies)
	up := h.putBack("script")
	defer up.leave()
	host := h.names()[0]
	before := h.digest(host)
	undone := func(name string) {
		h.Helper()
		status, out := h.on(host, onHost+" undo")
		assert.Zero(h, status, "%s: undo: %s", name, out)
		assert.Equal(h, before, h.digest(host), "%s: %s", name, out)
	}
	h.run("on", host, "systemctl mask --runtime "+h.unit()) // what is undone was not started
	for _, m := range h.misuses() {
		if m.before != "" {
			status, out := h.on(host, m.before)
			require.Zero(h, status, "%s: %s", m.before, out)
		}
		status, out := h.on(host, onHost+" "+m.args)
		h.Logf("%s (status %d)\n%s", m.name, status, out)
		assert.Equal(h, m.status, status, m.name)
		assert.Contains(h, out, m.says, m.name)
		if m.after != "" {
			status, out := h.on(host, m.after)
			require.Zero(h, status, "%s: %s", m.after, out)
		}
		undone(m.name)
	}
	for _, after := range []string{"0.2", "0.4", "0.7", "1", "1.5", "2", "3"} {
		h.on(host, "timeout -s KILL "+after+" "+onHost+" --yes")
	}
	status, out := h.on(host, onHost+" --yes")
	h.Logf("killed seven times, and run again (status %d)\n%s", status, out)
	assert.Equal(h, h.misuses()[0].status, status)
	undone("killed over and over")
}

// digest describes every file, link and directory that lastwrite was given of a
// host: kind, mode, owner and content. No undo reverts a server's crash recovery, so its files are left out.
func (h hosts) digest(host string) string {
	h.Helper()
	return h.run("on", host, `find /var/lib/mysql /etc/mysql /var/lib/incus/database /var/lib/lxd/database `+unlessRecovered+` 2>/dev/null | sort | while IFS= read -r f; do
		stat -c '%n %F %a %u:%g %N' "$f"; if [ -f "$f" ]; then sha256sum <"$f"; fi; done`)
}
