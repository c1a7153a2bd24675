package recovery

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// BadDefaults is what the programs of MariaDB and MySQL end with when they cannot read an
// option file: they all read the same files, in the same way (MariaDB/server
// mysys/my_default.c and mysql/mysql-server mysys/my_default.cc my_load_defaults). MySQL
// adds an exclamation mark.
const BadDefaults = "Fatal error in defaults handling. Program aborted"

// ExplainDefaults says what comes of an option file that the server cannot read; got is
// what is there instead of an option.
func ExplainDefaults(file, got, says string) string {
	return fmt.Sprintf("%s cannot be parsed from this point on (%s), so every server program fails with %q. Correct it first.", file, got, says)
}

// CorrectDefaults has a person correct such a file. my_print_defaults reads the same
// files, ends in the same way, and starts nothing.
func CorrectDefaults(h *Host, file, got string) Action {
	return Action{Decides: true, Host: h, Text: "my_print_defaults mysqld",
		Why: "correct " + path.Base(file) + " first: no server starts with " + got + ". Continue only if this prints no error"}.runWith(step.Edits)
}
