package galera

import (
	"regexp"

	"github.com/lastwrite/lastwrite/parse/optionfile"
)

// The products whose data directories these are, by the names of reports.
const (
	mariaDB   = "mariadb"
	percona   = "percona-xtradb-cluster"
	codership = "mysql-wsrep" // Galera Cluster for MySQL, by the productNames of Galera
)

// productNames are the products as people write them.
var productNames = map[string]string{mariaDB: "MariaDB", percona: "Percona XtraDB Cluster", codership: "MySQL with Galera"}

// plainMySQL matches the version of a MySQL that is not Percona's, whose builds
// have a number of their own after MySQL's: 8.0.35-27.1, and 5.7.27-log without.
var plainMySQL = regexp.MustCompile(`^\d+\.\d+\.\d+(?:$|-[a-z]|\s)`)

// productOf returns the product of a data directory. The files of both kinds of MySQL
// are the same; only what the server says about itself tells them apart.
func productOf(found, version string) string {
	if found == percona && plainMySQL.MatchString(version) {
		return codership
	}
	return found
}

// fromMySQL reports whether a product has the programs and options of MySQL.
func fromMySQL(product string) bool { return product == percona || product == codership }

// flavor is whose groups of option files a server reads.
func flavor(product string) optionfile.Flavor {
	if fromMySQL(product) {
		return optionfile.MySQL
	}
	return optionfile.MariaDB
}

// debianUnit reports whether the unit of the server is called mysql and not mysqld,
// as in Codership's packages for Debian and Ubuntu: codership/mysql-wsrep
// packaging/deb-in/CMakeLists.txt, FILES_STARTUP_SYSTEMD.
func (m *model) debianUnit() bool {
	debian, _ := m.onDebian()
	return m.Node.Product == codership && debian
}
