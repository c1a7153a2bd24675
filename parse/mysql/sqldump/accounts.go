package sqldump

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// accountStatements are what mariadb-dump --system=users writes after the views, in the place of the grant tables.
type accountStatements struct {
	exist     bool
	expectNew bool // they fail for the accounts that every server has
}

func (a *accountStatements) note(line []byte) {
	a.exist = a.exist || hasPrefix(line, "CREATE USER ") || hasPrefix(line, "CREATE /*M!100103 OR REPLACE */ USER ")
	a.expectNew = a.expectNew || hasPrefix(line, "CREATE USER `root`@`localhost`") || hasPrefix(line, "CREATE USER `mariadb.sys`@`localhost`")
}

// accountsStopLoad reports whether a new server would refuse the dump, because it has an account already, or gets it too late for a view.
func (p *parser) accountsStopLoad() bool {
	if !p.accounts.exist || p.tables[TableName{"mysql", "global_priv"}] != nil {
		return false
	}

	isNew := func(a ddl.Account) bool { return a != ddl.Account{User: "root", Host: "localhost"} }
	return p.accounts.expectNew || slices.ContainsFunc(p.Definers.Needed(), isNew)
}
