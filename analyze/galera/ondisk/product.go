package ondisk

import (
	"regexp"

	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// The products whose data directories these are, by the names of reports.
const (
	MariaDB   = "mariadb"
	Percona   = "percona-xtradb-cluster"
	Codership = "mysql-wsrep" // Galera Cluster for MySQL, by the productNames of Galera
)

// plainMySQL matches the version of a MySQL that is not Percona's, whose builds
// have a number of their own after MySQL's: 8.0.35-27.1, and 5.7.27-log without.
var plainMySQL = regexp.MustCompile(`^\d+\.\d+\.\d+(?:$|-[a-z]|\s)`)

// ProductOf returns the product of a data directory. The files of both kinds of MySQL
// are the same; only what the server says about itself tells them apart.
func ProductOf(found, version string) string {
	if found == Percona && plainMySQL.MatchString(version) {
		return Codership
	}
	return found
}

// IsFromMySQL reports whether a product has the programs and options of MySQL.
func IsFromMySQL(product string) bool { return product == Percona || product == Codership }

// flavor is whose groups of option files a server reads.
func flavor(product string) optionfile.Flavor {
	if IsFromMySQL(product) {
		return optionfile.MySQL
	}
	return optionfile.MariaDB
}
