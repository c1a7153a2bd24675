package recovery

import "strings"

// A refusal is a condition under which a command must not run.
type refusal struct {
	when    string // a line that a shell finds true then
	show    string // a line that prints the details, "" for none
	message string // the cause and the remedy
}

// guarded is a line that runs a command unless one of the refusals applies, and fails with
// its message otherwise. It is one compound command, so it can follow && as it is.
func guarded(command string, refusals ...refusal) string {
	if len(refusals) == 0 {
		return command
	}
	var branches []string
	for _, r := range refusals {
		branches = append(branches, "if "+r.when+"; then "+strings.TrimPrefix(r.show+"; ", "; ")+Line("echo %s; false; ", r.message))
	}
	return strings.Join(branches, "el") + "else " + command + "; fi"
}
