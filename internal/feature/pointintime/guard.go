package pointintime

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/internal/feature/replay"
)

// run writes a statement that must succeed.
func (s *stage) run(format string, args ...any) {
	fmt.Fprintf(s.w, format+";\n", args...)
	s.w.WriteString(replay.CountError)
}

// disarmAfterError makes the session read-only if a statement has failed and the client has continued. The server then refuses every
// write, schema change and write lock, before it waits for a lock or replicates anything.
func (s *stage) disarmAfterError() {
	s.execute("IF(" + replay.HasNoErrors + ", NULL, 'SET SESSION TRANSACTION READ ONLY')")
}

// EndOfLoad follows the last statement of a load. It makes a disarmed session usable again, and reports the failure where it is seen.
const EndOfLoad = "SET @statement = IF(" + replay.HasNoErrors + ", 'DO 0', 'SET SESSION TRANSACTION READ WRITE');\n" +
	"PREPARE statement FROM @statement;\nEXECUTE statement;\n" +
	"SET SESSION sql_mode = IF(" + replay.HasNoErrors + ", @@SESSION.sql_mode, 'lastwrite: the load has failed; its first error above is the cause');\n"

// stopIf ends the load with a message if a query finds a row, whose one column takes the place of %s. Outside of stored programs only an
// invalid setting raises an error with our text. The server prints that up to its first comma.
func (s *stage) stopIf(column, rest, message string) {
	before, after, _ := strings.Cut(strings.ReplaceAll("lastwrite: "+message, ",", " "), "%s")
	s.run("SET @found = (SELECT CONVERT(%s USING utf8mb4) FROM %s LIMIT 1)", column, rest)
	s.run("SET SESSION sql_mode = IF(@found IS NULL, @@SESSION.sql_mode, CONCAT(%s, @found, %s))", literal(before), literal(after))
}
