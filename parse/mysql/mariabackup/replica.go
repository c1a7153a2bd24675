package mariabackup

import (
	"bytes"
	"io"
	"io/fs"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// The statements that --slave-info writes (percona/percona-xtrabackup backup_mysql.cc write_slave_info; measured with MariaDB 10.11).
var (
	sourceChange = regexp.MustCompile(`(?m)^CHANGE (MASTER|REPLICATION SOURCE) `)
	sourceFile   = regexp.MustCompile(`_LOG_FILE='([^'\n]+)', \w+_LOG_POS=(\d+)`)
	sourceGTIDs  = regexp.MustCompile(`gtid_slave_pos ?= ?'([^']*)'`)
	sourceSet    = regexp.MustCompile(`gtid_purged ?= ?'([^']*)'`)

	gtidSet = regexp.MustCompile(`^[[:xdigit:]-]{36}:[\w:,-]+$`)
)

// readText returns one of the small files of the record, "" if it is missing.
func (r *Record) readText(fsys fs.FS, suffix string) string {
	_, text := r.readEither(fsys, suffix)
	text, _ = io.ReadAll(plain.Decoded(bytes.NewReader(text))) // memory can be read
	return string(text)
}

// readSource reads how far a replica had applied the log of its source.
func (r *Record) readSource(fsys fs.FS) {
	text := r.readText(fsys, "slave_info")
	sources := len(sourceChange.FindAllStringIndex(text, 2))
	r.IsOfReplica = sources > 0

	if m := sourceFile.FindStringSubmatch(text); m != nil && sources == 1 { // nothing says which of several has written a log
		r.Source = newPosition([]string{m[1], m[2], ""})
	}
	if m := sourceGTIDs.FindStringSubmatch(text); m != nil && gtidList.MatchString(m[1]) {
		r.Source.GTIDs = m[1]
	}
	if m := sourceSet.FindStringSubmatch(text); m != nil {
		r.adoptGTIDSet(strings.Fields(m[1]))
	}
}

// adoptGTIDSet takes the parts of a set, which has white space after each source.
func (r *Record) adoptGTIDSet(parts []string) {
	if set := strings.Join(parts, ""); r.GTIDSet == "" && gtidSet.MatchString(set) {
		r.GTIDSet = set
	}
}
