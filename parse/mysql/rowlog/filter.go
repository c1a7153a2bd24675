package rowlog

import (
	"bytes"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// The output of mariadb-binlog or mysqlbinlog sometimes needs a repair before a client gets it. These are the scripts for sed, in parts.

// Both programs print statements as they are, and the names of a table map unescaped in a comment of one line
// (MariaDB/server sql/log_event_client.cc and mysql/mysql-server sql/log_event.cc, Table_map_log_event::print).
// Each line of an annotated query gets a comment mark of its own.
const (
	tableCommentStart = "Table_map: `"
	tableCommentEnd   = " mapped to number "
)

// TableCommentFilter deletes those comments with all their lines.
var TableCommentFilter = []string{"/^#[0-9].*" + tableCommentStart + "/{:a", "/" + tableCommentEnd + "/d; N; ba", "}"}

// mariadb-binlog 12.3.3 and 13.0.2 end a BINLOG statement after each fragment, and repeat the table maps only before the last one
// (sql/log_event_client.cc Partial_rows_log_event::print). The server forgets its maps at the end of each such statement
// (sql/sql_binlog.cc mysql_client_binlog_statement), and skips rows without a map in silence (sql/log_event_server.cc
// Rows_log_event::do_apply_event). So it loses the ordinary rows events that follow a fragmented one in their statement.
//
// Each event starts a line of base64, whose characters 6 and 7 have its type (Log_event::print_base64).
const (
	fragmentComment = "Partial_rows ("
	rowsLine        = `^.....[BRhx][c-n]`          // types 23 to 25: the decoder uncompresses the others
	fragmentLine    = `^.....[Kaq6][w-z].\{28\}AA` // type 172, with zeros in the top byte of its number and in its flags
	statementStart  = "BINLOG "                    // and a quote, on a line of its own
	halvedStart     = "SET @binlog_fragment_0 ="   // instead, above 1 GiB (copy_cache_to_file_wrapped)
	repeatMaps      = ".$/{n;/" + rowsLine + "/{x;p;x;};}"
	bytesInLine     = 57
)

// TableMapFilter keeps the table maps before each last fragment, and repeats them in a statement that starts with rows.
// It changes nothing in the output of a decoder that does so itself.
var TableMapFilter = []string{
	`/^#[0-9].*` + fragmentComment + `\([0-9]*\) \/ \1):$/{n;n;n;h;:m`,
	`n;/` + fragmentLine + `/!{H;bm`,
	`};}`,
	"/^" + statementStart + repeatMaps,
	"/^" + halvedStart + repeatMaps,
}

// mimicsTableComment reports whether TableCommentFilter may delete a part of a text.
func mimicsTableComment(text []byte) bool {
	return bytes.Contains(text, []byte(tableCommentStart[:len(tableCommentStart)-1]))
}

// mimicsFragments reports whether TableMapFilter may take a line of a text for one of the decoder.
func mimicsFragments(text []byte) bool {
	for _, mark := range [...]string{fragmentComment, "\n" + statementStart, "\n" + halvedStart} {
		if bytes.Contains(text, []byte(mark)) {
			return true
		}
	}
	return false
}

// resemblesFragment reports whether a later line of a table map may match fragmentLine. Its checksum may have any value.
func resemblesFragment(tableMap *binlog.Event) bool {
	const typeAt, zerosAt, checksumSize = 4, 26, 4
	b := tableMap.Body
	for line := bytesInLine - binlog.HeaderSize; line+zerosAt < len(b)+checksumSize; line += bytesInLine {
		at := line + zerosAt
		mayHaveZeros := (at >= len(b) || b[at]&0x3f == 0) && (at+1 >= len(b) || b[at+1]>>2 == 0)
		if binlog.Type(b[line+typeAt]) == binlog.PartialRowsType && mayHaveZeros {
			return true
		}
	}
	return false
}
