package logline

import (
	"bytes"
	"strings"
)

// Expressions for the first line that a server logs. Those of Incus are in lxc/incus cmd/incusd/daemon.go,
// those of MicroK8s in canonical/k8s-dqlite pkg/server/server.go: it announces no start, but each logs its failure domain.
const (
	MySQLStart = mysqlProcess + `|` + mariadbStart
	AnyStart   = mysqlProcess + `|` + mariadbStart + `\d|` + searchdStart + `|is starting in normal mode|` +
		`msg="LXD is starting"|msg="Starting up"|=> Starting LXD|msg="Starting k3s |msg="Starting dqlite|onfigure dqlite failure domain`
)

const (
	mariadbStart = "Starting MariaDB "
	mysqlProcess = "starting as process"
	searchdStart = "starting daemon version"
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

// SearchdVersion returns the version in the message with which Manticore starts, and false for any other message.
func SearchdVersion(message string) (version string, ok bool) {
	rest, ok := strings.CutPrefix(message, searchdStart+" '")
	if ok {
		version, _, _ = strings.Cut(rest, "'")
	}
	return version, ok
}
