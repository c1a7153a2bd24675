package pointintime

import (
	"bufio"
	"strings"
)

// keptMarker is a table that exists once the copy of the difference is complete.
const keptMarker = "difference_is_kept"

// keepDifference is limited to Galera: elsewhere the load handles every conflict itself, and the copy would only cost time.
func (s *stage) keepDifference() {
	s.w.WriteString(mergeSession)
	s.setFragmentSize("4194304")
	s.executeIf("@galera AND "+isGoingOn, "CALL %s.copy_difference(FALSE)", s.work())
	s.setFragmentSize("0")
	s.executeIf("@galera AND "+isGoingOn, "CREATE TABLE %s.%s (id INT PRIMARY KEY)", s.work(), keptMarker)
}

// retryScript returns the SQL that finishes an undo from the kept difference. It checks the live tables again.
func (s *stage) retryScript() string {
	var script strings.Builder
	r := *s
	r.w = bufio.NewWriter(&script)
	r.w.WriteString("-- Finishes an undo on Galera whose load has ended with ERROR 1213, without staging again.\n" + mergeSession + startOfLoad + findGalera)
	r.refuseUnmergeable()
	r.stopIf("''", "DUAL WHERE NOT EXISTS (SELECT 1 FROM information_schema.tables WHERE "+isTable(Name{r.work(), keptMarker})+")",
		"there is nothing to retry; load undo.sql")
	r.startMerge()
	r.createTemporaryTables()
	r.call("copy_difference(TRUE)")
	r.applyDifference()

	// After a failure, the stage stays for the next retry.
	r.stopIfRefused()
	r.disarmAfterError()
	r.cleanUp()
	r.w.WriteString(EndOfLoad)
	_ = r.w.Flush() // a strings.Builder does not fail
	return script.String()
}
