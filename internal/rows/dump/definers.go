package dump

import "github.com/lastwrite/lastwrite/parse/mysql/ddl"

// definersOf is empty for the files of a server. Their SQL can have the accounts, and goes on after a view that the server refuses.
func (s *Source) definersOf(objects []object) (definers ddl.Definers) {
	for _, o := range objects {
		if s.isSQLDump && o.described != nil && o.Skipped == "" {
			definers.Add(o.described.Create)
		}
	}
	return definers
}

// requireDefiners stops a load at its start, because it would otherwise stop at a view, after all rows.
func (o *output) requireDefiners(definers ddl.Definers) {
	query := definers.ListMissing()
	if query == "" {
		return
	}

	// The server prints the message up to its first comma.
	o.sql("SET @lastwrite_missing = (SELECT GROUP_CONCAT(REPLACE(account, ',', ' ') SEPARATOR ' and ') FROM (%s) AS missing);\n", query)
	o.sql("SET SESSION sql_mode = IF(@lastwrite_missing IS NULL, @@SESSION.sql_mode,\n" +
		"  CONCAT('lastwrite: views need these definers; create them with their privileges and load again: ', @lastwrite_missing));\n")
}
