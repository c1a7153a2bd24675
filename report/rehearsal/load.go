package rehearsal

import (
	_ "embed"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
)

var (
	//go:embed load.sh
	loadEngine string
	//go:embed directories.sh
	directories string
)

const loadHeader = `#!/bin/sh
# Loads a dump into a running server. Written by lastwrite %s.
#
#   to     %s
#   from   %s
#
# It copies the dump into $TMPDIR, or /var/tmp, and gives it to the client as
# SQL. It drops no database of the server, and loads no accounts.
#
#   sh load.sh [CLIENT_OPTION...]
#
# Paths in these options must be absolute.
# Exit status: 0 loaded, 1 the load failed, 4 nothing was changed.

`

// LoadScript returns the script that loads dumps with files for each table.
func LoadScript(l restore.Load, o Origin) []byte {
	var b strings.Builder
	fmt.Fprintf(&b, loadHeader, escape.Text(o.Version), escape.Text(l.Point), escape.Text(l.From))

	obstacle := prose.Either(l.NeedsEmptyServer, "this load needs a server without other databases, and it has", "drop or rename these databases first")
	writeDefinitions(&b, [][2]string{
		{"point", escape.Text(l.Point)}, {"origin", o.Directory}, {"client", l.Client}, {"client_options", l.ClientOptions},
		{"programs", strings.Join(l.Programs, " ")}, {"obstacles_sql", l.ListObstacles}, {"obstacle", obstacle},
		{"missing_definers_sql", l.Definers.ListMissing()},
	}, []shell.Definition{define("copy_backup", l.Copy), define("prepare_copy", l.Prepare)})
	return []byte(b.String() + "\n" + directories + "\n" + loadEngine + "\nmain \"$@\"\n")
}
