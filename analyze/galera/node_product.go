package galera

import "github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"

// productNames are the products as people write them.
var productNames = map[string]string{ondisk.MariaDB: "MariaDB", ondisk.Percona: "Percona XtraDB Cluster", ondisk.Codership: "MySQL with Galera"}

// debianUnit reports whether the unit of the server is called mysql and not mysqld,
// as in Codership's packages for Debian and Ubuntu: codership/mysql-wsrep
// packaging/deb-in/CMakeLists.txt, FILES_STARTUP_SYSTEMD.
func (m *model) debianUnit() bool {
	debian, _ := m.onDebian()
	return m.Node.Product == ondisk.Codership && debian
}
