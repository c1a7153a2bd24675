package nodestate

import "regexp"

// ServiceFiles are what systemd reads before it starts a Galera server: files with environment variables, and units with their drop-ins.
// Those called mysql.bootstrap belong to the unit that is meant to bootstrap.
var ServiceFiles = []string{
	"etc/default/mariadb", "etc/default/mysql", "etc/default/mysqld", "etc/sysconfig/mariadb", "etc/sysconfig/mysql", "etc/sysconfig/mysqld",
	"etc/systemd/system/mariadb.service", "etc/systemd/system/mysql.service", "etc/systemd/system/mysqld.service",
	"etc/systemd/system/mariadb.service.d/*.conf", "etc/systemd/system/mysql.service.d/*.conf", "etc/systemd/system/mysqld.service.d/*.conf",
}

// A BootstrapFlag is a --wsrep-new-cluster in one of the ServiceFiles.
type BootstrapFlag struct {
	File   string `json:"file"`
	Offset int64  `json:"offset"`
	Text   string `json:"text"`
}

// newCluster is the option that bootstraps, on a line that is no comment.
var newCluster = regexp.MustCompile(`(?m)^[^#\n]*(--wsrep[-_]new[-_]cluster)\b`)

// FindBootstrapFlag returns the first in the text of a file.
func FindBootstrapFlag(file string, text []byte) (BootstrapFlag, bool) {
	at := newCluster.FindSubmatchIndex(text)
	if at == nil {
		return BootstrapFlag{}, false
	}
	return BootstrapFlag{File: file, Offset: int64(at[2]), Text: string(text[at[2]:at[3]])}, true
}
