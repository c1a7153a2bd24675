package logline

import "bytes"

// Expressions for the first line that a server logs. Those of Incus are in lxc/incus cmd/incusd/daemon.go,
// those of MicroK8s in canonical/k8s-dqlite pkg/server/server.go.
const (
	MySQLStart = mysqlProcess + `|` + mariadbStart
	AnyStart   = mysqlProcess + `|` + mariadbStart + `\d|starting daemon version|is starting in normal mode|` +
		`msg="LXD is starting"|msg="Starting up"|=> Starting LXD|msg="Starting k3s |msg="Starting dqlite`
)

const (
	mariadbStart = "Starting MariaDB "
	mysqlProcess = "starting as process"
)

// MySQLVersion returns the version in the message with which MariaDB or MySQL starts, and false for any other message.
func MySQLVersion(message []byte) (version []byte, ok bool) {
	if rest, found := bytes.CutPrefix(message, []byte(mariadbStart)); found {
		if version, _, ok = bytes.Cut(rest, []byte(" source revision")); !ok { // systemd's "Starting MariaDB" has neither
			version, _, ok = bytes.Cut(rest, []byte(" as process"))
		}
		return version, ok
	}
	if before, _, found := bytes.Cut(message, []byte(") "+mysqlProcess+" ")); found {
		return before[bytes.LastIndexByte(before, ' ')+1:], true
	}
	return nil, false
}
