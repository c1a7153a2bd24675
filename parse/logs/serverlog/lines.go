package serverlog

import (
	"strings"
)

// Named reports whether a file name is that of an error log, rotated ones aside.
func Named(name string) bool {
	switch name {
	case "error.log", "mysqld.log", "mysql.log", "mariadb.log", "mysql-error.log", "mysqld.err", "mysqld-error.log":
		return true
	}
	return strings.HasSuffix(name, ".err") || strings.HasPrefix(name, "garb") && strings.HasSuffix(name, ".log")
}
